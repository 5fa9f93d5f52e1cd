package io.groupmembership.node.http.auth;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.HeartbeatKeyRights;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a member authenticate with its heartbeat key while the Kubernetes API server is unreachable or refuses its pod's
 * token, for the few requests that {@link HeartbeatKeyRights} allows.
 *
 * <p>{@link AccessGuard} admits such a request by its path and headers. A resource that changes a member must then call
 * {@link #checkBody}, because only the body shows whether the key allows the change.
 */
@ApplicationScoped
public class HeartbeatKeyAccess {
    private static final String CAUSE = "the Kubernetes API server can't be reached, or refuses the pod's token";
    private static final String REASON = "the member's heartbeat key, because " + CAUSE;

    private static final String RESTRICTION =
            CAUSE + ": until that ends, a member can only read its group, and give up its lead and shards";

    private final MemberKeyProvider keys;
    private final Replica replica;
    private final AccessAudit audit;

    HeartbeatKeyAccess(MemberKeyProvider keys, Replica replica, AccessAudit audit) {
        this.keys = keys;
        this.replica = replica;
        this.audit = audit;
    }

    /** Returns the current member that signed this request, if it may make it. Blocks on the state's lock. */
    Optional<Caller> member(RoutingContext http, Operations.Match match, ResourceAttributes wanted) {
        String name = match.parameters().getOrDefault("group", "");
        GroupKey group = new GroupKey(wanted.namespace(), name);
        return authenticProof(http, group)
                .filter(proof -> HeartbeatKeyRights.allows(
                        match, wanted, http.queryParams().getAll("incarnation"), proof.memberId(), proof.incarnation()))
                // no barrier: a change names the incarnation, and the state compares that again
                .filter(proof -> replica.read(state -> isPresent(state, group, proof)))
                .map(proof -> new Caller(
                        Caller.CredentialType.HEARTBEAT_KEY,
                        "member:" + wanted.namespace() + "/" + name + "/" + proof.memberId() + "#"
                                + proof.incarnation(),
                        "",
                        Set.of(),
                        Optional.empty()));
    }

    /** Returns the pod of the current member that signed this request, whatever it asks for. Blocks on the state's lock. */
    Optional<PodIdentity> pod(RoutingContext http, Operations.Match match, ResourceAttributes wanted) {
        GroupKey group = new GroupKey(wanted.namespace(), match.parameters().getOrDefault("group", ""));
        return authenticProof(http, group)
                .flatMap(proof -> replica.read(state -> state.member(group, proof.memberId())
                        .filter(member -> member.incarnation() == proof.incarnation())
                        .map(member -> member.spec().metadata().get(PodSelfAccess.POD_UID))
                        .map(uid -> new PodIdentity(group.namespace(), proof.memberId(), uid))));
    }

    /**
     * Whether a current member signed this request. It never blocks: while the state is locked, former members count
     * too.
     */
    boolean isFromMember(RoutingContext http, Operations.Match match, ResourceAttributes wanted) {
        GroupKey group = new GroupKey(wanted.namespace(), match.parameters().getOrDefault("group", ""));
        return authenticProof(http, group)
                .filter(proof ->
                        replica.tryRead(state -> isPresent(state, group, proof)).orElse(true))
                .isPresent();
    }

    private Optional<RequestProof> authenticProof(RoutingContext http, GroupKey group) {
        HttpServerRequest request = http.request();
        return proof(http)
                .filter(proof -> keys.of(group.namespace(), group.name(), proof)
                        .filter(key -> proof.isAuthentic(key, request.method().name(), request.uri()))
                        .isPresent());
    }

    private static boolean isPresent(MembershipState state, GroupKey group, RequestProof proof) {
        return state.member(group, proof.memberId())
                .filter(member -> member.incarnation() == proof.incarnation())
                .isPresent();
    }

    private static Optional<RequestProof> proof(RoutingContext http) {
        return Optional.ofNullable(http.request().getHeader(RequestProof.HEADER))
                .flatMap(RequestProof::parse);
    }

    /** Whether the request was admitted by a heartbeat key alone. */
    public static boolean isByHeartbeatKey(RoutingContext http) {
        return AccessGrant.of(http).filter(AccessGrant::isByHeartbeatKey).isPresent();
    }

    /** See {@link AccessGrant#isOfExistingPod}. */
    public static boolean isOfExistingPod(RoutingContext http) {
        return AccessGrant.of(http).filter(AccessGrant::isOfExistingPod).isPresent();
    }

    /**
     * Checks a request that was admitted by a heartbeat key. Throws a problem if the signature does not cover its body,
     * or if that asks for more than the key allows.
     */
    public void checkBody(RoutingContext http, boolean isAllowed) {
        if (!isByHeartbeatKey(http)) {
            return;
        }
        AccessGrant grant = AccessGrant.of(http).orElseThrow();
        boolean proved = proof(http).orElseThrow().covers(CollectedBody.bytes(http));
        if (!proved || !isAllowed) {
            String reason = proved ? RESTRICTION : CAUSE + ", and the proof is for another body";
            audit.logDenied(http, grant.caller(), grant.wanted(), "unavailable", reason);
            throw Problems.unavailable(reason);
        }
        audit.logAllowed(http, grant.caller(), grant.wanted(), REASON);
    }
}
