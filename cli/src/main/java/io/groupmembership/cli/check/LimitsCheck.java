package io.groupmembership.cli.check;

import io.groupmembership.protocol.api.RaftState.Limit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how full the cluster is, and warns before a limit refuses requests. */
final class LimitsCheck {
    /**
     * The usage at which to warn, as the alert does. Above it, heartbeats are reserved for members that need three
     * seats.
     */
    static final int WARNING_PERCENT = 75;

    private LimitsCheck() {}

    static List<Finding> run(List<Limit> limits) {
        String withRoom = limits.stream()
                .filter(limit -> percent(limit) < WARNING_PERCENT)
                .map(limit -> limit.name() + " " + percent(limit) + " %")
                .collect(Collectors.joining(", "));
        return Stream.concat(
                        withRoom.isEmpty() ? Stream.empty() : Stream.of(Finding.ok("limits in use: " + withRoom)),
                        limits.stream()
                                .filter(limit -> percent(limit) >= WARNING_PERCENT)
                                .map(LimitsCheck::warning))
                .toList();
    }

    private static long percent(Limit limit) {
        return 100 * limit.used() / Math.max(1, limit.max());
    }

    private static Finding warning(Limit limit) {
        String count = limit.used() + " of " + limit.max();
        String bytes = (limit.used() >> 20) + " of " + (limit.max() >> 20) + " MiB";
        return switch (limit.name()) {
            case Limit.MEMORY ->
                Finding.warning(
                        "the state takes " + bytes + " that the smallest heap has room for",
                        "give each node more memory, or delete keys or members; from 90 % on, only joins can add to it");
            case Limit.DISK ->
                Finding.warning(
                        "the state takes " + bytes + " that the smallest volume has room for",
                        "enlarge each volume, or delete keys or members; from 90 % on, only joins can add to it");
            case Limit.STORE ->
                Finding.warning("the key-value store holds " + bytes, "delete keys: gm kv list shows them");
            case Limit.HEARTBEATS ->
                Finding.warning(
                        "members with three seats have " + count + " heartbeats a second",
                        "give large groups a longer interval: gm policy");
            default ->
                Finding.warning("the cluster has " + count + " " + limit.name(), "delete groups that are not needed");
        };
    }
}
