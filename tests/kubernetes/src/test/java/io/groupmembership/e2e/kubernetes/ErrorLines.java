package io.groupmembership.e2e.kubernetes;

import java.util.regex.Pattern;

/** Tells the errors in the logs of our programs from their other lines. */
final class ErrorLines {
    private static final Pattern ERROR = Pattern.compile(String.join(
            "|",
            // GM nodes, the operator and the webhook
            "\\d{4}-\\S+ (ERROR|FATAL|SEVERE) ",
            // GM nodes with GM_LOG_JSON
            "\\{.*\"level\":\"(ERROR|FATAL|SEVERE)\"",
            // gm, and the Java launcher
            "[Ee]rror: ",
            // The sidecar's lines have no level. Its other errors end it, so its exit code shows them.
            "gm join: the agent failed",
            // the JDK's own logging, before Quarkus has replaced it
            "(ERROR|SEVERE): ",
            // the JVM
            "Exception in thread ",
            "Exception: \\S+ thrown from the UncaughtExceptionHandler",
            "Terminating due to ",
            "# A fatal error ",
            "\\[[^ ]+]\\[error *]"));

    private static final Pattern STACK_TRACE = Pattern.compile("\\s|Caused by: |[\\w.$]+(Exception|Error)\\b");

    private ErrorLines() {}

    static boolean isError(String line) {
        return ERROR.matcher(line).lookingAt();
    }

    static boolean isPartOfStackTrace(String line) {
        return STACK_TRACE.matcher(line).lookingAt();
    }
}
