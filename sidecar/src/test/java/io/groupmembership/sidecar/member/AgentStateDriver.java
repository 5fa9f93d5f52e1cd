package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.membership.JoinStage;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.WatchStage;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;

/** Plays the nodes for an agent that has no membership thread. */
public final class AgentStateDriver {
    public static final AnnouncedAddresses ADDRESSES =
            new AnnouncedAddresses("10.0.0.1:7000", "udp", "10.0.0.1:7118", false);

    private static final Map<LockedAgentState, WatchStage> WATCHES = Collections.synchronizedMap(new WeakHashMap<>());

    /** The agents that have had the nodes check their pod. */
    static final Set<LockedAgentState> CHECKED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private AgentStateDriver() {}

    /** Accepts the join that is due, or a repeated one. */
    public static void admit(LockedAgentState state, long incarnation, long view) {
        state.update(agent -> {
            if (!WATCHES.containsKey(state)) {
                agent.lifecycle().begin(new MemberLifecycle.Network() {
                    @Override
                    public void repeatJoin(JoinStage.Request join) {
                        CHECKED.add(state);
                    }
                });
            }
            agent.lifecycle().requestKey();
            assertThat(acceptsJoin(state, agent, incarnation, view)).isTrue();
        });
    }

    /** Whether the member has asked to join again. The join is accepted. */
    public static boolean repeatsJoin(LockedAgentState state) {
        return state.apply(agent -> acceptsJoin(
                state, agent, agent.snapshot().incarnation(), agent.snapshot().view()));
    }

    private static boolean acceptsJoin(LockedAgentState state, AgentState agent, long incarnation, long view) {
        JoinResponse answer = new JoinResponse(
                "default",
                "payments",
                "a",
                incarnation,
                view,
                "node-1",
                new JoinResponse.Lease(5_000, 3, null),
                new JoinResponse.Heartbeat("tcp", null, null));
        boolean joined = false;
        for (var action = agent.lifecycle().next();
                action.isPresent();
                action = agent.lifecycle().next()) {
            switch (action.get()) {
                case LifecycleAction.ProbeApplication _ -> agent.lifecycle().onApplicationProbed(Optional.empty());
                case LifecycleAction.ChooseAddress choose -> choose.joinStage().onAddressChosen(ADDRESSES);
                case LifecycleAction.Join join -> {
                    join.joinStage().onAccepted(answer, Optional.empty(), true);
                    joined = true;
                }
                case LifecycleAction.Watch request -> {
                    WATCHES.put(state, request.watch());
                    boolean _ = request.watch().onStreamEnded(200, Optional.empty());
                    return joined;
                }
                default -> throw new IllegalStateException(action.toString());
            }
        }
        return joined;
    }

    public static void member(LockedAgentState state, long incarnation, long view, String leader) {
        if (state.snapshot().incarnation() != incarnation) {
            admit(state, incarnation, view);
        }
        view(state, view, leader.equals("a"));
    }

    /** The member keeps its token. */
    public static void view(LockedAgentState state, long view, boolean leads) {
        view(
                state,
                view,
                leads,
                false,
                true,
                state.apply(agent -> agent.member().candidacy().token()));
    }

    public static void view(
            LockedAgentState state, long view, boolean leads, boolean drained, boolean ready, long order) {
        long incarnation = state.snapshot().incarnation();
        event(
                state,
                new OwnState(
                        view,
                        incarnation,
                        null,
                        leads,
                        drained,
                        ready,
                        order,
                        false,
                        false,
                        false,
                        false,
                        null,
                        ShardList.NONE,
                        false,
                        false));
    }

    /** The member 17 leads a group that outlasts outages. */
    public static void outlasting(LockedAgentState state, long view, boolean revoked) {
        event(
                state,
                new OwnState(
                        view,
                        17,
                        null,
                        true,
                        false,
                        true,
                        17,
                        false,
                        false,
                        true,
                        revoked,
                        null,
                        ShardList.NONE,
                        false,
                        false));
    }

    /** The member is drained while it leads with this token. */
    public static void drained(LockedAgentState state, long token) {
        view(state, state.snapshot().view() + 1, true, true, true, token);
    }

    public static void removed(LockedAgentState state) {
        removed(state, 9, "crashed");
    }

    public static void removed(LockedAgentState state, long view, String reason) {
        event(state, OwnState.absent(view, 0, reason, null));
    }

    private static void event(LockedAgentState state, OwnState event) {
        boolean _ = state.apply(_ -> Objects.requireNonNull(WATCHES.get(state)).onEvent(event));
    }

    public static void confirmed(LockedAgentState state, long incarnation, long endsNanos, DatagramPath path) {
        state.update(agent -> agent.onConfirmation(incarnation, endsNanos, path));
    }

    /** What a reader is told. */
    public static MemberSnapshot answerTo(LockedAgentState state, OptionalLong startedNanos) {
        return state.apply(agent ->
                        agent.readers().open(Promises.UNNAMED, startedNanos).answer())
                .orElseThrow()
                .self();
    }

    /** What the agent would ask of the nodes now. */
    public static Candidacy.Step next(LockedAgentState state) {
        return state.apply(
                agent -> agent.member().candidacy().next(agent.snapshot().atNanos()));
    }
}
