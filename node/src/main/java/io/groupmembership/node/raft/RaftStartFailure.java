package io.groupmembership.node.raft;

import io.groupmembership.node.raft.storage.DamagedDataException;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Explains in one line why a Raft server did not start, and what to do. */
final class RaftStartFailure {
    /** How gRPC's message begins if it can't listen; one or more addresses follow. */
    private static final String NOT_BOUND = "Failed to bind to address";

    private RaftStartFailure() {}

    /** Returns a message about the port that the node can't listen on; empty if that is not the reason. */
    static Optional<String> portInUse(Throwable failure, ClusterFile.Node self) {
        Map<String, Integer> ports = Map.of(
                "peerPort", self.peerPort(), "clientPort", self.clientPort(), "raftAdminPort", self.raftAdminPort());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (message.startsWith(NOT_BOUND)) {
                String port = ports.entrySet().stream()
                        .filter(one -> message.matches(".*:" + one.getValue() + "\\D*"))
                        .map(one -> one.getKey() + " " + one.getValue())
                        .findFirst()
                        .orElse("a Raft port");
                return Optional.of(port + " can't be used (" + message
                        + "): stop the program that listens there, or give the node other ports");
            }
        }
        return Optional.empty();
    }

    static String explain(Throwable failure, Path storage, String nodeId) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedDataException) {
                return String.valueOf(cause.getMessage());
            }
            if (cause.getCause() == null) {
                return "the Raft log in " + storage + " can't be opened (" + cause + "). " + RaftVolume.advice(nodeId);
            }
        }
        throw new IllegalArgumentException("a failure is never null");
    }
}
