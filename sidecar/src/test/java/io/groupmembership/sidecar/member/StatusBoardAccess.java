package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.sidecar.cluster.GroupEvent;

/** Lets tests of other packages put a board into a state, which only a membership may do otherwise. */
public final class StatusBoardAccess {
    private StatusBoardAccess() {}

    public static void member(StatusBoard board, long incarnation, long view, String leader) {
        board.admitted(incarnation, view, "node-1");
        board.view(view, leader.equals("a"), null);
    }

    public static void lentSince(StatusBoard board, long askedNanos) {
        board.readers().lending().accepted(askedNanos);
    }

    /** The member is drained while it leads with this token. */
    public static void drained(StatusBoard board, long token) {
        board.view(board.now().view() + 1, true, new GroupEvent.Lead(true, true, token));
    }

    /** What the agent would ask of the nodes now. */
    public static Candidacy.Step next(StatusBoard board) {
        synchronized (board) {
            return board.candidacy().next(board.nanos());
        }
    }

    public static void whenLaterRunAsks(StatusBoard board, Runnable joinAnew) {
        board.readers().whenLaterProcessAsks(new Readers.LaterProcess(joinAnew, _ -> {}));
    }

    public static void removed(StatusBoard board) {
        board.removed(9, "crashed");
    }
}
