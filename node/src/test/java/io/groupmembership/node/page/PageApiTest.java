package io.groupmembership.node.page;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.equalToIgnoringCase;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.startsWith;

import io.groupmembership.node.api.PolicyNode;
import io.groupmembership.node.http.problem.Problems;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node that asks who calls serves to a browser that says nothing. */
@QuarkusTest
@TestProfile(PolicyNode.class)
@Tag("slow")
class PageApiTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
    private static final Pattern REFERENCE =
            Pattern.compile("(?:src|href)=\"([^\"$]+)\"|(?:from|import) ?[\"']([^\"']+)[\"']");

    private static RequestSpecification browser() {
        return given().header("Accept", BROWSER);
    }

    @Test
    void browsersGetThePageAndProgramsTheAnswerThatTheyAlwaysGot() {
        browser()
                .get("/")
                .then()
                .statusCode(200)
                .contentType(startsWith("text/html"))
                .header("Vary", equalToIgnoringCase("Accept"));
        for (String accept : new String[] {"*/*", "application/json"}) {
            given().header("Accept", accept)
                    .get("/")
                    .then()
                    .statusCode(404)
                    .contentType(Problems.MEDIA_TYPE)
                    .header("Content-Security-Policy", equalTo(null));
        }
    }

    /** Follows every reference from the page on: what a browser loads is there, and comes from here. */
    @Test
    void everyFileOfThePageIsServedUnderAStrictPolicy() {
        Deque<String> waiting = new ArrayDeque<>(Set.of("/"));
        Set<String> seen = new HashSet<>(waiting);
        while (!waiting.isEmpty()) {
            String path = waiting.remove();
            Response response = browser().get(path);
            response.then()
                    .statusCode(200)
                    .header("Content-Security-Policy", containsString("default-src 'none'"))
                    .header("Content-Security-Policy", containsString("script-src 'self';"))
                    .header("Content-Security-Policy", not(containsString("unsafe")))
                    .header("X-Content-Type-Options", "nosniff")
                    .header("Referrer-Policy", "no-referrer");
            for (MatchResult reference :
                    REFERENCE.matcher(response.asString()).results().toList()) {
                String name = reference.group(1) != null ? reference.group(1) : reference.group(2);
                assertThat(name).as("in " + path).doesNotContain("//");
                String referred = URI.create(path).resolve(name).toString();
                if (seen.add(referred)) {
                    waiting.add(referred);
                }
            }
        }
        assertThat(seen)
                .contains("/page/main.js", "/page/theme.css", "/page/lit-html/lit-html.js")
                .hasSizeGreaterThan(15);
    }

    @Test
    void aFileThatTheBrowserHasCachedIsNotSentAgain() {
        String tag = browser().get("/page/main.js").header("ETag");
        browser()
                .header("If-None-Match", tag)
                .get("/page/main.js")
                .then()
                .statusCode(304)
                .body(equalTo(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/page/none.js", "/page/main.class", "/page/application.properties", "/page/lit-html"})
    void filesOutsideThePageAreNotServed(String path) {
        browser().get(path).then().statusCode(404).contentType(Problems.MEDIA_TYPE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/changes", "/v1/silent", "/v1/watch", "/v1/raft", "/v1/nodes"})
    void theDataOnThePageRequiresAuthorization(String path) {
        browser().get(path).then().statusCode(401);
        browser()
                .header("Authorization", "Bearer reader-token")
                .get(path)
                .then()
                .statusCode(403);
    }
}
