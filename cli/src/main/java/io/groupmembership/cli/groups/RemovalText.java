package io.groupmembership.cli.groups;

import io.groupmembership.cli.show.Plural;
import io.groupmembership.cli.show.Table;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.RemovalReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains a removal: first one line with the reason, then the facts, then who tried to reach the member. Values that
 * this version does not know, because the nodes are newer, are shown as they came.
 */
final class RemovalText {
    private static final Set<String> WITHOUT_AGENT = Set.of("tcp", "http");
    private static final Pattern AGO = Pattern.compile("(.*?),? (\\d{1,12}) ms ago");

    private final String group;
    private final Removal removal;

    /** @param group the group's name, including its namespace */
    RemovalText(String group, Removal removal) {
        this.group = group;
        this.removal = removal;
    }

    /** Whether the member had no agent that would notice its removal: agents are probed by UDP, and by TCP as well. */
    static boolean hadNoAgent(Removal removal) {
        return removal.reason().equals("crashed")
                && removal.probes().stream().anyMatch(probe -> WITHOUT_AGENT.contains(probe.path()))
                && removal.probes().stream().noneMatch(probe -> probe.path().equals("udp"));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(Table.printable(removal.memberId() + " was removed from " + group + " in view " + removal.view()
                + ": "
                + RemovalReason.of(removal)));
        lines.add("");
        lines.addAll(facts().lines());
        if (!removal.probes().isEmpty()) {
            lines.add("");
            Table probes = new Table("PROBED BY", "PATH", "WHEN", "RESULT");
            removal.probes().forEach(probe -> probe(probe, probes));
            lines.addAll(probes.lines());
        }
        return lines;
    }

    private Table facts() {
        Table facts = new Table("INCARNATION", Long.toString(removal.incarnation()))
                .row("REASON", removal.reason())
                .row("REMOVED AT", removal.removedAt())
                .row("COMMITTED BY", removal.committedBy())
                .row("MONITOR", removal.monitor());
        Map<String, Long> figures = new TreeMap<>(removal.monitorHealth());
        Long silentMillis = removal.lastAckMillisAgo();
        if (silentMillis != null) {
            facts.row("LAST HEARD", seconds(silentMillis) + " before");
        } else if (!figures.isEmpty()) {
            facts.row("LAST HEARD", "never, by this monitor");
        }
        Long overMillis = figures.remove("leaseOverMillis");
        if (overMillis != null) {
            facts.row(
                    "LEASE",
                    overMillis < 0
                            ? "had " + seconds(-overMillis) + " left"
                            : "expired " + seconds(overMillis) + " before the removal");
        }
        String health = health(figures);
        if (!health.isEmpty()) {
            facts.row("MONITOR'S HEALTH", health);
        }
        return facts;
    }

    /** Describes the monitor's own state; removes the figures that it describes. */
    private static String health(Map<String, Long> figures) {
        List<String> parts = new ArrayList<>();
        Long monitored = figures.remove("membersMonitored");
        Long silent = figures.remove("membersSilent");
        if (silent != null && monitored != null) {
            parts.add(silent + " of " + monitored + " monitored members silent");
        } else if (silent != null) {
            parts.add(Plural.of(silent, "member") + " silent");
        } else if (monitored != null) {
            parts.add(Plural.of(monitored, "member"));
        }
        Long acks = figures.remove("acksLastWindow");
        if (acks != null) {
            parts.add(Plural.of(acks, "answer") + " in the last 5 s");
        }
        Long lagMillis = figures.remove("loopLagMillis");
        if (lagMillis != null) {
            parts.add("at most " + lagMillis + " ms late");
        }
        figures.forEach((name, figure) -> parts.add(name + "=" + figure));
        return String.join(", ", parts);
    }

    private void probe(Removal.Probe probe, Table probes) {
        String by = probe.by().equals(removal.monitor()) ? probe.by() + " (monitor)" : probe.by();
        Matcher ago = AGO.matcher(probe.result());
        if (ago.matches()) {
            probes.row(by, probe.path(), seconds(Long.parseLong(ago.group(2))) + " before", ago.group(1));
        } else {
            probes.row(by, probe.path(), "", probe.result());
        }
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }
}
