package io.groupmembership.node.watch;

import io.groupmembership.node.http.auth.AccessGuard;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.function.LongSupplier;

/** Checks the authorization of streams a hundred times as often as a node does. */
@Alternative
@Singleton
public class FrequentReauthorizer extends StreamReauthorizer {
    FrequentReauthorizer(AccessGuard guard, MemberWatchers agents) {
        super(guard, agents);
    }

    @Override
    void schedule(RoutingContext http, Runnable end, LongSupplier periodMillis) {
        super.schedule(http, end, () -> periodMillis.getAsLong() / 100);
    }
}
