package io.groupmembership.cli.show;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.io.Writer;

/** Converts the records of the API to JSON and back. Ignores unknown fields, because nodes may be newer. */
public final class Json {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
            .build();

    private Json() {}

    /** Parses a record from a node's response. */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            return MAPPER.readValue(json, type);
        } catch (IOException e) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "the answer is not a " + type.getSimpleName() + ": is this a group membership node?");
        }
    }

    /** Parses a record from a file that gm or a node has written. */
    public static <T> T readFile(byte[] json, Class<T> type) throws IOException {
        return MAPPER.readValue(json, type);
    }

    /** Writes JSON on one line, without spaces. */
    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("no JSON for " + value.getClass(), e);
        }
    }

    /** Writes indented JSON. */
    public static String pretty(Object value) {
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("no JSON for " + value.getClass(), e);
        }
    }

    /** Prints indented JSON while it is produced. If that fails, the JSON stays incomplete, so that no reader accepts it. */
    public static void print(PrintStream out, Object value) {
        try {
            MAPPER.writerWithDefaultPrettyPrinter()
                    .withoutFeatures(
                            JsonGenerator.Feature.AUTO_CLOSE_TARGET, JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT)
                    .writeValue(textWriter(out), value);
        } catch (IOException e) {
            throw e.getCause() instanceof CliFailure failure ? failure : new UncheckedIOException(e);
        }
        out.println();
    }

    /** Standard output escapes control characters only in text, and not in bytes. */
    private static Writer textWriter(PrintStream out) {
        return new Writer() {
            @Override
            public void write(char[] text, int offset, int length) {
                out.print(new String(text, offset, length));
            }

            @Override
            public void flush() {
                out.flush();
            }

            @Override
            public void close() {
                flush();
            }
        };
    }

    /** Indents JSON, and keeps fields that this version does not know. */
    public static String indent(byte[] json) {
        try {
            return pretty(MAPPER.readTree(json));
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, "the answer is not JSON: is this a group membership node?");
        }
    }
}
