package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * Edits the list of nodes that {@code gm up} runs in a directory. It holds a lock, so there is one change at a time;
 * the lock ends with its process. {@code gm up}, the parent of the nodes, carries out the changes that are saved here.
 */
public final class LocalNodesEditor implements AutoCloseable {
    private final ClusterDirectory directory;
    private final ClusterFile cluster;
    private final FileChannel lockFile;
    private final FileLock lock;

    private LocalNodesEditor(ClusterDirectory directory, ClusterFile cluster, FileChannel lockFile, FileLock lock) {
        this.directory = directory;
        this.cluster = cluster;
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /** @throws CliFailure if there is no cluster, no {@code gm up} runs it, or another change is in progress */
    public static LocalNodesEditor begin(ClusterDirectory directory) throws IOException {
        ClusterFile cluster = directory
                .read()
                .orElseThrow(() -> new CliFailure(
                        ExitCode.NOT_FOUND,
                        "no cluster in " + directory.path() + ": create one with gm up, or use --admin HOST:PORT for a"
                                + " cluster elsewhere"));
        if (supervisor(directory).isEmpty()) {
            throw new CliFailure(
                    ExitCode.UNAVAILABLE, "the cluster in " + directory.path() + " is not running: gm up starts it");
        }
        FileChannel lockFile =
                FileChannel.open(directory.nodesLockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Optional<FileLock> lock = lock(lockFile);
        if (lock.isEmpty()) {
            lockFile.close();
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "another gm nodes is changing the nodes in " + directory.path() + ": wait for it");
        }
        return new LocalNodesEditor(directory, cluster, lockFile, lock.get());
    }

    private static Optional<FileLock> lock(FileChannel file) throws IOException {
        try {
            return Optional.ofNullable(file.tryLock());
        } catch (OverlappingFileLockException e) {
            return Optional.empty();
        }
    }

    private static Optional<ProcessHandle> supervisor(ClusterDirectory directory) {
        return UpPidFile.read(directory.upFile()).flatMap(UpPidFile::supervisor);
    }

    /** The admin APIs of the running nodes. */
    public List<HostPort> admins() throws IOException {
        return nodes().running().stream().map(LocalNode::admin).toList();
    }

    private LocalNodes nodes() throws IOException {
        return directory.nodes(cluster);
    }

    public Optional<LocalNode> node(String nodeId) throws IOException {
        return nodes().node(nodeId);
    }

    public boolean hasDirectory(String nodeId) {
        return Files.exists(directory.nodeDirectory(nodeId));
    }

    public Optional<String> peerId(String nodeId) {
        return directory.peerId(nodeId);
    }

    /** Whether the node's process runs, or may still run because {@code gm up} has not applied the last change yet. */
    public boolean runs(String nodeId) throws IOException {
        long revision = nodes().revision();
        Optional<UpPidFile> up = UpPidFile.read(directory.upFile());
        return up.flatMap(file -> file.node(nodeId)).isPresent()
                || up.filter(file -> file.nodesRevision() >= revision).isEmpty();
    }

    /** Ports for a new node: those that {@code gm up} would give to its number, or the next free ones. */
    public Optional<LocalNode> allocatePorts(String nodeId) throws IOException {
        int base = cluster.nodes().getFirst().httpPort() - 1;
        return LocalPorts.allocate(base, nodeId, nodes().nodes());
    }

    public void write(LocalNode node) throws IOException {
        directory.write(nodes().with(node));
    }

    public void forget(String nodeId) throws IOException {
        directory.write(nodes().without(nodeId));
    }

    public Path archiveDirectory(String nodeId) throws IOException {
        return directory.archiveDirectory(nodeId);
    }

    public String lastMessage(String nodeId) {
        return NodeLog.lastMessage(directory.logFile(nodeId));
    }

    @Override
    public void close() throws IOException {
        try (lockFile) {
            lock.release();
        }
    }
}
