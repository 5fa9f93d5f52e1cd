package io.groupmembership.node.admin;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeOwner;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.storage.OfflineBackup;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.files.PrivateFile;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serves a backup of the replicated state, with everything that was acknowledged before the request. The backup is
 * written to a file beside the node's data before it is sent, because its checksum comes first. Only one runs at a
 * time.
 *
 * <p>The clients' port serves it too, for callers with a token: the admin port requires an administrator's certificate.
 */
@Singleton
final class BackupRoute {
    static final String PATH = "/v1/backup";
    static final String FILE_NAME = "backup.sending";

    /** The order of this route: before the resources, but after {@code RequestGate}. */
    private static final int BEFORE_RESOURCES = 900;

    private static final int CHUNK_BYTES = 64 * 1024;

    private final Replica replica;
    private final NodeIdentity identity;
    private final Path file;
    private final AtomicBoolean busy = new AtomicBoolean();

    BackupRoute(Replica replica, NodeIdentity identity) {
        this.replica = replica;
        this.identity = identity;
        this.file = identity.dataDirectory().resolve(FILE_NAME);
    }

    void install(@Observes Router router) {
        deleteLeftover();
        router.get(PATH).order(BEFORE_RESOURCES).handler(this::serve);
    }

    /** Deletes leftovers of a crashed node. */
    private void deleteLeftover() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void serve(RoutingContext http) {
        if (!busy.compareAndSet(false, true)) {
            ProblemResponses.send(http, Problems.overloaded("another backup is being sent: try again later"));
            return;
        }
        Context context = http.vertx().getOrCreateContext();
        Thread.ofPlatform().daemon().name("gm-backup").start(() -> {
            Future<Buffer> last = send(http.response());
            context.runOnContext(_ ->
                    last.onSuccess(http.response()::end).onFailure(failure -> ProblemResponses.send(http, failure)));
        });
    }

    /**
     * Sends the backup except for its last chunk, which it returns. A client may request the next backup as soon as it
     * has that chunk, so this route must be free by then.
     */
    private Future<Buffer> send(HttpServerResponse response) {
        try {
            return Future.succeededFuture(
                    replica.lostVolume().isPresent() ? sendLastCopy(response) : sendAllButLastChunk(response));
        } catch (IOException | RuntimeException e) {
            return Future.failedFuture(e);
        } finally {
            busy.set(false);
        }
    }

    /**
     * Streams the state of a node that has lost its volume. No file can be written, but the state no longer changes.
     */
    private Buffer sendLastCopy(HttpServerResponse response) {
        VolumeOwner owner = new VolumeOwner(
                identity.nodeId(), identity.clusterId(), identity.cluster().name());
        response.putHeader("Content-Type", "application/octet-stream").setChunked(true);
        OutputStream body = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                await(response.write(Buffer.buffer(length).appendBytes(bytes, offset, length)));
            }
        };
        return replica.read(state -> {
            try (OutputStream out = new BufferedOutputStream(body, CHUNK_BYTES)) {
                OfflineBackup.write(owner, state, System.currentTimeMillis(), out);
                return Buffer.buffer();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Waits for a write, at most until the idle timeout of the connection. */
    private static void await(Future<Void> written) {
        written.toCompletionStage().toCompletableFuture().join();
    }

    /** Writes the backup to a file and sends it, one chunk at a time. The file is always deleted afterwards. */
    private Buffer sendAllButLastChunk(HttpServerResponse response) throws IOException {
        replica.barrier().join();
        try {
            BackupHeader header = write();
            Buffer chunk = Buffer.buffer(BackupFrame.head(StrictJson.write(header)));
            try (InputStream in = Files.newInputStream(file)) {
                response.putHeader("Content-Type", "application/octet-stream")
                        .putHeader("Content-Length", String.valueOf(chunk.length() + header.snapshotBytes()));
                for (byte[] next = in.readNBytes(CHUNK_BYTES); next.length > 0; next = in.readNBytes(CHUNK_BYTES)) {
                    await(response.write(chunk));
                    chunk = Buffer.buffer(next);
                }
            }
            return chunk;
        } finally {
            deleteLeftover();
        }
    }

    private BackupHeader write() throws IOException {
        PrivateFile.replace(file);
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotSummary written = replica.read(state -> write(state, out));
            if (written.failure != null) {
                throw written.failure;
            }
            return new BackupHeader(
                    written.clusterId,
                    identity.cluster().name(),
                    written.recoveryEpoch,
                    written.logIndex,
                    System.currentTimeMillis(),
                    identity.nodeId(),
                    written.groups,
                    written.members,
                    written.keys,
                    Files.size(file),
                    sha256());
        }
    }

    /** Computes the checksum in a second pass, to shorten the first: no entry is applied while the file is written. */
    private String sha256() throws IOException {
        MessageDigest digest = BackupFrame.newSha256();
        Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return HexFormat.of().formatHex(digest.digest());
    }

    private record SnapshotSummary(
            String clusterId,
            long recoveryEpoch,
            long logIndex,
            int groups,
            int members,
            int keys,
            @Nullable IOException failure) {}

    private static SnapshotSummary write(MembershipState state, OutputStream out) {
        IOException failure = null;
        try {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            failure = e;
        }
        return new SnapshotSummary(
                state.clusterId().toString(),
                state.recoveryEpoch(),
                state.appliedIndex(),
                state.groupCount(),
                state.memberCount(),
                state.keyCount(),
                failure);
    }
}
