package io.groupmembership.node;

import io.quarkus.logging.LoggingFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;

/**
 * Lets each warning about a connection between nodes into the log once a minute, without its stack trace. While a node
 * is down, Ratis and gRPC repeat them many times a second, but the first one says why it can't be reached.
 *
 * <p>Quarkus allows only one filter, so this one also applies {@link RoutineErrors}.
 */
@LoggingFilter(name = "repeated-warnings")
public final class RepeatedWarningFilter implements Filter {
    private static final Pattern SOURCES = Pattern.compile(
            "org\\.apache\\.ratis\\.(grpc\\.server\\.GrpcLogAppender|thirdparty\\.io\\.grpc\\.netty\\..*)");

    /**
     * Matches warnings that are never logged: a follower is slightly behind, a leader steps down, or the line repeats
     * the previous one.
     */
    private static final Pattern ROUTINE =
            Pattern.compile("INCONSISTENCY|is interrupted|Follower failed \\(request|\\(Repeated \\d+ times");

    /**
     * Matches what differs between repeats of a warning: counters and indexes, but not the digits of a name such as
     * node-2.
     */
    private static final Pattern NUMBERS = Pattern.compile("(?<![-\\w])\\d+|request=.*");

    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_KINDS = 100;

    private final Map<String, Instant> loggedAt = new HashMap<>();

    @Override
    public boolean isLoggable(LogRecord line) {
        if (RoutineErrors.isRefusalWhileClosing(line)) {
            return false;
        }
        RoutineErrors.lowerShutdownTimeout(line);
        if (line.getLevel().intValue() != Level.WARNING.intValue()
                || !SOURCES.matcher(Objects.toString(line.getLoggerName())).matches()) {
            return true;
        }
        String text = line.getMessage() + (line.getThrown() == null ? "" : ": " + line.getThrown());
        if (ROUTINE.matcher(text).find() || !recordIfNew(NUMBERS.matcher(text).replaceAll(""), line.getInstant())) {
            return false;
        }
        line.setMessage(text);
        line.setThrown(null);
        return true;
    }

    private synchronized boolean recordIfNew(String kind, Instant now) {
        loggedAt.values().removeIf(then -> Duration.between(then, now).abs().compareTo(REPEAT_INTERVAL) >= 0);
        return loggedAt.size() < MAX_KINDS && loggedAt.putIfAbsent(kind, now) == null;
    }
}
