package io.groupmembership.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrapServerTest {
    private static final String CLUSTER = "c0ffee00-0000-4000-8000-000000000000";

    private final HttpClient http = HttpClient.newHttpClient();
    private int adminPort;
    private int clientsPort;
    private VolumeMetadata volume = new VolumeMetadata(1, "", "", null, null);
    private CompletableFuture<VolumeMetadata> formed = new CompletableFuture<>();

    @TempDir
    Path directory;

    @BeforeEach
    void startWaiting() throws IOException {
        adminPort = FreePorts.next();
        clientsPort = FreePorts.next();
        volume = VolumeMetadata.open(directory, "demo-0");
        formed = CompletableFuture.supplyAsync(() -> BootstrapServer.awaitFormation(
                directory,
                volume,
                "demo-0.example",
                "127.0.0.1",
                new NodePorts(clientsPort, 1, 2, 3, adminPort, 4),
                NodeTls.PLAIN));
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> get(adminPort, "/v1/raft").statusCode() == 200);
    }

    @AfterEach
    void form() throws Exception {
        if (!formed.isDone()) {
            assertThat(post(request(volume.peerId())).statusCode()).isEqualTo(200);
            formed.get(10, TimeUnit.SECONDS);
        }
        http.close();
    }

    @Test
    void itReportsItsIdentityAndAddresses() throws Exception {
        assertThat(get(adminPort, "/v1/raft").body())
                .contains("\"role\":\"unformed\"", "\"peerId\":\"" + volume.peerId() + "\"", "\"clusterId\":\"\"")
                .contains("\"address\":\"demo-0.example:1\"", "\"adminAddress\":\"demo-0.example:4\"");
    }

    @Test
    void itIsAliveAndServesNobody() throws Exception {
        assertThat(get(clientsPort, "/q/health/live").statusCode()).isEqualTo(200);
        assertThat(get(clientsPort, "/q/health/ready").statusCode()).isEqualTo(503);
        HttpResponse<String> groups = get(clientsPort, "/v1/groups");
        assertThat(groups.statusCode()).isEqualTo(503);
        assertThat(groups.body()).contains("waits to be formed");
        assertThat(groups.headers().firstValue("Retry-After")).isPresent();
    }

    @Test
    void aRequestThatIsWrongLeavesTheVolumeAsItWas() throws Exception {
        assertThat(post("{").statusCode()).isEqualTo(400);
        assertThat(post("{\"peer\":1}").body()).contains("\"field\":\"peer\"");
        assertThat(post(request("demo-0.other")).statusCode()).isEqualTo(409);
        assertThat(VolumeMetadata.open(directory, "demo-0").formed()).isEmpty();
        assertThat(formed).isNotDone();
    }

    @Test
    void onceFormedItIsOverAndThePortsAreFree() throws Exception {
        HttpResponse<String> answer = post(request(volume.peerId()));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);

        VolumeMetadata now = formed.get(10, TimeUnit.SECONDS);
        assertThat(now.formed()).isPresent();
        assertThat(VolumeMetadata.open(directory, "demo-0")).isEqualTo(now);
        for (int port : new int[] {adminPort, clientsPort}) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
    }

    @Test
    void aFounderWithABackupStartsFromIt() throws Exception {
        byte[] backup = backup();
        assertThat(upload(backup, "3").statusCode()).isEqualTo(200);
        assertThat(get(adminPort, "/v1/raft").body()).contains("\"role\":\"unformed\"", "\"recoveryEpoch\":3");

        assertThat(upload(backup, "3").statusCode()).as("the same again").isEqualTo(200);
        assertThat(upload(backup, "4").statusCode()).as("another epoch").isEqualTo(409);
        assertThat(upload(backup(), "3").statusCode()).as("another backup").isEqualTo(409);
        assertThat(post(request(volume.peerId())).statusCode())
                .as("an empty cluster")
                .isEqualTo(409);
        assertThat(post(request(volume.peerId(), 3, true)).statusCode()).isEqualTo(200);

        RestoreFile restore = restoreFile().orElseThrow();
        assertThat(restore.restored().recoveryEpoch()).isEqualTo(3);
        assertThat(restore.cluster().clusterId()).isEqualTo(CLUSTER);
        assertThat(directory.resolve(VolumeIdentity.BACKUP_FILE_NAME)).hasBinaryContent(backup);
    }

    @Test
    void aNodeThatJoinsAClusterDiscardsItsBackup() throws Exception {
        assertThat(upload(backup(), "1").statusCode()).isEqualTo(200);

        assertThat(post(request(volume.peerId(), 0, false)).statusCode()).isEqualTo(200);

        assertThat(restoreFile()).isEmpty();
        assertThat(directory.toFile().list()).containsExactly(VolumeMetadata.FILE_NAME);
    }

    @Test
    void aBackupThatNoClusterCanBeginFromChangesNothing() throws Exception {
        byte[] backup = backup();

        assertThat(upload(new byte[] {1}, "1").body()).contains("is not a backup");
        assertThat(upload(Arrays.copyOf(backup, backup.length - 1), "1").body()).contains("is truncated");
        assertThat(upload(framed(UUID.randomUUID(), new byte[64]), "1").body()).contains("can't be restored");
        assertThat(upload(backup, "0").body()).contains("the recovery epoch must be 1 to");
        assertThat(upload(backup, "x").body()).contains("\"field\":\"recoveryEpoch\"");

        assertThat(directory.toFile().list()).containsExactly(VolumeMetadata.FILE_NAME);
    }

    /** What the node's first start reads; empty if it starts without a backup. */
    private Optional<RestoreFile> restoreFile() throws Exception {
        formed.get(10, TimeUnit.SECONDS);
        Path file = directory.resolve(RestoreFile.FILE_NAME);
        return Files.exists(file)
                ? Optional.of(StrictJson.read(Files.readAllBytes(file), RestoreFile.class))
                : Optional.empty();
    }

    /** Of a new, empty cluster. */
    private static byte[] backup() throws IOException {
        UUID clusterId = UUID.randomUUID();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(new MembershipState(clusterId), snapshot);
        return framed(clusterId, snapshot.toByteArray());
    }

    private static byte[] framed(UUID clusterId, byte[] snapshot) {
        String sum = HexFormat.of().formatHex(BackupFrame.newSha256().digest(snapshot));
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        backup.writeBytes(BackupFrame.head(StrictJson.write(
                new BackupHeader(clusterId.toString(), "old", 0, 0, 0, "old-0", 0, 0, 0, snapshot.length, sum))));
        backup.writeBytes(snapshot);
        return backup.toByteArray();
    }

    private HttpResponse<String> upload(byte[] backup, String epoch) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + adminPort + "/v1/backup?recoveryEpoch=" + epoch))
                        .PUT(HttpRequest.BodyPublishers.ofByteArray(backup))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String request(String peerId) {
        return request(peerId, 0, true);
    }

    private static String request(String peerId, long epoch, boolean founder) {
        return new String(
                StrictJson.write(new FormRequest(peerId, CLUSTER, "demo", epoch, founder, 3)), StandardCharsets.UTF_8);
    }

    private HttpResponse<String> post(String body) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + "/v1/raft/form"))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
