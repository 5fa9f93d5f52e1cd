package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.state.KeyWatchCursor;
import io.groupmembership.node.api.groups.GroupScope;
import io.groupmembership.node.api.groups.MetadataFilter;
import io.groupmembership.node.api.keys.KeyParameters;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.connection.ConnectionLimiter;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.IncarnationParameters;
import io.groupmembership.node.http.request.InstanceIds;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.http.response.ResponseCleanup;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.watch.CatchUpFetcher.CatchUpResult;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.api.Streams;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Serves the streams: {@code GET /v1/watch}, the state or the shards of a member, and {@code GET} of a group, a key or
 * a list of keys with {@code watch=true}. A stream is an endless answer; between events it costs its connection and one
 * small object.
 */
@ApplicationScoped
public class WatchRoutes {
    /** This route order precedes the resources, but follows {@code RequestGate}. */
    private static final int BEFORE_RESOURCES = 900;

    private final Replica replica;
    private final ViewFanOut fanOut;
    private final KeyWatchers keyWatchers;
    private final MemberWatchers memberWatchers;
    private final MajorityCheck majority;
    private final WatchStats stats;
    private final StreamReauthorizer reauthorizer;
    private final StreamLimiter limiter;
    private final String clusterId;

    WatchRoutes(
            Replica replica,
            ViewFanOut fanOut,
            KeyWatchers keyWatchers,
            MemberWatchers memberWatchers,
            MajorityCheck majority,
            WatchStats stats,
            StreamReauthorizer reauthorizer,
            StreamLimiter limiter,
            NodeIdentity identity) {
        this.clusterId = identity.cluster().clusterId();
        this.reauthorizer = reauthorizer;
        this.replica = replica;
        this.fanOut = fanOut;
        this.keyWatchers = keyWatchers;
        this.memberWatchers = memberWatchers;
        this.majority = majority;
        this.stats = stats;
        this.limiter = limiter;
    }

    void install(@Observes Router router) {
        serve(router.get("/v1/namespaces/:namespace/groups/:group"), ifWatch(this::watchGroup));
        serve(router.get("/v1/watch"), http -> watchEverything(http, GroupScope.CLUSTER));
        serve(
                router.get("/v1/namespaces/:namespace/watch"),
                http -> watchEverything(http, GroupScope.of(http.pathParam("namespace"))));
        serve(router.get("/v1/namespaces/:namespace/groups/:group/members/:memberId/shards"), this::watchShards);
        serve(router.get("/v1/namespaces/:namespace/kv"), ifWatch(this::watchPrefix));
        serve(router.getWithRegex("/v1/namespaces/(?<namespace>[^/]+)/kv/(?<key>.+)"), ifWatch(this::watchKey));
    }

    private static void serve(Route route, Handler<RoutingContext> handler) {
        route.order(BEFORE_RESOURCES)
                .handler(handler)
                .failureHandler(http -> ProblemResponses.send(http, http.failure()));
    }

    private static Handler<RoutingContext> ifWatch(Handler<RoutingContext> stream) {
        return http -> {
            if (QueryParameters.isTrue(http, "watch")) {
                stream.handle(http);
            } else {
                http.next();
            }
        };
    }

    private void watchGroup(RoutingContext http) {
        GroupKey group = ResourceNames.group(http.pathParam("namespace"), http.pathParam("group"));
        MetadataFilter filter = MetadataFilter.of(http);
        Optional<UUID> instance = InstanceIds.parameter(http);
        if (instance.isEmpty()) {
            watch(
                    http,
                    filter.selectsEveryone() ? new WatchTarget.Group(group) : new WatchTarget.Selection(group, filter));
        } else if (filter.selectsEveryone()) {
            String memberId = QueryParameters.single(http, "memberId")
                    .orElseThrow(() -> Problems.invalidParameter("memberId", "is required with instance"));
            watchMember(http, group, memberId, instance);
        } else {
            throw Problems.invalidParameter(MetadataFilter.PARAMETER, "can't be combined with instance");
        }
    }

    private void watchEverything(RoutingContext http, GroupScope scope) {
        if (!MetadataFilter.of(http).selectsEveryone()) {
            throw Problems.invalidParameter(MetadataFilter.PARAMETER, "needs a single group: watch that group");
        }
        watch(http, new WatchTarget.Everything(scope));
    }

    private void watch(RoutingContext http, WatchTarget target) {
        long position = ResumePositions.position(RequestHeaders.single(http.request(), ResumePositions.LAST_EVENT_ID));
        if (!exchangeClusterId(http) && position != ResumePositions.NONE) {
            position = ResumePositions.UNKNOWN;
        }
        boolean stale = StateReader.isStale(http);
        acquirePermit(http, stale);
        Context context = Optional.ofNullable(Vertx.currentContext()).orElseThrow();
        EventLoopWatchers loop = fanOut.loopOf(context);
        ViewWatcher watcher = new ViewWatcher(http, target, stale, loop, position);
        loop.add(watcher);
        ResponseCleanup.onEnd(http, watcher::close);
        reauthorizer.scheduleForWatcher(http, watcher::end);
        if (stale) {
            watcher.begin();
        } else {
            Future.fromCompletionStage(replica.barrier(), context)
                    .onSuccess(reached -> watcher.begin())
                    .onFailure(failure -> watcher.onCatchUp(new CatchUpResult.Failed(failure)));
        }
    }

