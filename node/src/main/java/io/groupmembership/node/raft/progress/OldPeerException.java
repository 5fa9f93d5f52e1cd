package io.groupmembership.node.raft.progress;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.node.raft.commit.BatchSender;
import java.util.Optional;

/** A peer has answered, but runs 0.5.0 or earlier. It does not say who it is, so its position never counts. */
public final class OldPeerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int knownLevel;

    public OldPeerException(int knownLevel) {
        super("the peer runs 0.5.0 or earlier", null, false, false);
        this.knownLevel = knownLevel;
    }

    /** Returns the format levels of the peer, if this is why a request for its position has failed. */
    public static Optional<FormatSupport> formatsOf(Throwable failure) {
        return BatchSender.causeOf(failure) instanceof OldPeerException old
                ? Optional.of(FormatSupport.ofOldRelease(old.knownLevel))
                : Optional.empty();
    }
}
