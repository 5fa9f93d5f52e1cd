package io.groupmembership.operator.namespace;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.protocol.api.NamespaceLimits;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads what namespaces use, and reads and sets their limits. The message of a failure is for people. */
record NamespaceClient(AnyNodeClient node) {
    /** The maximum size of a response. It is enough for a page of namespaces, and for all limits. */
    static final int MAX_BYTES = 1024 * 1024;

    /** These pages hold ten times as many namespaces as a cluster can have groups. */
    private static final int MAX_PAGES = 100;

    private static final String LIMITS = "/v1/limits";
    private static final JsonMapper JSON = new JsonMapper();

    NamespaceLimits limits() throws IOException, InterruptedException {
        return send(Request.get(LIMITS), NamespaceLimits.class);
    }

    void replace(NamespaceLimits limits) throws IOException, InterruptedException {
        send(new Request("PUT", LIMITS, Map.of(), JSON.writeValueAsBytes(limits)), NamespaceLimits.class);
    }

    List<Namespaces.Usage> namespaces() throws IOException, InterruptedException {
        List<Namespaces.Usage> all = new ArrayList<>();
        String after = "";
        for (int pages = 0; after != null; pages++) {
            if (pages == MAX_PAGES) {
                throw new IOException("more than " + all.size() + " namespaces have data: gm namespaces lists them");
            }
            Namespaces page = send(Request.get("/v1/namespaces").query("after", after), Namespaces.class);
            all.addAll(page.namespaces());
            after = page.next();
        }
        return all;
    }

    private <T> T send(Request request, Class<T> type) throws IOException, InterruptedException {
        return node.send(request, answer -> {
            if (answer.status() != HttpURLConnection.HTTP_OK) {
                throw new IOException(detail(answer));
            }
            return answer.json(type);
        });
    }

    private static String detail(Answer answer) {
        return answer.problem().map(Problem::detail).orElseGet(answer::described);
    }
}
