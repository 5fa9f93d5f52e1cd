package io.groupmembership.bench.training;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * A Kubernetes that grants every lease and stores nothing: enough for an operator to start and to lead. It has one
 * running pod, to which every token belongs.
 */
final class StubKubernetes implements AutoCloseable {
    private static final String ALL_RIGHTS = """
            {"status":{"resourceRules":[{"apiGroups":["*"],"resources":["*"],"verbs":["*"]}]}}""";
    private static final String EMPTY_LIST = """
            {"metadata":{"resourceVersion":"1"},"items":[]}""";

    private static final String TOKEN_REVIEW = """
            {"status":{"authenticated":true,"audiences":["groupmembership.io"],"user":{
            "username":"system:serviceaccount:default:default","groups":["system:serviceaccounts"],"extra":{
            "authentication.kubernetes.io/pod-name":["agent"],"authentication.kubernetes.io/pod-uid":["uid"]}}}}""";
    private static final String POD = """
            {"metadata":{"uid":"uid","creationTimestamp":"2026-01-01T00:00:00Z",
            "labels":{"groupmembership.io/group":"training"},"annotations":{"groupmembership.io/injected":"sidecar:1"}},
            "spec":{"initContainers":[{"name":"groupmembership","restartPolicy":"Always"}],"containers":[{"name":"app"}]},
            "status":{"podIPs":[{"ip":"127.0.0.1"}],
            "containerStatuses":[{"name":"app","containerID":"c://1","state":{"running":{}}}]}}""";

    private final HttpsServer server;

    StubKubernetes(TlsFiles files) throws IOException, TlsException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(ReloadingTls.of(files).sslContext()));
        server.createContext("/", StubKubernetes::answer);
        server.start();
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestHeaders().containsKey("Upgrade")) {
            // without web sockets, the client watches with a plain request
            send(exchange, 200, "{}");
        } else if (String.valueOf(exchange.getRequestURI().getQuery()).contains("watch=true")) {
            exchange.sendResponseHeaders(200, 0);
            // otherwise, the headers would wait for the first event
            exchange.getResponseBody().write(' ');
            exchange.getResponseBody().flush();
        } else if (path.endsWith("/selfsubjectrulesreviews")) {
            send(exchange, 201, ALL_RIGHTS);
        } else if (path.endsWith("/tokenreviews")) {
            send(exchange, 201, TOKEN_REVIEW);
        } else if (path.endsWith("/subjectaccessreviews")) {
            send(exchange, 201, "{\"status\":{\"allowed\":true}}");
        } else if (path.endsWith("/pods/agent")) {
            send(exchange, 200, POD);
        } else if (!sent.isEmpty() && path.contains("/leases")) {
            send(exchange, 201, sent);
        } else if (!sent.isEmpty()) {
            // the operator would write its certificates over and over if they were accepted and then missing
            send(exchange, 403, "{}");
        } else if (path.matches("/(api|apis/[^/]+)/[^/]+(/namespaces/[^/]+)?/[^/]+")) {
            send(exchange, 200, EMPTY_LIST);
        } else {
            send(exchange, 404, "{}");
        }
    }

    private static void send(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
