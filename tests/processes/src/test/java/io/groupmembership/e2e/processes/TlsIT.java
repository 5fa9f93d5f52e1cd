package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.CertificateUsage;
import io.groupmembership.cli.certs.CertificateDirectory;
import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.SteadyRequests;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.OpensslIssuer;
import io.groupmembership.testing.OpensslIssuer.KeyForm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The CA and all certificates are changed while nodes and members live, and nothing is started again. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs("openssl")
class TlsIT {
    private static final int AGENTS = Boolean.getBoolean("gm.soak") ? 200 : 3;
    private static final Duration LIFE = Duration.ofDays(30);
    private static final String GROUP = "encrypted";

    /** Whoever makes a connection looks at its files where it has not for a second. */
    private static final Duration READ_BY_ALL = Duration.ofSeconds(3);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(20);

    @TempDir
    static Path directory;

    private static HttpClient client(SSLContext context) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(context)
                .build();
    }

    /** Of a read that a majority confirms. */
    private static int status(HttpClient client, URI url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url.resolve("/v1/namespaces/default/groups/" + GROUP))
                .timeout(ProcessCluster.TIMEOUT)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** Whether a node serves somebody who makes a new connection. */
    private static boolean isServed(SSLContext context, URI url) throws InterruptedException {
        try (HttpClient client = client(context)) {
            return status(client, url) == 200;
        } catch (IOException e) {
            return false;
        }
    }

    /** Certificates are backdated by an hour, so one with ten minutes left is in the last fifth of its life. */
    @Test
    void theLogAndGmCheckWarnBeforeACertificateExpires(@TempDir Path own) throws Exception {
        CertificateDirectory set = new ClusterDirectory(own).tls().certificates();
        ProcessCluster cluster = ProcessCluster.create(own);
        set.create("first", LIFE, Instant.now());
        issue(set, "admin", CertificateRequest.ADMINISTRATORS);
        cluster.startAll();
        String[] check = {
            "check",
            "--server",
            cluster.urls(),
            "--ca",
            set.directory("admin").resolve("ca.crt").toString(),
            "--certificate",
            set.certificateFile("admin").toString(),
            "--key",
            set.keyFile("admin").toString()
        };
        assertThat(GmRun.of(own, Map.of(), check).out())
                .contains("a majority is up")
                .doesNotContain("certificate");
        assertThat(cluster.log("node-1")).content().doesNotContain("gm certs renew");

        renew(set, "--life", "10m");

        await().atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.log("node-1"))
                        .content()
                        .contains("this node's certificate expires at", "gm certs renew"));
        assertThat(GmRun.of(own, Map.of(), check).out())
                .contains("warning  the certificate of " + cluster.url("node-1") + " expires at", "gm certs renew")
                .containsOnlyOnce("your certificate expires at");
        cluster.end();
    }

    @Test
    void aRenewalOnlyForServersIsReportedAndTheNodesStillAcceptEachOther(@TempDir Path own) throws Exception {
        CertificateDirectory set = new ClusterDirectory(own).tls().certificates();
        ProcessCluster cluster = ProcessCluster.create(own);
        set.create("first", LIFE, Instant.now());
        issue(set, "admin", CertificateRequest.ADMINISTRATORS);
        cluster.startAll();
        Map<String, String> admin = Map.of(
                "GM_SERVER", cluster.urls(),
                "GM_CA", set.bundleFile().toString(),
                "GM_CERTIFICATE", set.certificateFile("admin").toString(),
                "GM_KEY", set.keyFile("admin").toString());

        for (String nodeId : List.of("node-1", "node-2")) {
            CertificateRequest ofWebServer = new CertificateRequest(
                    nodeId,
                    List.of(CertificateRequest.NODES),
                    List.of("localhost"),
                    List.of("127.0.0.1"),
                    Set.of(CertificateUsage.SERVER),
                    LIFE);
            set.issue(nodeId, ofWebServer, true, Instant.now());
        }

        String warning =
                "the other nodes would refuse the certificate in gm.tls-dir, because it lacks the usage clientAuth";
        await().atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(GmRun.of(own, admin, "check").out())
                        .contains("node-1: " + warning, "node-2: " + warning));
        assertThat(cluster.log("node-1")).content().contains(warning);

        // the remaining majority needs new connections to node-3, and from it
        cluster.kill("node-1", "node-3");
        cluster.start("node-3");
        await().atMost(ProcessCluster.TIMEOUT)
                .until(() -> GmRun.of(own, admin, "kv", "put", "after", "1").status() == 0);
        cluster.end();
    }

    /** Each node has another form of key, and all chains have an intermediate CA. */
    @Test
    void nodesAgentsAndGmUseCertificatesAsOtherIssuersMakeThem(@TempDir Path own) throws Exception {
        OpensslIssuer issuer = OpensslIssuer.create(own);
        Path data = own.resolve("data");
        CertificateDirectory set = new ClusterDirectory(data).tls().certificates();
        ProcessCluster cluster = ProcessCluster.create(data, "-Dgm.access=open");
        Iterator<KeyForm> forms =
                List.of(KeyForm.RSA_PKCS1, KeyForm.P521_SEC1, KeyForm.ED25519).iterator();
        for (String nodeId : cluster.nodeIds()) {
            Path files = issuer.issue(
                    nodeId,
                    forms.next(),
                    "/O=" + CertificateRequest.NODES,
                    "subjectAltName=DNS:localhost,IP:127.0.0.1");
            Files.createDirectories(set.path());
            Files.copy(files.resolve("ca.crt"), set.bundleFile(), StandardCopyOption.REPLACE_EXISTING);
            Files.move(files, set.directory(nodeId));
        }
        Path admin = Files.move(
                issuer.issue("admin", KeyForm.RSA_PKCS1, "/O=shop+O=" + CertificateRequest.ADMINISTRATORS + "/CN=ann"),
                set.directory("admin"));
        Map<String, String> environment = Map.of(
                "GM_CA", admin.resolve("ca.crt").toString(),
                "GM_CERTIFICATE", admin.resolve("tls.crt").toString(),
                "GM_KEY", admin.resolve("tls.key").toString());

        cluster.startAll();
        AgentProcess agent = AgentProcess.join(own, environment, cluster.urls(), GROUP, "web-1");

        assertThat(agent.incarnation()).isPositive();
        for (String nodeId : cluster.nodeIds()) {
            GmRun members = GmRun.of(
                    own,
                    environment,
                    "members",
                    GROUP,
                    "--server",
                    cluster.url(nodeId).toString());
            assertThat(members.out()).as("%s", members).contains("web-1");
            // without a certificate, an agent gets BoringSSL if that can use the node's key
            AgentProcess anonymous = AgentProcess.join(
                    own, cluster.url(nodeId).toString(), GROUP, "at-" + nodeId, "--ca=" + admin.resolve("ca.crt"));
            assertThat(anonymous.incarnation()).isPositive();
            anonymous.terminate();
            assertThat(anonymous.exitStatus()).isZero();
        }
        GmRun backup = GmRun.of(own, Map.of(), "backup", own.resolve("copy").toString(), "--data", data.toString());
        assertThat(backup.out()).as("at the admin port: %s", backup).contains("1 member");
        cluster.end();
    }

    @Test
    void noRequestFailsAndNobodyGoesWhileTheCaIsChanged() throws Exception {
        // given three nodes and three agents over TLS, and requests
        CertificateDirectory set = new ClusterDirectory(directory).tls().certificates();
        ProcessCluster cluster = ProcessCluster.create(directory, "-Dgm.access=open");
        set.create("first", LIFE, Instant.now());
        issue(set, "admin", CertificateRequest.ADMINISTRATORS);
        cluster.startAll();
        List<AgentProcess> agents = new ArrayList<>();
        for (int i = 0; i < AGENTS; i++) {
            agents.add(agent(cluster, set, "a-" + i));
            AgentProcess.awaitWave(agents);
        }
        assertThat(agents).allSatisfy(agent -> assertThat(agent.incarnation()).isPositive());
        List<URI> urls = cluster.nodeIds().stream().map(cluster::url).toList();
        assertThat(urls).allSatisfy(url -> assertThat(url).hasScheme("https"));
        Path old = Files.createDirectory(directory.resolve("old"));
        Files.copy(set.certificateFile("admin"), old.resolve("tls.crt"));
        Files.copy(set.keyFile("admin"), old.resolve("tls.key"));
        SSLContext admin = context(set.directory("admin"), set);
        HttpClient kept = client(admin);
        List<SteadyRequests.Request> asked = new ArrayList<>();
        for (URI url : urls) {
            asked.add(() -> status(kept, url));
            asked.add(() -> {
                try (HttpClient fresh = client(admin)) {
                    return status(fresh, url);
                }
            });
        }
        SteadyRequests requests = StartedResources.add(SteadyRequests.begin(asked, BETWEEN_ROUNDS));
        requests.goOn();

        // when the new CA is trusted by all
        renew(set, "--new-ca");
        issue(set, "newcomer", "people");
        SSLContext newcomer = context(set.directory("newcomer"), set);
        await("nodes trust the new CA")
                .atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(urls)
                        .allSatisfy(url -> assertThat(isServed(newcomer, url)).isTrue()));
        letAllRead(requests);

        // and everybody shows a certificate of it
        renew(set);
        letAllRead(requests);

        // and the old one is dropped
        HttpClient stale = client(context(old, set));
        assertThat(status(stale, urls.getFirst())).isEqualTo(200);
        renew(set, "--drop-old-ca");
        await("its connections end")
                .atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThatIOException().isThrownBy(() -> status(stale, urls.getFirst())));
        letAllRead(requests);

        // then certificates of the old one are refused, and all others go on as they were
        SSLContext late = context(old, set);
        assertThat(urls).allSatisfy(url -> assertThat(isServed(late, url)).isFalse());
        AgentProcess added = agent(cluster, set, "a-" + AGENTS);
        assertThat(added.incarnation()).isPositive();
        assertThat(AgentProcess.join(directory, cluster.urls(), GROUP, "anonymous", "--ca=" + set.bundleFile())
                        .incarnation())
                .as("BoringSSL has the new certificate too")
                .isPositive();
        requests.goOn();
        System.out.println(requests.rounds() + " rounds of requests while the CA of " + AGENTS + " agents was changed");
        assertThat(cluster.runningNodeIds()).containsExactlyElementsOf(cluster.nodeIds());
        for (AgentProcess agent : agents) {
            assertThat(agent.isAlive()).isTrue();
            // a stream that began with a certificate of the old CA ends when that CA is dropped
            assertThat(agent.states("the event stream broke, resuming it"))
                    .as("once a member, and never fenced")
                    .containsExactly("joining", "admitted", "member");
        }
    }

    private static void letAllRead(SteadyRequests requests) {
        await("requests while files are read")
                .during(READ_BY_ALL)
                .atMost(READ_BY_ALL.multipliedBy(4))
                .until(requests::allSucceed);
        requests.goOn();
    }

    private static void issue(CertificateDirectory set, String name, String group) throws IOException {
        set.issue(name, CertificateRequest.client(name, List.of(group), LIFE), false, Instant.now());
    }

    private static void renew(CertificateDirectory set, String... step) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("certs", "renew", "--directory", set.path().toString()));
        arguments.addAll(List.of(step));
        GmRun run = GmRun.of(directory, Map.of(), arguments.toArray(String[]::new));
        assertThat(run.status()).as("%s", run).isZero();
    }

    private static AgentProcess agent(ProcessCluster cluster, CertificateDirectory set, String id) throws IOException {
        issue(set, id, "agents");
        Map<String, String> environment = Map.of(
                "GM_CA", set.directory(id).resolve("ca.crt").toString(),
                "GM_CERTIFICATE", set.certificateFile(id).toString(),
                "GM_KEY", set.keyFile(id).toString());
        return AgentProcess.join(directory, environment, cluster.urls(), GROUP, id);
    }

    /** Trusts what the set trusts, and shows what a directory has. */
    private static SSLContext context(Path shown, CertificateDirectory set) throws Exception {
        TlsFiles files = new TlsFiles(
                set.bundleFile(), Optional.of(shown.resolve("tls.crt")), Optional.of(shown.resolve("tls.key")));
        return ReloadingTls.of(files).sslContext();
    }
}
