package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.OwnStateJson;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.membership.JoinStage;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.WatchStage;
import io.groupmembership.sidecar.rules.output.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Carries out the actions of the {@link MemberLifecycle}, one after the other. */
public final class LifecycleLoop implements MemberLifecycle.Network {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LEAVE_CONNECT_TIMEOUT = Duration.ofMillis(300);
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);

    private final NodeList nodes;
    private final MemberPaths paths;
    private final LockedAgentState state;
    private final JoinCalls joins;
    private final ClusterComparison clusters;
    private final AddressSelector addressSelector;
    private final HeartbeatTarget heartbeats;

    public LifecycleLoop(
            NodeList nodes,
            MemberPaths paths,
            LockedAgentState state,
            Map<String, String> metadata,
            AddressSelector addressSelector,
            HeartbeatTarget heartbeats) {
        this.nodes = nodes;
        this.paths = paths;
        this.state = state;
        this.joins = new JoinCalls(nodes, paths, state, metadata);
        this.clusters = new ClusterComparison(nodes);
        this.addressSelector = addressSelector;
        this.heartbeats = heartbeats;
    }

    @Override
    public void adopt(long incarnation, Optional<HeartbeatKey> key) {
        clusters.settle();
        key.ifPresent(one -> nodes.setSigner(new RequestSigner(paths.memberId(), incarnation, one)));
        heartbeats.adopt(incarnation, key);
    }

    @Override
    public void stopAnswering() {
        heartbeats.stopAnswering();
    }

    @Override
    public void disconnect() {
        nodes.disconnect();
    }

    @Override
    public void repeatJoin(JoinStage.Request join) {
        joins.repeat(join);
    }

    /** Runs until the lifecycle has ended. */
    public LifecycleAction.End run() throws InterruptedException {
        try (WorkerThread _ = new WorkerThread("lead", new LeadCalls(nodes, paths, state)::sendNext);
                WorkerThread _ = new WorkerThread("API check", new ApiCheckCall(nodes, paths, state)::sendNext);
                ShardCalls _ = new ShardCalls(nodes, paths, state);
                WorkerThread _ = nodes.usesTls()
                        ? new WorkerThread("spare", new ConnectionWarmer(nodes, state)::refresh)
                        : null) {
            nodes.setHint(() -> state.apply(agent -> agent.lifecycle().hint()));
            state.update(agent -> agent.lifecycle().begin(this));
            while (true) {
                switch (state.await(agent -> agent.lifecycle().next())) {
                    case LifecycleAction.ChooseAddress action -> {
                        chooseAddress(action);
                        setUpTls();
                    }
                    case LifecycleAction.Join action -> join(action);
                    case LifecycleAction.Watch action -> call(call -> watch(call, action));
                    case LifecycleAction.Leave action -> call(call -> leave(call, action));
                    case LifecycleAction.ProbeApplication _ -> {
                        Optional<String> failure = heartbeats.probe();
                        state.update(agent -> agent.lifecycle().onApplicationProbed(failure));
                    }
                    case LifecycleAction.End end -> {
                        nodes.disconnect();
                        return end;
                    }
                }
            }
        }
    }

    private void join(LifecycleAction.Join action) throws InterruptedException {
        clusters.conflict()
                .ifPresentOrElse(
                        reason -> state.update(_ -> action.joinStage().onSeveralClusters(reason)),
                        () -> call(call -> joins.send(call, action)));
    }

    private void chooseAddress(LifecycleAction.ChooseAddress action) {
        try {
            AnnouncedAddresses addresses = addressSelector.choose(action.remoteNodes());
            state.update(_ -> action.joinStage().onAddressChosen(addresses));
        } catch (AddressSelector.UnusableException | IOException e) {
            state.update(_ -> action.joinStage().onNoAddress(ErrorLog.describe(e), !(e instanceof IOException)));
        }
    }

    /** Does nothing after its first call. That follows the choice of the address, which opens the last port. */
    private void setUpTls() {
        try {
            nodes.setUpTls();
        } catch (TlsException e) {
            state.update(agent -> agent.lifecycle().end(ExitCode.USAGE, ErrorLog.describe(e)));
        }
    }

    /** @param exchange returns whether to try another node next */
    private void call(Predicate<HttpCall> exchange) {
        HttpCall call = nodes.idempotentCall(nodes.current());
        try {
            state.update(agent -> agent.lifecycle().slot().setAbortAction(() -> Closeables.closeQuietly(call)));
            if (exchange.test(call)) {
                nodes.onFailure(call.node());
            }
        } finally {
            Closeables.closeQuietly(call);
        }
    }

    private boolean watch(HttpCall call, LifecycleAction.Watch action) {
        WatchStage watch = action.watch();
        String target = paths.ownState(action.incarnation(), action.instance());
        try {
            call.send(NodeRequest.watch(target, null), CONNECT_TIMEOUT, HEAD_TIMEOUT);
            if (call.status() != 200) {
                String reason = call.node() + ": " + call.problem().detail();
                return state.apply(_ -> watch.onStreamEnded(call.status(), Optional.of(reason)));
            }
            call.readEvents(
                    Duration.ofNanos(OwnState.SILENCE_LIMIT_NANOS),
                    () -> state.update(_ -> watch.onProgress()),
                    (_, data) -> OwnStateJson.read(data, joins::onMetadata),
                    event -> state.apply(_ -> watch.onEvent(event)));
            return state.apply(_ -> watch.onStreamEnded(200, Optional.empty()));
        } catch (IOException e) {
            return state.apply(_ -> watch.onStreamEnded(0, Optional.of(ErrorLog.describe(call, e))));
        }
    }

    private boolean leave(HttpCall call, LifecycleAction.Leave action) {
        try {
            call.send(paths.leaveRequest(action.request()), LEAVE_CONNECT_TIMEOUT, action.timeout());
            if (call.status() < 300) {
                // a revocation is followed by a drain, which can then use the same connection
                call.skipBody();
            }
            String reason = call.status() < 300
                    ? ""
                    : call.node() + ": " + call.problem().detail();
            return state.apply(_ -> action.leaveStage().onResponse(call.status(), reason));
        } catch (IOException e) {
            return state.apply(_ -> action.leaveStage().onResponse(0, ErrorLog.describe(call, e)));
        }
    }
}
