package io.groupmembership.node.raft.configuration;

import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;

/**
 * Converts a Ratis exception to one that says whether a change of the Raft group was refused, or may still take effect.
 */
final class AdministrationFailure {
    private AdministrationFailure() {}

    static RuntimeException of(Throwable failure) {
        return switch (failure) {
            case ReconfigurationInProgressException _ -> new RefusedException(ConfigurationCheck.CHANGE_IN_PROGRESS);
            case ReconfigurationTimeoutException _ ->
                new RefusedException("the new peer did not answer, or did not catch up in time");
            case SetConfigurationException e -> new RefusedException("Raft refused: " + e.getMessage());
            // the transferee may already have been told to stand; only the message has Ratis's reason
            case TransferLeadershipException e
            when !String.valueOf(e.getMessage()).contains("TIMED_OUT") ->
                new RefusedException("Raft refused: " + e.getMessage());
            case LeaderNotReadyException _ -> new UnavailableException("this node has just become the leader", false);
            case LeaderSteppingDownException _ ->
                new UnavailableException("this node is handing over the leadership", false);
            case ServerNotReadyException _ -> new UnavailableException("this node is starting or stopping", false);
            // a leader that is deposed during the change also fails like this, and the next one may complete the change
            default -> new UnavailableException("no answer to the change in time (" + failure + ")", true);
        };
    }
}
