package io.groupmembership.node.watch;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.watch.EventClient.Stream;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.lease.OwnState;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stream on which an agent hears of its own member. */
@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class OwnStateApiTest {
    private final GroupKey group = new GroupKey("default", "o-" + UUID.randomUUID());
    private final String path = "/v1/namespaces/default/groups/" + group.name() + "?watch=true";

    @Inject
    InMemoryReplica replica;

    @Inject
    WatchStats stats;

    private EventClient client = new EventClient(0, 1);

    private record Agent(String memberId, long incarnation, UUID instance) {}

    @BeforeEach
    void connect() {
        client.close();
        client = new EventClient(RestAssured.port, 10);
    }

    @AfterEach
    void everyWatcherIsForgotten() {
        client.close();
        await().until(() -> stats.watchers() == 0);
    }

    @Test
    void anAgentHearsOfItsStateItsLeadItsShardsAndItsEnd() {
        Agent first = join("a");
        Agent agent = join("b");
        Stream stream = follow(agent);
        assertThat(stream.events.getFirst().data())
                .startsWith("{\"view\":2,\"incarnation\":" + agent.incarnation + ",\"leads\":false,");

        leave(first);
        awaitLast(stream, "\"leads\":true");
        submit(new Command.Amend(group, "b", OptionalLong.empty(), List.of(new Command.Amendment.Drained(true))));
        awaitLast(stream, "\"drained\":true");
        submit(new Command.ReportShards(group, "b", agent.incarnation, 7, List.of(), Optional.empty()));
        awaitLast(stream, "\"capacity\":7");
        leave(agent);

        await().until(() -> stream.ended);
        assertThat(stream.events.getLast().data()).startsWith("{\"view\":5,\"incarnation\":0,\"reason\":\"left\"");
        assertThat(stream.types()).containsOnly("member");
    }

    @Test
    void theAnswerToAJoinHasTheStateOfAnIdleMemberIfItsAgentAsks() {
        joinOverHttp("leader", true).body("state", nullValue());
        joinOverHttp("next", true).body("state", nullValue());
        joinOverHttp("older", false).body("state", nullValue());

        JsonPath answer = joinOverHttp("idle", true).extract().jsonPath();

        assertThat(answer.getString("heartbeat.key")).isNotEmpty();
        assertThat(answer.getMap("state"))
                .containsEntry("incarnation", answer.getInt("incarnation"))
                .containsEntry("view", 4)
                .containsEntry("idle", true)
                .containsEntry("metadata", Map.of("zone", "a"))
                .containsKey("shards");
    }

    private ValidatableResponse joinOverHttp(String memberId, boolean asksForState) {
        return RestAssured.given()
                .headers(asksForState ? Map.of(JoinHeaders.IDLE_STATE, "true") : Map.of())
                .contentType("application/json")
                .body(Map.of(
                        "memberId",
                        memberId,
                        "address",
                        "127.0.0.1:9",
                        "heartbeat",
                        "udp",
                        "heartbeatAddress",
                        "127.0.0.1:9",
                        "instance",
                        UUID.randomUUID(),
                        "metadata",
                        Map.of("zone", "a")))
                .post("/v1/namespaces/default/groups/" + group.name() + "/members")
                .then()
                .statusCode(201);
    }

    @Test
    void otherMembersCauseNoEventsButTheRepetitionHasTheirView() {
        Stream stream = follow(join("a"));
        long begunNanos = System.nanoTime();

        IntStream.range(0, 100).forEach(other -> join("m" + other));

        awaitLast(stream, "\"view\":101");
        long repetitions = 1 + (System.nanoTime() - begunNanos) / OwnState.REPEAT_NANOS;
        assertThat((long) stream.events.size()).isLessThanOrEqualTo(1 + repetitions);
    }

    @Test
    void aLongListOfShardsIsNotRepeatedEachTime() {
        Agent agent = join("a");
        submit(new Command.PutShards(group, 1_000));
        submit(new Command.ReportShards(group, "a", agent.incarnation, 1_000, List.of(), Optional.empty()));
        submit(new Command.MoveShards(
                group,
                List.of(new Command.ShardMove(
                        agent.incarnation, IntStream.range(0, 1_000).boxed().toList()))));
        Stream stream = follow(agent);

        await().atMost(Duration.ofSeconds(30)).until(() -> stream.comments > 0);

        assertThat(stream.events)
                .singleElement()
                .extracting(EventClient.Event::data)
                .asString()
                .contains("\"shard\":999");
    }

    @Test
    void onlyTheAgentsOwnInstanceEndsItsEarlierStream() {
        Agent agent = join("a");
        Stream earlier = follow(agent);

        Stream ofStranger = follow(new Agent("a", agent.incarnation, UUID.randomUUID()));
        await().until(() -> ofStranger.ended);
        assertThat(ofStranger.events.getLast().data()).contains("\"incarnation\":0");
        submit(new Command.Amend(group, "a", OptionalLong.empty(), List.of(new Command.Amendment.Drained(true))));
        awaitLast(earlier, "\"drained\":true");

        follow(agent);
        await().until(() -> earlier.ended);
    }

    @Test
    void anAgentThatComesLateLearnsWhyItHasLeftAndWhoHasItsName() {
        Agent former = join("a");
        leave(former);
        leave(join("a"));
        Agent successor = join("a");

        assertThat(follow(former).events.getFirst().data())
                .startsWith("{\"view\":2,\"incarnation\":" + successor.incarnation + ",\"reason\":\"left\"");
    }

    @ParameterizedTest
    @CsvSource({
        "instance=7&memberId=a&incarnation=1, instance",
        "instance=UUID&incarnation=1, memberId",
        "instance=UUID&memberId=a%20b&incarnation=1, memberId",
        "instance=UUID&memberId=a, incarnation",
        "instance=UUID&memberId=a&incarnation=1&metadata=zone, metadata"
    })
    void aWrongRequestNamesTheParameter(String query, String field) {
        given().urlEncodingEnabled(false)
                .get(path + "&" + query.replace("UUID", UUID.randomUUID().toString()))
                .then()
                .statusCode(400)
                .body("field", equalTo(field));
    }

    private Stream follow(Agent agent) {
        String query =
                "&memberId=" + agent.memberId + "&incarnation=" + agent.incarnation + "&instance=" + agent.instance;
        Stream stream = client.open(path + query, Optional.empty()).join();
        await().until(() -> !stream.events.isEmpty());
        return stream;
    }

    private static void awaitLast(Stream stream, String part) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(stream.events.getLast().data()).contains(part));
    }

    private Agent join(String memberId) {
        UUID instance = UUID.randomUUID();
        MemberSpec spec = MemberSpec.of(memberId, "h:1", HeartbeatMode.UDP, "h:1", Optional.of(instance), Map.of());
        submit(new Command.Join(group, List.of(new Command.Joiner(spec, OptionalLong.empty()))));
        return new Agent(
                memberId,
                replica.read(state -> state.member(group, memberId))
                        .orElseThrow()
                        .incarnation(),
                instance);
    }

    private void leave(Agent agent) {
        submit(new Command.Leave(group, agent.memberId, OptionalLong.of(agent.incarnation)));
    }

    private void submit(Command command) {
        assertThat(replica.submit(new CommandRequest(Optional.empty(), command)).join())
                .isNotInstanceOf(Result.Refused.class);
    }
}
