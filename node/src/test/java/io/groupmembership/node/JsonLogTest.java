package io.groupmembership.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.handlers.ConsoleHandler;
import org.junit.jupiter.api.Test;

class JsonLogTest {
    @Test
    void aLogLineIsAJsonObjectWithEveryField() throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ConsoleHandler console = new ConsoleHandler();
        console.setOutputStream(output);
        JsonLog.useJsonFormatter(console);
        ExtLogRecord said = new ExtLogRecord(Level.ERROR, "two\n\"lines\"", JsonLogTest.class.getName());
        said.setLoggerName("some.Category");
        said.setThrown(new IllegalStateException("why"));

        console.publish(said);
        console.flush();

        String line = output.toString(StandardCharsets.UTF_8);
        assertThat(line.lines()).hasSize(1);
        JsonNode json = new ObjectMapper().readTree(line);
        assertThat(json.path("timestamp").asText()).isNotEmpty();
        assertThat(json.path("level").asText()).isEqualTo("ERROR");
        assertThat(json.path("loggerName").asText()).isEqualTo("some.Category");
        assertThat(json.path("message").asText()).isEqualTo("two\n\"lines\"");
        assertThat(json.path("exception").toString()).contains("IllegalStateException", "why");
    }
}
