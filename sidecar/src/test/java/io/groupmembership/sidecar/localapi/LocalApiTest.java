package io.groupmembership.sidecar.localapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.localapi.LocalApiQuery.InvalidException;
import io.groupmembership.sidecar.localapi.LocalApiQuery.Stopping;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class LocalApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private final ManualClock clock = new ManualClock();
    private final LockedAgentState state = new TestSettings().state(clock);
    private FakeNode node;
    private LocalApi api;

    @BeforeEach
    void open() throws IOException {
        node = new FakeNode();
        api = new LocalApi(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                state,
                new MemberPaths("default", "payments", "a"),
                new NodeList(List.of(node.address()), new Random(1)),
                false);
    }

    @AfterEach
    void close() {
        api.close();
        node.close();
    }

    private HttpCall open(NodeRequest request) throws IOException {
        HttpCall call = new HttpCall(new HostPort("127.0.0.1", api.address().getPort()));
        call.send(request, TIMEOUT, TIMEOUT);
        return call;
    }

    private String get(String path, int expectedStatus) throws IOException {
        try (HttpCall call = open(NodeRequest.get(path))) {
            assertThat(call.status()).isEqualTo(expectedStatus);
            return new String(call.bodyOfAtMost(100_000), StandardCharsets.UTF_8);
        }
    }

    private void confirm(Duration lease) {
        AgentStateDriver.confirmed(state, 17, clock.nanos() + lease.toNanos(), DatagramPath.TCP);
    }

    private static String selfJson(LockedAgentState state, String word, String lease) {
        return "{\"state\":\"" + word + "\",\"namespace\":\"default\",\"group\":\"payments\",\"memberId\":\"a\","
                + "\"incarnation\":17,\"view\":3,\"leader\":" + word.equals("member") + "," + lease
                + ",\"heartbeatPath\":" + (lease.contains("null") ? "null" : "\"tcp\"")
                + ",\"clock\":\"" + BootClock.system().source().word() + "\",\"instance\":\""
                + state.snapshot().instance() + "\",\"token\":17}";
    }

    @Test
    void selfTellsWhatTheAgentBelieves() throws IOException {
        assertThat(get("/v1/self", 200))
                .startsWith(
                        "{\"state\":\"joining\",\"namespace\":\"default\",\"group\":\"payments\",\"memberId\":\"a\","
                                + "\"incarnation\":null,\"view\":null,\"leader\":false,\"leaseRemainingMillis\":null,"
                                + "\"leaseEndsBoottimeNanos\":null,");

        AgentStateDriver.member(state, 17, 3, "a");
        String none = "\"leaseRemainingMillis\":null,\"leaseEndsBoottimeNanos\":null";
        assertThat(get("/v1/self", 200)).isEqualTo(selfJson(state, "joining", none));

        confirm(Duration.ofSeconds(12));
        long ends = clock.nanos() + Duration.ofSeconds(12).toNanos();
        clock.advance(Duration.ofSeconds(2));
        assertThat(get("/v1/self", 200))
                .isEqualTo(
                        selfJson(state, "member", "\"leaseRemainingMillis\":10000,\"leaseEndsBoottimeNanos\":" + ends));

        clock.advance(Duration.ofSeconds(10));
        assertThat(get("/v1/self", 200))
                .isEqualTo(selfJson(state, "fenced", "\"leaseRemainingMillis\":0,\"leaseEndsBoottimeNanos\":" + ends));
    }

    private String post(String query, List<String> headers, int expectedStatus) throws IOException {
        try (HttpCall call = open(new NodeRequest("POST", "/v1/self" + query, headers, null))) {
            assertThat(call.status()).isEqualTo(expectedStatus);
            return new String(call.bodyOfAtMost(100_000), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theApplicationMayAskForNoMoreWork() throws IOException {
        assertThat(post("?drained=true", List.of(), 503)).contains("joining");
        AgentStateDriver.member(state, 17, 3, "a");
        assertThat(post("", List.of(), 400)).contains("drained is required");
        assertThat(post("?drained=maybe", List.of(), 400)).contains("drained is required");
        post("?drained=true", List.of("Origin: http://example.org"), 403);
        assertThat(node.amendments()).isEmpty();

        node.view("{\"drained\":true}");
        assertThat(post("?drained=true", List.of(), 200)).isEqualTo("{\"drained\":true}");
        assertThat(node.amendments()).singleElement().satisfies(amend -> {
            assertThat(amend.path()).endsWith("/groups/payments/members/a?incarnation=17");
            assertThat(amend.body()).isEqualTo("{\"drained\":true}");
        });
    }

    @Test
    void aNamedReaderIsToldOfEachChangeAndAcknowledgesTheEndOfTheLead() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        try (HttpCall call = open(NodeRequest.get("/v1/self?watch=true&reader=app-1"))) {
            assertThat(call.header("Content-Type")).contains("text/event-stream");
            assertThat(readUntil(call, "\n\n")).startsWith("event: self\ndata: {\"state\":\"joining\"");
            confirm(Duration.ofSeconds(12));
            assertThat(readUntil(call, "\n\n")).contains("\"leader\":true", "\"acknowledge\":null");
            assertThat(post("?reader=app-1&acknowledge=17", List.of(), 409)).contains("still has a promise");
            confirm(Duration.ofSeconds(13));
            assertThat(readUntil(call, "\n\n")).contains("\"leaseRemainingMillis\":13000");

            AgentStateDriver.drained(state, 17);
            String event = readUntil(call, "\n\n");
            assertThat(event).contains("\"leader\":false");
            String receipt = event.replaceAll("(?s).*\"acknowledge\":\"(\\w+)\".*", "$1");
            post("?reader=app-2&acknowledge=" + receipt, List.of(), 200);
            post("?reader=app-1&acknowledge=17", List.of(), 409);
            post("?reader=app-1&acknowledge=" + receipt, List.of("Origin: http://example.org"), 403);
            assertThat(AgentStateDriver.next(state)).isInstanceOf(Step.Wait.class);

            post("?reader=app-1&acknowledge=" + receipt, List.of(), 200);
            assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(17));
        }
    }

    @Test
    void aPlainAnswerIsAPromiseThatASelfDrainDoesNotEnd() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(12));
        assertThat(get("/v1/self", 200)).contains("\"leader\":true");

        post("?drained=true", List.of(), 200);

        assertThat(get("/v1/self", 200)).contains("\"leader\":false");
        assertThat(AgentStateDriver.next(state)).isInstanceOf(Step.Wait.class);
        clock.advance(Duration.ofSeconds(13));
        assertThat(AgentStateDriver.next(state)).isEqualTo(new Step.GiveUp(17));
    }

    @Test
    void aScriptWaitsForTheMembershipOrTheLead() throws Exception {
        assertThat(get("/v1/self?wait=member&timeout=0", 503)).contains("joining");
        FutureTask<String> waiting = new FutureTask<>(() -> get("/v1/self?wait=member&timeout=30s", 200));
        Thread.ofVirtual().start(waiting);

        AgentStateDriver.member(state, 17, 3, "b");
        confirm(Duration.ofSeconds(12));

        assertThat(waiting.get(10, TimeUnit.SECONDS)).contains("\"state\":\"member\"");
        assertThat(get("/v1/self?wait=leader&timeout=0", 503)).contains("does not lead");
        AgentStateDriver.member(state, 17, 4, "a");
        confirm(Duration.ofSeconds(12));
        assertThat(get("/v1/self?wait=leader", 200)).contains("\"leader\":true");
    }

    @ParameterizedTest
    @CsvSource({
        "GET,wait=boss,wait must be member or leader",
        "GET,wait=member&timeout=soon,timeout must be",
        "GET,wait=member&timeout=9999,timeout must be",
        "GET,wait=member&watch=true,wait can't be combined",
        "GET,watch=yes,watch must be true or false",
        "GET,watch=true&reader=a%20b,reader must be",
        "POST,acknowledge=17,reader is required",
        "POST,reader=a&acknowledge=x,acknowledge must be",
        "DELETE,x=1,reader is required"
    })
    void aBadParameterOfSelfIsNamed(String method, String query, String message) throws IOException {
        try (HttpCall call = open(new NodeRequest(method, "/v1/self?" + query, List.of(), null))) {
            assertThat(call.status()).isEqualTo(400);
            assertThat(new String(call.bodyOfAtMost(1_000), StandardCharsets.UTF_8))
                    .contains(message);
        }
    }

    @ParameterizedTest
    @CsvSource({"'1,2',0", "x:1,0", "7:1;2,0", "7:1,512"})
    void aBadListOfStoppingShardsIsRefused(String value, int moreShards) throws IOException {
        String target = "/v1/shards?reader=a&stopping=" + value + ",65535".repeat(moreShards);
        try (HttpCall call = open(new NodeRequest("POST", target, List.of(), null))) {
            assertThat(call.status()).isEqualTo(400);
            assertThat(new String(call.bodyOfAtMost(1_000), StandardCharsets.UTF_8))
                    .contains("stopping must be the version of an answer, a colon, and at most 512 shards");
        }
    }

    @Test
    void aListOfShardsMayBeUrlEncoded() throws InvalidException {
        assertThat(new LocalApiQuery("stopping=7%3A1%2c2").stopping()).contains(new Stopping(7, Set.of(1, 2)));
    }

    @Test
    void aReaderThatComesBackForAnotherJobGivesUpTheFirstWithItsPromise() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(12));
        assertThat(get("/v1/self?reader=r&job=first", 200)).contains("\"leader\":true");

        try (HttpCall _ = open(NodeRequest.get("/v1/self?watch=true&reader=r&job=second"))) {
            assertThat(get("/v1/self?reader=s&job=first", 200)).contains("\"leader\":false");
            clock.advance(Duration.ofSeconds(13));
            confirm(Duration.ofSeconds(12));

            assertThat(get("/v1/self?reader=s&job=first", 200)).contains("\"leader\":true");
        }
    }

    @Test
    void aRequestWaitsForTheLeadForAsLongAsItIsOpen() throws Exception {
        AgentStateDriver.member(state, 17, 3, "b");
        FutureTask<String> waiting = new FutureTask<>(() -> get("/v1/self?wait=leader&timeout=600", 200));
        Thread.ofVirtual().start(waiting);
        await().until(this::wantsLead);

        clock.advance(Duration.ofMinutes(1));
        await().until(this::wantsLead);

        AgentStateDriver.member(state, 17, 4, "a");
        confirm(Duration.ofSeconds(12));
        waiting.get(10, TimeUnit.SECONDS);
        await().until(() -> !wantsLead());
    }

    private boolean wantsLead() {
        return state.apply(agent -> agent.readers().wantLead());
    }

    @Test
    void streamsOfSelfAreLimitedAndOneThatEndsMakesRoom() throws IOException {
        List<HttpCall> streams = new ArrayList<>();
        for (int i = 0; i < SelfApi.MAX_WAITING; i++) {
            streams.add(open(NodeRequest.get("/v1/self?watch=true&reader=r" + i)));
        }
        assertThat(get("/v1/self?wait=member", 429)).contains("at most 32");
        get("/v1/self", 200);

        streams.getFirst().close();

        await().untilAsserted(() -> get("/v1/self?wait=member&timeout=0", 503));
        for (HttpCall stream : streams) {
            stream.close();
        }
    }

    @Test
    void aProcessMaySayWhenItWasStarted() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(12));
        UUID instance = state.snapshot().instance();
        assertThat(get("/v1/self?started=1", 200)).contains("\"incarnation\":17");
        long now = BootClock.system().nanos();
        assertThat(get("/v1/self?started=" + now, 200))
                .as("an agent that has started the application itself")
                .contains("\"incarnation\":17");

        TestSettings.of(state).isPod = true;
        assertThat(get("/v1/self?started=soon", 200)).contains("\"incarnation\":17");
        assertThat(get("/v1/self?x=1&started=" + now, 200)).contains("\"state\":\"joining\"", "\"incarnation\":null");
        assertThat(state.snapshot().instance()).isNotEqualTo(instance);
        get("/v1/self?started=" + (now + Duration.ofHours(1).toNanos()), 400);
    }

    @Test
    void readyMeansAMemberWithALeaseAndHealthyMeansAlive() throws IOException {
        get("/healthz", 200);
        assertThat(get("/readyz", 503)).contains("\"status\":503").contains("joining");
        AgentStateDriver.member(state, 17, 3, "a");
        assertThat(get("/readyz", 503)).contains("joining");
        confirm(Duration.ofSeconds(12));
        get("/readyz", 200);
        clock.advance(Duration.ofSeconds(12));
        assertThat(get("/readyz", 503)).contains("fenced");
        confirm(Duration.ofSeconds(12));
        get("/readyz", 200);
        AgentStateDriver.removed(state);
        assertThat(get("/readyz", 503)).contains("removed");
        get("/healthz", 200);
    }

    @Test
    void theViewIsANodesAnswer() throws IOException {
        String view = FakeNode.view(3, "a", "a", 17) + " ".repeat(50_000);
        node.view(view);
        assertThat(get("/v1/view", 200)).isEqualTo(view);
        assertThat(node.seen).extracting(Seen::path).containsExactly("/v1/namespaces/default/groups/payments");
    }

    @Test
    void aGroupThatDoesNotExistIsEmptyUntilTheMemberHasJoined() throws IOException {
        node.view(FakeNode.Answer.of(
                404, FakeNode.problem(404, "none", null, null).replace(":x", ":unknown-group")));
        assertThat(get("/v1/view", 200))
                .isEqualTo("{\"namespace\":\"default\",\"group\":\"payments\",\"view\":0,\"members\":[]}");

        node.beforeView(() -> AgentStateDriver.member(state, 17, 3, "a"));
        assertThat(get("/v1/view", 200)).as("the join overtakes the answer").contains("\"members\":[]");

        node.beforeView(() -> {});
        get("/v1/view", 404);
    }

    @Test
    void aNodesReasonForHavingNoViewIsPassedOn() throws IOException {
        node.view(FakeNode.Answer.of(503, FakeNode.problem(503, "the API server is away", null, null)));

        assertThat(get("/v1/view", 503)).contains("the API server is away").doesNotContain("no node", "no-node");
    }

    @Test
    void withoutANodeThereIsNoView() throws IOException {
        node.close();
        try (HttpCall call = open(NodeRequest.get("/v1/view"))) {
            assertThat(call.status()).isEqualTo(503);
            assertThat(call.header("Content-Type")).contains("application/problem+json");
            assertThat(call.retryAfter()).isPresent();
        }
    }

    @Test
    void aWatchIsANodesStreamFromWhereTheWatcherWants() throws IOException {
        try (HttpCall call = open(NodeRequest.watch("/v1/watch", "4"))) {
            assertThat(call.status()).isEqualTo(200);
            assertThat(call.header("Content-Type")).contains("text/event-stream");
            node.event("view", 5, "{}");
            StringBuilder read = new StringBuilder();
            while (read.indexOf("data: {}\n\n") < 0) {
                read.append((char) call.body().read());
            }
            assertThat(read).contains(": hello\n\n").contains("event: view\nid: 5\ndata: {}\n\n");
        }
        assertThat(node.watchesSeen()).extracting(Seen::lastEventId).containsExactly("4");
    }

    private static String readUntil(HttpCall call, String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end) < 0) {
            read.append((char) call.body().read());
        }
        return read.toString();
    }

    @Test
    void aWatchTellsOfTheFenceBetweenTheEventsOfTheNode() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(12));
        try (HttpCall call = open(NodeRequest.watch("/v1/watch", null))) {
            assertThat(readUntil(call, "17}\n\n")).contains("event: member\ndata: {\"incarnation\":17}\n\n");
            clock.advance(Duration.ofSeconds(12));
            state.update(_ -> {});
            assertThat(readUntil(call, "17}\n\n"))
                    .endsWith("\n\nevent: fenced\ndata: {\"incarnation\":17}\n\n".substring(2))
                    .doesNotContain("id:");
            confirm(Duration.ofSeconds(12));
            clock.advance(Duration.ofSeconds(12));
            state.update(_ -> {});
            assertThat(readUntil(call, "event: fenced\n")).contains("event: member\ndata: {\"incarnation\":17}\n\n");
            node.event("view", 5, "{}");
            assertThat(readUntil(call, "data: {}\n\n")).contains("event: view\nid: 5\n");
        }
    }

    /** The agent's event has to wait for the end of the node's. */
    @Test
    void anEventOfTheNodeIsNeverBrokenUp() throws IOException {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(12));
        try (HttpCall call = open(NodeRequest.watch("/v1/watch", null))) {
            readUntil(call, "17}\n\n");
            node.raw("event: view\ndata: {\"a\":\n");
            readUntil(call, "{\"a\":\n");
            clock.advance(Duration.ofSeconds(12));
            state.update(_ -> {});
            node.raw("data: 1}\n\n");
            assertThat(readUntil(call, "17}\n\n"))
                    .isEqualTo("data: 1}\n\nevent: fenced\ndata: {\"incarnation\":17}\n\n");
        }
    }

    @Test
    void aNodesRefusalOfAWatchIsPassedOn() throws IOException {
        node.onWatch(new Answer(
                404, Map.of("Content-Type", "application/problem+json"), FakeNode.problem(404, "gone", null, null)));
        assertThat(get("/v1/watch", 404)).contains("gone");
    }

    @Test
    void aNonNumericLastEventIdIsRefused() throws IOException {
        try (HttpCall call = open(NodeRequest.watch("/v1/watch", "four"))) {
            assertThat(call.status()).isEqualTo(400);
        }
        assertThat(node.seen).isEmpty();
    }

    @Test
    void watchersAreCountedAndOneTooManyIsToldToComeLater() throws IOException {
        List<HttpCall> watchers = new ArrayList<>();
        for (int i = 0; i < LocalApi.MAX_WATCHES; i++) {
            watchers.add(open(NodeRequest.watch("/v1/watch", null)));
        }
        try (HttpCall tooMany = open(NodeRequest.watch("/v1/watch", null))) {
            assertThat(tooMany.status()).isEqualTo(429);
            assertThat(tooMany.retryAfter()).isPresent();
        }
        get("/v1/self", 200);
        for (HttpCall watcher : watchers) {
            watcher.close();
        }
        await().until(() -> {
            try (HttpCall again = open(NodeRequest.watch("/v1/watch", null))) {
                return again.status() == 200;
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "GET,/,404",
        "GET,/v1,404",
        "GET,/v1/self/x,404",
        "GET,/v1/../healthz,404",
        "DELETE,/v1/nothing,404",
        "PUT,/v1/self,405",
        "PUT,/v1/view,405",
        "DELETE,/v1/watch,405"
    })
    void anUnsupportedRequestIsRefusedWithAProblem(String method, String path, int status) throws IOException {
        try (HttpCall call = open(NodeRequest.write(method, path, "k", "{}"))) {
            assertThat(call.status()).isEqualTo(status);
            assertThat(call.header("Content-Type")).contains("application/problem+json");
        }
    }
}
