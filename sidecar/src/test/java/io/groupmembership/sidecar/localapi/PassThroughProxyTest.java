package io.groupmembership.sidecar.localapi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Limits;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the agent lets through to a node. LibrariesIT has real nodes behind it. */
@Tag("slow")
class PassThroughProxyTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HOST = "Host: 127.0.0.1:7117\r\n";
    private static final String PUT = "PUT /v1/kv/a HTTP/1.1\r\n" + HOST;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private FakeNode node;
    private LocalApi api;

    @BeforeEach
    void open() throws IOException {
        node = new FakeNode();
        opened.add(node);
        api = agent(true, node.address());
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    private LocalApi agent(boolean passesThrough, HostPort... nodes) throws IOException {
        LocalApi agent = new LocalApi(
                new InetSocketAddress(LOOPBACK, 0),
                new TestSettings().state(new ManualClock()),
                new MemberPaths("shop", "payments", "a"),
                new NodeList(List.of(nodes), new Random(1)),
                passesThrough);
        opened.add(agent);
        return agent;
    }

    private Socket begin(String request) throws IOException {
        Socket socket = new Socket(LOOPBACK, api.address().getPort());
        opened.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    private String send(String request) throws IOException {
        try (Socket socket = begin(request)) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static String head(String method, String path) {
        return method + " " + path + " HTTP/1.1\r\n" + HOST + "Content-Length: 0\r\n\r\n";
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), ISO_8859_1).substring(9);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/groups, /v1/groups",
        "GET, /v1/groups/orders?metadata=zone:a, /v1/namespaces/shop/groups/orders?metadata=zone:a",
        "GET, /v1/namespaces/other/groups/orders, /v1/namespaces/other/groups/orders",
        "GET, /v1/groups/payments/leaders?brief=true, /v1/namespaces/shop/groups/payments/leaders?brief=true",
        "GET, /v1/kv?prefix=a/, /v1/namespaces/shop/kv?prefix=a/",
        "PUT, /v1/kv/a/b%3Ac, /v1/namespaces/shop/kv/a/b:c",
        "DELETE, /v1/groups/payments/if-leader/17/kv/a, /v1/namespaces/shop/groups/payments/if-leader/17/kv/a"
    })
    void readsOfGroupsAndRequestsForKeysPass(String method, String path, String atNode) throws IOException {
        assertThat(send(head(method, path))).startsWith("HTTP/1.1 200").contains("Gm-Namespace: shop");
        assertThat(node.seen(method)).map(FakeNode.Seen::path).containsExactly(atNode);
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE, /v1/groups/payments, 403",
        "DELETE, /v1/groups/payments/members/a, 403",
        "POST, /v1/namespaces/shop/groups/payments/members, 403",
        "PUT, /v1/groups/payments/policy, 403",
        "POST, /v1/groups/payments/leaders, 403",
        "POST, /v1/kv/a, 403",
        "DELETE, /v1/kv, 403",
        "DELETE, /v1/groups/payments%2Fmembers%2Fa, 403",
        "DELETE, /v1/kv/../groups/payments/members/a, 400",
        "DELETE, /v1/kv/%2e%2e/groups/payments/members/a, 400",
        "DELETE, /v1/kv/%252e%252e/groups/payments, 400",
        "GET, /v1/namespaces/../groups/a, 400",
        "GET, /v1/groups/UPPER, 400",
        "GET, /v1/kv/%zz, 400"
    })
    void nothingElsePasses(String method, String path, int status) throws IOException {
        assertThat(send(head(method, path))).startsWith("HTTP/1.1 " + status);
        assertThat(node.seen).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Host: shop.example:7117\r\n",
                "Host: 127.0.0.1.example\r\n",
                HOST + "Origin: http://shop.example\r\n",
                HOST + "referer: http://shop.example\r\n",
                HOST + "Sec-Fetch-Site: cross-site\r\n",
                HOST + "X-Forwarded-For: 192.0.2.1\r\n"
            })
    void pagesProxiesAndForeignHostsAreRefused(String headers) throws IOException {
        assertThat(send("GET /v1/kv/a HTTP/1.1\r\n" + headers + "\r\n")).startsWith("HTTP/1.1 403");
        assertThat(node.seen).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/watch", "/v1/groups/orders?watch=true"})
    void aSilentStreamEndsAndTheNextOneUsesAnotherNode(String path) throws IOException {
        try (FakeNode other = new FakeNode()) {
            node.silenceStreams();
            other.silenceStreams();
            api = agent(true, node.address(), other.address());

            assertThat(send(head("GET", path))).startsWith("HTTP/1.1 200");
            assertThat(send(head("GET", path))).startsWith("HTTP/1.1 200");

            assertThat(node.watchesSeen()).hasSize(1);
            assertThat(other.watchesSeen()).hasSize(1);
        }
    }

    @Test
    void anAgentThatListensElsewherePassesNothing() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new PassThroughProxy(
                        new MemberPaths("shop", "payments", "a"),
                        new NodeList(List.of(node.address()), new Random(1)),
                        true,
                        false)
                .serve(HttpListener.parse(head("GET", "/v1/kv/a")).orElseThrow(), new ResponseWriter(out));

        assertThat(out.toString(ISO_8859_1)).startsWith("HTTP/1.1 403").contains("loopback");
    }

    @Test
    void withoutPermissionOnlyTheOwnGroupIsRead() throws IOException {
        api = agent(false, node.address());

        assertThat(send(head("GET", "/v1/groups/payments"))).startsWith("HTTP/1.1 200");
        for (String path :
                List.of("/v1/groups", "/v1/groups/orders", "/v1/namespaces/other/groups/payments", "/v1/kv/a")) {
            assertThat(send(head("GET", path))).startsWith("HTTP/1.1 403").contains("groupmembership.io/pass-through");
        }
        assertThat(node.seen).hasSize(1);
    }

    @Test
    void aLineFeedStartsNoHeaderAtTheNode() throws IOException {
        assertThat(send("GET /v1/kv/a HTTP/1.1\r\n" + HOST + "If-Match: 1\nAuthorization: x\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(send(head("GET", "/v1/kv/a?x\nAuthorization:x"))).startsWith("HTTP/1.1 400");
        assertThat(node.seen).isEmpty();
    }

    @Test
    void aValueArrivesWholeOrNotAtAll() throws IOException {
        String value = "v".repeat(Limits.VALUE_BYTES);

        assertThat(send(PUT + "Content-Length: " + (value.length() + 1) + "\r\n\r\n" + value + "v"))
                .startsWith("HTTP/1.1 413");
        assertThat(send(PUT + "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n")).startsWith("HTTP/1.1 411");
        Socket half = begin(PUT + "Content-Length: 4\r\n\r\nab");
        half.shutdownOutput();
        assertThat(half.getInputStream().read()).isEqualTo(-1);
        assertThat(node.seen).isEmpty();

        send(PUT + "Idempotency-Key: k\r\nContent-Length: " + value.length() + "\r\n\r\n" + value);
        assertThat(node.seen).singleElement().satisfies(seen -> {
            assertThat(seen.body()).isEqualTo(value);
            assertThat(seen.idempotencyKey()).isEqualTo("k");
        });
    }

    @Test
    void aWriteGoesToTheNextNodeOnlyIfItWasNotSent() throws IOException {
        HostPort down = new HostPort("127.0.0.1", FreePorts.next());
        for (HostPort[] nodes : new HostPort[][] {{down, node.address()}, {node.address(), down}}) {
            api = agent(true, nodes);
            assertThat(send(head("PUT", "/v1/kv/a"))).startsWith("HTTP/1.1 200");
        }

        try (ServerSocket dying = new ServerSocket(0, 2, LOOPBACK)) {
            HostPort place = new HostPort("127.0.0.1", dying.getLocalPort());
            api = agent(true, place, place);
            Socket write = begin(head("PUT", "/v1/kv/a"));
            dying.accept().close();

            assertThat(new String(write.getInputStream().readAllBytes(), ISO_8859_1))
                    .startsWith("HTTP/1.1 503")
                    .contains("the outcome is unknown");
        }
    }

    @Test
    void streamsAreLimitedLeaveRoomForTheLeaseAndEndWithTheirReader() throws IOException {
        List<Socket> streams = new ArrayList<>();
        for (int i = 0; i < PassThroughProxy.MAX_STREAMS; i++) {
            streams.add(begin(head("GET", "/v1/groups/orders?watch=true")));
            assertThat(status(streams.getLast())).isEqualTo("200");
        }

        assertThat(send(head("GET", "/v1/groups/orders?watch=true"))).startsWith("HTTP/1.1 429");
        assertThat(send(head("GET", "/v1/self"))).startsWith("HTTP/1.1 200");
        assertThat(send(head("GET", "/v1/kv/a"))).startsWith("HTTP/1.1 200");
        streams.getFirst().close();
        await().until(() ->
                status(begin(head("GET", "/v1/groups/orders?watch=true"))).equals("200"));
    }

    @Test
    void aSilentNodeIsLeftAlthoughEveryClientHangsUpEarly() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, LOOPBACK)) {
            HostPort place = new HostPort("127.0.0.1", silent.getLocalPort());
            for (HostPort[] nodes : new HostPort[][] {{place, node.address()}, {node.address(), place}}) {
                api = agent(true, nodes);
                int before = node.seen.size();

                begin(head("GET", "/v1/kv/a")).close();

                await().atMost(Duration.ofSeconds(30)).until(() -> node.seen.size() > before);
                assertThat(send(head("PUT", "/v1/kv/a")))
                        .as("a write is sent only once")
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    void aSilentNodeDoesNotUseUpTheTimeOfAClientThatReadsTheView() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, LOOPBACK)) {
            HostPort place = new HostPort("127.0.0.1", silent.getLocalPort());
            for (HostPort[] nodes : new HostPort[][] {{place, node.address()}, {node.address(), place}}) {
                api = agent(true, nodes);
                Socket client = begin(head("GET", "/v1/view"));
                client.setSoTimeout(
                        (int) ForwardingTimeouts.TIMEOUT.minusSeconds(1).toMillis());

                assertThat(status(client)).isEqualTo("200");
            }
        }
    }

    @Test
    void aNodeThatSendsTheViewByteByByteIsCutOff() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 50, LOOPBACK)) {
            api = agent(true, new HostPort("127.0.0.1", slow.getLocalPort()));
            begin(head("GET", "/v1/view"));
            try (Socket fromAgent = slow.accept()) {
                OutputStream out = fromAgent.getOutputStream();
                out.write("HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n".getBytes(ISO_8859_1));

                await().atMost(ForwardingTimeouts.TIMEOUT.multipliedBy(2))
                        .untilAsserted(() -> assertThatIOException().isThrownBy(() -> out.write(' ')));
            }
        }
    }

    @Test
    void aClientThatHasClosedItsSendingSideGetsItsAnswer() throws IOException {
        Socket socket = begin(head("GET", "/v1/kv/a"));
        socket.shutdownOutput();

        assertThat(status(socket)).isEqualTo("200");
    }

    @Test
    void headGetsNoBodyAndHttp10NoChunks() throws IOException {
        assertThat(send(head("HEAD", "/v1/kv/a")))
                .startsWith("HTTP/1.1 200")
                .endsWith("\r\n\r\n")
                .doesNotContain("chunked");

        String chunked = send(head("GET", "/v1/kv/a"));
        String plain = send(head("GET", "/v1/kv/a").replace("HTTP/1.1", "HTTP/1.0"));

        assertThat(chunked).contains("chunked").endsWith("0\r\n\r\n");
        assertThat(plain).startsWith("HTTP/1.1 200").doesNotContain("chunked", "\r\n0\r\n");
    }
}
