package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CoreDNS hangs, while the default cluster serves a workload with a standby. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class DnsOutageIT {
    /** Java caches a name for 30 s. */
    private static final Duration PAST_THE_CACHES = Duration.ofSeconds(35);

    private final Kubernetes kubernetes = Kubernetes.get();

    @AutoClose
    private final Namespace namespace = new Namespace("dns-outage");

    @Test
    void electionsAndHandoversNeedNoDns() throws InterruptedException {
        namespace.apply(Manifests.cluster("demo", 3));
        SingletonWorkload.prepare(namespace);
        namespace.awaitReady("demo", 3);
        SingletonWorkload server = new SingletonWorkload(namespace, "server", true);
        server.expose();
        server.release(SingletonWorkload.READY).awaitRollOut();
        namespace.awaitMembers(server.name, 2);
        ServiceProber calls = ServiceProber.start(namespace, server.name, "8080/ready");
        String dns = kubernetes.onServer("pgrep", "-f", "coredns -conf").strip();

        kubernetes.onServer("kill", "-STOP", dns);
        try {
            Thread.sleep(PAST_THE_CACHES);
            calls.during("without DNS, the Raft leader freezes", () -> freezeRaftLeader(server));
            calls.during("without DNS, the lead is moved", () -> moveLead(server));
            calls.during("without DNS, the leading pod is deleted", server::deleteActive);
        } finally {
            kubernetes.onServer("kill", "-CONT", dns);
        }

        assertThat(server.runs()).hasSize(3);
    }

    private String raftLeader() {
        return namespace.kubectl("get", "gmc/demo", "-o", "jsonpath={.status.leader}");
    }

    private void freezeRaftLeader(SingletonWorkload server) {
        String frozen = raftLeader();
        namespace.signal(frozen, "node", "SIGSTOP");
        try {
            namespace.await("another node leads", () -> !List.of("", frozen).contains(raftLeader()));
            server.assertRunsStay("v1");
        } finally {
            namespace.signal(frozen, "node", "SIGCONT");
        }
    }

    private void moveLead(SingletonWorkload server) {
        String active = server.active();
        String standby = server.pods().stream()
                .map(pod -> pod.getMetadata().getName())
                .filter(name -> !name.equals(active))
                .findFirst()
                .orElseThrow();
        namespace.kubectl("annotate", "group", server.name, "groupmembership.io/move-lead=" + standby);
        server.await("the standby serves").until(server::active, standby::equals);
    }
}
