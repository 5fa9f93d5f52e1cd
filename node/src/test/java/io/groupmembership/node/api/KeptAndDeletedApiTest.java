package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.MembershipState;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The requests of format level 4: joins with keep, and the deletion of a group. Each test begins at level 1. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class KeptAndDeletedApiTest {
    private static final GroupKey WEB = new GroupKey("default", "web");
    private static final String PATH = "/v1/namespaces/default/groups/web";

    @Inject
    InMemoryReplica replica;

    /** Also afterwards, because a deletion raises the first view of all later groups. */
    @BeforeEach
    @AfterEach
    void beginAnew() {
        replica.beginAnew();
    }

    private static ValidatableResponse join(boolean keep, String version) {
        return given().contentType("application/json")
                .body(Map.of("memberId", "a", "address", "10.0.0.1:80", "keep", keep, "metadata", Map.of("v", version)))
                .post(PATH + "/members")
                .then();
    }

    private static ValidatableResponse leave() {
        return given().delete(PATH + "/members/a").then();
    }

    private static ValidatableResponse delete() {
        return given().delete(PATH).then();
    }

    private void crash() {
        Member a = replica.read(state -> state.member(WEB, "a")).orElseThrow();
        replica.submitTogether(List.of(new Command.Remove(List.of(new Command.Removal(
                WEB, "a", a.incarnation(), a.assignmentEpoch(), LeaveReason.CRASHED, Evidence.NONE)))));
    }

    private List<Map<String, String>> keptMetadata() {
        return replica.read(state -> KeptMembers.list(state, "", 10)).stream()
                .map(kept -> kept.spec().metadata())
                .toList();
    }

    @Test
    void aJoinWithKeepIsOneEntryOfTheLog() {
        long before = replica.read(MembershipState::appliedIndex);

        int incarnation = join(true, "1").statusCode(201).extract().path("incarnation");
        join(true, "2").statusCode(200).body("incarnation", equalTo(incarnation));

        assertThat(replica.read(MembershipState::appliedIndex)).isEqualTo(before + 2);
        assertThat(keptMetadata()).containsExactly(Map.of("v", "2"));
    }

    @Test
    void aRepeatedLeaveDoesNotEndALaterKeep() {
        given().header("Idempotency-Key", "k")
                .delete(PATH + "/members/a")
                .then()
                .statusCode(404);
        join(true, "1").statusCode(201);

        given().header("Idempotency-Key", "k")
                .delete(PATH + "/members/a")
                .then()
                .statusCode(404);

        assertThat(keptMetadata()).hasSize(1);
    }

    @Test
    void anEmptyGroupIsDeletedAndItsNumbersGoOn() {
        int incarnation = join(false, "1").extract().path("incarnation");
        int view = leave().extract().path("view");

        delete().statusCode(204);

        given().get("/v1/groups").then().body("groups.group", not(hasItem("web")));
        given().get(PATH).then().statusCode(404).body("detail", not(containsString("ever joined")));
        given().get(PATH + "/removals/a").then().statusCode(200);
        join(false, "1").statusCode(201).body("view", greaterThan(view)).body("incarnation", greaterThan(incarnation));
    }

    @Test
    void aRepeatedDeletionSparesTheNewGroup() {
        join(false, "1");
        leave();
        given().header("Idempotency-Key", "k").delete(PATH).then().statusCode(204);
        join(false, "1");
        leave();

        given().header("Idempotency-Key", "k").delete(PATH).then().statusCode(204);

        given().get(PATH).then().statusCode(200);
    }

    @Test
    void aRefusedDeletionSaysWhy() {
        delete().statusCode(404).body("type", endsWith(":unknown-group"));
        join(false, "1");
        delete().statusCode(409).body("type", endsWith(":group-not-empty")).body("detail", containsString("1 member"));
        leave();
    }

    @Test
    void aGroupIsNotDeletedWhileAKeptMemberMayComeBack() {
        join(true, "1");
        crash();

        delete().statusCode(409).body("detail", containsString("keep"));

        leave().statusCode(204);
        delete().statusCode(204);
    }
}
