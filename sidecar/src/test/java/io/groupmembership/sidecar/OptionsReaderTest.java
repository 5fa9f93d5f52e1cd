package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsReaderTest {
    private static AgentOptions read(Map<String, String> environment, String... arguments) throws UsageException {
        return OptionsReader.read(List.of(arguments), environment, "host-1");
    }

    @Test
    void aGroupIsEnough() throws UsageException {
        AgentOptions options = read(Map.of(), "--group", "payments");

        assertThat(options.identity().namespace()).isEqualTo("default");
        assertThat(options.memberId()).isEqualTo("host-1");
        assertThat(options.hasExplicitMemberId()).isFalse();
        assertThat(read(Map.of(), "payments", "--id", "a").group()).isEqualTo("payments");
        assertThat(options.memberName()).isEqualTo("payments/host-1");
        assertThat(options.heartbeat()).isEqualTo(HeartbeatMode.UDP);
        assertThat(options.nodes().servers())
                .extracting(url -> url.place().port())
                .containsExactly(7701, 7702, 7703);
        assertThat(options.api().listen()).isEmpty();
        assertThat(options.joinsOnceOnly()).isFalse();
    }

    @Test
    void aServerNameIsAHostNameAndRequiresTls() throws UsageException {
        Map<String, String> tls = Map.of("GM_SERVER", "https://10.0.0.1:7700", "GM_CA", "ca.crt");

        assertThat(read(tls, "g", "--server-name", "demo.shop.svc").nodes().serverName())
                .hasValue("demo.shop.svc");
        assertThatThrownBy(() -> read(tls, "g", "--server-name", "demo:7700"))
                .hasMessage("--server-name: must be a host name, not 'demo:7700'");
        assertThatThrownBy(() -> read(Map.of("GM_SERVER_NAME", "demo"), "g"))
                .hasMessage("GM_SERVER_NAME: requires --server with https://");
    }

    @Test
    void everyOptionIsTaken() throws UsageException {
        AgentOptions options = read(
                Map.of(),
                "--group=g",
                "--id=a",
                "--namespace",
                "prod",
                "--server",
                "http://n1:80, http://[::1]:7702/,http://n3/gm/",
                "--token-file",
                "/run/token",
                "--address",
                "[2001:db8::1]:7000",
                "--heartbeat",
                "http",
                "--heartbeat-address",
                "10.0.0.1:8080/live?x=1",
                "--metadata",
                "zone=eu-1",
                "--metadata",
                "empty=",
                "--listen",
                "127.0.0.1:7117",
                "--probe-listen=10.0.0.1:7118",
                "--when-replaced",
                "wait",
                "--on-fence",
                "notify",
                "--",
                "./server",
                "--group",
                "other");

        assertThat(options)
                .isEqualTo(new AgentOptions(
                        new AgentOptions.Identity("prod", "g", "a", true, Map.of("zone", "eu-1", "empty", "")),
                        new AgentOptions.Nodes(
                                List.of(
                                        new ServerUrl(false, new HostPort("n1", 80)),
                                        new ServerUrl(false, new HostPort("::1", 7702)),
                                        new ServerUrl(false, new HostPort("n3", 80), "/gm")),
                                java.util.Optional.empty(),
                                java.util.Optional.empty(),
                                java.util.Optional.of(Path.of("/run/token"))),
                        new AgentOptions.Addresses(
                                java.util.Optional.of(new HostPort("2001:db8::1", 7000)),
                                HeartbeatMode.HTTP,
                                java.util.Optional.of("10.0.0.1:8080/live?x=1"),
                                java.util.Optional.empty()),
                        new AgentOptions.Api(
                                java.util.Optional.of(new HostPort("127.0.0.1", 7117)),
                                false,
                                java.util.Optional.of(new HostPort("10.0.0.1", 7118))),
                        FenceAction.NOTIFY,
                        false,
                        true,
                        false,
                        java.util.Optional.empty(),
                        new AgentOptions.Shards(java.util.Optional.empty(), false, Limits.SHARDS),
                        java.util.Optional.empty(),
                        java.util.Optional.empty(),
                        StopMethod.DEFAULT,
                        PodOptions.NONE,
                        List.of("./server", "--group", "other")));
        assertThat(options.memberName()).isEqualTo("prod/g/a");
    }

    @Test
    void theAgentMayListenForHeartbeatsOnAllAddresses() throws UsageException {
        assertThat(read(Map.of(), "g", "--heartbeat-listen", "0.0.0.0:7118")
                        .addresses()
                        .heartbeatListen())
                .contains(new HostPort("0.0.0.0", 7118));
        assertThat(read(Map.of("GM_HEARTBEAT_LISTEN", "[::]:7118"), "g")
                        .addresses()
                        .heartbeatListen())
                .contains(new HostPort("::", 7118));
    }

    @Test
    void probesMayUseAllAddressesAndTheLibrariesAGraceTime() throws UsageException {
        AgentOptions options =
                read(Map.of(), "g", "--probe-listen", "0.0.0.0:7119", "--listen", "n:1", "--stop-grace", "1m");
        assertThat(options.api().probeListen()).contains(new HostPort("0.0.0.0", 7119));
        assertThat(options.stop().grace()).hasMinutes(1);
    }

    @Test
    void passingThroughRequiresTheLocalApiOnLoopback() throws UsageException {
        assertThat(read(Map.of("GM_PASS_THROUGH", "true"), "g", "--listen", "[::1]:7117")
                        .api()
                        .passesThrough())
                .isTrue();
        assertThatThrownBy(() -> read(Map.of(), "g", "--pass-through"))
                .hasMessageStartingWith("--pass-through: requires --listen");
        assertThatThrownBy(() -> read(Map.of(), "g", "--pass-through", "--listen", "10.0.0.1:7117"))
                .hasMessageContaining("loopback");
    }

    @Test
    void aBlankVariableIsNotSet() throws UsageException {
        AgentOptions options = read(Map.of("GM_GROUP", "payments", "GM_SERVER", " ", "GM_LISTEN", ""));

        assertThat(options.nodes().servers())
                .extracting(url -> url.place().port())
                .containsExactly(7701, 7702, 7703);
        assertThat(options.api().listen()).isEmpty();
    }

    @Test
    void argumentsOverrideEnvironmentVariables() throws UsageException {
        Map<String, String> environment = Map.of(
                "GM_GROUP", "g",
                "GM_MEMBER_ID", "pod-0",
                "GM_NAMESPACE", "",
                "GM_LISTEN", "127.0.0.1:7117",
                "GM_SERVER", "http://n:1");

        assertThat(read(environment, "--id", "mine").memberId()).isEqualTo("mine");
        assertThat(read(environment).memberId()).isEqualTo("pod-0");
        assertThat(read(environment).identity().namespace()).isEqualTo("default");
        assertThat(read(environment).api().listen()).isPresent();
        assertThat(read(environment, "--no-listen").api().listen()).isEmpty();
        assertThat(read(environment).nodes().servers())
                .extracting(ServerUrl::place)
                .containsExactly(new HostPort("n", 1));
    }

    @Test
    void nodesAreCalledOverTlsIfTheServerUrlSaysSo() throws UsageException {
        Map<String, String> environment = Map.of(
                "GM_GROUP", "g",
                "GM_SERVER", "https://n1:7701,https://n2",
                "GM_CA", "/tls/ca.crt",
                "GM_CERTIFICATE", "/tls/tls.crt",
                "GM_KEY", "/tls/tls.key");

        assertThat(read(environment).nodes().servers())
                .extracting(ServerUrl::place)
                .containsExactly(new HostPort("n1", 7701), new HostPort("n2", 443));
        assertThat(read(environment).nodes().tls()).contains(TlsFiles.in(Path.of("/tls")));
        assertThat(read(environment, "--ca", "other.crt")
                        .nodes()
                        .tls()
                        .orElseThrow()
                        .ca())
                .isEqualTo(Path.of("other.crt"));
        assertThatThrownBy(() -> read(environment, "--server", "http://n1:7701"))
                .hasMessage("--server: must not be http://n1:7701 if a CA is set: write https://, or remove the CA");
    }

    @ParameterizedTest
    @CsvSource({
        "--token-file t --server http://n:1, http://n:1",
        "--token-file t --server n:1 --ca c, https://n:1",
        "--server n:1, http://n:1",
        "--token-file t, http://127.0.0.1:7701",
        "--ca c, https://127.0.0.1:7701"
    })
    void aTokenIsSentUnencryptedOnlyToAnHttpUrlOrToTheDefaultNodes(String arguments, String url) throws UsageException {
        assertThat(read(Map.of(), ("g " + arguments).split(" "))
                        .nodes()
                        .servers()
                        .getFirst())
                .hasToString(url);
    }

    @Test
    void insideACommandAnAgentJoinsTheSameClusterUnlessAServerIsGiven() throws UsageException {
        Map<String, String> outer =
                Map.of("GM_AGENT_SERVER", "https://n:1", "GM_AGENT_CA", "/ca", "GM_AGENT_TOKEN_FILE", "/token");

        assertThat(read(outer, "g").nodes())
                .isEqualTo(read(Map.of(), "g", "--server=n:1", "--ca=/ca", "--token-file=/token")
                        .nodes());
        assertThat(read(outer, "g", "--server=n:2").nodes())
                .isEqualTo(read(Map.of(), "g", "--server=n:2").nodes());
    }

    @ParameterizedTest
    @CsvSource({
        "--while-leader -- x, 0, 30",
        "--per-shard -- x, 0, 30",
        "--while-leader --stop-grace 2s -- x, 2, 2",
        "--listen n:1 -- x, 0, 0"
    })
    void onlyTheMoveOfACommandHasAGraceTimeByDefault(String arguments, int grace, int moveGrace) throws UsageException {
        StopMethod stop = read(Map.of(), ("g " + arguments).split(" ")).stop();

        assertThat(stop.grace()).hasSeconds(grace);
        assertThat(stop.moveGrace()).hasSeconds(moveGrace);
        assertThat(read(Map.of("GM_POD_UID", "uid"), "g", "--while-leader")
                        .stop()
                        .moveGrace())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"--or-skip, 30", "--or-skip --hold 0s, 0", "--or-skip --hold 5s, 5", "--stop-time 1s, 0"})
    void aJobHoldsTheLeadByDefault(String arguments, int seconds) throws UsageException {
        AgentOptions options = read(Map.of(), ("g --while-leader " + arguments + " -- x").split(" "));

        assertThat(options.whileLeader().orElseThrow().hold()).hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({
        "--while-leader --stop-command true -- docker run x",
        "-- docker run x",
        "--while-leader -- docker ps",
        "--while-leader -- sh -c docker image prune; echo cleaned up",
        "--while-leader -- /opt/docker/run",
        "--while-leader -- /opt/docker/bin/worker start"
    })
    void theseCommandsAreNotRefusedForAContainer(String arguments) throws UsageException {
        assertThat(read(Map.of(), ("g " + arguments).split(" ")).hasCommand()).isTrue();
    }

    @Test
    void membersWithoutALeaseAreNamedAfterTheirAddresses() throws UsageException {
        List<String> ids = new ArrayList<>();
        for (String address : List.of("10.0.0.7:80", "10.0.0.7:81", "web:80", "[fd00::1]:80", "[fd00::2]:80")) {
            ids.add(read(Map.of(), "g", "--heartbeat=tcp", "--address", address).memberId());
        }

        assertThat(ids).startsWith("10.0.0.7-80", "10.0.0.7-81", "web-80").doesNotHaveDuplicates();
        assertThat(read(Map.of(), "g", "--heartbeat=http", "--heartbeat-address=web:80/live")
                        .memberId())
                .isEqualTo("web-80");
        assertThat(read(Map.of(), "g", "--address=web:80").memberId()).isEqualTo("host-1");
    }

    @ParameterizedTest
    @CsvSource({"GM_TOKEN_FILE, t", "GM_CA, c", "GM_MACHINE, m", "GM_HEARTBEAT_ADDRESS, n:1/live"})
    void aCarriageReturnInANameOrAPathIsRefused(String variable, String value) {
        assertThatThrownBy(() -> read(Map.of(variable, value + "\r"), "g", "--heartbeat=http", "--address=n:1"))
                .hasMessageStartingWith(variable + ": must not have a control character");
    }

    @Test
    void theFenceOfACommandIsChosen() throws UsageException {
        assertThat(read(Map.of(), "--group", "g").onFence()).isEqualTo(FenceAction.NOTIFY);
        assertThat(read(Map.of(), "--group", "g", "--on-fence", "signal", "--", "x")
                        .onFence())
                .isEqualTo(FenceAction.SIGNAL);
        assertThat(read(Map.of("GM_ON_FENCE", "stop"), "--group", "g", "--", "x")
                        .onFence())
                .isEqualTo(FenceAction.STOP);
    }

    @Test
    void metadataCombinesThePodsIdentityTheEnvironmentAndArguments() throws UsageException {
        Map<String, String> environment = Map.of(
                "GM_GROUP", "g",
                "GM_METADATA", "zone=eu-1, version=2",
                "GM_POD_UID", "0b4d9f0e",
                "GM_K8S_NODE", "worker-1");

        assertThat(read(environment, "--metadata", "color=blue").identity().metadata())
                .containsOnly(
                        Map.entry("color", "blue"),
                        Map.entry("zone", "eu-1"),
                        Map.entry("version", "2"),
                        Map.entry("kubernetes.io/pod-uid", "0b4d9f0e"),
                        Map.entry("kubernetes.io/node", "worker-1"));
    }

    /** As the operator injects it: Kubernetes puts the bare address in for $(GM_POD_IP). */
    @ParameterizedTest
    @CsvSource({"10.1.2.3, 10.1.2.3", "fd00::1:7, [fd00::1:7]"})
    void thePodsAddressNeedsNoBrackets(String podAddress, String host) throws UsageException {
        AgentOptions options = read(Map.of(
                "GM_GROUP",
                "g",
                "GM_POD_IP",
                podAddress,
                "GM_ADDRESS",
                podAddress + ":8080",
                "GM_HEARTBEAT_ADDRESS",
                podAddress + ":7799",
                "GM_LISTEN",
                "127.0.0.1:7117",
                "GM_PROBE_LISTEN",
                podAddress + ":7799"));

        assertThat(options.addresses().application()).map(HostPort::toString).contains(host + ":8080");
        assertThat(options.addresses().heartbeatAddress()).contains(host + ":7799");
        assertThat(options.api().probeListen()).map(HostPort::toString).contains(host + ":7799");
        assertThat(options.api().listen()).contains(new HostPort("127.0.0.1", 7117));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--id a                                     | a group is required: gm join GROUP",
                "--group                                    | --group: requires a value",
                "--group -- x                               | --group: requires a value",
                "--group=                                   | --group: must not be empty",
                "--group ../etc                             | --group: must be lower case",
                "--group g --group h                        | --group: is given twice",
                "--group g --bogus                          | --bogus: no such option",
                "--group g --keep                           | --keep: requires --heartbeat tcp or http",
                "--group g --heartbeat tcp --address n:1 --keep -- x | --keep: requires --heartbeat tcp or http",
                "--group g ./server                         | ./server: the group is already g; put a command after --",
                "g ./server                                 | ./server: the group is already g; put a command after --",
                "g --group g                                | --group: is given twice",
                "--group g --id a/b                         | --id: must be ASCII",
                "--group g --namespace UP                   | --namespace: must be lower case",
                "--group g --server n                       | --server: must be http://host:port",
                "--group g --server https://n:1             | --ca: is required",
                "--group g --server https://n:1,http://n:2  | --server: must be all",
                "--group g --server ftp://n:1               | --server: must be http://host:port",
                "--group g --certificate c.pem              | --key: is required",
                "--group g --key k.pem                      | --certificate: is required",
                "--group g --server http://n:1/path?x       | --server: must end after the port or a path",
                "g --heartbeat-address 0.0.0.0:7118         | --heartbeat-address: must be an address that the nodes",
                "g --listen [::]:7117                       | --listen: must be one address",
                "g --heartbeat-listen 0.0.0.0:0             | --heartbeat-listen: must have a port",
                "g --heartbeat tcp --address n:1 --heartbeat-listen n:2 | --heartbeat-listen: requires --heartbeat udp",
                "--group g --server http://n:65536          | --server: must have a port",
                "--group g --address n:0                    | --address: must have a port",
                "--group g --address n                      | --address: must be host:port",
                "--group g --address ::1:80                 | --address: must have brackets",
                "--group g --heartbeat icmp                 | --heartbeat: must be udp, tcp or http",
                "--group g --heartbeat tcp                  | --address: is required with --heartbeat tcp",
                "--group g --heartbeat-address n:1/p        | --heartbeat-address: may only have a path",
                "--group g --heartbeat-address n            | --heartbeat-address: must be host:port",
                "--group g --listen 7117                    | --listen: must be host:port",
                "--group g --metadata k                     | --metadata: must be key=value",
                "--group g --metadata k=1 --metadata k=2    | --metadata: has 'k' twice",
                "--group g --on-fence kill -- x             | --on-fence: must be notify, signal or stop",
                "--group g --when-replaced stay              | --when-replaced: must be exit or wait, not 'stay'",
                "--group g --on-fence signal                | --on-fence: signal requires a command",
                "--group g --on-fence stop                  | --on-fence: stop requires a command",
                "--group g --heartbeat tcp --address n:1 --on-fence stop -- x | --on-fence: stop requires"
                        + " --heartbeat udp",
                "g --while-leader                           | --while-leader: requires a command",
                "g --while-leader --on-fence stop -- x      | --on-fence: has no effect with --while-leader",
                "g --while-leader --heartbeat tcp --address n:1 -- x | --while-leader: requires --heartbeat udp",
                "g --while-leader=yes -- x                  | --while-leader: must be true or false",
                "g --stop-time 1s -- x                      | --stop-time: requires --while-leader",
                "g --while-leader --stop-time 5 -- x        | --stop-time: '5' is not a duration",
                "g --while-leader --stop-time 99999999d -- x | --stop-time: must be at most 24h",
                "g --per-shard                              | --per-shard: requires a command",
                "g --per-shard --while-leader -- x          | --per-shard: can't be combined",
                "g --per-shard --on-fence stop -- x         | --on-fence: has no effect with --per-shard",
                "g --server n:1 --token-file t              | --ca: is required to send a token over TLS",
                "g --while-leader --or-skip --hold 0 -- x   | --hold: '0' is not a duration",
                "g --while-leader -- sudo /bin/docker run x | --stop-command: is required",
                "g --per-shard -- sh -c cd;podman start x   | --stop-command: is required",
                "g --or-skip -- x                           | --or-skip: requires --while-leader",
                "g --while-leader --hold 1m -- x            | --hold: requires --or-skip",
                "g --check localhost:80/health              | --check: must be a command, or begin with http://",
                "g --check grpc://n:1                       | --check: must begin with http://",
                "g --check tcp://n                          | --check: must be host:port",
                "g --check tcp://n:1/health                 | --check: tcp:// must end after the port",
                "g --check http://n/ü                       | --check: must have a path of printable ASCII",
                "g --check http://n --check-ca ca.pem       | --check-ca: requires an https:// check",
                "g --check true --check-host n              | --check-host: requires an http:// or https:// check",
                "g --check http://n --check-host n:1        | --check-host: must be a host name",
                "g --check true --check-failures 0          | --check-failures: must be a number from 1 to 100",
                "g --check true --check-interval 1ms        | --check-interval: must be at least 50ms",
                "g --while-leader --launcher-runs check -- x | --launcher-runs: requires the sidecar of a while-leader pod",
                "g --standby-check true                     | --standby-check: requires --while-leader",
                "g --while-leader --standby-check n:1 -- x  | --standby-check: must be a command, or begin with http://",
                "g --while-leader --or-skip --standby-check true -- x | --standby-check: can't be combined with --or-skip",
                "g --while-leader --standby-check true --check-failures 2 -- x | --check-failures: requires --check",
                "g --while-leader --standby-check true --check-host n -- x | --check-host: requires an http://",
                "g --check-start 1s                         | --check-start: requires --check",
                "g --check true --heartbeat tcp --address n:1 | --check: requires --heartbeat udp",
                "g --heartbeat http --heartbeat-address https://n:1/ | --heartbeat-address: must be HOST:PORT[/PATH]",
                "--group g --                               | --: must be followed by a command"
            })
    void aMistakeIsToldInOneLineThatNamesTheFlag(String arguments, String message) {
        assertThatThrownBy(() -> read(Map.of(), arguments.strip().split(" +")))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(message)
                .message()
                .doesNotContain("\n");
    }

    @Test
    void aMistakeInTheEnvironmentIsToldByTheNameOfItsVariable() {
        assertThatThrownBy(() -> read(Map.of("GM_SERVER", "http://n:1/gm?x"), "g"))
                .hasMessageStartingWith("GM_SERVER: must end after the port");
        assertThatThrownBy(() -> read(Map.of("GM_METADATA", "zone"), "g"))
                .hasMessageStartingWith("GM_METADATA: must be key=value");
        assertThatThrownBy(() -> read(Map.of("GM_SERVER", "http://n:1"), "g", "--server", "ftp://n"))
                .hasMessageStartingWith("--server: ");
    }

    @Test
    void aPriorityBecomesMetadata() throws UsageException {
        assertThat(read(Map.of("GM_PRIORITY", "-5"), "g").identity().metadata())
                .containsOnly(Map.entry("groupmembership.io/priority", "-5"));
    }

    @ParameterizedTest
    @CsvSource({"--priority, high", "--priority, 1001", "--priority, 1.5", "--max-shards, 0", "--max-shards, 65537"})
    void aNumberOutOfRangeIsRefused(String flag, String value) {
        assertThatThrownBy(() -> read(Map.of(), "g", flag, value)).hasMessageStartingWith(flag + ": must be a ");
    }

    @Test
    void tooMuchMetadataAndControlCharactersAreRefused() {
        assertThatThrownBy(() -> read(Map.of(), "--group", "g", "--metadata", "k=" + "x".repeat(4_096)))
                .hasMessageContaining("4096 bytes");
        assertThatThrownBy(() -> read(Map.of(), "--group", "g", "--bad\n\u0007"))
                .message()
                .doesNotContain("\n");
    }

    @Test
    void aListInOneMetadataOptionGetsAWarning() throws UsageException {
        AgentOptions options = read(Map.of(), "g", "--metadata", "zone=eu-1,role=db", "--metadata", "tags=a,b");

        assertThat(options.warnings())
                .containsExactly(
                        "warning: --metadata zone: the commas are part of its value. For several entries, repeat the option");
    }
}
