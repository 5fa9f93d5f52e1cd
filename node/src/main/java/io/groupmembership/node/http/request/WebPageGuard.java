package io.groupmembership.node.http.request;

import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.tls.PlainTextGuard;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Protects a node that is open because it listens only on loopback: a browser on this machine can reach it on behalf
 * of any web page. The page either calls it from another origin, or lets its own name resolve to loopback (DNS
 * rebinding). Other programs may use any name, as they do through a tunnel.
 */
public final class WebPageGuard {

    /** A page can change its User-Agent in some browsers, but they then still send one of these. */
    private static final List<String> BROWSER_HEADERS =
            List.of("Origin", "Referer", "Sec-Fetch-Site", "Accept-Language");

    /** No DNS server can choose what these hosts mean. */
    private static final Pattern FIXED_HOST =
            Pattern.compile("(?i)(([^:]+\\.)?localhost|[0-9.]+|\\[[0-9a-f:.]+])(:[0-9]+)?");

    private WebPageGuard() {}

    /** Whether a node with open access needs this guard. */
    public static boolean isNeededAt(String bind) {
        return PlainTextGuard.isLoopback(bind);
    }

    /** @param headers gives the value of a header of the request, or null */
    public static Optional<ProblemException> refusal(String path, Function<String, @Nullable String> headers) {
        String host = Objects.requireNonNullElse(headers.apply("Host"), "localhost");
        String origin = headers.apply("Origin");
        boolean isCrossOrigin = origin != null
                && !origin.equalsIgnoreCase("http://" + host)
                && !origin.equalsIgnoreCase("https://" + host);
        boolean isForeign = isCrossOrigin
                || (isBrowser(headers) && !FIXED_HOST.matcher(host).matches());
        return isForeign && !path.startsWith("/q/health")
                ? Optional.of(Problems.forbidden("this node is open to this machine, but not to web pages of other"
                        + " origins: call it as localhost or by its IP address, and let a proxy send such a Host"))
                : Optional.empty();
    }

    private static boolean isBrowser(Function<String, @Nullable String> headers) {
        return Objects.requireNonNullElse(headers.apply("User-Agent"), "").startsWith("Mozilla/")
                || BROWSER_HEADERS.stream().anyMatch(name -> headers.apply(name) != null);
    }
}
