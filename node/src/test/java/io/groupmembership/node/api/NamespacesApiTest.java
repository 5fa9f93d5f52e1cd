package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster allows the namespace shop, and no other. */
@QuarkusTest
@TestProfile(NamespacesApiTest.OnlyShop.class)
@Tag("slow")
class NamespacesApiTest {
    private static final String SHOP = "/v1/namespaces/shop";
    private static final String BANK = "/v1/namespaces/bank";
    private static final String JOIN = "{\"memberId\":\"a\",\"address\":\"10.1.2.3:80\"}";

    public static final class OnlyShop implements QuarkusTestProfile {
        private final KubernetesNode node = new KubernetesNode();

        @Override
        public Map<String, String> getConfigOverrides() {
            Map<String, String> overrides = new HashMap<>(node.getConfigOverrides());
            overrides.put("gm.allowed-namespaces", "team=a");
            return overrides;
        }

        @Override
        public Set<Class<?>> getEnabledAlternatives() {
            return node.getEnabledAlternatives();
        }

        @Override
        public List<TestResourceEntry> testResources() {
            return node.testResources();
        }
    }

    @Inject
    InMemoryReplica replica;

    private static ValidatableResponse send(String who, String method, String path, String json) {
        return given().header("Authorization", "Bearer x." + who + ".x")
                .urlEncodingEnabled(false)
                .contentType("application/json")
                .body(json)
                .request(method, path)
                .then();
    }

    /** As an earlier release would have let it in. */
    private void store(String key, int bytes) {
        replica.submit(new CommandRequest(
                        Optional.empty(), new Command.KvPut(key, new byte[bytes], new KvCondition.Always())))
                .join();
    }

    @AfterEach
    void clear() {
        send("root", "PUT", "/v1/limits", "{}").statusCode(200);
        send("root", "DELETE", SHOP + "?evict=true", "");
        send("root", "DELETE", BANK + "?evict=true", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PUT  | /kv/k                    | v
        PUT  | /groups/g/policy         | {"misses":4}
        PUT  | /groups/g/shards         | {"count":1}
        POST | /groups/g/members        | {"memberId":"a","address":"10.1.2.3:80"}
        POST | /groups/g/members:batch  | {"members":[{"memberId":"a","address":"10.1.2.3:80"}]}
        """)
    void aNamespaceThatIsNotAllowedWritesOnlyWhileItHasData(String method, String rest, String json) {
        send("banker", method, BANK + rest, json)
                .statusCode(403)
                .body("detail", endsWith("this cluster does not allow namespace bank (allowedNamespaces)"));
        send("root", method, BANK + rest, json).statusCode(403);
        assertThat(send("ci", method, SHOP + rest, json).extract().statusCode()).isIn(200, 201);

        store("bank/old", 1);
        assertThat(send("banker", method, BANK + rest, json).extract().statusCode())
                .isIn(200, 201);

        send("root", "DELETE", BANK + "?evict=true", "").statusCode(204);
        send("banker", method, BANK + rest, json).statusCode(403);
    }

    @Test
    void aFormerMemberOfSuchANamespaceLearnsThatItIsGone() {
        send("banker", "DELETE", BANK + "/groups/g/members/a?incarnation=1", "").statusCode(404);
        send("banker", "POST", BANK + "/groups/g/members/a", "{\"ready\":false}")
                .statusCode(404);
    }

    @Test
    void aRefusalNamesTheLimitAndOnlyTheAdministratorCanRaiseIt() {
        String one = "{\"namespaces\":{\"shop\":{\"members\":1}}}";
        send("root", "POST", "/v1/limits", "{\"defaults\":{\"members\":0}}").statusCode(200);

        send("ci", "POST", SHOP + "/groups/g/members", JOIN)
                .statusCode(507)
                .body("type", endsWith(":namespace-limit"))
                .body("detail", containsString("(members: 0)"));
        send("ci", "POST", "/v1/limits", one).statusCode(403);
        send("root", "POST", "/v1/limits", one).statusCode(200).body("defaults.members", equalTo(0));
        send("ci", "POST", SHOP + "/groups/g/members", JOIN).statusCode(201);

        send("root", "GET", "/v1/namespaces", "")
                .body("namespaces.find { it.namespace == 'shop' }.used.members", equalTo(1));
        send("root", "DELETE", SHOP, "").statusCode(409).body("type", endsWith(":namespace-not-empty"));
    }

    @Test
    void managedLimitsCannotBeChangedOneByOne() {
        send("root", "PUT", "/v1/limits", "{\"defaults\":{\"groups\":3}}").body("managed", equalTo(true));

        send("root", "POST", "/v1/limits", "{\"defaults\":{\"groups\":null}}")
                .statusCode(409)
                .body("type", endsWith(":limits-managed"));
    }

    @Test
    void metricsHaveTheHundredNamespacesThatAreNearestToALimit() {
        IntStream.range(0, 120).forEach(i -> store("many-" + i + "/k", 100));
        store("shop/k", 0);
        send("root", "POST", "/v1/limits", "{\"namespaces\":{\"shop\":{\"keyBytes\":80}}}");

        String metrics = await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> send("root", "GET", "/q/metrics", "").extract().asString(),
                        text -> text.contains("gm_namespace_max{limit=\"keyBytes\",name=\"shop\"} 80"));

        assertThat(metrics.lines().filter(line -> line.startsWith("gm_namespace_used{limit=\"keyBytes\"")))
                .hasSize(100)
                .anyMatch(line -> line.contains("\"shop\"} 70"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"defaults":{"members":-1}}              | defaults.members
        {"defaults":{"members":"1"}}             | defaults.members
        {"defaults":{"member":1}}                | defaults.member
        {"namespaces":{"":{"members":1}}}        | namespaces
        {"namespaces":{"shop":null}}             | namespaces.shop
        {"namespaces":{"shop":{"shards":1.5}}}   | namespaces.shop.shards
        {"default":{}}                           | default
        """)
    void badInputNamesItsField(String json, String field) {
        send("root", "POST", "/v1/limits", json).statusCode(400).body("field", equalTo(field));
    }
}
