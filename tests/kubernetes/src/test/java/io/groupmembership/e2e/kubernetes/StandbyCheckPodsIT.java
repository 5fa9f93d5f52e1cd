package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pods whose command promotes another container, and whose standby check asks that container. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class StandbyCheckPodsIT {
    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata:
              name: %s
              labels: {groupmembership.io/group: db}
              annotations:
                groupmembership.io/run: while-leader
                groupmembership.io/standby-check: http://127.0.0.1:8080/synced
            spec:
              terminationGracePeriodSeconds: 1
              containers:
                - name: app
                  image: APPLICATION_IMAGE
                  command: [sh, -c, 'echo promoted; exec sleep 3600']
                - name: data
                  image: APPLICATION_IMAGE
                  command: [httpd, -f, -p, "8080", -h, /dev/shm]
            """;

    @Test
    void onlyAFitPodIsPromoted() {
        try (Namespace namespace = new Namespace("standby-check")) {
            namespace.apply(Manifests.cluster("demo", 1, ""));
            namespace.awaitReady("demo", 1);
            namespace.apply(POD.formatted("a"));
            namespace.apply(POD.formatted("b"));
            namespace.awaitMembers("db", 2);
            awaitNobodyFit(namespace);
            System.out.println(namespace.kubectl("describe", "gmg", "db"));

            assertThat(isReady(namespace, "b")).isFalse();

            namespace.kubectl("exec", "b", "-c", "data", "--", "touch", "/dev/shm/synced");
            namespace.await("b is promoted", () -> isPromoted(namespace, "b"));
            namespace.await("b is ready", () -> isReady(namespace, "b"));
            assertThat(isReady(namespace, "a")).isFalse();
            namespace.kubectl("delete", "pod", "b");
            awaitNobodyFit(namespace);
            assertThat(isPromoted(namespace, "a")).isFalse();

            namespace.kubectl("exec", "a", "-c", "data", "--", "touch", "/dev/shm/synced");
            namespace.await("a is promoted", () -> isPromoted(namespace, "a"));
        }
    }

    private static boolean isReady(Namespace namespace, String pod) {
        return namespace
                .kubectl("get", "pod", pod, "-o", "jsonpath={.status.conditions[?(@.type=='Ready')].status}")
                .strip()
                .equals("True");
    }

    private static void awaitNobodyFit(Namespace namespace) {
        namespace.await(
                "the Group says that no standby is fit",
                () -> namespace.group("db").path("status").toString().contains("no standby is fit"));
    }

    private static boolean isPromoted(Namespace namespace, String pod) {
        return namespace.kubectl("logs", pod, "-c", "app").lines().anyMatch("promoted"::equals);
    }
}
