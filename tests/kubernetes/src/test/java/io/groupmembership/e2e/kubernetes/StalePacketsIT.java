package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Packets for pods and Services that don't exist stay in our Kubernetes. These tests send nothing out of it. */
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class StalePacketsIT {
    /**
     * Sends a datagram to $1, and prints how many reach eth0. That interface leads nowhere. A second machine has the pods
     * in 10.42.1.0/24, and the Service 10.43.0.2 leads to one of them.
     */
    private static final String SEND = """
            sysctl -q net.ipv6.conf.default.disable_ipv6=0
            ip link add eth0 type veth peer name nowhere
            ip link set nowhere up
            ip link set eth0 up
            ip address add 192.0.2.2/24 dev eth0
            ip address add 2001:db8::2/64 dev eth0 nodad
            ip route add default via 192.0.2.1
            ip route add default via 2001:db8::1
            drop-stale-packets 10.42.0.0/16,fd00:42::/56 10.43.0.0/16,fd00:43::/112
            ip route add 10.42.1.0/24 via 192.0.2.3
            iptables -t nat -A OUTPUT -d 10.43.0.2 -j DNAT --to-destination 10.42.1.2
            for tables in iptables ip6tables; do $tables -t mangle -A POSTROUTING -o eth0 -p udp; done
            echo >/dev/udp/$1/9 || true
            for tables in iptables ip6tables; do $tables -t mangle -nvL POSTROUTING; done | awk '/eth0/ { n += $1 } END { print n }'
            """;

    private final Kubernetes kubernetes = Kubernetes.get();

    @BeforeEach
    void onOurImage() {
        kubernetes.assumeOurImage();
    }

    @ParameterizedTest
    @CsvSource({
        "10.42.9.9, 0",
        "10.43.9.9, 0",
        "fd00:42:0:9::9, 0",
        "fd00:43::9, 0",
        "10.42.1.2, 1",
        "10.43.0.2, 1",
        "198.51.100.1, 1",
        "2001:db8:1::1, 1"
    })
    void onlyPacketsForUnknownPodsAndServicesAreDropped(String address, String sent) {
        assertThat(kubernetes
                        .onServer("unshare", "--net", "bash", "-ec", SEND, "send", address)
                        .strip())
                .isEqualTo(sent);
    }

    @Test
    void theRunningKubernetesHasTheseRules() {
        assertThat(kubernetes.onServer("ip", "route")).contains("blackhole 10.42.0.0/16");
        assertThat(kubernetes.onServer("iptables", "-t", "mangle", "-S"))
                .contains("POSTROUTING -d 10.43.0.0/16 -j DROP");
    }
}
