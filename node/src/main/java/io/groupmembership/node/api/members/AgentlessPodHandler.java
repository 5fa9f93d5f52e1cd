package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodRunRules;
import io.groupmembership.membership.pod.PodRunRules.Admission;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.JoinRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * Adds a pod that got its label too late for a sidecar. It becomes a member without an agent that never leads.
 *
 * <ol>
 *   <li>Its namespace must be allowed.
 *   <li>The API server must confirm its uid, its label, its address, and that its application runs. This replaces the
 *       check of {@code gm.probe-networks}.
 *   <li>Its port must accept a connection. Otherwise it would be removed and added again and again.
 * </ol>
 */
@Singleton
class AgentlessPodHandler {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int MAX_CONNECTS = 32;

    private final Executor threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("gm-pod-port-", 0).factory());
    private final Semaphore connects = new Semaphore(MAX_CONNECTS);
    private final AccessControl control;
    private final PodSource pods;
    private final StateWriter writes;

    AgentlessPodHandler(AccessControl control, PodSource pods, StateWriter writes) {
        this.control = control;
        this.pods = pods;
        this.writes = writes;
    }

    /** Throws a problem that names the first invalid field. */
    static Joiner joiner(JoinRequest request) {
        Joiner joiner = JoinValidation.joiner(request);
        MemberSpec spec = joiner.spec();
        refuseIf(spec.mode() != HeartbeatMode.TCP, "heartbeat");
        refuseIf(request.heartbeatAddress() != null, "heartbeatAddress");
        refuseIf(request.instance() != null, "instance");
        refuseIf(request.replaces() != null, "replaces");
        refuseIf(request.keep() != null, "keep");
        refuseIf(request.ready() != null, "ready");
        if (!spec.metadata().containsKey(PodRun.POD_UID)) {
            throw Problems.invalidField("metadata." + PodRun.POD_UID, "is required");
        }
        return joiner;
    }

    private static void refuseIf(boolean given, String field) {
        if (given) {
            throw Problems.invalidField(field, "must be absent for a pod without a sidecar");
        }
    }

    /** Completes with the result of the join, or fails with a problem. */
    CompletableFuture<Result> add(RoutingContext http, GroupKey group, MemberSpec requested) {
        return checkNamespace(group.namespace())
                .thenCompose(_ -> pods.lookUp(group.namespace(), requested.memberId()))
                .thenApply(lookup -> verifyPod(lookup, group, requested))
                .thenApplyAsync(this::probePort, threads)
                .thenCompose(spec -> writes.propose(
                        http,
                        List.of(group.namespace(), group.name(), "pods"),
                        digest -> digest.add(requested.memberId())
                                .add(requested.address())
                                .add(requested.metadata()),
                        new Command.Join(group, List.of(new Joiner(spec, OptionalLong.empty())))))
                .thenApply(result -> ((Result.Joins) result).results().getFirst());
    }

    private CompletableFuture<Void> checkNamespace(String namespace) {
        if (control.isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        return control.authority().orElseThrow().decideOnNamespace(namespace).thenAccept(decision -> {
            switch (decision) {
                case AccessDecision.Allow _ -> {}
                case AccessDecision.Deny(String reason) -> throw Problems.forbidden(reason);
                case AccessDecision.Unknown(String reason) -> throw Problems.unavailable(reason);
            }
        });
    }

    private static MemberSpec verifyPod(PodLookup lookup, GroupKey group, MemberSpec requested) {
        ObservedPod pod = switch (lookup) {
            case PodLookup.Found(ObservedPod seen, var _) when PodJoinDecision.belongsTo(requested, seen) -> seen;
            case PodLookup.Found _, PodLookup.NotFound _ ->
                throw Problems.notFound("unknown-pod", "no pod has this name and uid");
            case PodLookup.NotAllowed _ -> throw Problems.notFound("no-pods", "this node may not look at pods");
            case PodLookup.Unavailable(String reason) ->
                throw Problems.unavailable("the pod can't be checked: " + reason);
        };
        Set<InetAddress> own =
                pod.addresses().stream().map(InetAddress::ofLiteral).collect(Collectors.toSet());
        if (PodSelfAccess.addressProblem("address", ProbeNetworkGuard.host(requested.address()), own)
                .isPresent()) {
            throw Problems.invalidField("address", "must be an IP address of the pod itself, not of its machine");
        }
        Map<String, String> metadata = new TreeMap<>(requested.metadata());
        switch (PodRunRules.admissionWithoutAgent(pod, group.name())) {
            case Admission.Runs(String run) -> metadata.put(PodRun.METADATA, run);
            case Admission.NotYet(String reason, int seconds) -> throw Problems.tooEarly(reason, seconds);
            case Admission.Unbound _ -> throw new IllegalStateException("only a pod with a sidecar is unbound");
        }
        return requested.withMetadata(metadata).asPodWithoutAgent();
    }

    private MemberSpec probePort(MemberSpec spec) {
        if (!connects.tryAcquire()) {
            throw Problems.overloaded("too many ports of pods are being checked");
        }
        HostPort target = ProbeNetworkGuard.hostPort(spec.address());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(target.host()), target.port()), CONNECT_MILLIS);
            return spec;
        } catch (IOException e) {
            throw Problems.tooEarly(
                    "the nodes can't connect to its port " + target.port() + ": " + e.getMessage(),
                    PodJoinDecision.RETRY_SECONDS);
        } finally {
            connects.release();
        }
    }
}
