package io.groupmembership.node.monitor;

import static io.groupmembership.node.monitor.DetectorFixture.TIMEOUT;
import static io.groupmembership.node.monitor.DetectorFixture.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.HeartbeatDetector.Tuning;
import io.groupmembership.protocol.HeartbeatMode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class AgentlessHeartbeatTest {
    /** Leaves a busy machine the time to try two addresses. */
    private static final Duration LONG_INTERVAL = Duration.ofSeconds(1);

    private DetectorFixture fixture;

    @BeforeEach
    void begin() throws IOException {
        fixture = new DetectorFixture();
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    @Test
    void aProcessThatOnlyListensStaysAndIsReportedWhenItEnds() throws IOException {
        // Given
        ServerSocket process = listen();
        String address = "127.0.0.1:" + process.getLocalPort();
        try (process) {
            fixture.detector.monitor(member(1, HeartbeatMode.TCP, address));
            fixture.awaitAcks(10);
            assertThat(fixture.reportsOf(1)).isEmpty();
        }
        // When it is closed
        Command.Removal report = fixture.awaitReportOf(1);
        // Then
        assertThat(report.reason()).isEqualTo(LeaveReason.CRASHED);
        assertThat(report.evidence().lastAckMillisAgo()).isNotNegative();
        assertThat(report.evidence().monitorHealth())
                .containsKeys("loopLagMillis", "membersMonitored", "acksLastWindow");
        // on a busy machine, the report comes a round later
        assertThat(report.evidence().probes())
                .extracting(probe -> probe.by() + " " + probe.path() + " " + probe.result())
                .satisfiesExactly(
                        pings -> assertThat(pings).matches("node-1 tcp no answer to 4 pings in each of \\d+ rounds"),
                        refusal -> assertThat(refusal).isEqualTo("node-1 tcp " + address + ": Connection refused"));
        assertThat(fixture.detector.stats().openConnections()).isZero();
    }

    @Test
    void aNameThatLeadsOutsideOfTheNetworksIsNotProbedThere() throws Exception {
        // Given somebody who listens where no node may connect to, and a name that leads there
        InetAddress outside = InetAddress.ofLiteral("127.0.0.2");
        Tuning resolving = new Tuning(new SplittableRandom(1), name -> new InetAddress[] {outside}, 8, 8);
        try (DetectorFixture limited = new DetectorFixture(resolving, ProbeNetworks.of(List.of("127.0.0.1/32")));
                ServerSocket other = new ServerSocket(0, 50, outside)) {
            // When a member says that it is there
            limited.detector.monitor(member(1, HeartbeatMode.TCP, "rebound.test:" + other.getLocalPort()));
            // Then nobody is connected to
            assertThat(limited.awaitReportOf(1).evidence().probes())
                    .extracting(Evidence.Probe::result)
                    .contains("127.0.0.2:" + other.getLocalPort() + ": outside gm.probe-networks");
            other.setSoTimeout(1);
            assertThatExceptionOfType(SocketTimeoutException.class).isThrownBy(other::accept);
        }
    }

    /** The leader holds the removal of others back for it, so that members that die together are one view. */
    @Test
    void aMissingMemberIsCountedInEachBeatUntilItIsReported() {
        // When nobody listens
        fixture.detector.monitor(member("payments", 1, HeartbeatMode.TCP, "127.0.0.1:9", Duration.ofSeconds(1)));
        // Then
        await().atMost(TIMEOUT).until(() -> fixture.missing() == 1);
        assertThat(fixture.reportsOf(1)).isEmpty();
        fixture.awaitReportOf(1);
        await().atMost(TIMEOUT).until(() -> fixture.missing() == 0);
    }

    @Test
    void aProcessThatListensOnIpv6Stays() throws IOException {
        DetectorFixture.assumeIpv6Loopback();
        try (ServerSocket process = new ServerSocket(0, 50, InetAddress.ofLiteral("::1"))) {
            fixture.detector.monitor(member(1, HeartbeatMode.TCP, "[::1]:" + process.getLocalPort()));
            fixture.awaitAcks(6);
            assertThat(fixture.reportsOf(1)).isEmpty();
        }
    }

    @Test
    void everyAddressOfANameIsTriedAndNamed() throws Exception {
        // Given a name with two addresses, and members that listen at the second one only
        InetAddress first = InetAddress.ofLiteral("127.0.0.1");
        InetAddress second = InetAddress.ofLiteral("127.0.0.2");
        Tuning resolving = new Tuning(new SplittableRandom(1), name -> new InetAddress[] {first, second}, 8, 8);
        try (DetectorFixture named = new DetectorFixture(resolving)) {
            ServerSocket process = new ServerSocket(0, 50, second);
            int port = process.getLocalPort();
            try (process) {
                String address = "both.test:" + port;
                // When
                named.detector.monitor(member(1, HeartbeatMode.TCP, address));
                named.awaitAcks(6);
                named.detector.probe(member("payments", 2, HeartbeatMode.TCP, address, LONG_INTERVAL), "node-2");
                // Then
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(named.answers())
                                .containsExactly(
                                        new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(2, 1, true))));
                assertThat(named.reportsOf(1)).isEmpty();
            }
            assertThat(named.awaitReportOf(1).evidence().probes())
                    .extracting(Evidence.Probe::result)
                    .contains(
                            "127.0.0.1:" + port + ": Connection refused", "127.0.0.2:" + port + ": Connection refused");
        }
    }

    @Test
    void aReportNamesAnAddressWhoseNextAttemptIsStillOpen() throws Exception {
        // Given a name whose first address refuses at once, while the second takes its time
        InetAddress first = InetAddress.ofLiteral("127.0.0.1");
        InetAddress second = InetAddress.ofLiteral("127.0.0.2");
        Tuning resolving = new Tuning(new SplittableRandom(1), name -> new InetAddress[] {first, second}, 8, 8);
        try (DetectorFixture named = new DetectorFixture(resolving);
                ServerSocket mute = new ServerSocket(0, 50, second)) {
            String port = ":" + mute.getLocalPort();
            // When
            named.detector.monitor(member("payments", 1, HeartbeatMode.HTTP, "both.test" + port, LONG_INTERVAL));
            // Then
            assertThat(named.awaitReportOf(1).evidence().probes())
                    .extracting(Evidence.Probe::result)
                    .containsOnlyOnce("127.0.0.1" + port + ": Connection refused", "127.0.0.2" + port + ": no answer");
        }
    }

    /** An application logs a reset, and it would log one at each heartbeat. */
    @ParameterizedTest
    @CsvSource({"TCP, 0", "HTTP, 0", "HTTP, 500000"})
    void aConnectionEndsWithoutAReset(HeartbeatMode mode, int pageBytes) throws Exception {
        try (ServerSocket process = listen()) {
            fixture.detector.monitor(member(1, mode, "127.0.0.1:" + process.getLocalPort()));
            for (int ping = 0; ping < 3; ping++) {
                try (Socket connection = process.accept()) {
                    InputStream in = connection.getInputStream();
                    if (mode == HeartbeatMode.HTTP) {
                        String request = "";
                        while (!request.endsWith("\r\n\r\n")) {
                            request += (char) in.read();
                        }
                        connection
                                .getOutputStream()
                                .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                        connection.getOutputStream().write(new byte[pageBytes]);
                        connection.shutdownOutput();
                    }
                    assertThat(in.read()).isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void anHttpServerIsJudgedByItsStatus() throws IOException {
        try (WebServer good = new WebServer("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                WebServer moved = new WebServer("HTTP/1.0 302 Found\r\n\r\n");
                WebServer broken = new WebServer("HTTP/1.1 500 Oops\r\n\r\n");
                WebServer other = new WebServer("SSH-2.0-OpenSSH_9.6\r\n")) {
            // When
            fixture.detector.monitor(member(1, HeartbeatMode.HTTP, good.address() + "/healthz?deep=1"));
            fixture.detector.monitor(member(2, HeartbeatMode.HTTP, moved.address()));
            fixture.detector.monitor(member(3, HeartbeatMode.HTTP, broken.address()));
            fixture.detector.monitor(member(4, HeartbeatMode.HTTP, other.address()));
            // Then
            assertThat(fixture.awaitReportOf(3).evidence().probes())
                    .contains(new Evidence.Probe("node-1", "http", broken.address() + ": status 500"));
            assertThat(fixture.awaitReportOf(4).evidence().probes())
                    .extracting(Evidence.Probe::result)
                    .contains(other.address() + ": not an HTTP answer");
            fixture.awaitAcks(10);
            assertThat(fixture.reportsOf(1)).isEmpty();
            assertThat(fixture.reportsOf(2)).isEmpty();
            assertThat(good.requests()).first().isEqualTo("GET /healthz?deep=1 HTTP/1.1");
            assertThat(good.requests()).contains("Host: " + good.address(), "Connection: close");
            assertThat(moved.requests()).first().isEqualTo("GET / HTTP/1.1");
        }
    }

    /** Its monitor may be cut off from it alone: it asks the others before it says that the member is gone. */
    @Test
    void theResultOfAProbeIsReportedToTheNodeThatAsked() throws IOException {
        try (ServerSocket listening = listen()) {
            // When another node asks for one that listens, and for one that does not
            fixture.detector.probe(member(1, HeartbeatMode.TCP, "127.0.0.1:" + listening.getLocalPort()), "node-2");
            fixture.detector.probe(member(2, HeartbeatMode.TCP, "127.0.0.1:9"), "node-2");
            // Then
            await().atMost(TIMEOUT).until(() -> fixture.answers().size() == 2);
            assertThat(fixture.answers())
                    .containsExactlyInAnyOrder(
                            new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(1, 1, true)),
                            new DetectorFixture.Answer("node-2", new PeerMessage.ProbeResult(2, 1, false)));
            assertThat(fixture.detector.stats().openConnections()).isZero();
        }
    }

    @Test
    void attemptsBeyondTheBoundWaitAndTheirWaitingIsNotHeldAgainstTheMembers() throws IOException {
        // Given room for one connection, and a server that never answers and so holds it
        Tuning usual = Tuning.defaults();
        Tuning tuning = new Tuning(usual.random(), usual.lookup(), 1, 1);
        try (DetectorFixture narrow = new DetectorFixture(tuning);
                ServerSocket mute = listen();
                ServerSocket listening = listen()) {
            // When
            narrow.detector.monitor(member(1, HeartbeatMode.HTTP, "127.0.0.1:" + mute.getLocalPort()));
            narrow.detector.monitor(member(2, HeartbeatMode.HTTP, "127.0.0.1:" + mute.getLocalPort()));
            for (int incarnation = 3; incarnation < 9; incarnation++) {
                narrow.detector.monitor(
                        member(incarnation, HeartbeatMode.TCP, "127.0.0.1:" + listening.getLocalPort()));
            }
            // Then
            await().atMost(TIMEOUT).until(() -> {
                assertThat(narrow.detector.stats().openConnections()).isLessThanOrEqualTo(1);
                return !narrow.reportsOf(1).isEmpty() && !narrow.reportsOf(2).isEmpty();
            });
            assertThat(narrow.detector.stats().lateTicks()).isPositive();
            for (int incarnation = 3; incarnation < 9; incarnation++) {
                assertThat(narrow.reportsOf(incarnation)).isEmpty();
            }
        }
    }

    @Test
    void aSelfConnectionDoesNotCountAsAnAnswer() throws IOException {
        try (ServerSocket process = listen();
                SocketChannel lonely = SocketChannel.open();
                SocketChannel met = SocketChannel.open(process.getLocalSocketAddress())) {
            // Given a socket that connects to its own port
            lonely.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            lonely.connect(lonely.getLocalAddress());
            // Then
            assertThat(AgentlessProber.isSelfConnected(lonely)).isTrue();
            assertThat(AgentlessProber.isSelfConnected(met)).isFalse();
        }
    }

    @Test
    void anAcceptedThenResetConnectionCountsAsAnAnswerAndARefusedOneDoesNot() {
        assertThat(AgentlessProber.wasAcceptedAndReset(new SocketException("Connection reset by peer")))
                .isTrue();
        assertThat(AgentlessProber.wasAcceptedAndReset(new SocketException("Connection reset")))
                .isTrue();
        assertThat(AgentlessProber.wasAcceptedAndReset(new ConnectException("Connection refused")))
                .isFalse();
        assertThat(AgentlessProber.wasAcceptedAndReset(new SocketException("Network is unreachable")))
                .isFalse();
        assertThat(AgentlessProber.wasAcceptedAndReset(new IOException("Connection reset by peer")))
                .isFalse();
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1_000, InetAddress.ofLiteral("127.0.0.1"));
    }

    /** Answers each connection with the same bytes once it has read a request. */
    private static final class WebServer implements AutoCloseable {
        private final ServerSocket listener = listen();
        private final ConcurrentLinkedQueue<String> requests = new ConcurrentLinkedQueue<>();
        private final String answer;

        WebServer(String answer) throws IOException {
            this.answer = answer;
            Thread.ofPlatform().daemon().name("web-server").start(this::run);
        }

        String address() {
            return "127.0.0.1:" + listener.getLocalPort();
        }

        /** The lines of all requests. */
        ConcurrentLinkedQueue<String> requests() {
            return requests;
        }

        private void run() {
            while (!listener.isClosed()) {
                try (Socket connection = listener.accept();
                        BufferedReader in = new BufferedReader(
                                new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII))) {
                    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                        requests.add(line);
                    }
                    connection.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                } catch (IOException e) {
                    // A connection that the monitor has cut, or the end of the test.
                }
            }
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
