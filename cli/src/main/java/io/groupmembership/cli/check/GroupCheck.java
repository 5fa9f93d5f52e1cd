package io.groupmembership.cli.check;

import io.groupmembership.cli.kubernetes.Kubectl;
import io.groupmembership.cli.show.Plural;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Checks the states that the operator reports in Groups. It fails if the nodes can't be reached, or nobody works. */
record GroupCheck(Kubectl kubectl) {
    private static final int MAX_LISTED = 10;

    /** Work pauses for these reasons in a healthy rollout too, so they fail the check only if they last. */
    private static final Set<String> HANDOVER_STEPS = Set.of(
            "PodsStarting",
            "NoMemberServes",
            "LeaderNotReady",
            "LeaderNotRunning",
            "LeaderHasNoCommand",
            "ShardsUnowned");

    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> WORK_NOT_DONE = Set.of(
            "NoMemberServes",
            "ShardsUnowned",
            "OwnerSilent",
            "OwnerStalled",
            "OwnerRevoked",
            "OwnerReplaced",
            "RebalancingBlocked");

    private static final String FORMAT = "jsonpath={range .items[?(@.status.state!=\"Healthy\")]}"
            + "{.metadata.namespace}/{.metadata.name}\t{.status.state}"
            + "\t{.status.reason}\t{.status.since}"
            + "\t{.status.conditions[?(@.type==\"NetworkBlocked\")].message}\t{.status.message}{\"\\n\"}{end}";

    List<Finding> run(Instant now) {
        List<Finding> all = kubectl.run("get", "groups.groupmembership.io", "--all-namespaces", "-o", FORMAT)
                .lines()
                .map(line -> line.split("\t", 6))
                .filter(row -> row.length == 6)
                .map(row -> new Group(row[0], row[1], row[2], row[3], row[4], row[5]))
                .filter(group -> !group.state.equals("Empty"))
                .map(group -> group.finding(now))
                .sorted(Comparator.comparing(finding -> !finding.isFailure()))
                .toList();
        List<Finding> listed = new ArrayList<>(all.subList(0, Math.min(MAX_LISTED, all.size())));
        if (all.size() > MAX_LISTED) {
            listed.add(Finding.warning(
                    "not healthy either: " + Plural.of(all.size() - MAX_LISTED, "more group"),
                    "kubectl get gmg --all-namespaces"));
        }
        return listed;
    }

    /** @param blocked a sentence that names a NetworkPolicy, followed by the command that lets the nodes through */
    private record Group(String name, String state, String reason, String since, String blocked, String message) {
        Finding finding(Instant now) {
            String[] block = blocked.split("\\. ", 2);
            if (block.length == 2) {
                return Finding.failed("group " + name + ": " + block[0], block[1]);
            }
            String what = "group " + name + ": " + state + (reason.isEmpty() ? "" : " (" + reason + ")");
            String advice = state.equals("NodesUnreachable")
                    ? "if the cluster is ready, look for a mesh, a network policy or a firewall that blocks port 7700"
                            + " of its pods"
                    : "kubectl describe gmg -n " + name.replace('/', ' ');
            return isFailure(now)
                    ? Finding.failed(what + ": " + message, advice)
                    : Finding.warning(what + ": " + message, advice);
        }

        private boolean isFailure(Instant now) {
            if (HANDOVER_STEPS.contains(reason)
                    && !since.isEmpty()
                    && now.isBefore(Instant.parse(since).plus(HANDOVER_TIMEOUT))) {
                return false;
            }
            return switch (state) {
                case "NodesUnreachable", "NoCluster", "Refused", "Down", "Unavailable" -> true;
                // members without a sidecar serve, although none of them leads
                case "NoLeader" -> reason.equals("NoCandidate");
                default -> WORK_NOT_DONE.contains(reason);
            };
        }
    }
}
