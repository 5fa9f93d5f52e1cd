package io.groupmembership.cli.local;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Options that environment variables give to every Java process. If one listens on a port, for a debugger or for JMX,
 * the processes that it starts can't use the same port.
 */
public final class InheritedJavaOptions {
    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
    private static final Pattern PORTS =
            Pattern.compile("(?<!\\S)(-agentlib:jdwp|-Xrunjdwp|-Dcom\\.sun\\.management\\.jmxremote\\.port)[=:]\\S*");

    private InheritedJavaOptions() {}

    /** Removes those options from the environment of a process that is about to start. */
    public static void dropPorts(Map<String, String> environment) {
        for (String variable : VARIABLES) {
            environment.computeIfPresent(variable, (_, options) -> {
                String others = PORTS.matcher(options).replaceAll("").strip();
                return others.isEmpty() ? null : others;
            });
        }
    }
}
