package io.groupmembership.node;

import java.util.logging.LogRecord;
import org.jboss.logmanager.Level;

/** Recognizes the errors that libraries log while a healthy node stops, so that they alarm nobody. */
final class RoutineErrors {
    private static final String DIVISION = "org.apache.ratis.server.RaftServer$Division";
    private static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";
    private static final String SHUTDOWN = "io.quarkus.runtime.shutdown.ShutdownRecorder";

    private RoutineErrors() {}

    /** Whether Ratis has refused another node's request because its server is closing. The sender logs a warning. */
    static boolean isRefusalWhileClosing(LogRecord line) {
        return DIVISION.equals(line.getLoggerName())
                && line.getThrown() != null
                && line.getThrown().getClass().getName().equals(NOT_READY);
    }

    /**
     * Turns the timeout of Quarkus's graceful shutdown into a warning. If all nodes stop at once, a request can still
     * be waiting for a majority. It has no answer yet, so nothing that was acknowledged is lost.
     */
    static void lowerShutdownTimeout(LogRecord line) {
        if (SHUTDOWN.equals(line.getLoggerName())
                && String.valueOf(line.getMessage()).startsWith("Timed out waiting for graceful shutdown")) {
            line.setLevel(Level.WARN);
            line.setMessage("this node stops although some requests are still in flight");
        }
    }
}
