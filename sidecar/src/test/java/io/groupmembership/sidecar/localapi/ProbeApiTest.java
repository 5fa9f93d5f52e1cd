package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.check.CheckOptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import io.groupmembership.testing.MemberCase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class ProbeApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Test
    void itServesOnlyLivenessAndReadiness() throws IOException {
        LockedAgentState state = TestSettings.withoutLease().state(BootClock.system());
        try (ProbeApi api = new ProbeApi(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), state)) {
            assertThat(status(api, "/healthz")).isEqualTo(200);
            assertThat(status(api, "/readyz")).isEqualTo(503);
            assertThat(status(api, "/v1/self")).isEqualTo(404);

            AgentStateDriver.member(state, 17, 3, "a");
            assertThat(status(api, "/readyz")).isEqualTo(200);
        }
    }

    @Test
    void aBalancersPollsMakeNoPromiseAndHeadGetsNoBody() {
        LockedAgentState state = new TestSettings().state(() -> 0);
        AgentStateDriver.member(state, 17, 3, "a");
        AgentStateDriver.confirmed(state, 17, TIMEOUT.toNanos(), DatagramPath.UDP);
        assertThat(answer("GET /leader", state)).startsWith("HTTP/1.1 200").endsWith("leading\n");
        assertThat(answer("HEAD /serving", state)).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");

        AgentStateDriver.drained(state, 17);

        assertThat(AgentStateDriver.next(state)).isEqualTo(new Candidacy.Step.GiveUp(17));
        assertThat(answer("OPTIONS /leader", state)).startsWith("HTTP/1.1 503");
        assertThat(answer("GET /serving", state)).startsWith("HTTP/1.1 503");
        assertThat(answer("GET /readyz", state)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aStandbyIsReadyOnceItHasJoinedAndWhileItIsFit() {
        TestSettings settings = new TestSettings();
        settings.standbyCheck =
                Optional.of(new CheckOptions(new CheckOptions.Target.InLauncher(), TIMEOUT, TIMEOUT, 1, TIMEOUT));
        ManualClock clock = new ManualClock();
        LockedAgentState state = settings.state(clock);
        state.update(agent -> agent.standbyCheck().onResult(Optional.empty()));
        assertThat(fitness("/healthz", "fit", state)).contains("no-member");

        AgentStateDriver.member(state, 17, 3, "b");
        AgentStateDriver.confirmed(state, 17, clock.nanos() + TIMEOUT.toNanos(), DatagramPath.UDP);
        assertThat(fitness("/readyz", "fit-member", state)).startsWith("HTTP/1.1 200");

        clock.advance(TIMEOUT);
        assertThat(fitness("/readyz", "fit", state)).startsWith("HTTP/1.1 200");
        assertThat(fitness("/readyz", "fit-member", state)).contains("no-member");

        state.update(agent -> agent.standbyCheck().onResult(Optional.of("it lags")));
        assertThat(fitness("/healthz", "fit", state)).startsWith("HTTP/1.1 503").contains("unfit");
        assertThat(answer("GET /healthz", state)).as("the liveness probe").startsWith("HTTP/1.1 200");
    }

    private static String fitness(String path, String value, LockedAgentState state) {
        String head = "GET " + path + " HTTP/1.0\r\nGm-Standby: " + value + "\r\n\r\n";
        return new String(ProbeApi.answer(head, false, state).orElseThrow(), StandardCharsets.UTF_8);
    }

    /** The agent does not decide about a pod that is being deleted: the operator drains it, or the kubelet stops it. */
    static Stream<MemberCase> casesOfAnAgent() {
        return MemberCase.all().stream().filter(one -> !one.is("terminating"));
    }

    @ParameterizedTest
    @MethodSource("casesOfAnAgent")
    void servingSaysWhetherTheMemberGetsTraffic(MemberCase one) {
        TestSettings settings = new TestSettings();
        if (one.is("standby")) {
            settings.whileLeader =
                    Optional.of(new WhileLeaderOptions(Duration.ofSeconds(2), false, false, Duration.ZERO));
        }
        LockedAgentState state = settings.state(() -> 0);
        AgentStateDriver.member(state, one.incarnation(), 3, one.is("leads") ? "a" : "b");
        AgentStateDriver.confirmed(state, one.incarnation(), TIMEOUT.toNanos(), DatagramPath.UDP);

        AgentStateDriver.view(state, 4, one.is("leads"), one.is("drained"), one.isReady(), one.leadOrder());

        assertThat(answer("GET /serving", state)).startsWith(one.getsTraffic() ? "HTTP/1.1 200" : "HTTP/1.1 503");
    }

    private static String answer(String request, LockedAgentState state) {
        return new String(
                ProbeApi.answer(request + " HTTP/1.0\r\n\r\n", false, state).orElseThrow(), StandardCharsets.UTF_8);
    }

    private static int status(ProbeApi api, String path) throws IOException {
        try (HttpCall call =
                new HttpCall(new HostPort("127.0.0.1", api.address().getPort()))) {
            call.send(NodeRequest.get(path), TIMEOUT, TIMEOUT);
            return call.status();
        }
    }
}
