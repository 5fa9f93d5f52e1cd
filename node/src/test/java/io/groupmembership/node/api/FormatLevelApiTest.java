package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.protocol.Release;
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
        replica.setFormats(Optional.of(FormatSupport.ofOldRelease(8)));
        completeUpgrade().statusCode(409).body("detail", containsString("node-1 runs an older release"));
        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(8))));
        completeUpgrade().statusCode(409).body("detail", containsString("node-1 holds the cluster at level 8"));
        replica.setFormats(Optional.empty());
        completeUpgrade().statusCode(503).body("detail", containsString("node-1 does not answer"));

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        completeUpgrade().statusCode(200).body("previousFormatLevel", equalTo(8), "formatLevel", equalTo(latest));

        nodes().body("formatLevel", equalTo(latest));
        completeUpgrade().statusCode(200).body("previousFormatLevel", equalTo(latest));
    }

    private static ValidatableResponse completeUpgrade() {
        return given().port(InMemoryNode.adminPort()).post("/v1/raft/upgrade").then();
    }

    @Test
    void theLevelRisesOnlyWithARealChangeThatAllNodesAllow() {
        nodes().body("formatLevel", equalTo(8))
                .body("nodes[0].knownFormatLevel", equalTo(FormatLevel.LATEST.number()))
                .body("nodes[0].release", equalTo(Release.VERSION))
                .body("nodes[0].maxFormatLevel", nullValue());

        replica.setFormats(Optional.of(FormatSupport.ofOldRelease(8)));
        joinWithStandbyCheck()
                .statusCode(409)
                .body("type", endsWith(":older-node"))
                .body("detail", containsString("node-1 runs an older release"));

        replica.setFormats(Optional.empty());
        joinWithStandbyCheck().statusCode(503).body("detail", containsString("node-1 does not answer"));
        nodes().body("nodes[0].knownFormatLevel", nullValue()).body("nodes[0].release", nullValue());

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(1))));
        joinWithStandbyCheck()
                .statusCode(409)
                .body("type", endsWith(":older-node"))
                .body("detail", containsString("node-1 holds the cluster at level 8"));
        nodes().body("formatLevel", equalTo(8)).body("nodes[0].maxFormatLevel", equalTo(8));

        replica.setFormats(Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty())));
        joinWithStandbyCheck().statusCode(201);
        nodes().body("formatLevel", equalTo(9));
    }

    private static ValidatableResponse joinWithStandbyCheck() {
        return given().contentType("application/json")
                .body(Map.of(
                        "memberId",
                        "a",
                        "address",
                        "10.0.0.1:7000",
                        "heartbeat",
                        "udp",
                        "instance",
                        UUID.randomUUID().toString(),
                        "standby",
                        true,
                        "fit",
                        false))
                .post(MEMBERS)
                .then();
    }

    private static ValidatableResponse nodes() {
        return given().get("/v1/nodes").then().statusCode(200);
    }
}
