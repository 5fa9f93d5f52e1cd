package io.groupmembership.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.runtime.shutdown.ShutdownRecorder;
import java.io.IOException;
import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

class RepeatedWarningFilterTest {
    private static final String APPENDER = "org.apache.ratis.grpc.server.GrpcLogAppender";

    private final RepeatedWarningFilter filter = new RepeatedWarningFilter();

    @Test
    void aWarningPassesOnceAMinuteForEachFollower() {
        assertThat(passes(APPENDER, 0, "node-1->node-2: Timed out appendEntries, errorCount=1"))
                .isTrue();
        assertThat(passes(APPENDER, 1, "node-1->node-2: Timed out appendEntries, errorCount=2"))
                .isFalse();
        assertThat(passes(APPENDER, 2, "node-1->node-3: Timed out appendEntries, errorCount=1"))
                .isTrue();
        assertThat(passes(APPENDER, 60, "node-1->node-2: Timed out appendEntries, errorCount=9"))
                .isTrue();
    }

    @Test
    void aFollowerThatIsSlightlyBehindIsNoWarning() {
        assertThat(passes(APPENDER, 0, "node-1->node-2: received INCONSISTENCY reply with nextIndex 7"))
                .isFalse();
    }

    @Test
    void otherWarningsAlwaysPass() {
        assertThat(passes("io.groupmembership.node.Main", 0, "again")).isTrue();
        assertThat(passes("io.groupmembership.node.Main", 0, "again")).isTrue();
    }

    @Test
    void theCauseStaysWithoutItsStackTrace() {
        LogRecord line = warning("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler", 0, "Stream Error");
        line.setThrown(new IOException("reset"));

        assertThat(filter.isLoggable(line)).isTrue();
        assertThat(line.getMessage()).isEqualTo("Stream Error: java.io.IOException: reset");
        assertThat(line.getThrown()).isNull();
    }

    @Test
    void aRequestThatReachesAStoppingNodeIsNoErrorButAnotherFailureIs() {
        LogRecord line = new LogRecord(Level.SEVERE, "Failed appendEntries*");
        line.setLoggerName(RaftServer.Division.LOG.getName());

        line.setThrown(new ServerNotReadyException("current state is CLOSING"));
        assertThat(filter.isLoggable(line)).isFalse();
        line.setThrown(new IOException("No space left on device"));
        assertThat(filter.isLoggable(line)).isTrue();
    }

    @Test
    void aRequestThatOutlastsTheShutdownIsOnlyAWarning() {
        LogRecord line = new LogRecord(Level.SEVERE, "Timed out waiting for graceful shutdown, shutting down anyway.");
        line.setLoggerName(ShutdownRecorder.class.getName());

        assertThat(filter.isLoggable(line)).isTrue();
        assertThat(line.getLevel().getName()).isEqualTo("WARN");
    }

    private boolean passes(String logger, int second, String text) {
        return filter.isLoggable(warning(logger, second, text));
    }

    private static LogRecord warning(String logger, int second, String text) {
        LogRecord line = new LogRecord(Level.WARNING, text);
        line.setLoggerName(logger);
        line.setInstant(Instant.ofEpochSecond(second));
        return line;
    }
}
