package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.sidecar.rules.Addresses;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.Errand;
import io.groupmembership.sidecar.rules.Following;
import io.groupmembership.sidecar.rules.GroupEvent;
import io.groupmembership.sidecar.rules.Joining;
import io.groupmembership.sidecar.rules.Life;
import io.groupmembership.sidecar.rules.Self;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Plays the nodes for a board that has no membership thread. */
public final class StatusBoardAccess {
    public static final Addresses ADDRESSES = new Addresses("10.0.0.1:7000", "udp", "10.0.0.1:7118", false);

    private static final Map<StatusBoard, Following> FOLLOWED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The boards that have had the nodes check their pod. */
    static final Set<StatusBoard> CHECKED = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private StatusBoardAccess() {}

    /** Accepts the join that is due, or a repeated one. */
    public static void admit(StatusBoard board, long incarnation, long view) {
        board.tell(agent -> {
            if (!FOLLOWED.containsKey(board)) {
                agent.life().begin(new Life.Links() {
                    @Override
                    public void repeat(Joining.Request join) {
                        CHECKED.add(board);
                    }
                });
            }
            agent.life().askForKey();
            assertThat(acceptsJoin(board, agent, incarnation, view)).isTrue();
        });
    }

    /** Whether the member has asked to join again. The join is accepted. */
    public static boolean repeatsJoin(StatusBoard board) {
        return board.apply(agent ->
                acceptsJoin(board, agent, agent.now().incarnation(), agent.now().view()));
    }

    private static boolean acceptsJoin(StatusBoard board, AgentState agent, long incarnation, long view) {
        JoinResponse answer = new JoinResponse(
                "default",
                "payments",
                "a",
                incarnation,
                view,
                "node-1",
                new JoinResponse.Lease(5_000, 3),
                new JoinResponse.Heartbeat("tcp", null, null));
        boolean joined = false;
        for (var errand = agent.life().next();
                errand.isPresent();
                errand = agent.life().next()) {
            switch (errand.get()) {
                case Errand.AskApplication _ -> agent.life().applicationAsked(Optional.empty());
                case Errand.ChooseAddress choose -> choose.joining().chose(ADDRESSES);
                case Errand.Join join -> {
                    join.joining().accepted(answer, true);
                    joined = true;
                }
                case Errand.Follow follow -> {
                    FOLLOWED.put(board, follow.following());
                    boolean _ = follow.following().ended(200, Optional.empty());
                    return joined;
                }
                default -> throw new IllegalStateException(errand.toString());
            }
        }
        return joined;
    }

    public static void member(StatusBoard board, long incarnation, long view, String leader) {
        if (board.now().incarnation() != incarnation) {
            admit(board, incarnation, view);
        }
        view(board, view, leader.equals("a"), null);
    }

    public static void view(StatusBoard board, long view, boolean leads, GroupEvent.@Nullable Lead own) {
        event(board, new GroupEvent(true, view, leads ? "a" : "b", board.now().incarnation(), null, own, false));
    }

    /** The member is drained while it leads with this token. */
    public static void drained(StatusBoard board, long token) {
        view(board, board.now().view() + 1, true, new GroupEvent.Lead(true, true, token));
    }

    public static void removed(StatusBoard board) {
        removed(board, 9, "crashed");
    }

    public static void removed(StatusBoard board, long view, String reason) {
        event(board, new GroupEvent(false, view, null, 0, reason, null, false));
    }

    private static void event(StatusBoard board, GroupEvent event) {
        boolean _ = board.apply(_ -> Objects.requireNonNull(FOLLOWED.get(board)).received(event));
    }

    public static void confirmed(StatusBoard board, long incarnation, long endsNanos, DatagramPath path) {
        board.tell(agent -> agent.confirmed(incarnation, endsNanos, path));
    }

    /** What a reader is told. */
    public static Self toldTo(StatusBoard board, OptionalLong startedNanos) {
        return board.apply(agent ->
                        agent.readers().open(Promises.UNNAMED, startedNanos).answer())
                .orElseThrow()
                .self();
    }

    /** What the agent would ask of the nodes now. */
    public static Candidacy.Step next(StatusBoard board) {
        return board.apply(agent -> agent.candidacy().next(agent.now().atNanos()));
    }
}
