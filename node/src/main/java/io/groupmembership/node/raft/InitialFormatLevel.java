package io.groupmembership.node.raft;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a new cluster to the highest {@link FormatLevel} that all its founders know and allow, so that using a feature
 * later does not require every node to be up.
 *
 * <p>A cluster is new if no node has ever registered in it, and it was neither restored nor recovered. A founder of a
 * new cluster keeps trying until the cluster is formed and all nodes have answered. A marker file lets it continue
 * after a restart. The file holds the level that this node allowed at first, so that a later upgrade raises nothing.
 */
final class InitialFormatLevel {
    private static final Logger LOG = LoggerFactory.getLogger(InitialFormatLevel.class);
    private static final long RETRY_MILLIS = 100;

    private final NodeIdentity identity;
    private final Replica replica;
    private final ScheduledExecutorService scheduler;
    private final Path markerFile;

    InitialFormatLevel(NodeIdentity identity, Replica replica, ScheduledExecutorService scheduler) {
        this.identity = identity;
        this.replica = replica;
        this.scheduler = scheduler;
        this.markerFile = identity.dataDirectory().resolve("cluster.founding");
    }

    /**
     * Starts raising the level if the cluster is new. Call this once the node has caught up, and before it registers.
     *
     * @return completes after the first attempt, whatever its outcome
     */
    CompletableFuture<Void> raiseIfNew(FormatSupport own) {
        OptionalInt maxLevel = readMarker();
        if (maxLevel.isEmpty() && isNew()) {
            maxLevel = OptionalInt.of(own.highestAllowed());
            writeMarker(own.highestAllowed());
        }
        return maxLevel.isPresent() ? attempt(maxLevel.getAsInt()) : CompletableFuture.completedFuture(null);
    }

    private boolean isNew() {
        return !identity.cluster().nodes().isEmpty()
                && identity.recoveryEpoch() == 0
                && replica.read(state -> state.nodes().isEmpty() && state.recoveryEpoch() == 0);
    }

    private CompletableFuture<Void> attempt(int maxLevel) {
        CompletableFuture<Boolean> founded =
                replica.servesClients() ? raise(maxLevel) : CompletableFuture.completedFuture(false);
        return founded.exceptionally(_ -> false)
                .thenAcceptAsync(
                        done -> {
                            if (done) {
                                deleteMarker();
                            } else {
                                retry(maxLevel);
                            }
                        },
                        scheduler);
    }

    private void retry(int maxLevel) {
        Runnable next = () -> {
            var _ = attempt(maxLevel);
        };
        var _ = scheduler.schedule(next, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Raises the level to the highest common one. Completes with false if a node has not reported yet what it allows.
     */
    private CompletableFuture<Boolean> raise(int maxLevel) {
        return replica.awaitFormatSupport(FormatGate.QUERY_TIMEOUT).thenCompose(answers -> {
            int common = maxLevel;
            for (Optional<FormatSupport> answer : answers.values()) {
                Optional<FormatSupport> support = answer.filter(one -> !one.addsPeer());
                if (support.isEmpty()) {
                    return CompletableFuture.completedFuture(false);
                }
                common = Math.min(common, support.get().highestAllowed());
            }
            FormatLevel level = FormatLevel.ofNumber(common);
            return replica.read(MembershipState::level).includes(level)
                    ? CompletableFuture.completedFuture(true)
                    : replica.submit(new CommandRequest(Optional.empty(), level.raisingCommand()))
                            .thenCompose(_ -> replica.barrier())
                            .thenApply(_ -> true);
        });
    }

    private OptionalInt readMarker() {
        try {
            return OptionalInt.of(FormatLevel.ofNumber(Integer.parseInt(Files.readString(markerFile)))
                    .number());
        } catch (NoSuchFileException e) {
            return OptionalInt.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("{} can't be read, so it is ignored: {}", markerFile, e.toString());
            return OptionalInt.empty();
        }
    }

    private void writeMarker(int maxLevel) {
        try {
            DurableFile.replace(markerFile, Integer.toString(maxLevel).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", markerFile, e.toString());
        }
    }

    private void deleteMarker() {
        try {
            Files.deleteIfExists(markerFile);
        } catch (IOException e) {
            LOG.warn("{} can't be deleted: {}", markerFile, e.toString());
        }
    }
}
