package io.groupmembership.e2e.kubernetes;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A pod that calls a Service ten times a second, to see for how long nobody answers. */
record Requests(Namespace namespace, String pod) {
    static Requests start(Namespace namespace, String service, String portAndPath) {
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
              command: [sh, -c, 'while :; do timeout 1 wget -qO /dev/null http://%s:%s 2>&-; echo $? $(cat /proc/uptime); sleep 0.1; done']
        """.formatted(pod, address, portAndPath));
        namespace.kubectl("wait", "--for=condition=Ready", "pod/" + pod, Namespace.TIMEOUT);
        Requests requests = new Requests(namespace, pod);
        requests.awaitAnswers();
        return requests;
    }

    private List<String> lines() {
        return namespace.kubectl("logs", pod).lines().toList();
    }

    /** Twenty in a row, which a Service that also sends to a standby would hardly give. */
    private void awaitAnswers() {
        int before = lines().size();
        namespace.await("all requests are answered", () -> {
            List<String> lines = lines();
            return lines.size() >= before + 20
                    && lines.subList(lines.size() - 20, lines.size()).stream().allMatch(line -> line.startsWith("0 "));
        });
    }

    /** Prints the longest time between two answers, and fails unless the Service recovers. */
    void during(String what, Runnable step) {
        int before = lines().size();
        step.run();
        awaitAnswers();
        List<Double> times = lines().stream()
                .skip(before - 1L)
                .filter(line -> line.startsWith("0 "))
                .map(line -> Double.valueOf(line.split(" ", -1)[1]))
                .toList();
        double gap = IntStream.range(1, times.size())
                .mapToDouble(i -> times.get(i) - times.get(i - 1))
                .max()
                .orElseThrow();
        System.out.printf(Locale.ROOT, "failover: %s: no answer for %.1f s%n", what, gap);
    }
}
