package io.groupmembership.node.http.auth;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the REST framework runs only what {@link AccessGuard} has authorized. It compares the matched resource
 * and its decoded path parameters with those of the {@link AccessGrant}, and refuses the request if they differ.
 */
@Singleton
public final class GrantCheckFilter {
    /** A proxy that is resolved at the first call, because filters are created before the settings are available. */
    private final AccessGuard guard;

    GrantCheckFilter(AccessGuard guard) {
        this.guard = guard;
    }

    @ServerRequestFilter
    public @Nullable Response check(ResourceInfo resource, UriInfo uri, RoutingContext http) {
        if (guard.isOpen()) {
            return null;
        }
        Optional<AccessGrant> grant = AccessGrant.of(http);
        Map<String, String> names = new TreeMap<>();
        uri.getPathParameters(true).forEach((name, values) -> names.put(name, values.getFirst()));
        boolean same = grant.isPresent()
                && grant.get().match().operation().path().equals(path(resource))
                && new TreeMap<>(grant.get().match().parameters()).equals(names);
        if (!same) {
            throw Problems.forbidden("the right that this request needs is unknown");
        }
        return null;
    }

    /** Returns the resource's path template, without regular expressions. */
    private static String path(ResourceInfo resource) {
        return (of(resource.getResourceClass().getAnnotation(Path.class))
                        + of(resource.getResourceMethod().getAnnotation(Path.class)))
                .replace(":.+}", "}");
    }

    private static String of(@Nullable Path path) {
        return path == null ? "" : path.value();
    }
}
