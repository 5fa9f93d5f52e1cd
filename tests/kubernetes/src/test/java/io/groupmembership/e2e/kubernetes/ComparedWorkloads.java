package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The same server in several Deployments, without the group label and with it, and a prober for each Service. */
final class ComparedWorkloads {
    static final String PLAIN = "plain";
    static final String LABELLED = "labelled";
    static final String JOINED = "joined";
    static final String SINGLETON = "singleton";
    static final List<String> ALL = List.of(PLAIN, LABELLED, JOINED, SINGLETON);

    /** Each of their pods has this label. */
    static final String SELECTOR = "--selector=compared";

    /** The first two have selectors; the operator fills the others. */
    static final List<String> SERVICES =
            List.of(PLAIN, LABELLED, LABELLED + "-members", JOINED + "-members", SINGLETON + "-leader");

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(4);

    private final Namespace namespace;
    private final List<ServiceProber> probers;

    ComparedWorkloads(Namespace namespace) {
        this.namespace = namespace;
        namespace
                .apply(
                        "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: applications}, value: 1000, globalDefault: true}")
                .apply(Manifests.service(PLAIN, "app", PLAIN))
                .apply(Manifests.service(LABELLED, "app", LABELLED));
        List.of(LABELLED, JOINED, SINGLETON)
                .forEach(group -> namespace.apply(Manifests.groupWithService(group, "demo")));
        deploy(2, "{}");
        probers = SERVICES.parallelStream()
                .map(service -> ServiceProber.start(namespace, service, "80/hostname"))
                .toList();
    }

    /** The singleton always has a standby, and logs when it runs. */
    void deploy(int replicas, String resources) {
        String server = "httpd -f -p 8080 -h /etc &";
        String logger =
                "while :; do read -r now _ </proc/uptime; echo $now $GM_FENCING_TOKEN@$HOSTNAME >>/data/runs; sleep 0.3; done &";
        for (String name : ALL) {
            boolean isSingleton = name.equals(SINGLETON);
            namespace.apply("""
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: %1$s}
                    spec:
                      replicas: %2$d
                      selector: {matchLabels: {app: %1$s}}
                      template:
                        metadata:
                          labels: {app: %1$s, compared: "true", %3$s}
                          annotations: {%4$s}
                        spec:
                          volumes: [{name: data, hostPath: {path: /var/lib/compared, type: DirectoryOrCreate}}]
                          containers:
                            - name: app
                              image: APPLICATION_IMAGE
                              command: [sh, -c, 'trap exit TERM; %5$s wait']
                              ports: [{containerPort: 8080}]
                              volumeMounts: [{name: data, mountPath: /data}]
                              resources: %6$s
                              %7$s
                    """.formatted(
                    name,
                    isSingleton ? 2 : replicas,
                    name.equals(PLAIN) ? "" : "groupmembership.io/group: " + name,
                    switch (name) {
                        case LABELLED -> "groupmembership.io/readiness: none";
                        case SINGLETON -> "groupmembership.io/run: while-leader, groupmembership.io/trial: 'false'";
                        default -> "";
                    },
                    isSingleton ? server + logger : server,
                    resources,
                    isSingleton ? "" : "lifecycle: {preStop: {exec: {command: [sleep, '5']}}}"));
        }
        awaitSettled();
    }

    void restart() {
        namespace.kubectl("rollout", "restart", "deployment");
    }

    /** Waits until all rollouts are complete, the old pods are gone, and the new ones are members. */
    void awaitSettled() {
        namespace.kubectl("rollout", "status", "deployment", "--timeout=" + RECOVERY_TIMEOUT.toSeconds() + "s");
        namespace.await(
                "the old pods are gone",
                () ->
                        namespace
                                .client()
                                .pods()
                                .inNamespace(namespace.name())
                                .withLabel("compared")
                                .list()
                                .getItems()
                                .stream()
                                .noneMatch(Pod::isMarkedForDeletion));
        List.of(LABELLED, JOINED, SINGLETON)
                .forEach(group -> namespace.awaitMembers(group, pods(group).size()));
    }

    List<String> pods(String workload) {
        return namespace.pods("app", workload).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    String leader() {
        return namespace.group(SINGLETON).at("/status/leader").asText();
    }

    String standby() {
        String leader = leader();
        return pods(SINGLETON).stream()
                .filter(pod -> !pod.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Runs a fault, and fails unless every Service recovers by itself. Returns the unanswered seconds of each, and in
     * parentheses those of them that came after the fault.
     */
    List<String> measure(Runnable fault) {
        List<Integer> before = probers.stream().map(ServiceProber::count).toList();
        fault.run();
        List<Integer> after = probers.stream().map(ServiceProber::count).toList();
        awaitSettled();
        assertThat(probers.parallelStream().filter(prober -> !prober.recovers(RECOVERY_TIMEOUT)))
                .as(namespace::describe)
                .isEmpty();
        return IntStream.range(0, probers.size())
                .mapToObj(i -> String.format(
                        Locale.ROOT,
                        "%.1f (%.1f)",
                        probers.get(i).unansweredSeconds(before.get(i)),
                        probers.get(i).unansweredSeconds(after.get(i))))
                .toList();
    }

    /** The machines are containers, and so share their uptime. */
    static void assertNoOverlap(Collection<String> machines) {
        List<String> runs = new ArrayList<>();
        machines.stream()
                .flatMap(machine -> Kubernetes.docker("exec", machine, "sh", "-c", "cat /var/lib/compared/runs || true")
                        .lines())
                .map(line -> line.split(" ", -1))
                .sorted(Comparator.comparingDouble(line -> Double.parseDouble(line[0])))
                .forEachOrdered(line -> {
                    if (runs.isEmpty() || !runs.getLast().equals(line[1])) {
                        runs.add(line[1]);
                    }
                });
        assertThat(runs).as("the runs of the singleton").isNotEmpty().doesNotHaveDuplicates();
    }
}
