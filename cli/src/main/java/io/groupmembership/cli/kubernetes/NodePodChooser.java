package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Chooses a node's pod to forward a port to, another one each time. It reads the pods by name: kubectl's own choice
 * from a Service needs the right to list all pods of the namespace.
 */
final class NodePodChooser implements Supplier<String> {
    private static final String COLUMNS = "custom-columns=NAME:.metadata.name,"
            + "APP:.metadata.labels.app\\.kubernetes\\.io/name,"
            + "READY:.status.conditions[?(@.type==\"Ready\")].status,PHASE:.status.phase";

    private final Kubectl kubectl;
    private final String namespace;
    private final String cluster;
    private int turn;

    NodePodChooser(Kubectl kubectl, String namespace, String cluster) {
        this.kubectl = kubectl;
        this.namespace = namespace;
        this.cluster = cluster;
    }

    /** The names of all pods that a cluster can have. */
    static List<String> names(String cluster) {
        return IntStream.range(0, Limits.NODES)
                .mapToObj(ordinal -> cluster + "-" + ordinal)
                .toList();
    }

    /** A ready pod if there is one; otherwise one that runs, which can still say what is wrong. */
    @Override
    public synchronized String get() {
        List<String> arguments =
                new ArrayList<>(List.of("get", "pod", "-n", namespace, "--ignore-not-found", "-o", COLUMNS));
        arguments.addAll(names(cluster));
        List<String[]> running = kubectl.run(arguments.toArray(String[]::new))
                .lines()
                .map(line -> line.split(" +", -1))
                .filter(pod -> pod.length >= 4 && pod[1].equals("groupmembership-node") && pod[3].equals("Running"))
                .toList();
        List<String[]> ready =
                running.stream().filter(pod -> pod[2].equals("True")).toList();
        List<String[]> choice = ready.isEmpty() ? running : ready;
        if (choice.isEmpty()) {
            throw new CliFailure(
                    ExitCode.UNAVAILABLE, "--kubernetes: no node of " + namespace + "/" + cluster + " is running");
        }
        return "pod/" + choice.get(Math.floorMod(turn++, choice.size()))[0];
    }
}
