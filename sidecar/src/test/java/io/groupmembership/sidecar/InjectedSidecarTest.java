package io.groupmembership.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application waits for an injected sidecar, and no answer of the nodes ends that sidecar. */
@Tag("slow")
@Needs("cc")
class InjectedSidecarTest extends AgentProcesses {
    private final int localPort = FreePorts.next();
    private final int heartbeatPort = FreePorts.next();

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 403, 404, 422})
    void aRefusedSidecarTellsWhyAndJoinsOnceTheCauseIsGone(int status) throws IOException {
        node.onJoin(refusal(status)).onJoin(refusal(status));
        agentInPod(true);

        awaitError("the nodes refuse the join, retrying: not today");
        assertThat(readiness().type()).endsWith(":join-refused");
        assertThat(readiness().detail()).isEqualTo("not today");

        node.onJoinAdmit(17, 3);
        awaitSaid("admitted payments/a incarnation 17");
        assertThat(readiness().type()).endsWith(":no-member");
    }

    @Test
    void aRefusedSidecarStopsOnRequest() throws Exception {
        node.onJoin(refusal(403)).onLeave(refusal(403));
        Process sidecar = agentInPod(true);
        awaitError("not today");

        signal(sidecar, "TERM");

        assertThat(exitCode(sidecar)).isZero();
    }

    @Test
    void anAgentThatTheUserHasPutIntoAPodExitsIfItIsRefused() throws Exception {
        node.onJoin(refusal(403));

        assertThat(exitCode(agentInPod(false))).isEqualTo(1);
        assertThat(errors()).isEqualTo("gm join: not today\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403})
    void aMemberWhoseStreamIsRefusedTellsWhyAndKeepsWatching(int status) throws IOException {
        node.onJoinAdmit(17, 3).onJoin(refusal(status));
        refuseStreams(status);
        agentInPod(true);
        awaitError("the nodes refuse the join");
        assertThat(readiness().type()).endsWith(":join-refused");

        node.state(9, true);
        await().until(() -> readiness().type().endsWith(":no-member"));
        confirmed(17, 50, 60_000);

        awaitSaid("leading payments/a token 17");
    }

    @Test
    void aSidecarStartsOverIfANewClusterCreatesItsIncarnationAgain() throws IOException {
        node.onJoinAdmit(1, 1).onJoinAdmit(1, 1).onJoinAdmit(2, 2);
        refuseStreams(404);
        agentInPod(true);

        awaitError("starts over");
        awaitSaid("admitted payments/a incarnation 2");
    }

    /** This many refusals make an agent repeat its join. */
    private void refuseStreams(int status) {
        for (int i = 0; i < 3; i++) {
            node.onWatch(refusal(status));
        }
    }

    @Test
    void aSidecarJoinsAgainIfSomebodyElseHasEndedItsMembership() throws IOException {
        node.onJoinAdmit(17, 3).onJoinAdmit(18, 5);
        agentInPod(true);

        node.absent(3, "left");

        awaitSaid("removed payments/a incarnation 17 view 3 reason left");
        awaitSaid("admitted payments/a incarnation 18");
    }

    @Test
    void aSidecarStartsOverInAnotherCluster() throws Exception {
        node.onJoinAdmit(17, 3).onJoinAdmit(2, 1).onJoinAdmit(3, 2);
        Process sidecar = agentInPod(true);

        node.absent(3, "evicted");

        awaitError("this is another cluster, so the agent starts over");
        awaitSaid("admitted payments/a incarnation 3");
        confirmed(3, 50, 60_000);
        awaitSaid("member payments/a incarnation 3");
        assertThat(self(localPort)).contains("\"incarnation\":3");
        signal(sidecar, "TERM");
        assertThat(exitCode(sidecar)).isZero();
        assertThat(said()).doesNotContain("incarnation 2");
    }

    @Test
    void aSidecarThatIsStoppedWhileItStartsOverExits() throws Exception {
        node.onJoinAdmit(17, 3).onJoinAdmit(2, 1);
        Process sidecar = agentInPod(true);
        node.absent(3, "evicted");
        awaitError("starts over");

        signal(sidecar, "TERM");

        assertThat(exitCode(sidecar)).isZero();
    }

    @Test
    void theHookEndsOnlyOnceTheSidecarAnswers() throws Exception {
        Path installed = directory.resolve("gm-launcher");
        Process hook = new ProcessBuilder(
                        launcherProgram, "--install", installed.toString(), "--await", Integer.toString(localPort))
                .start();
        try {
            await().until(() -> Files.isExecutable(installed));
            await().during(Duration.ofMillis(500)).until(hook::isAlive);

            agentInPod(true);

            assertThat(exitCode(hook)).isZero();
            assertThat(self(localPort)).contains("\"state\":\"joining\"");
            assertThat(readiness().status()).isEqualTo(503);
        } finally {
            hook.destroyForcibly();
        }
    }

    @Test
    void aSidecarWithAnInvalidCaExitsEvenIfNoNodeCanBeReached() throws Exception {
        Path ca = Files.writeString(directory.resolve("ca.crt"), "nothing");
        server = "https://127.0.0.1:" + FreePorts.next();

        assertThat(exitCode(agentInPod(true, "env", "GM_CA=" + ca))).isEqualTo(2);
        assertThat(errors())
                .isEqualTo("gm join: " + ca + ": has no certificate in PEM (ASCII text with BEGIN CERTIFICATE)\n");
    }

    /** If the ports came first, the error would be about the occupied port. */
    @Test
    void aSidecarWithoutItsCaExitsBeforeItOpensAPort() throws Exception {
        Path ca = directory.resolve("ca.crt");
        server = "https://127.0.0.1:" + FreePorts.next();

        try (ServerSocket _ = new ServerSocket(localPort, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThat(exitCode(agentInPod(true, "env", "GM_CA=" + ca))).isEqualTo(2);
        }
        assertThat(errors()).startsWith("gm join: " + ca + ": ").hasLineCount(1);
    }

    @Test
    void aSidecarOpensItsPortsBeforeItParsesItsCa() throws Exception {
        Path ca = Files.writeString(directory.resolve("ca.crt"), "nothing");
        server = "https://127.0.0.1:" + FreePorts.next();

        try (ServerSocket _ = new ServerSocket(localPort, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThat(exitCode(agentInPod(true, "env", "GM_CA=" + ca))).isEqualTo(1);
        }
        assertThat(errors()).startsWith("gm join: --listen: ");
    }

    @Test
    void aRequestWaitsAtTheLaunchersPortUntilTheSidecarAnswers() throws Exception {
        node.onJoinAdmit(17, 3).onJoinAdmit(2, 1).onJoinAdmit(3, 2);
        Path paused = Files.createFile(directory.resolve("paused"));
        Process launcher = pausedBehindLauncher(paused);
        try (Socket early = new Socket(InetAddress.ofLiteral("127.0.0.1"), localPort)) {
            early.getOutputStream().write("GET /v1/self HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            Files.delete(paused);

            early.setSoTimeout(20_000);
            assertThat(statusLine(early)).isEqualTo("HTTP/1.1 200");
        }

        // the port and the log also outlast a start in another cluster
        node.absent(3, "evicted");
        awaitSaid("admitted payments/a incarnation 3");
        assertThat(self(localPort)).contains("\"incarnation\":3");
        signal(launcher, "TERM");
        assertThat(exitCode(launcher)).isZero();
        assertThat(node.seen("DELETE")).isNotEmpty();
    }

    @Test
    void theLauncherEndsASidecarThatHasNoSignalHandlerYet() throws Exception {
        Process launcher = pausedBehindLauncher(Files.createFile(directory.resolve("paused")));

        signal(launcher, "TERM");

        assertThat(exitCode(launcher)).isEqualTo(128 + 15);
    }

    /** Java starts only once the file is gone. */
    private Process pausedBehindLauncher(Path file) throws IOException {
        String script = "while [ -e \"$0\" ]; do sleep 0.1; done; exec \"$@\"";
        Process launcher = agentInPod(
                true,
                launcherProgram,
                "--listen",
                Integer.toString(localPort),
                "--",
                "sh",
                "-c",
                script,
                file.toString());
        await().until(() -> launcher.children().findAny().isPresent());
        return launcher;
    }

    @Test
    void theReadinessProbeWaitsForTheJoin() throws IOException {
        agentInPod(true);
        await().until(() -> !node.seen("POST").isEmpty());
        try (Socket probe = waitingProbe()) {
            probe.setSoTimeout(1_000);
            assertThatThrownBy(() -> statusLine(probe)).isInstanceOf(SocketTimeoutException.class);

            node.onJoinAdmit(17, 3);
            awaitSaid("admitted payments/a incarnation 17");
            confirmed(17, 50, 60_000);

            probe.setSoTimeout(20_000);
            assertThat(statusLine(probe)).isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void theReadinessProbeGetsAnAnswerIfTheJoinTakesTooLong() throws IOException {
        agentInPod(true);
        await().until(() -> !node.seen("POST").isEmpty());
        try (Socket probe = waitingProbe()) {
            probe.setSoTimeout(60_000);

            assertThat(statusLine(probe)).isEqualTo("HTTP/1.1 503");
        }
    }

    private Socket waitingProbe() throws IOException {
        Socket probe = new Socket(InetAddress.ofLiteral("127.0.0.1"), heartbeatPort);
        probe.getOutputStream().write("GET /readyz?wait=member HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return probe;
    }

    private static String statusLine(Socket probe) throws IOException {
        return new String(probe.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
    }

    private Process agentInPod(boolean isInjected, String... parent) throws IOException {
        prefix = new ArrayList<>(List.of(parent));
        prefix.addAll(List.of(
                "env",
                "GM_POD_UID=" + UUID.randomUUID(),
                "GM_WHEN_REPLACED=wait",
                "GROUPMEMBERSHIP_INJECTED=" + (isInjected ? "true" : "")));
        String heartbeats = "127.0.0.1:" + heartbeatPort;
        return agent(
                "--listen", "127.0.0.1:" + localPort, "--heartbeat-address", heartbeats, "--probe-listen", heartbeats);
    }

    private static Answer refusal(int status) {
        return Answer.of(status, FakeNode.problem(status, "not today", null, null));
    }

    private Problem readiness() throws IOException {
        try (HttpCall call = new HttpCall(new HostPort("127.0.0.1", heartbeatPort))) {
            call.send(NodeRequest.get("/readyz"), Duration.ofSeconds(10), Duration.ofSeconds(10));
            return call.problem();
        }
    }
}
