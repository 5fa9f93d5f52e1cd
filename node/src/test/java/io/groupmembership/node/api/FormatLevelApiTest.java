package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.protocol.PodRun;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What callers see of the format level. */
@QuarkusTest
@TestProfile(FormatLevelApiTest.NewNode.class)
@Tag("slow")
class FormatLevelApiTest {
    private static final String MEMBERS = "/v1/namespaces/default/groups/levels/members";

    /** A node of its own, because other tests raise the level of theirs for good. */
    public static final class NewNode extends InMemoryNode {}

    @Inject
    InMemoryReplica replica;

    @BeforeEach
    void beginAnew() {
        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        replica.beginAnew();
    }

    @Test
    void anUpgradeIsCompletedOnlyIfAllNodesAllowTheLatestLevel() {
        int latest = FormatLevel.LATEST.number();
        replica.setFormats(Optional.of(FormatSupport.upTo(FormatLevel.LEVEL_2)));
        completeUpgrade().statusCode(409).body("detail", containsString("node-1 runs an older release"));
        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(5))));
        completeUpgrade().statusCode(409).body("detail", containsString("node-1 holds the cluster at level 5"));
        replica.setFormats(Optional.empty());
        completeUpgrade().statusCode(503).body("detail", containsString("node-1 does not answer"));

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        completeUpgrade().statusCode(200).body("previousFormatLevel", equalTo(1), "formatLevel", equalTo(latest));

        nodes().body("formatLevel", equalTo(latest));
        completeUpgrade().statusCode(200).body("previousFormatLevel", equalTo(latest));
    }

    @Test
    void theDeletionOfAPodDoesNotRaiseTheLevel() {
        String uid = UUID.randomUUID().toString();
        given().contentType("application/json")
                .body(Map.of("memberId", "a", "address", "10.0.0.1:7000", "metadata", Map.of(PodRun.POD_UID, uid)))
                .post(MEMBERS)
                .then()
                .statusCode(201);

        markAsTerminating(uid).statusCode(409).body("type", endsWith(":older-node"));
        nodes().body("formatLevel", equalTo(1));

        drain("a").statusCode(200);
        markAsTerminating(uid).statusCode(200);
        nodes().body("formatLevel", equalTo(2));
    }

    private static ValidatableResponse markAsTerminating(String uid) {
        return given().contentType("application/json")
                .body(Map.of("drained", true, "metadata", Map.of(PodRun.POD_UID, uid, PodRun.TERMINATING, "true")))
                .post(MEMBERS + "/a")
                .then();
    }

    private static ValidatableResponse completeUpgrade() {
        return given().port(InMemoryNode.adminPort()).post("/v1/raft/upgrade").then();
    }

    @Test
    void theLevelRisesOnlyWithARealChangeThatAllNodesAllow() {
        given().contentType("application/json")
                .body(Map.of("memberId", "a", "address", "10.0.0.1:7000"))
                .post(MEMBERS)
                .then()
                .statusCode(201);
        drain("typo").statusCode(404);
        nodes().body("formatLevel", equalTo(1))
                .body("nodes[0].knownFormatLevel", equalTo(9))
                .body("nodes[0].maxFormatLevel", nullValue());

        replica.setFormats(Optional.of(FormatSupport.upTo(FormatLevel.LEVEL_1)));
        drain("a")
                .statusCode(409)
                .body("type", endsWith(":older-node"))
                .body("detail", containsString("node-1 runs an older release"));

        replica.setFormats(Optional.empty());
        drain("a").statusCode(503).body("detail", containsString("node-1 does not answer"));
        nodes().body("nodes[0].knownFormatLevel", nullValue());

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(1))));
        drain("a")
                .statusCode(409)
                .body("type", endsWith(":older-node"))
                .body("detail", containsString("node-1 holds the cluster at level 1"));
        nodes().body("formatLevel", equalTo(1)).body("nodes[0].maxFormatLevel", equalTo(1));

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(2))));
        drain("a").statusCode(200);
        nodes().body("formatLevel", equalTo(2));

        long token = given().contentType("application/json")
                .body(Map.of("memberId", "b", "address", "10.0.0.1:7000"))
                .post(MEMBERS)
                .jsonPath()
                .getLong("incarnation");
        putIfLeader(token).statusCode(409).body("type", endsWith(":older-node"));
        given().get("/v1/namespaces/default/kv/k").then().statusCode(404);

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        putIfLeader(token + 1).statusCode(409).body("type", endsWith(":not-leader"));
        nodes().body("formatLevel", equalTo(2));
        putIfLeader(token).statusCode(201);
        nodes().body("formatLevel", equalTo(5));

        replica.setFormats(Optional.of(FormatSupport.upTo(FormatLevel.LEVEL_5)));
        putPolicy(100, 4).statusCode(409).body("type", endsWith(":older-node"));
        putPolicy(1_000, 5).statusCode(200).body("seats", nullValue()).body("warning", containsString("level 6"));

        replica.setFormats(Optional.empty());
        putPolicy(1_000, 5).statusCode(503).body("detail", containsString("node-1 does not answer"));
        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        putPolicy(1_000, 7).statusCode(200).body("seats", nullValue()).body("warning", nullValue());
        nodes().body("formatLevel", equalTo(5));
        putPolicy(1_000, 5).statusCode(200).body("seats", equalTo(3));
        nodes().body("formatLevel", equalTo(6));
    }

    private static ValidatableResponse putPolicy(int intervalMillis, int misses) {
        return given().contentType("application/json")
                .body(Map.of("intervalMillis", intervalMillis, "misses", misses))
                .put(MEMBERS.replace("/members", "/policy"))
                .then();
    }

    private static ValidatableResponse putIfLeader(long token) {
        return given().body("v")
                .put(MEMBERS.replace("/members", "/if-leader/" + token + "/kv/k"))
                .then();
    }

    private static ValidatableResponse drain(String memberId) {
        return given().contentType("application/json")
                .body(Map.of("drained", true))
                .post(MEMBERS + "/" + memberId)
                .then();
    }

    private static ValidatableResponse nodes() {
        return given().get("/v1/nodes").then().statusCode(200);
    }
}
