package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What clients cost a node with the default memory, with and without TLS: nothing stays behind after their requests,
 * and no crowd of them exhausts the memory.
 */
@Tag("long")
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ClientMemoryIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String GROUP = "/v1/namespaces/default/groups/g";
    private static final String KEYS = "/v1/namespaces/default/kv";
    private static final String NODE = "node-1";
    private static final long MIB = 1 << 20;

    private final boolean tls;
    private final List<Socket> held = new ArrayList<>();
    private LocalCluster cluster;
    private SocketFactory sockets = SocketFactory.getDefault();
    private ServerSocket members;

    ClientMemoryIT(boolean tls) {
        this.tls = tls;
    }

    private interface Kind {
        void run() throws IOException;
    }

    /** @param heapBytes after a full collection */
    private record Use(long descriptors, long threads, long heapBytes, long directBytes, long diskBytes) {}

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ServerSocket(0, 4_096, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::answerProbes);
        // only the second compiler encrypts quickly
        NodeLaunch launch = NodeLaunch.ofHome(BuildHome.PATH)
                .with(
                        "-XX:TieredStopAtLevel=" + (tls ? 4 : 1),
                        // so that a crowd of this size exceeds the room for answers
                        "-XX:MaxDirectMemorySize=192m",
                        "-Dgm.caller-rate=1000000",
                        "-Dgm.address-rate=1000000");
        cluster = LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), 1), launch);
        Files.writeString(cluster.directory().policyFile(), """
                tokens: [{name: all, sha256: %s}]
                rules: [{users: [all], verbs: ['*'], resources: ['*'], namespaces: ['*']}]
                """.formatted(HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest("all".getBytes(StandardCharsets.UTF_8)))));
        if (tls) {
            cluster.useTls();
        }
        cluster.startAll();
        cluster.awaitReady(TIMEOUT.multipliedBy(3));
        if (tls) {
            sockets = ReloadingTls.of(
                            TlsFiles.in(cluster.directory().tls().certificates().directory("admin")))
                    .sslContext()
                    .getSocketFactory();
        }
        expect(200, "PUT " + GROUP + "/policy", "{\"intervalMillis\":60000,\"misses\":10}");
    }

    private void answerProbes() {
        try {
            while (true) {
                members.accept().close();
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        closeHeld();
        members.close();
    }

    @Test
    void afterThousandsOfRequestsOfEachKindEverythingIsBackWhereItWas() throws Exception {
        // handshakes take most of the time, and the code above TLS is the same
        int rounds = tls ? 200 : 2_000;
        join("m", 300, "x".repeat(200));
        expect(201, "PUT " + KEYS + "/large", "x".repeat(100_000));
        expect(201, "PUT " + KEYS + "/small", "x");
        List<Kind> kinds = kinds();
        repeat(kinds, 50);
        Use before = useAtRest();

        repeat(kinds, rounds);

        await().atMost(TIMEOUT).untilAsserted(() -> {
            Use after = useAtRest();
            assertThat(after.descriptors).as("descriptors").isLessThanOrEqualTo(before.descriptors + 3);
            // pools start their threads when they first need them
            assertThat(after.threads).as("threads").isLessThanOrEqualTo(before.threads + 10);
            assertThat(after.heapBytes).as("heap").isLessThan(before.heapBytes + 4 * MIB);
            // Netty's pools grow by 4 MiB
            assertThat(after.directBytes).as("direct memory").isLessThanOrEqualTo(before.directBytes + 9 * MIB);
            assertThat(after.diskBytes).as("disk").isLessThan(before.diskBytes + 4_096);
        });
    }

    private List<Kind> kinds() {
        List<Kind> kinds = new ArrayList<>();
        for (String path : List.of(GROUP, "/v1/removals", KEYS + "?values=true", KEYS + "/large")) {
            kinds.add(() -> expect(200, "GET " + path, ""));
            kinds.add(() -> send(port(), "GET " + path, 0).close());
        }
        for (String stream : List.of(
                GROUP + "?watch=true&metadata=note",
                "/v1/watch",
                KEYS + "?watch=true",
                GROUP + "/members/m0/shards?incarnation=1")) {
            kinds.add(() -> {
                try (Socket socket = send(port(), "GET " + stream, 0)) {
                    assertThat(status(socket)).as(stream).isEqualTo(200);
                }
            });
            kinds.add(() -> send(port(), "GET " + stream, 0).close());
        }
        kinds.add(() -> expect(200, "PUT " + KEYS + "/small", "x"));
        kinds.add(() -> expect(400, "POST " + GROUP + "/members", " ".repeat(20_000)));
        kinds.add(() -> expect(404, "GET /v1/" + UUID.randomUUID(), ""));
        kinds.add(() -> expect(400, "GET " + GROUP + "?watch=maybe", ""));
        kinds.add(() -> {
            try (Socket socket = send(port(), "PUT " + KEYS + "/aborted", 100_000)) {
                socket.getOutputStream().write(new byte[50_000]);
            }
        });
        kinds.add(() -> {
            try (Socket socket = send(port(), "PUT " + KEYS + "/huge", 5 << 20)) {
                assertThat(status(socket)).isEqualTo(413);
            }
        });
        kinds.add(() -> {
            try (Socket socket = connect(port())) {
                socket.getOutputStream()
                        .write(bytes("PUT " + KEYS + "/a HTTP/1.1\r\nHost: t\r\nContent-Length: 9\r\n\r\n"));
                // with TLS, the caller is an administrator
                assertThat(tls || status(socket) == 401).isTrue();
            }
        });
        kinds.add(() -> {
            // the aborted one of the round before may still be running
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> ask("GET /v1/backup", "").startsWith("HTTP/1.1 200"));
            try (Socket socket = send(cluster.adminUrl(NODE).getPort(), "GET /v1/backup", 0)) {
                assertThat(status(socket)).isEqualTo(200);
            }
        });
        return kinds;
    }

    private static void repeat(List<Kind> kinds, int rounds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Kind kind : kinds) {
                kind.run();
            }
        }
    }

    @Test
    void crowdsThatStopReadingOrSendingDoNotExhaustTheMemory() throws Exception {
        // each crowd would hold more than the node has
        for (int i = 0; i < 100; i++) {
            assertThat(status(hold("GET " + GROUP + "?watch=true", 0))).isEqualTo(200);
        }
        for (int batch = 0; batch < 3; batch++) {
            join("b" + batch + "-", 900, "x".repeat(4_000));
        }
        for (int i = 0; i < 50; i++) {
            assertThat(status(hold("GET " + GROUP, 0))).isEqualTo(200);
        }
        // above TLS, bodies take the same way
        byte[] mostOfABody = new byte[Limits.BODY_BYTES - 1];
        for (int i = 0; i < (tls ? 3 : 300); i++) {
            hold("POST " + GROUP + "/members:batch", Limits.BODY_BYTES)
                    .getOutputStream()
                    .write(mostOfABody);
        }

        expect(200, "POST " + GROUP + "/members/b0-0", "{\"drained\":true}");
        expect(200, "DELETE " + GROUP + "/members/b0-0", "");
        assertThat(directBytes()).isLessThan(160 * MIB);
        closeHeld();
        assertThat(useAtRest().heapBytes).isLessThan(128 * MIB);
    }

    @Test
    void aStreamTakesNoMoreHeapThanItIsChargedFor() throws Exception {
        String stream = "GET " + GROUP + "?watch=true";
        assertThat(status(hold(stream, 0))).isEqualTo(200);
        long heapBefore = heapBytes();

        for (int i = 0; i < 1_000; i++) {
            assertThat(status(hold(stream, 0))).isEqualTo(200);
        }

        long heap = heapBytes() - heapBefore;
        assertThat(heap).isLessThan(metric("gm_http_memory_used_bytes\\{use=\"streams\""));
    }

    // ---- what the node uses

    private Use useAtRest() throws Exception {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(metric("gm_watchers|gm_http_memory_used_bytes\\{use=\"(?!connections)"))
                    .as("memory of clients")
                    .isZero();
            assertThat(metric("gm_http_memory_used_bytes\\{use=\"connections")).isLessThan(100_000);
        });
        Path process = Path.of("/proc", String.valueOf(cluster.pids().get(NODE)));
        long descriptors = 0;
        long diskBytes = 0;
        try (var open = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : open) {
                try {
                    descriptors++;
                    boolean deleted =
                            Files.readSymbolicLink(descriptor).toString().endsWith("(deleted)");
                    diskBytes += deleted ? Files.size(descriptor) : 0;
                } catch (NoSuchFileException e) {
                    // closed meanwhile
                }
            }
        }
        // not the directories: the log grows with each write, until the next snapshot
        try (Stream<Path> files = Files.list(cluster.directory().nodeDirectory(NODE));
                Stream<Path> threads = Files.list(process.resolve("task"))) {
            diskBytes += files.filter(file -> Files.isRegularFile(file)
                            && !file.equals(cluster.directory().logFile(NODE)))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            return new Use(descriptors, threads.count(), heapBytes(), directBytes(), diskBytes);
        }
    }

    private long heapBytes() throws IOException {
        String jcmd = NodeLaunch.currentJava().resolveSibling("jcmd").toString();
        Process histogram = new ProcessBuilder(
                        jcmd, String.valueOf(cluster.pids().get(NODE)), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        // a full collection leaves some dead space, which the histogram lists as fillers
        long fillers = text.lines()
                .filter(line -> line.contains("jdk.internal.vm.Filler"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[2]))
                .sum();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) - fillers;
    }

    private long directBytes() throws IOException {
        long bytes = metric("jvm_buffer_memory_used_bytes\\{id=\"direct\"");
        assertThat(bytes).isPositive();
        return bytes;
    }

    /** The sum of the series that begin like this. */
    private long metric(String pattern) throws IOException {
        return (long) ask("GET /q/metrics", "")
                .lines()
                .filter(line -> line.matches("(" + pattern + ").*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    // ---- clients

    private void join(String prefix, int count, String note) throws IOException {
        String batch = IntStream.range(0, count)
                .mapToObj(i -> "{\"memberId\":\"" + prefix + i + "\",\"address\":\"127.0.0.1:" + members.getLocalPort()
                        + "\",\"metadata\":{\"note\":\"" + note + "\"}}")
                .collect(Collectors.joining(",", "{\"members\":[", "]}"));
        expect(200, "POST " + GROUP + "/members:batch", batch);
    }

    private void expect(int status, String request, String body) throws IOException {
        assertThat(ask(request, body)).as(request).startsWith("HTTP/1.1 " + status);
    }

    private String ask(String request, String body) throws IOException {
        try (Socket socket = send(port(), request, body.length(), "Connection: close\r\n")) {
            socket.getOutputStream().write(bytes(body));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private Socket hold(String request, int bodyBytes) throws IOException {
        held.add(send(port(), request, bodyBytes));
        return held.getLast();
    }

    private void closeHeld() throws IOException {
        for (Socket socket : held) {
            socket.close();
        }
    }

    private Socket send(int port, String request, int bodyBytes, String... headers) throws IOException {
        Socket socket = connect(port);
        socket.getOutputStream()
                .write(bytes(
                        request + " HTTP/1.1\r\nHost: t\r\nAuthorization: Bearer all\r\n" + String.join("", headers)
                                + "Content-Type: application/json\r\nContent-Length: " + bodyBytes + "\r\n\r\n"));
        return socket;
    }

    /** Closing it resets it, as when a client dies. */
    private Socket connect(int port) throws IOException {
        Socket socket = sockets.createSocket();
        socket.setSoLinger(true, 0);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private static int status(Socket socket) throws IOException {
        return Integer.parseInt(
                new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).substring(9));
    }

    private int port() {
        return cluster.url(NODE).getPort();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
