package io.groupmembership.protocol.api;

import java.util.LinkedHashSet;
import java.util.Set;

/** Explains why a membership ended, in a phrase for people that follows the member's name and a colon. */
public final class RemovalReason {
    /** The result of a monitor's probe if the member has lost its lease because it could not start its work. */
    public static final String STALLED = "answers, but can't work: its agent can't use the nodes' API";

    private static final Set<String> PATHS_TO_MEMBER = Set.of("udp", "tcp", "http");
    private static final String REACHED = "reached";

    private RemovalReason() {}

    /** The reason itself, if this version has no words for it. */
    public static String of(Removal removal) {
        return switch (removal.reason()) {
            case "left" ->
                removal.command() == null
                        ? "it left"
                        : "its command " + removal.command().words();
            case "evicted" -> evicted(removal);
            case "replaced" -> "another instance took its place";
            case "crashed" -> crashed(removal);
            default -> removal.reason();
        };
    }

    private static String evicted(Removal removal) {
        for (Removal.Probe probe : removal.probes()) {
            if (probe.path().equals("pod")) {
                return probe.result();
            }
            if (probe.path().equals("kubelet")) {
                return "its application ended or was restarted (" + probe.result() + ")";
            }
        }
        if (removal.probes().stream()
                .anyMatch(probe -> probe.by().equals("recovery") && probe.path().equals("log"))) {
            return "the cluster was recovered from one node";
        }
        return removal.probes().stream().anyMatch(probe -> probe.path().equals("backup"))
                ? "the cluster was restored from a backup"
                : "a request removed it, such as gm leave or a goodbye before its application had stopped";
    }

    private static String crashed(Removal removal) {
        for (Removal.Probe probe : removal.probes()) {
            if (probe.path().equals("agent")) {
                return "its agent was killed, and nothing relied on its lease any more";
            }
            if (probe.result().equals(STALLED)) {
                return "its agent could not use the nodes' API, so it could not do work that another member could do";
            }
            if (probe.path().equals("person")) {
                return probe.by() + " declared it dead";
            }
        }
        if (removal.probes().stream().anyMatch(probe -> probe.path().equals("kubelet"))) {
            return "its containers had ended";
        }
        Set<String> failed = new LinkedHashSet<>();
        Set<String> reached = new LinkedHashSet<>();
        for (Removal.Probe probe : removal.probes()) {
            if (PATHS_TO_MEMBER.contains(probe.path())) {
                (probe.result().startsWith(REACHED) ? reached : failed).add(probe.by());
            }
        }
        failed.removeAll(reached);
        String silent = failed.isEmpty() ? "it was silent" : "no answer to " + String.join(", ", failed);
        String heard = reached.isEmpty() ? "" : ", though " + String.join(", ", reached) + " had reached it";
        return silent + heard;
    }
}
