package io.groupmembership.client;

import com.fasterxml.jackson.core.JacksonException;
import io.groupmembership.client.http.Failure;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Knows and logs why no server serves a watch. The watch's thread reports; any thread may ask. */
final class StreamProblem {
    /** The minimum time between two warnings about one outage. */
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final System.Logger log;
    private final String name;
    private final Servers servers;

    /** Why each server has failed since a stream last worked. */
    private final Map<URI, String> failures = new LinkedHashMap<>();

    /** Whether the next event is invalid, so that resuming is no success yet. */
    private boolean unreadable;

    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL.toNanos();
    private volatile Optional<String> problem = Optional.empty();

    /** @param name what is watched, for messages */
    StreamProblem(System.Logger log, String name, Servers servers) {
        this.log = log;
        this.name = name;
        this.servers = servers;
    }

    Optional<String> get() {
        return problem;
    }

    /** A server has agreed to continue after the last event. */
    void onResumed() {
        if (!unreadable) {
            onWorking();
        }
    }

    void onWorking() {
        failures.clear();
        unreadable = false;
        if (problem.isPresent()) {
            problem = Optional.empty();
            log.log(Level.INFO, "following " + name);
        }
    }

    /** @param wasCurrent whether the connection had brought the watch up to date */
    void onEnded(Failure reason, boolean wasCurrent) {
        // a stream that has worked may simply have reached its age
        unreadable |= reason.cause() instanceof JacksonException;
        if (wasCurrent && !unreadable) {
            return;
        }
        failures.put(reason.server(), reason.message());
        Set<URI> addresses = Set.copyOf(servers.addresses().get());
        failures.keySet().retainAll(addresses);
        if (failures.size() < addresses.size()) {
            return;
        }
        String reasons = String.join("; ", failures.values());
        problem = Optional.of(reasons);
        if (System.nanoTime() - warnedNanos >= WARNING_INTERVAL.toNanos()) {
            warnedNanos = System.nanoTime();
            log.log(Level.WARNING, "can't follow " + name + ", trying again: " + reasons);
        }
    }
}
