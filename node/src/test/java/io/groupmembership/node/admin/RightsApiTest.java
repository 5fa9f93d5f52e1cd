package io.groupmembership.node.admin;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.in;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.api.KubernetesNode;
import io.groupmembership.node.api.ProcessDirectory;
import io.groupmembership.node.api.RawHttp;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.StrictJson;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jboss.logmanager.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rights depend on what a request does. The test takes the routes from the routers of both ports and from the
 * resources, and the query parameters from what the guard and the handlers ask for. It tries each request as each kind
 * of caller: without a query, with each of its own parameters, and with all parameters of the API at once. What a
 * caller may do is stated here, not taken from {@link Operations}.
 */
@QuarkusTest
@TestProfile(KubernetesNode.class)
@Tag("essential")
class RightsApiTest {
    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE");
    private static final String GROUP = "/v1/namespaces/shop/groups/rights";
    private static final String OPEN = "/|/page/.*|/q/health.*|/q/openapi";
    private static final Map<String, String> NAMES = Map.of("namespace", "shop", "group", "rights");

    /** Direct routes leave a request with two media types to the framework. */
    private static final List<String> ACCEPT = List.of("*/*", "application/json, */*");

    /** The callers, with the names in their tokens. The member is pod-1. */
    private enum Who {
        ANONYMOUS(""),
        STRANGER("stranger"),
        USER_OF_ANOTHER_NAMESPACE("banker"),
        POD_OF_ANOTHER_NAMESPACE("foreign"),
        WATCHER("watcher"),
        VIEWER("viewer"),
        MEMBER("pod1"),
        // last, because it ends the membership
        ADMINISTRATOR("root");

        private final String name;

        Who(String name) {
            this.name = name;
        }
    }

    private record Call(int port, String method, String path, String query, String accept) {
        boolean reads() {
            return method.equals("GET") || method.equals("HEAD") || path.equals("/v1/policy/check");
        }

        /** A stream of a member's shards ends that of its agent. */
        boolean changes() {
            return !reads() || path.matches(".*/members/.*/shards");
        }

        Call with(String otherQuery) {
            return new Call(port, method, path, otherQuery, accept);
        }
    }

    @Inject
    Router router;

    @Inject
    AdminRoutes adminRoutes;

    @Inject
    BeanManager beans;

    @Inject
    Vertx vertx;

    @Inject
    InMemoryReplica replica;

    private final Logger auditLog = Logger.getLogger("audit");
    private final Map<String, String> decisions = new ConcurrentHashMap<>();
    private final List<String> mistakes = new ArrayList<>();
    private int requests;

