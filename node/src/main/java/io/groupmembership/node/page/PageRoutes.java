package io.groupmembership.node.page;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the page at {@code /} to browsers, and its scripts and styles below {@code /page/}. These files have no data:
 * the page gets it from the API, with the rights of its user.
 */
@ApplicationScoped
public class PageRoutes {
    /** This route order precedes the resources, but follows {@code RequestGate}. */
    private static final int BEFORE_RESOURCES = 900;

    /**
     * Scripts and styles come from this node alone, and user text never becomes markup: scripts may create elements
     * only with the templates of lit-html.
     */
    static final String CONTENT_SECURITY_POLICY = String.join(
            "; ",
            "default-src 'none'",
            "script-src 'self'",
            "style-src 'self'",
            "img-src 'self'",
            "connect-src 'self'",
            "base-uri 'none'",
            "form-action 'none'",
            "frame-ancestors 'none'",
            "require-trusted-types-for 'script'",
            "trusted-types lit-html");

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy", CONTENT_SECURITY_POLICY,
            "Cross-Origin-Opener-Policy", "same-origin",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Referrer-Policy", "no-referrer",
            "X-Content-Type-Options", "nosniff",
            // browsers revalidate each time, so an upgraded node shows its new page at once
            "Cache-Control", "no-cache");

    private final PageFiles files = new PageFiles();

    void install(@Observes Router router) {
        router.route("/")
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .order(BEFORE_RESOURCES)
                .handler(this::index);
        router.route("/page/*")
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .order(BEFORE_RESOURCES)
                .handler(http -> send(http, http.request().path().substring("/page/".length())));
    }

    /** Clients that don't accept HTML get the same answer as without the page. */
    private void index(RoutingContext http) {
        http.response().putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT);
        if (String.valueOf(http.request().getHeader(HttpHeaders.ACCEPT)).contains("text/html")) {
            send(http, "index.html");
        } else {
            http.next();
        }
    }

    private void send(RoutingContext http, String name) {
        Optional<PageFiles.PageFile> found = files.find(name);
        if (found.isEmpty()) {
            http.next();
            return;
        }
        PageFiles.PageFile file = found.get();
        HttpServerResponse response = http.response();
        HEADERS.forEach(response::putHeader);
        response.putHeader(HttpHeaders.ETAG, file.entityTag());
        if (file.entityTag().equals(http.request().getHeader(HttpHeaders.IF_NONE_MATCH))) {
            response.setStatusCode(304).end();
            return;
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, file.mediaType());
        if (http.request().method().equals(HttpMethod.HEAD)) {
            response.putHeader(
                            HttpHeaders.CONTENT_LENGTH,
                            String.valueOf(file.bytes().length()))
                    .end();
        } else {
            response.end(file.bytes());
        }
    }
}
