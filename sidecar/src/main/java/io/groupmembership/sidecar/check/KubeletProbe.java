package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * An HTTP or TCP probe by the kubelet's rules (pkg/probe/http in Kubernetes): a status from 200 to 399 passes,
 * redirects are followed on the same host only, and certificates are not verified.
 */
public record KubeletProbe(DeclaredProbe.Target target, Consumer<String> warnings) implements Probe {
    private static final Pattern ORIGIN = Pattern.compile("([A-Za-z]+:)?//[^/?#]*");
    private static final Pattern UNSAFE = Pattern.compile("[^!-~]|[\"<>\\\\^`{|}\\[\\]]|%(?!\\p{XDigit}{2})");
    private static final int MAX_REQUESTS = 10;
    private static final int BODY_BYTES = 10 * 1024;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    /** Holds the TLS transport. It is created at its first use, because that is slow. */
    private static final class Tls {
        static final NodeTransport TRANSPORT = NodeTransport.unverified();
    }

    @Override
    public void run(Duration timeout) throws IOException, InterruptedException {
        URI first = URI.create(target.url());
        URI url = first;
        if (url.getScheme().equals("tcp")) {
            Probe.tcp(place(url)).run(timeout);
            return;
        }
        long endNanos = System.nanoTime() + timeout.toNanos();
        List<String> headers = headers();
        for (int sent = 0; sent < MAX_REQUESTS; sent++) {
            Optional<URI> location =
                    get(url, headers, Duration.ofNanos(Math.max(endNanos - System.nanoTime(), 1_000_000)));
            if (location.isEmpty()) {
                return;
            }
            if (location.get().isAbsolute()) {
                headers.removeIf(line -> isNamed(line, "Host"));
            }
            // URI.resolve drops the last segment of the path if the reference has only a query
            url = location.get().toString().startsWith("?")
                    ? url.resolve(url.getRawPath() + location.get())
                    : url.resolve(location.get());
            if (!first.getHost().equals(url.getHost())) {
                return;
            }
        }
        throw new IOException("stopped after " + MAX_REQUESTS + " redirects");
    }

    private List<String> headers() {
        List<String> headers = new ArrayList<>(target.headers());
        for (String defaultHeader : List.of("User-Agent: kube-probe/1.0", "Accept: */*")) {
            if (headers.stream()
                    .noneMatch(line -> isNamed(line, defaultHeader.substring(0, defaultHeader.indexOf(':'))))) {
                headers.add(defaultHeader);
            }
        }
        // an empty value leaves these out
        headers.removeIf(line -> line.matches("(?i)(Accept|User-Agent|Host): *"));
        headers.replaceAll(line -> isNamed(line, "Host") ? "Host" + line.substring("Host".length()) : line);
        return headers;
    }

    private static boolean isNamed(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }

    /** Returns where the response redirects to. */
    private Optional<URI> get(URI url, List<String> headers, Duration timeout) throws IOException {
        HostPort place = place(url);
        String path = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        try (HttpCall call = HttpCall.through(
                place.host(), place, url.getScheme().equals("https") ? Tls.TRANSPORT : NodeTransport.PLAIN)) {
            call.acceptLargeHeaders();
            call.send(new NodeRequest("GET", path, headers, null), timeout, timeout);
            byte[] _ = call.body().readNBytes(BODY_BYTES);
            if (call.status() >= 400) {
                throw new IOException("HTTP status " + call.status());
            }
            return call.header("Location")
                    .filter(_ -> REDIRECTS.contains(call.status()))
                    .map(KubeletProbe::escaped);
        } catch (SSLException e) {
            if (!(e.getCause() instanceof CertificateException)) {
                throw e;
            }
            // the kubelet may accept this certificate, and a healthy application must not be killed
            warnings.accept(
                    "Java can't read the certificate at " + place + " ("
                            + e.getCause().getMessage()
                            + "), so HTTPS probes only check that the server answers, and hooks are not sent. Give the certificate a subject");
            return Optional.empty();
        }
    }

    /**
     * Parses the target of a redirect. Go accepts characters in a URL that Java refuses. Each character of a header
     * stands for one byte.
     */
    private static URI escaped(String location) {
        Matcher origin = ORIGIN.matcher(location);
        int end = origin.lookingAt() ? origin.end() : 0;
        return URI.create(location.substring(0, end)
                + UNSAFE.matcher(location.substring(end).replaceFirst("(?s)#.*", ""))
                        .replaceAll(one -> "%%%02X".formatted((int) one.group().charAt(0))));
    }

    private static HostPort place(URI url) {
        int defaultPort = url.getScheme().equals("https") ? 443 : 80;
        return new HostPort(url.getHost().replaceAll("[\\[\\]]", ""), url.getPort() < 0 ? defaultPort : url.getPort());
    }
}
