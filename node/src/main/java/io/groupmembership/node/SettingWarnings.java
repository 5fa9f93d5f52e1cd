package io.groupmembership.node;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.protocol.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds settings that are valid, but probably not what their author meant.
 * Each text ends with a colon and what to do.
 */
final class SettingWarnings {
    private static final Duration DEFAULT_LEASE = Duration.ofMillis(GroupPolicy.DEFAULT.leaseMillis());
    private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private SettingWarnings() {}

    static List<String> of(NodeSettings settings) {
        List<String> warnings = new ArrayList<>();
        if (settings.electionTimeout().compareTo(DEFAULT_LEASE) >= 0) {
            warnings.add(outlastsLeases("gm.election-timeout", settings.electionTimeout(), "the Raft leader", "500ms"));
        }
        if (settings.nodeTimeout().compareTo(DEFAULT_LEASE) >= 0) {
            warnings.add(outlastsLeases("gm.node-timeout", settings.nodeTimeout(), "a node", "2s"));
        }
        if (settings.requestTimeout().compareTo(MAX_REQUEST_TIMEOUT) > 0) {
            warnings.add("gm.request-timeout is " + settings.requestTimeout().toSeconds()
                    + " s, so clients wait that long for a node without a majority: lower it; the default is 5s");
        }
        int hold = settings.maxFormatLevel().orElse(FormatLevel.LATEST.number());
        int floor = FormatLevel.FLOOR.number();
        if (hold < floor) {
            warnings.add("gm.max-format-level is " + hold + ", which counts as " + floor
                    + ", the lowest level of this release: set it to " + floor + ", or remove it");
        }
        return warnings;
    }

    private static String outlastsLeases(String name, Duration value, String who, String defaultValue) {
        return name + " is " + value.toSeconds() + " s, so if " + who + " dies, members with the default lease of "
                + DEFAULT_LEASE.toSeconds() + " s can be fenced: lower it; the default is " + defaultValue;
    }

    /** Checks the host at which others reach this node, from gm.host or the cluster file. */
    static Optional<String> ofHost(String host) {
        try {
            // a name may end with a dot, and an IPv6 address may have a zone
            var _ = HostPort.parse(new HostPort(host.replaceFirst("(\\.|%\\w+)$", ""), 1).toString());
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of(
                    "others can't reach this node at the host '" + host + "': set gm.host, or the host in the"
                            + " cluster file, to its DNS name or IP address, without a scheme, a port or brackets");
        }
    }
}
