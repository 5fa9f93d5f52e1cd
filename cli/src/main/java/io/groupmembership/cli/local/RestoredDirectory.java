package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateDirectory;
import io.groupmembership.protocol.files.PrivateFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Creates the directory of a new cluster from a backup, or fills an empty one, which may be a mount point. Each node
 * gets a copy of the backup, and makes its first snapshot from it when it starts.
 *
 * <p>Everything is written into a draft inside the directory, and then moved up. As long as the draft exists, the
 * restore is unfinished, and the next one starts over.
 */
public final class RestoredDirectory {
    private static final String DRAFT = ".gm-restoring";
    private static final Set<String> IGNORED_NAMES = Set.of(DRAFT, "lost+found");

    private final Path path;
    private final Path draft;

    /** The names that are being moved out of the draft, one on each line. */
    private final Path moving;

    public RestoredDirectory(Path path) {
        this.path = path.toAbsolutePath().normalize();
        this.draft = this.path.resolve(DRAFT);
        this.moving = draft.resolve("moving");
    }

    /**
     * @param backup a verified file
     * @throws CliFailure if the directory is not empty
     */
    public ClusterFile createCluster(
            String name,
            VolumeIdentity.Restored restored,
            Path backup,
            Optional<Integer> nodes,
            Optional<Integer> basePort,
            boolean fast)
            throws IOException {
        refuseIfUsed();
        UpPlan plan = UpPlan.decide(Optional.empty(), TimingProfile.USUAL, nodes, basePort, fast);
        ClusterFile cluster =
                new ClusterFile(plan.cluster().clusterId(), name, plan.cluster().nodes());
        create(cluster, backup, files -> files.create(cluster, plan.timing(), Optional.of(restored)));
        return cluster;
    }

    /**
     * Creates only the data directories, for nodes that run without a cluster file.
     *
     * @param backup a verified file
     * @throws CliFailure if the directory is not empty
     */
    public ClusterFile createVolumes(
            String name, VolumeIdentity.Restored restored, Path backup, List<ClusterFile.Node> founders)
            throws IOException {
        refuseIfUsed();
        ClusterFile cluster = new ClusterFile(UUID.randomUUID().toString(), name, founders);
        byte[] secrets = SecretGenerator.text().getBytes(StandardCharsets.UTF_8);
        create(cluster, backup, files -> {
            for (ClusterFile.Node node : founders) {
                Path volume = PrivateDirectory.create(files.nodeDirectory(node.nodeId()));
                ClusterDirectory.write(
                        volume.resolve(RestoreFile.FILE_NAME), new RestoreFile(node.nodeId(), cluster, restored));
                DurableFile.replace(volume.resolve(VolumeIdentity.SECRETS_FILE_NAME), secrets, PrivateFile.OWNER_ONLY);
            }
        });
        return cluster;
    }

    /** Writes everything except the copies of the backup. */
    private interface Contents {
        void write(ClusterDirectory files) throws IOException;
    }

    /** @throws CliFailure if a restore has left only a part of a cluster here */
    public void refuseIfUnfinished() {
        if (Files.exists(draft) && !Files.exists(new ClusterDirectory(path).clusterFile())) {
            throw new CliFailure(
                    ExitCode.CONFLICT, "gm restore has not finished in " + path + ": wait for it, or run it again");
        }
    }

    private void create(ClusterFile cluster, Path backup, Contents contents) throws IOException {
        boolean existed = Files.exists(path);
        Files.createDirectories(PrivateDirectory.create(path).resolve(DRAFT));
        try (FileChannel file =
                        FileChannel.open(draft.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = file.tryLock()) {
            if (lock == null) {
                throw new CliFailure(ExitCode.CONFLICT, path + " is in use by another gm restore");
            }
            try {
                fill(cluster, backup, contents);
            } finally {
                rollBack();
                delete(draft);
                if (!existed && names(path).isEmpty()) {
                    Files.delete(path);
                }
            }
        }
    }

    private void fill(ClusterFile cluster, Path backup, Contents contents) throws IOException {
        // another restore may have finished since the first look
        refuseIfUsed();
        rollBack();
        ClusterDirectory files = new ClusterDirectory(draft.resolve("files"));
        delete(files.path());
        contents.write(files);
        for (ClusterFile.Node node : cluster.nodes()) {
            Path copy = files.nodeDirectory(node.nodeId()).resolve(VolumeIdentity.BACKUP_FILE_NAME);
            Files.copy(backup, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        List<String> names = names(files.path()).stream()
                // it marks the directory as complete
                .sorted(Comparator.comparing(ClusterDirectory.CLUSTER_FILE::equals))
                .toList();
        Files.write(moving, names);
        for (String name : names) {
            Files.move(files.path().resolve(name), path.resolve(name));
        }
        Files.delete(moving);
    }

    /** Deletes what an unfinished restore has moved up. */
    private void rollBack() throws IOException {
        for (String name : movedUp()) {
            delete(path.resolve(name));
        }
        Files.deleteIfExists(moving);
    }

    /**
     * Returns the entries that an unfinished restore has moved out of the draft. Returns none if a node has run in one
     * of them, because they then hold the user's data.
     */
    private List<String> movedUp() throws IOException {
        if (!Files.exists(moving)) {
            return List.of();
        }
        List<String> listed = Files.readAllLines(moving);
        List<String> moved = names(path).stream()
                .filter(name -> listed.contains(name)
                        && !Files.exists(draft.resolve("files").resolve(name)))
                .toList();
        boolean used = moved.stream()
                .flatMap(name -> Stream.of(VolumeIdentity.LOCK_FILE_NAME, VolumeIdentity.STORAGE_NAME)
                        .map(path.resolve(name)::resolve))
                .anyMatch(Files::exists);
        return used ? List.of() : moved;
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).toList();
        }
    }

    private void refuseIfUsed() throws IOException {
        if (!Files.exists(path)) {
            Path parent = path.getParent();
            if (parent == null || Files.notExists(parent) || (Files.exists(parent) && !Files.isDirectory(parent))) {
                throw new CliFailure(ExitCode.NOT_FOUND, "the directory of " + path + " does not exist");
            }
            refuseUnwritable(parent);
            return;
        }
        if (!Files.isDirectory(path)) {
            throw new CliFailure(ExitCode.CONFLICT, path + " is not a directory: choose another path");
        }
        List<String> ours = movedUp();
        if (!names(path).stream().allMatch(name -> IGNORED_NAMES.contains(name) || ours.contains(name))) {
            throw new CliFailure(
                    ExitCode.CONFLICT, path + " is not empty: choose an empty or new directory for the cluster");
        }
        refuseUnwritable(path);
    }

    private static void refuseUnwritable(Path directory) {
        if (!Files.isWritable(directory)) {
            throw new CliFailure(ExitCode.ERROR, "you may not write to " + directory + ": choose another directory");
        }
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
