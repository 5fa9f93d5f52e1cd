package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.api.CommandResult;
import java.util.Optional;

/** What the member must know about the agent's commands before it leaves, or releases its lease. */
public interface CommandStatus {

    /** Whether the agent stays until a node has heard that its command is over. */
    boolean waitsForNodes();

    /** Whether no process of the application is left. Without a command, that is never known. */
    boolean haveEnded();

    /** Whether nothing is left of the runs that depend on the lease. */
    boolean haveStopped();

    /** The command's exit code and running time; empty until it has ended. */
    Optional<CommandResult> result();
}
