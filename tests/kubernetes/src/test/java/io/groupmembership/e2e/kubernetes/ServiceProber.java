package io.groupmembership.e2e.kubernetes;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A pod that calls a Service five times a second, to see for how long nobody answers. */
record ServiceProber(Namespace namespace, String pod) {
    static ServiceProber start(Namespace namespace, String service, String portAndPath) {
        String address = namespace.kubectl("get", "service", service, "-o", "jsonpath={.spec.clusterIP}");
        String pod = "calls-" + service;
        namespace.apply("""
        apiVersion: v1
        kind: Pod
        metadata: {name: %s}
        spec:
          terminationGracePeriodSeconds: 0
          containers:
            - name: app
              image: APPLICATION_IMAGE
              command: [sh, -c, 'while :; do timeout 1 wget -qO /dev/null http://%s:%s 2>&-; code=$?; read -r now _ </proc/uptime; echo $code $now; sleep 0.2; done']
        """.formatted(pod, address, portAndPath));
        namespace.kubectl("wait", "--for=condition=Ready", "pod/" + pod, Namespace.TIMEOUT_OPTION);
        ServiceProber requests = new ServiceProber(namespace, pod);
        requests.awaitAnswers();
        return requests;
    }

    private List<String> lines() {
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .getLog()
                .lines()
                .toList();
    }

    void awaitAnswers() {
        if (!recovers(Namespace.TIMEOUT)) {
            throw new AssertionError(pod + " gets no answers\n" + namespace.describe());
        }
    }

    /** Waits for ten answers in a row, which a Service that also sends to a standby would hardly give. */
    boolean recovers(Duration timeout) {
        int before = count();
        try {
            Awaitility.await()
                    .atMost(timeout)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(
                            this::lines,
                            lines -> lines.size() >= before + 10
                                    && lines.reversed().stream().limit(10).allMatch(ServiceProber::isAnswer));
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    private static boolean isAnswer(String line) {
        return line.startsWith("0 ");
    }

    int count() {
        return lines().size();
    }

    /** How long all requests after the first ones have gone unanswered, in total. */
    double unansweredSeconds(int skipped) {
        List<String> lines = lines();
        return IntStream.range(skipped, lines.size())
                .filter(i -> !isAnswer(lines.get(i)))
                .mapToDouble(i -> seconds(lines.get(i)) - seconds(lines.get(i - 1)))
                .sum();
    }

    private static double seconds(String line) {
        return Double.parseDouble(line.split(" ", -1)[1]);
    }

    /** Prints for how long nobody answered, and fails unless the Service recovers. */
    void during(String what, Runnable step) {
        int before = count();
        step.run();
        awaitAnswers();
        System.out.printf(Locale.ROOT, "failover: %s: no answer for %.1f s%n", what, unansweredSeconds(before));
    }
}
