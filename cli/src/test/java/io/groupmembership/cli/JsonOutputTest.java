package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import io.groupmembership.protocol.Release;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;

/** Every command that reports something has -o json, and the format changes neither the answer nor the exit code. */
class JsonOutputTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** They run something, print a script, or only have subcommands. */
    private static final Set<String> NO_REPORT = Set.of("up", "dns", "ui", "completion", "team-role", "kv", "certs");

    private static final String MEMBER =
            "{'memberId':'in','address':'h:1','incarnation':7,'monitor':'node-1','fenced':false,'metadata':{}}";
    private static final String VIEW =
            "{'namespace':'default','group':'web','view':3,'leader':'in','members':[" + MEMBER + "]}";
    private static final String WEB = "/v1/namespaces/default/groups/web";
    private static final String KEYS = "/v1/namespaces/default/kv";

    /** An empty answer has the status 204; all other requests get 404. */
    private static final Map<String, String> ANSWERS = Map.ofEntries(
            Map.entry(
                    "GET /v1/groups",
                    "{'groups':[{'namespace':'default','group':'web','view':3,'members':1,'changedAt':'now'}]}"),
            Map.entry(
                    "GET /v1/nodes",
                    "{'leader':'node-1','term':3,'nodes':[{'nodeId':'node-1','address':'SELF','udp':'n:1',"
                            + "'hashKey':'0','role':'leader','live':true,'members':1}]}"),
            Map.entry("GET /v1/nodes/node-1/members", "{'nodeId':'node-1','members':[]}"),
            Map.entry("GET /v1/removals", "{'removals':[]}"),
            Map.entry(
                    "GET /v1/namespaces",
                    "{'namespaces':[{'namespace':'shop','used':{'groups':3},'limits':{'groups':4}}]}"),
            Map.entry("DELETE /v1/namespaces/shop", ""),
            Map.entry("GET /v1/limits", "{'managed':false,'defaults':{},'namespaces':{}}"),
            Map.entry("GET " + WEB, VIEW),
            Map.entry("DELETE " + WEB, ""),
            Map.entry("GET " + WEB + "/policy", "{'intervalMillis':5000,'misses':3,'maxMembers':9}"),
            Map.entry("PUT " + WEB + "/policy", "{'intervalMillis':5000,'misses':4,'maxMembers':9}"),
            Map.entry(
                    "GET " + WEB + "/removals/out",
                    "{'memberId':'out','incarnation':2,'view':2,'reason':'left','monitor':'node-1',"
                            + "'committedBy':'node-1','removedAt':'2026-01-01T00:00:00Z','probes':[],'monitorHealth':{}}"),
            Map.entry(
                    "POST " + WEB + "/members/in",
                    "{'memberId':'in','incarnation':7,'view':4,'drained':true,'ready':true,'leadOrder':0}"),
            Map.entry("DELETE " + WEB + "/members/in", "{'memberId':'in','incarnation':7,'view':4}"),
            Map.entry("DELETE " + WEB + "/members/out", ""),
            Map.entry("GET " + KEYS, "{'namespace':'default','keys':[],'more':false}"),
            Map.entry("GET " + KEYS + "/k", "blue"),
            Map.entry("PUT " + KEYS + "/k", "{'namespace':'default','key':'k','version':5}"),
            Map.entry("DELETE " + KEYS + "/k", ""));

    static final List<String> REQUESTS = List.of(
            "check",
            "groups",
            "groups delete web",
            "members web",
            "nodes",
            "nodes node-1",
            "history",
            "policy web",
            "policy web --misses 4",
            "explain web in",
            "explain web out",
            "drain web in",
            "leave web in",
            "leave web out",
            "watch web --events 1",
            "namespaces",
            "namespaces delete shop",
            "limits",
            "kv list",
            "kv get k",
            "kv get k --version",
            "kv put k v",
            "kv cas k v --version 4",
            "kv delete k");

    @TempDir
    Path directory;

    private static void answer(HttpExchange exchange) throws IOException {
        String body = ANSWERS.get(
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
        exchange.getResponseHeaders().set("ETag", "\"5\"");
        if (body == null) {
            CannedServer.send(exchange, 404, "application/problem+json", "{\"status\":404,\"detail\":\"unknown\"}");
        } else if (exchange.getRequestURI().toString().contains("watch=true")) {
            CannedServer.send(
                    exchange,
                    200,
                    "text/event-stream",
                    "event: snapshot\nid: 3\ndata: " + body.replace('\'', '"') + "\n\n");
        } else {
            CannedServer.send(
                    exchange,
                    body.isEmpty() ? 204 : 200,
                    "application/json",
                    body.replace('\'', '"')
                            .replace(
                                    "SELF",
                                    "http://127.0.0.1:"
                                            + exchange.getLocalAddress().getPort()));
        }
    }

    private static GmRun run(CannedServer server, String line) {
        return GmRun.of(server.url(), line.split(" ", -1));
    }

    private static Stream<String> withoutJson(CommandLine command, String name) {
        Stream<String> below = command.getSubcommands().entrySet().stream()
                .flatMap(child -> withoutJson(child.getValue(), (name + " " + child.getKey()).strip()));
        boolean lacks = !name.isEmpty()
                && !(command.getCommand() instanceof DelegatedCommand)
                && !command.getCommandSpec().usageMessage().hidden()
                && command.getCommandSpec().findOption("-o") == null;
        return lacks ? Stream.concat(Stream.of(name), below) : below;
    }

    @Test
    void everyCommandThatReportsSomethingHasTheOption() {
        PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
        CommandLine gm = GmCommand.commandLine(
                new Invocation(directory, Map.of(), InputStream.nullInputStream(), nowhere, nowhere));

        assertThat(withoutJson(gm, "")).isSubsetOf(NO_REPORT);
    }

    @ParameterizedTest
    @FieldSource("REQUESTS")
    void aSuccessIsOneJsonValue(String line) throws IOException {
        try (CannedServer server = new CannedServer(JsonOutputTest::answer)) {
            GmRun table = run(server, line);
            GmRun json = run(server, line + " -o json");

            assertThat(json.exitCode())
                    .as("%s, %s", table, json)
                    .isEqualTo(table.exitCode())
                    .isEqualTo(ExitCode.OK);
            assertThat(JSON.readTree(json.out()).isObject()).as(json.out()).isTrue();
        }
    }

    @ParameterizedTest
    @FieldSource("REQUESTS")
    void aRefusalEndsAlikeInBothFormats(String line) throws IOException {
        for (int status : new int[] {403, 404, 409}) {
            try (CannedServer server = CannedServer.problem(status, "no")) {
                GmRun table = run(server, line);
                GmRun json = run(server, line + " -o json");

                assertThat(json.exitCode())
                        .as("%s, %s", table, json)
                        .isEqualTo(table.exitCode())
                        .isNotEqualTo(ExitCode.OK);
                assertThat(json.out().isEmpty()).isEqualTo(table.out().isEmpty());
                assertThat(json.out().isEmpty() || JSON.readTree(json.out()).isObject())
                        .isTrue();
            }
        }
    }

    @Test
    void theVersionIsThatOfTheRelease() throws IOException {
        try (CannedServer server = new CannedServer(JsonOutputTest::answer)) {
            assertThat(JSON.readTree(run(server, "version -o json").out())
                            .at("/version")
                            .asText())
                    .isEqualTo(Release.VERSION);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "explain web in, /member/incarnation, 7",
        "explain web in, /inGroup, true",
        "explain web out, /inGroup, false",
        "explain web out, /reason, left",
        "leave web out, /memberId, out",
        "kv delete k, /deleted, true",
        "groups delete web, /group, web",
        "check, /ok, true",
        "check, /findings/4/message, namespace shop has 3 of its 4 groups",
        "check, /findings/0/level, ok"
    })
    void theJsonHasTheAnswer(String line, String field, String value) throws IOException {
        try (CannedServer server = new CannedServer(JsonOutputTest::answer)) {
            assertThat(JSON.readTree(run(server, line + " -o json").out())
                            .at(field)
                            .asText())
                    .isEqualTo(value);
        }
    }

    @Test
    void aFailedCheckOfKubernetesIsJsonWhereverTheOptionIs() throws IOException {
        Map<String, String> environment =
                Map.of("GM_KUBECTL", FakeKubectl.write(directory, "exit 1").toString(), "PATH", System.getenv("PATH"));
        assertThat(GmRun.of(environment, "", "check", "kubernetes").exitCode()).isEqualTo(ExitCode.ERROR);

        for (String line : List.of("check kubernetes -o json", "check -o json kubernetes")) {
            GmRun json = GmRun.of(environment, "", line.split(" ", -1));

            assertThat(json.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(JSON.readTree(json.out()).at("/findings/0/level").asText())
                    .isEqualTo("failed");
        }
    }

    @Test
    void theCheckOfKubernetesNamesFaultyKubeletsAndOtherArchitectures() throws IOException {
        Path kubectl = FakeKubectl.write(directory, """
    case "$*" in
      *kubeletVersion*) printf '%s\\n' 'one   v1.35.3-gke.1' 'two   v1.35.30' 'six   v1.35.4' 'ten   v1.35.0' ;;
      *architecture*) printf '%s\\n' 'linux/amd64 one' 'linux/arm64 two' 'linux/s390x six' ;;
      *version*) echo '{"serverVersion": {"major": "1", "minor": "35", "gitVersion": "v1.35.4"}}' ;;
      *can-i*) echo yes ;;
    esac""");

        GmRun run = GmRun.of(
                Map.of("GM_KUBECTL", kubectl.toString(), "PATH", System.getenv("PATH")),
                "",
                "check",
                "kubernetes",
                "-o",
                "json");

        assertThat(JSON.readTree(run.out()).at("/findings/1").toString()).contains("probe: one, ten\"");
        assertThat(run.out())
                .contains("1 machine with linux/arm64: two", "there are no images for 1 machine with linux/s390x: six");
    }

    @Test
    void everyStepWithCertificatesIsJson() throws IOException {
        assertThat(certs("init --nodes 1").at("/certificates/0/name").asText()).isEqualTo("node-1");
        assertThat(certs("issue worker --group readers")
                        .at("/certificates/0/groups/0")
                        .asText())
                .isEqualTo("readers");
        assertThat(certs("renew --new-ca").get("authorities")).hasSize(2);
        assertThat(certs("renew").get("certificates")).hasSize(3);
        assertThat(certs("renew --drop-old-ca").get("authorities")).hasSize(1);
    }

    private JsonNode certs(String line) throws IOException {
        GmRun run = local("certs " + line + " -o json --directory");
        assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.OK);
        return JSON.readTree(run.out());
    }

    @Test
    void aDirectoryWithoutAClusterEndsAlikeInBothFormats() throws IOException {
        assertThat(local("status -o json --data")).isEqualTo(local("status --data"));
        GmRun down = local("down -o json --data");

        assertThat(down.exitCode()).isEqualTo(local("down --data").exitCode());
        assertThat(JSON.readTree(down.out()).get("stopped").asText()).isEqualTo("false");
    }

    /** @param line ends in the option that names the directory */
    private GmRun local(String line) {
        return GmRun.of(
                Map.of(),
                "",
                Stream.concat(
                                Stream.of(line.split(" ", -1)),
                                Stream.of(directory.resolve("d").toString()))
                        .toArray(String[]::new));
    }
}