    /** Puts this cluster's id into the response. Returns false if the client's last event came from another cluster. */
    private boolean exchangeClusterId(RoutingContext http) {
        http.response().putHeader(ClusterHeader.NAME, clusterId);
        return RequestHeaders.single(http.request(), ClusterHeader.NAME)
                .map(sent -> sent.strip().equalsIgnoreCase(clusterId))
                .orElse(true);
    }

    private void watchPrefix(RoutingContext http) {
        KeyParameters.refuse(http, "after", "can't be combined with watch");
        String namespace = ResourceNames.namespace(http.pathParam("namespace"));
        watchKeys(http, new KeyWatchCursor.Selection(namespace + "/" + KeyParameters.prefix(http), true));
    }

    private void watchKey(RoutingContext http) {
        KeyParameters.refuse(http, "prefix", "needs the path of the list: .../kv?watch=true&prefix=PREFIX");
        String key = ResourceNames.storeKey(http.pathParam("namespace"), http.pathParam("key"));
        watchKeys(http, new KeyWatchCursor.Selection(key, false));
    }

    private void watchKeys(RoutingContext http, KeyWatchCursor.Selection selection) {
        KeyParameters.refuseMistakenConditions(http);
        KeyPosition position =
                ResumePositions.keyPosition(RequestHeaders.single(http.request(), ResumePositions.LAST_EVENT_ID));
        if (!exchangeClusterId(http)) {
            position = KeyPosition.NONE;
        }
        boolean stale = StateReader.isStale(http);
        acquirePermit(http, stale);
        Context context = Optional.ofNullable(Vertx.currentContext()).orElseThrow();
        EventStreamResponse stream = new EventStreamResponse(http, context);
        keyWatchers.add(stream, new KeyWatchCursor(selection, position), stale);
        Runnable end = () -> keyWatchers.end(stream, Problems.unavailable("the stream has ended"));
        ResponseCleanup.onEnd(http, end);
        reauthorizer.scheduleForWatcher(http, end);
        if (stale) {
            keyWatchers.begin(stream);
        } else {
            Future.fromCompletionStage(replica.barrier(), context)
                    .onSuccess(_ -> keyWatchers.begin(stream))
                    .onFailure(failure -> keyWatchers.end(stream, failure));
        }
    }

    private void watchShards(RoutingContext http) {
        GroupKey group = ResourceNames.group(http.pathParam("namespace"), http.pathParam("group"));
        watchMember(http, group, http.pathParam("memberId"), Optional.empty());
    }

    /**
     * Starts an agent's stream, which ends its earlier one. The right to watch the group is enough for that, because
     * only the agent knows its instance.
     */
    private void watchMember(RoutingContext http, GroupKey group, String memberId, Optional<UUID> instance) {
        Context context = Optional.ofNullable(Vertx.currentContext()).orElseThrow();
        MemberWatchers.MemberWatcher watcher = new MemberWatchers.MemberWatcher(
                new EventStreamResponse(http, context),
                group,
                ResourceNames.memberId(memberId),
                IncarnationParameters.required(http),
                instance);
        boolean stale = StateReader.isStale(http);
        StreamLimiter.Permit permit = newPermit(http, stale, true);
        stats.onStreamOpened();
        Runnable end = () -> memberWatchers.end(watcher, Problems.unavailable("the stream has ended"));
        ResponseCleanup.onEnd(http, end);
        if (instance.isPresent()) {
            reauthorizer.scheduleForAgent(http, end);
        } else {
            reauthorizer.scheduleForWatcher(http, end);
        }
        (stale ? Future.succeededFuture() : Future.fromCompletionStage(replica.barrier(), context))
                .onSuccess(_ -> memberWatchers.begin(watcher, () -> limiter.acquire(permit)))
                .onFailure(failure -> memberWatchers.end(watcher, failure));
    }

    /** Throws a problem if this node can't serve another stream now. */
    private void acquirePermit(RoutingContext http, boolean stale) {
        StreamLimiter.Permit permit = newPermit(http, stale, false);
        try {
            limiter.acquire(permit);
        } catch (ProblemException full) {
            ViewWatcher.closeConnectionAfterResponse(http);
            throw full;
        }
        stats.onStreamOpened();
    }

    /**
     * Creates a permit without acquiring it. Throws a problem if the stream needs a majority that this node has lost.
     */
    private StreamLimiter.Permit newPermit(RoutingContext http, boolean stale, boolean isAgent) {
        if (!stale && majority.isCutOff()) {
            // the barrier would fail too, but only after the request timeout
            ViewWatcher.closeConnectionAfterResponse(http);
            throw MajorityCheck.refusal();
        }
        StreamLimiter.Permit permit = new StreamLimiter.Permit(
                new StreamLimiter.Holder(namespaceOf(http), isAgent),
                ConnectionLimiter.bytesOf(http.request()),
                () -> EventStreamResponse.disconnect(http));
        ResponseCleanup.onEnd(http, () -> limiter.release(permit));
        return permit;
    }

    /** Only a caller that may watch all namespaces can pass for the operator. */
    private static String namespaceOf(RoutingContext http) {
        String namespace = Requester.namespaceOf(http.request());
        String agent = Objects.requireNonNullElse(http.request().getHeader("User-Agent"), "");
        return namespace.equals(Requester.CLUSTER) && agent.startsWith(Streams.OPERATOR_AGENT)
                ? StreamLimiter.OPERATOR
                : namespace;
    }
}
