package io.groupmembership.cli.nodes;

import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.cli.local.LocalNodesEditor;
import io.groupmembership.protocol.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A cluster that {@code gm up} runs in a directory.
 *
 * @param mayStart whether to start a missing node here
 */
record LocalHosting(LocalNodesEditor local, boolean mayStart) implements NodeHosting {
    @Override
    public List<HostPort> nodes() throws IOException {
        return local.admins();
    }

    @Override
    public Optional<Observation.LocalState> localState(String nodeId) throws IOException {
        Optional<LocalNode> listed = local.node(nodeId);
        boolean directory = local.hasDirectory(nodeId);
        if (listed.isEmpty() && !directory && !mayStart) {
            return Optional.empty();
        }
        return Optional.of(new Observation.LocalState(
                listed,
                listed.isEmpty() && mayStart ? local.allocatePorts(nodeId) : Optional.empty(),
                listed.isPresent() && local.runs(nodeId),
                directory,
                local.peerId(nodeId)));
    }

    @Override
    public void write(LocalNode node) throws IOException {
        local.write(node);
    }

    @Override
    public Path archiveDirectory(String nodeId) throws IOException {
        return local.archiveDirectory(nodeId);
    }

    @Override
    public void forget(String nodeId) throws IOException {
        local.forget(nodeId);
    }

    @Override
    public Optional<String> lastMessage(String nodeId) {
        return Optional.of(local.lastMessage(nodeId));
    }
}
