package io.groupmembership.node.recent;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.protocol.HeartbeatMode;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class RecentApiTest {
    private final GroupKey group = new GroupKey("default", "g-" + UUID.randomUUID());

    @Inject
    InMemoryReplica replica;

    @Inject
    AvailabilityTracker missed;

    @AfterEach
    void work() {
        replica.setMood(InMemoryReplica.Mood.WORKING);
    }

    @Test
    void theLatestChangeComesFirstWithItsTime() {
        replica.submitTogether(List.of(join("a", "b", "c", "d", "e")));
        replica.submitTogether(List.of(leave("b")));

        String at = given().get("/v1/changes")
                .then()
                .statusCode(200)
                .body("changes[0].group", equalTo(group.name()))
                .body("changes[0].view", equalTo(2))
                .body("changes[0].leader", equalTo("a"))
                .body("changes[0].joined", equalTo(0))
                .body("changes[0].left", equalTo(Map.of("left", 1)))
                .body("changes[0].members", contains("b"))
                .body("changes[1].view", equalTo(1))
                .body("changes[1].joined", equalTo(5))
                .body("changes[1].members", contains("a", "b", "c"))
                .extract()
                .path("changes[1].at");
        assertThat(Duration.between(Instant.parse(at), Instant.now())).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void theOverviewsOfANamespaceLeaveOutAllOthers() {
        replica.submitTogether(List.of(join("a")));

        given().get("/v1/namespaces/default/changes").then().body("changes[0].group", equalTo(group.name()));
        given().get("/v1/namespaces/default/groups").then().body("groups.group", hasItem(group.name()));
        Map.of("changes", "changes", "groups", "groups", "problems", "problems", "silent", "members")
                .forEach((path, list) -> given().get("/v1/namespaces/unused/" + path)
                        .then()
                        .statusCode(200)
                        .body(list, empty()));
    }

    @Test
    void aMinorityStillTellsWhatItRemembers() {
        replica.submitTogether(List.of(join("a")));
        replica.setMood(InMemoryReplica.Mood.NO_MAJORITY);

        given().get("/v1/changes").then().statusCode(200).body("changes[0].group", equalTo(group.name()));
        given().get("/v1/silent").then().statusCode(200);
    }

    @Test
    void aSnapshotBringsTheTimesOfRemovalsAndOfTheNewestView() {
        replica.installSnapshotWith(List.of(join("a"), join("b"), leave("a"), join("c")));

        given().get("/v1/changes")
                .then()
                .body("changes[0].view", equalTo(4))
                .body("changes[0].at", equalTo("1970-01-01T00:00:00Z"))
                .body("changes[1].members", contains("a"))
                .body("changes[1].at", equalTo("1970-01-01T00:00:00Z"))
                .body("changes[2].view", equalTo(2))
                .body("changes[2].at", nullValue());
    }

    @Test
    void onlyTheLatestChangesAreRemembered() {
        replica.submitTogether(IntStream.rangeClosed(0, RecentChanges.MAX_CHANGES)
                .mapToObj(i -> join("m-" + i))
                .toList());

        List<Integer> views = given().get("/v1/changes").path("changes.view");
        assertThat(views)
                .hasSize(RecentChanges.MAX_CHANGES)
                .startsWith(RecentChanges.MAX_CHANGES + 1)
                .endsWith(2);
        given().get("/v1/namespaces/unused/changes").then().body("forgottenBefore", notNullValue());
    }

    @Test
    void membersThatMissHeartbeatsAreListed() {
        replica.submitTogether(List.of(join("a", "b")));
        long incarnation =
                replica.read(state -> state.member(group, "b").orElseThrow()).incarnation();
        PeerMessage.ProbeRequests questions = new PeerMessage.ProbeRequests(
                "node-2", List.of(new PeerMessage.ProbeRequest(group, "b", incarnation, 1)));

        // a question is forgotten after some seconds, which a first request can take
        await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(() -> {
            replica.read(state -> {
                missed.onMonitorReport(questions, state, System.nanoTime());
                return questions;
            });

            given().get("/v1/silent")
                    .then()
                    .statusCode(200)
                    .body("total", equalTo(1))
                    .body("members[0].memberId", equalTo("b"))
                    .body("members[0].monitor", equalTo("node-2"))
                    .body("members[0].missed", equalTo(1))
                    .body("members[0].misses", equalTo(3));
        });
    }

    private Command join(String... memberIds) {
        return new Command.Join(
                group,
                List.of(memberIds).stream()
                        .map(id -> new Command.Joiner(
                                MemberSpec.of(id, "h:1", HeartbeatMode.TCP, "h:1", Optional.empty(), Map.of()),
                                OptionalLong.empty()))
                        .toList());
    }

    private Command leave(String memberId) {
        return new Command.Leave(group, memberId, OptionalLong.empty());
    }
}
