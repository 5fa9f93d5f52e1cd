package io.groupmembership.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A user's list of nodes: {@code http://host:port} or {@code host:port}, separated by commas, spaces or line ends, with
 * an optional separator at the end. Behind a proxy, a path may follow the port.
 *
 * @param urls all with TLS, or all without
 */
public record ServerUrls(List<ServerUrl> urls) {
    /** What gm and the agent say to a caller that has a token, and no CA for a node that needs one. */
    public static final String TOKEN_NEEDS_CA =
            "--ca: is required to send a token over TLS. To send it unencrypted, write http://HOST:PORT";

    private static final String FORM = "must be http://host:port, https://host:port or host:port, not '";

    /** The characters of a path in RFC 3986, except the comma, which separates nodes. */
    private static final Pattern PATH = Pattern.compile("(?:[/\\w.~!$&'()*+;=:@-]|%\\p{XDigit}{2})*+");

    /**
     * One node.
     *
     * @param path precedes the paths of the API: empty, or with a slash at its beginning and none at its end
     */
    public record ServerUrl(boolean tls, HostPort place, String path) {
        /** Creates a URL without a path. */
        public ServerUrl(boolean tls, HostPort place) {
            this(tls, place, "");
        }

        @Override
        public String toString() {
            return (tls ? "https://" : "http://") + place + path;
        }
    }

    /** Creates URLs without paths. */
    public ServerUrls(boolean tls, List<HostPort> places) {
        this(places.stream().map(place -> new ServerUrl(tls, place)).toList());
    }

    /** Whether the nodes are called over TLS. */
    public boolean tls() {
        return urls.stream().anyMatch(ServerUrl::tls);
    }

    /** The hosts and ports, without the paths. */
    public List<HostPort> places() {
        return urls.stream().map(ServerUrl::place).toList();
    }

    /**
     * @param tlsUnlessSaid whether {@code host:port} means https
     * @throws IllegalArgumentException with a phrase that follows the field's name
     */
    public static ServerUrls parse(String text, boolean tlsUnlessSaid) {
        return uniform(parseEach(text, tlsUnlessSaid));
    }

    /** @throws IllegalArgumentException if only some of the nodes use TLS */
    public static ServerUrls uniform(List<ServerUrl> urls) {
        boolean tls = urls.get(0).tls();
        if (urls.stream().anyMatch(url -> url.tls() != tls)) {
            throw new IllegalArgumentException("must be all http:// or all https://");
        }
        return new ServerUrls(urls);
    }

    /** Like {@link #parse}, but some of the nodes may use TLS and others plain text. */
    public static List<ServerUrl> parseEach(String text, boolean tlsUnlessSaid) {
        List<ServerUrl> urls = new ArrayList<>();
        for (String word : text.split("[,\\s]+", -1)) {
            if (!word.isEmpty()) {
                urls.add(url(word, tlsUnlessSaid));
            }
        }
        if (urls.isEmpty()) {
            throw new IllegalArgumentException(FORM + text + "'");
        }
        return List.copyOf(urls);
    }

    /**
     * Parses the nodes of a caller that may have a CA or a token. With either, {@code host:port} means https, so that
     * only {@code http://} sends a token unencrypted. That is refused with a CA, whose owner expects TLS.
     */
    public static List<ServerUrl> parseEach(String text, boolean hasCa, boolean hasToken) {
        List<ServerUrl> urls = parseEach(text, hasCa || hasToken);
        for (ServerUrl url : urls) {
            if (hasCa && !url.tls()) {
                throw new IllegalArgumentException(
                        "must not be " + url + " if a CA is set: write https://, or remove the CA");
            }
        }
        return urls;
    }

    private static ServerUrl url(String word, boolean tlsUnlessSaid) {
        int schemeEnd = word.indexOf("://");
        boolean tls = schemeEnd < 0
                ? tlsUnlessSaid
                : switch (word.substring(0, schemeEnd).toLowerCase(Locale.ROOT)) {
                    case "http" -> false;
                    case "https" -> true;
                    default -> throw new IllegalArgumentException(FORM + word + "'");
                };
        String rest = schemeEnd < 0 ? word : word.substring(schemeEnd + 3);
        if (rest.indexOf('?') >= 0 || rest.indexOf('#') >= 0) {
            throw new IllegalArgumentException("must end after the port or a path, not '" + word + "'");
        }
        int pathStart = rest.indexOf('/') < 0 ? rest.length() : rest.indexOf('/');
        return new ServerUrl(
                tls,
                place(word, rest.substring(0, pathStart), schemeEnd >= 0, tls),
                path(word, rest.substring(pathStart)));
    }

    private static String path(String word, String path) {
        if (!PATH.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "must have a path with special characters written as %XX: '" + word + "'");
        }
        return path.replaceFirst("/+$", "");
    }

    private static HostPort place(String word, String place, boolean isUrl, boolean tls) {
        boolean hasPort = place.lastIndexOf(':') > place.lastIndexOf(']');
        if (!hasPort && !isUrl) {
            throw new IllegalArgumentException(FORM + word + "'");
        }
        try {
            return HostPort.parse(hasPort ? place : place + (tls ? ":443" : ":80"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ": '" + word + "'", e);
        }
    }
}