    private final Handler audit = new Handler() {
        @Override
        public void publish(LogRecord line) {
            JsonNode json = StrictJson.read(line.getMessage().getBytes(StandardCharsets.UTF_8), JsonNode.class);
            decisions.put(json.path("requestId").asText(), json.path("decision").asText());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() throws IOException {
        Files.createDirectories(ProcessDirectory.PATH.resolve("in-memory-node"));
        auditLog.setUseParentHandlers(false);
        auditLog.addHandler(audit);
    }

    @AfterEach
    void stopListening() {
        auditLog.removeHandler(audit);
        auditLog.setUseParentHandlers(true);
    }

    @Test
    void eachCallerGetsExactlyItsRightsAndEachChangeIsAudited() throws IOException {
        List<Call> served = new ArrayList<>();
        List<Call> others = new ArrayList<>();
        Map<String, Set<String>> ofClients = routes(router);
        addResources(ofClients);
        sort(RestAssured.port, ofClients, Operations.CLIENT_PORT, served, others);
        sort(InMemoryNode.adminPort(), routes(adminRoutes.router(vertx)), Operations.ADMIN_PORT, served, others);
        Map<Call, Set<String>> queries = queries(served);
        assertThat(queries.values().stream().flatMap(Set::stream)).contains("watch=true", "revoke=1", "ifLeader=true");
        given().header("Authorization", "Bearer x.pod1.x")
                .contentType("application/json")
                .body("{\"memberId\":\"pod-1\",\"address\":\"10.1.2.3:80\","
                        + "\"metadata\":{\"kubernetes.io/pod-uid\":\"uid-1\"}}")
                .post(GROUP + "/members")
                .then()
                .statusCode(201)
                .header(RequestId.HEADER, in(decisions.keySet()));

        for (Who who : Who.values()) {
            for (Call call : served) {
                for (String query : queries.getOrDefault(call, Set.of())) {
                    check(who, call.with(query));
                }
            }
            for (Call call : others) {
                int status = send(who, call);
                expect(status == 401 || status == 404 || status == 405, who, call, "is not served, but got " + status);
            }
        }

        assertThat(mistakes).isEmpty();
    }

    private static boolean may(Who who, Call call) {
        String path = call.path;
        return path.matches(OPEN)
                || switch (who) {
                    case ANONYMOUS, STRANGER, USER_OF_ANOTHER_NAMESPACE, POD_OF_ANOTHER_NAMESPACE -> false;
                    case WATCHER ->
                        path.matches("/v1(/namespaces/shop)?/(watch|changes)")
                                || (path.equals(GROUP)
                                        && call.method.equals("GET")
                                        && call.query.contains("watch=true"));
                    case VIEWER -> !call.changes();
                    // a join is decided when its body is read, and these requests have none
                    case MEMBER ->
                        path.matches(GROUP + "/(members(:batch)?|members/pod-1.*|removals/pod-1)")
                                || (path.equals(GROUP + "/leaders")
                                        && call.method.equals("GET")
                                        && call.query.contains("brief=true"))
                                || (call.reads()
                                        && path.matches(
                                                GROUP + "(/policy|/shards|/silent|/problems|/drains|/prometheus)?"));
                    case ADMINISTRATOR -> true;
                };
    }

    private void check(Who who, Call call) throws IOException {
        // the member stays one while it is tried
        if (who == Who.MEMBER && call.method.equals("DELETE") && call.path.endsWith("/members/pod-1")) {
            call = call.with("incarnation=999999&" + call.query);
        }
        long before = replica.read(MembershipState::appliedIndex);
        int status = send(who, call);
        boolean changed = replica.read(MembershipState::appliedIndex) != before;
        String decision = decisions.getOrDefault("r" + requests, "none");

        if (!may(who, call)) {
            expect(status == (who == Who.ANONYMOUS ? 401 : 403), who, call, "must be refused, but got " + status);
            expect(decision.equals("deny") && !changed, who, call, "has the audit line " + decision);
            return;
        }
        expect(status != 401 && status != 403 && status != 500, who, call, "must be served, but got " + status);
        expect(call.changes() || !changed, who, call, "has changed the state");
        boolean undecidedJoin = who == Who.MEMBER && call.path.matches(".*/members(:batch)?") && !changed;
        String expected = call.changes() && !undecidedJoin ? "allow" : "none";
        expect(decision.equals(expected), who, call, "has the audit line " + decision);
    }

    private void expect(boolean good, Who who, Call call, String otherwise) {
        if (!good) {
            mistakes.add(who + " " + call + " " + otherwise + "\n");
        }
    }

    /** The methods by path template. Routes that take any path or method only pass requests on, or refuse them. */
    private static Map<String, Set<String>> routes(Router router) {
        Map<String, Set<String>> routes = new TreeMap<>();
        for (Route route : router.getRoutes()) {
            String pattern = route.getPath() == null ? route.getName() : route.getPath();
            if (route.getSubRouter() != null) {
                String prefix = route.getPath().replaceAll("/$", "");
                routes(route.getSubRouter()).forEach((path, methods) -> routes.put(prefix + path, methods));
            } else if (pattern != null && pattern.startsWith("/")) {
                String template = pattern.replaceAll("\\(\\?<(\\w+)>[^)]*\\)|(?<=/):(\\w+)", "{$1$2}");
                Set<String> methods = routes.computeIfAbsent(template, _ -> new TreeSet<>());
                if (route.methods() != null && route.isExactPath()) {
                    route.methods().forEach(method -> methods.add(method.name()));
                }
            }
        }
        return routes;
    }

    private void addResources(Map<String, Set<String>> routes) {
        for (var bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
            for (Method method : bean.getBeanClass().getMethods()) {
                for (var annotation : method.getAnnotations()) {
                    var http = annotation.annotationType().getAnnotation(jakarta.ws.rs.HttpMethod.class);
                    if (http != null) {
                        routes.computeIfAbsent(path(bean.getBeanClass()) + path(method), _ -> new TreeSet<>())
                                .add(http.value());
                    }
                }
            }
        }
    }

    private static String path(AnnotatedElement resource) {
        var path = resource.getAnnotation(jakarta.ws.rs.Path.class);
        return path == null ? "" : path.value().replace(":.+}", "}");
    }

    /** Sorts all methods of all paths into those that are served and the others. */
    private void sort(
            int port, Map<String, Set<String>> routes, Operations table, List<Call> served, List<Call> others) {
        Set<Object> unrouted = new HashSet<>(table.all());
        routes.forEach((template, methods) -> {
            for (String path : paths(template)) {
                for (String method : METHODS) {
                    Optional<Operations.Match> match = table.match(method, path);
                    match.ifPresent(found -> unrouted.remove(found.operation()));
                    Call call = new Call(port, method, path, "", ACCEPT.getFirst());
                    expect(match.isPresent() || !methods.contains(method), Who.ADMINISTRATOR, call, "has no right");
                    (match.isPresent() ? served : others).add(call);
                    if (match.isPresent() && path.matches(".*/(kv/.*|members[^/]*|members/[^/]*)")) {
                        served.add(new Call(port, method, path, "", ACCEPT.getLast()));
                    }
                }
            }
        });
        assertThat(unrouted).as("operations without a route").isEmpty();
    }

    /** With the member's own name, and with another. */
    private static Set<String> paths(String template) {
        String path = Pattern.compile("\\{(?!memberId)(\\w+)}")
                .matcher(template)
                .replaceAll(name -> NAMES.getOrDefault(name.group(1), "1"))
                .replaceAll("(?<=.)/\\*?$", "/main.js");
        return new TreeSet<>(List.of(path.replace("{memberId}", "pod-1"), path.replace("{memberId}", "pod-2")));
    }

    /** The queries to try with each call. Each parameter has a value that switches it on. */
    private Map<Call, Set<String>> queries(List<Call> served) throws IOException {
        Map<Call, Set<String>> queries = new HashMap<>();
        Set<String> all = new TreeSet<>();
        Set<String> asked = ConcurrentHashMap.newKeySet();
        Route spy = router.route().order(Integer.MIN_VALUE).handler(http -> {
            recordQuestions(http, asked);
            http.next();
        });
        try {
            for (Call call : served) {
                asked.clear();
                send(Who.ADMINISTRATOR, call.with(call.method.matches("GET|HEAD") ? "any" : ""));
                queries.put(
                        call,
                        asked.stream().map(RightsApiTest::switchedOn).collect(Collectors.toCollection(TreeSet::new)));
            }
        } finally {
            spy.remove();
        }
        queries.values().forEach(all::addAll);
        // handlers ask for some parameters only if another one is there
        StrictJson.read(given().get("/q/openapi?format=json").asByteArray(), JsonNode.class).findParents("in").stream()
                .filter(parameter -> parameter.path("in").asText().equals("query"))
                .forEach(parameter -> all.add(switchedOn(parameter.path("name").asText())));
        queries.values().forEach(own -> own.addAll(List.of("", String.join("&", all))));
        return queries;
    }

    private static String switchedOn(String parameter) {
        return parameter + "="
                + switch (parameter) {
                    case "consistency" -> "stale";
                    case "incarnation", "report", "revoke", "exitCode", "ranMillis" -> "1";
                    case "instance" -> "11111111-2222-4333-8444-555555555555";
                    default -> "true";
                };
    }

    /** Handlers don't declare their parameters, so this notes the names that they ask for. */
    private static void recordQuestions(RoutingContext http, Set<String> names) {
        MultiMap query = http.queryParams();
        Object recorder = Proxy.newProxyInstance(
                MultiMap.class.getClassLoader(), new Class<?>[] {MultiMap.class}, (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof String name) {
                        names.add(name);
                    }
                    return method.invoke(query, arguments);
                });
        try {
            Field field = http.getClass().getDeclaredField("queryParams");
            field.setAccessible(true);
            field.set(http, recorder);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the router keeps the query elsewhere", e);
        }
    }

    /** Reads only the status, because some answers never end. */
    private int send(Who who, Call call) throws IOException {
        try (Socket socket = RawHttp.send(
                call.port,
                call.method + " " + call.path + "?" + call.query + " HTTP/1.1\nAccept: " + call.accept
                        + "\nContent-Type: application/json\nX-Request-Id: r" + ++requests
                        + (who == Who.ANONYMOUS ? "" : "\nAuthorization: Bearer x." + who.name + ".x"))) {
            return RawHttp.status(socket);
        }
    }
}
