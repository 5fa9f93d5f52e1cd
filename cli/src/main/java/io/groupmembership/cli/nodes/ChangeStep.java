package io.groupmembership.cli.nodes;

import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.RaftState;

/** The next step of a change of the nodes. */
sealed interface ChangeStep {
    /** Saves the wanted state of a node that {@code gm up} runs here. */
    record SaveLocalNode(String what, LocalNode node) implements ChangeStep {}

    /** Moves the directory of a stopped node out of the way. */
    record ArchiveDirectory(String nodeId) implements ChangeStep {}

    /** Makes {@code gm up} forget the node. */
    record ForgetLocalNode(String nodeId) implements ChangeStep {}

    /** Tells a node with an empty volume which cluster it belongs to. */
    record Form(RaftState node) implements ChangeStep {}

    /** Changes the Raft configuration, if it still is what was observed. */
    record Configure(String what, ConfigurationRequest request) implements ChangeStep {}

    record MoveLeadership(String to) implements ChangeStep {}

    /** Something else must happen first. */
    record Wait(String what) implements ChangeStep {}

    /** @param exitCode one of {@link io.groupmembership.cli.ExitCode} */
    record Refuse(int exitCode, String reason) implements ChangeStep {}

    record Done(String what) implements ChangeStep {}
}
