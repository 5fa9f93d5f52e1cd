package io.groupmembership.node.raft;

import io.groupmembership.membership.peers.PeerMessage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends and receives the messages that nodes exchange outside the log. It exists before the Raft server does, and
 * drops outgoing messages until that has started, and once it closes. Any message may get lost.
 */
public final class PeerMailbox {
    private volatile Consumer<PeerMessage> receiver = _ -> {};
    private volatile Optional<PeerMessageSender> sender = Optional.empty();

    /** Sets the receiver, before the node starts. It is called on any thread and must return at once. */
    public void setReceiver(Consumer<PeerMessage> newReceiver) {
        receiver = newReceiver;
    }

    void connect(PeerMessageSender newSender) {
        sender = Optional.of(newSender);
    }

    void disconnect() {
        sender = Optional.empty();
    }

    void deliver(PeerMessage message) {
        receiver.accept(message);
    }

    /** Sends a message to the leader, if this node knows one. */
    public void sendToLeader(PeerMessage message) {
        sender.ifPresent(connected -> connected.sendToLeader(message));
    }

    public void sendToOthers(PeerMessage message) {
        sender.ifPresent(connected -> connected.sendToOthers(message));
    }

    public void sendTo(String nodeId, PeerMessage message) {
        sender.ifPresent(connected -> connected.sendTo(nodeId, message));
    }
}
