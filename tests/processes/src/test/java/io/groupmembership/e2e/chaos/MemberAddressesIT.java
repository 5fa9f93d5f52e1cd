package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.Tool;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Members with addresses as real machines have them. Each machine is a network namespace; two of them run nodes. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"root", "ip", "iptables", "cc", "curl"})
class MemberAddressesIT {
    private static final int WEB = 3;
    private static final int DOCKER_HOST = 4;
    private static final int CONTAINER = 5;
    private static final int LAPTOP = 6;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    static Path directory;

    private static Network network;
    private static final List<ChaosNode> nodes = new ArrayList<>();

    private final List<AgentProcess> agents = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        network = Network.make(LAPTOP);
        StartedResources.add(new StartedResources.Part() {
            @Override
            public void end() {
                nodes.forEach(ChaosNode::kill);
            }

            @Override
            public String lastWords() {
                return String.join(
                        "\n", nodes.stream().map(ChaosNode::lastWords).toList());
            }
        });
        Map<String, String> names = Map.of(
                "JAVA_TOOL_OPTIONS", hostsFile(network.address(WEB) + " web-01"), "GM_TRUSTED_PROXIES", "127.0.0.1");
        for (int place = 1; place <= 2; place++) {
            nodes.add(new ChaosNode(
                    place,
                    ChaosNode.small(),
                    network,
                    directory,
                    directory.resolve("volume-" + place),
                    names,
                    Optional.empty()));
            nodes.getLast().start();
        }
        formCluster();
        putContainerBehindNat();
    }

    private static void formCluster() throws Exception {
        String clusterId = UUID.randomUUID().toString();
        for (ChaosNode node : nodes) {
            JsonNode state = await().atMost(ChaosCluster.REPAIR_TIMEOUT)
                    .ignoreExceptions()
                    .until(node::raft, _ -> true);
            Answer formed = node.admin()
                    .post(
                            "/v1/raft/form",
                            Map.of(
                                    "peerId",
                                    state.path("peerId").asText(),
                                    "clusterId",
                                    clusterId,
                                    "clusterName",
                                    "addresses",
                                    "recoveryEpoch",
                                    0,
                                    "founder",
                                    node.place == 1,
                                    "minimumPeers",
                                    1));
            assertThat(formed.status()).as("%s", formed).isLessThan(300);
        }
        await("both nodes are in the configuration")
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .ignoreExceptions()
                .until(() -> Configuration.step(nodes.getFirst(), nodes), Optional::isEmpty);
        for (ChaosNode node : nodes) {
            await().atMost(ChaosCluster.REPAIR_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> node.api().get("/q/health/ready").status() == 200);
        }
    }

    /** As with Docker's default network, and -p 17118:7118/udp -p 17118:7118/tcp. */
    private static void putContainerBehindNat() throws InterruptedException {
        run(DOCKER_HOST, """
                ip address add 172.17.0.1/24 dev $eth
                echo 1 > /proc/sys/net/ipv4/ip_forward
                iptables -w -t nat -A POSTROUTING -s 172.17.0.0/24 -j MASQUERADE
                iptables -w -t nat -A PREROUTING -p udp --dport 17118 -j DNAT --to 172.17.0.2:7118
                iptables -w -t nat -A PREROUTING -p tcp --dport 17118 -j DNAT --to 172.17.0.2:7118
                iptables -w -A OUTPUT -p icmp --icmp-type redirect -j DROP
                """);
        run(CONTAINER, """
                ip -4 address flush dev $eth
                ip address add 172.17.0.2/24 dev $eth
                ip route add default via 172.17.0.1
                """);
    }

    /** Runs a script on a machine, with the name of its interface in $eth. */
    private static void run(int place, String script) throws InterruptedException {
        String whole = "eth=$(ip -o link show type veth | cut -d' ' -f2 | cut -d@ -f1)\n" + script;
        assertThat(Tool.status(network.at(place, List.of("sh", "-ec", whole)).toArray(String[]::new)))
                .as(script)
                .isZero();
    }

    /** The option that makes a JVM resolve names with this line. */
    private static String hostsFile(String line) throws IOException {
        return "-Djdk.net.hosts.file=" + Files.writeString(Files.createTempFile(directory, "hosts", ""), line + "\n");
    }

    @AfterEach
    void endAgents() {
        agents.forEach(AgentProcess::kill);
    }

    private static NodeApi api() {
        return nodes.getFirst().api();
    }

    private static Group group(String name) throws IOException, InterruptedException {
        return new Group(() -> nodes.stream().map(ChaosNode::api).toList(), name).withPolicy(Group.QUICK);
    }

    private AgentProcess join(int place, Group group, String id, String... more) throws IOException {
        return join(network.at(place, List.of()), api().base().toString(), group, id, more);
    }

    private AgentProcess join(List<String> machine, String server, Group group, String id, String... more)
            throws IOException {
        agents.add(AgentProcess.behind(machine, directory, server, group.name(), id, more));
        return agents.getLast();
    }

    /** At the node on the first machine, as the unit gm-join@ does by default. */
    private AgentProcess joinAtOwnNode(Group group, String id, String... more) throws IOException {
        return join(network.at(1, List.of()), "127.0.0.1:" + api().base().getPort(), group, id, more);
    }

    private static String addressOfOnlyMember(Group group) {
        return group.view().path("members").path(0).path("address").asText();
    }

    private static List<Integer> pausesOf(AgentProcess agent) {
        return Pattern.compile("Joining again in (\\d+) s")
                .matcher(String.join("\n", agent.linesWith("Joining again")))
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    @Test
    void anAgentJoinsAgainWithTheNewAddressOfItsMachine() throws Exception {
        Group group = group("dhcp");
        AgentProcess agent = join(LAPTOP, group, "a");
        long first = agent.incarnation();

        run(LAPTOP, "ip -4 address flush dev $eth; ip address add " + network.address(66) + "/24 dev $eth");

        agent.incarnationAfter(first);
        assertThat(addressOfOnlyMember(group)).startsWith(network.address(66) + ":");
    }

    @Test
    void anAgentThatTheNodesCannotReachSaysSoAndStaysOutLongerEachTime() throws Exception {
        Group group = group("unreached");
        AgentProcess hidden = join(CONTAINER, group, "hidden");
        hidden.awaitOutput("admitted");
        join(WEB, group, "working").incarnation();

        List<Integer> pauses = await().atMost(TIMEOUT).until(() -> pausesOf(hidden), all -> all.size() >= 3);

        hidden.awaitOutput("no heartbeat got through at 172.17.0.2:", "--heartbeat-address");
        assertThat(pauses.get(2)).isGreaterThan(pauses.get(1)).isGreaterThan(2 * pauses.get(0));
        assertThat(group.view().path("leader").asText()).isEqualTo("working");
    }

    @Test
    void anAgentWhoseApplicationDoesNotAnswerSaysSoAndStaysOut() throws Exception {
        String address = network.address(WEB) + ":9";
        AgentProcess agent =
                join(WEB, group("deaf"), "a", "--heartbeat", "tcp", "--address", address, "--", "sleep", "600");

        await().atMost(TIMEOUT).until(() -> !pausesOf(agent).isEmpty());

        agent.awaitOutput("the application did not answer the nodes at " + address);
    }

    @Test
    void anAgentBehindNatListensOnOnePortAndAnnouncesAnother() throws Exception {
        Group group = group("nat");
        String host = network.address(DOCKER_HOST);

        join(
                        CONTAINER,
                        group,
                        "a",
                        "--address",
                        host + ":8080",
                        "--heartbeat-address",
                        host + ":17118",
                        "--heartbeat-listen",
                        "0.0.0.0:7118")
                .incarnation();

        assertThat(addressOfOnlyMember(group)).isEqualTo(host + ":8080");
    }

    @Test
    void anAgentIsReachedByANameThatIsLoopbackOnItsOwnMachine() throws Exception {
        Group group = group("debian");
        List<String> debian = network.at(WEB, List.of("env", "JAVA_TOOL_OPTIONS=" + hostsFile("127.0.1.1 web-01")));

        join(debian, api().base().toString(), group, "a", "--address", "web-01:9123")
                .incarnation();

        assertThat(addressOfOnlyMember(group)).isEqualTo("web-01:9123");
    }

    @Test
    void anAgentThatJoinsAtItsOwnNodeAnnouncesTheAddressThatLeadsToTheOthers() throws Exception {
        Group group = group("unit");

        joinAtOwnNode(group, "a").incarnation();

        assertThat(addressOfOnlyMember(group)).startsWith(network.address(1) + ":");
    }

    @Test
    void gmJoinRefusesALoopbackAddressIfNodesAreElsewhere() throws Exception {
        Group group = group("loopback");

        AgentProcess remote = join(WEB, group, "a", "--address", "127.0.0.1:9123");
        AgentProcess local = joinAtOwnNode(group, "b", "--heartbeat", "tcp", "--heartbeat-address", "localhost:9123");

        assertThat(local.exitStatus()).isEqualTo(1);
        assertThat(local.outputAfterExit())
                .contains("--heartbeat-address: localhost is loopback, which the node at " + network.address(2));
        assertThat(remote.exitStatus()).isEqualTo(1);
        assertThat(remote.outputAfterExit())
                .contains("--address: 127.0.0.1 is loopback")
                .doesNotContain("admitted");
    }

    @Test
    void aNodeRefusesHeartbeatsAtLoopbackFromAnotherMachine() throws Exception {
        Group group = group("refused");
        for (String address : List.of("127.0.0.1:9123", "localhost:7700", "[::1]:9123")) {
            Answer answer = api().post(group.members(), Group.joiner("a", address, "tcp"));

            assertThat(answer.status()).as("%s", answer).isEqualTo(400);
            assertThat(answer.json().path("field").asText()).isEqualTo("address");
            assertThat(answer.text()).contains("another machine, " + network.here());
        }

        Map<String, Object> localApplication = Group.joiner("a", "127.0.0.1:9123", "tcp");
        localApplication.put("heartbeatAddress", network.address(WEB) + ":9123");
        assertThat(api().post(group.members(), localApplication).status()).isEqualTo(201);
    }

    @Test
    void aNodeRefusesLoopbackThatATrustedProxyForwardsFromAnotherMachine() throws Exception {
        run(1, """
                curl -sS --noproxy '*' --max-time 60 http://127.0.0.1:%d%s -H 'Content-Type: application/json' \
                    -H 'X-Forwarded-For: %s' -d '{"memberId":"a","address":"127.0.0.1:9"}' | grep 'another machine'
                """.formatted(api().base().getPort(), group("proxied").members(), network.address(WEB)));
    }

    /** Older agents join like this, and so does every caller through kubectl port-forward. */
    @Test
    void aNodeAcceptsLoopbackFromItsOwnMachine() throws Exception {
        String members = group("accepted").members();
        for (String host : List.of("127.0.0.1", network.address(1))) {
            run(1, """
                    curl -fsS --noproxy '*' --max-time 60 http://%s:%d%s -H 'Content-Type: application/json' \
                        -d '{"memberId":"a","address":"127.0.0.1:9"}'
                    """.formatted(host, api().base().getPort(), members));
        }
    }
}
