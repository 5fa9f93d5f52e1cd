package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.LimitCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The encoding of the whole state, for snapshots on disk or sent to another node. Equal states have equal bytes.
 *
 * <pre>
 * "GMSNAP" (6 bytes), a zero, the version (1 byte): that of the state's {@link FormatLevel}
 * body: identity and counters, nodes, groups with members and shards, history, removals, results, key-value entries,
 *       limits of namespaces, terms of leaders
 * CRC-32C of all before it (8 bytes)
 * </pre>
 *
 * The decoder trusts nothing: another version, or a missing, changed or extra byte causes a
 * {@link CorruptDataException}.
 */
public final class SnapshotCodec {
    private static final byte[] MAGIC = {'G', 'M', 'S', 'N', 'A', 'P', 0};
    private static final int FIRST_VERSION = 1;
    static final int WITH_LEASES = 2;

    static final int WITH_AMENDMENTS = 3;
    static final int WITH_SEATS = 7;
    static final int WITH_SHARDS = 8;
    static final int WITH_LIMITS = 9;
    static final int WITH_LEASED_LEAD = 11;

    private static final int TEXT_BYTES = 4_096;
    private static final int ANY_COUNT = Integer.MAX_VALUE;

    private SnapshotCodec() {}

    /** Writes the state; does not close the stream. */
    public static void write(MembershipState state, OutputStream stream) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(stream, new CRC32C());
        try {
            WireWriter out = new WireWriter(checked);
            out.putRaw(MAGIC, 0, MAGIC.length);
            out.putByte(state.level().snapshotVersion());
            writeBody(out, state);
            out.flush();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        stream.write(ByteBuffer.allocate(Long.BYTES)
                .putLong(checked.getChecksum().getValue())
                .array());
        stream.flush();
    }

    /**
     * Reads a state; does not close the stream.
     *
     * @param clusterId the cluster that it must belong to
     * @param length the size of the snapshot in bytes
     * @throws CorruptDataException if the bytes are damaged, of another version or of another cluster
     */
    public static MembershipState read(InputStream stream, long length, UUID clusterId) throws IOException {
        return read(stream, length, clusterId, MembershipState.Rules.DEFAULT);
    }

    static MembershipState read(InputStream stream, long length, UUID clusterId, MembershipState.Rules rules)
            throws IOException {
        if (length < MAGIC.length + 1 + Long.BYTES) {
            throw new CorruptDataException("a snapshot of " + length + " bytes is truncated");
        }
        InputStream body = new BoundedStream(stream, length - Long.BYTES);
        CheckedInputStream checked = new CheckedInputStream(body, new CRC32C());
        MembershipState state;
        try {
            WireReader in = new WireReader(checked);
            for (byte expected : MAGIC) {
                if (in.getByte() != expected) {
                    throw new CorruptDataException("not a snapshot: wrong magic number");
                }
            }
            int version = in.getByte();
            checkVersion(version);
            state = readBody(in, clusterId, version, rules);
            if (!in.atEnd()) {
                throw new CorruptDataException("extra bytes after the snapshot");
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CorruptDataException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new CorruptDataException("damaged snapshot: " + e, e);
        }
        byte[] sum = stream.readNBytes(Long.BYTES);
        if (sum.length < Long.BYTES
                || ByteBuffer.wrap(sum).getLong() != checked.getChecksum().getValue()) {
            throw new CorruptDataException("the snapshot's checksum does not match: it is damaged");
        }
        return state;
    }

    /**
     * Checks that a snapshot is intact and of a supported version, without creating a state.
     *
     * @param length its size in bytes
     * @return the cluster that it belongs to
     * @throws CorruptDataException if it is not
     */
    public static UUID verify(InputStream stream, long length) throws IOException {
        if (length < MAGIC.length + 1 + 3 * Long.BYTES) {
            throw new CorruptDataException("a snapshot of " + length + " bytes is truncated");
        }
        CheckedInputStream checked =
                new CheckedInputStream(new BoundedStream(stream, length - Long.BYTES), new CRC32C());
        byte[] head = checked.readNBytes(MAGIC.length + 1 + 2 * Long.BYTES);
        byte[] buffer = new byte[1 << 16];
        while (checked.read(buffer, 0, buffer.length) >= 0) {
            // read only for the checksum
        }
        byte[] sum = stream.readNBytes(Long.BYTES);
        if (!Arrays.equals(head, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new CorruptDataException("not a snapshot: wrong magic number");
        }
        if (sum.length < Long.BYTES
                || ByteBuffer.wrap(sum).getLong() != checked.getChecksum().getValue()) {
            throw new CorruptDataException("the snapshot's checksum does not match: it is damaged");
        }
        checkVersion(head[MAGIC.length]);
        ByteBuffer owner = ByteBuffer.wrap(head, MAGIC.length + 1, 2 * Long.BYTES);
        return new UUID(owner.getLong(), owner.getLong());
    }

    private static void checkVersion(int version) {
        int latest = FormatLevel.LATEST.snapshotVersion();
        if (version < FIRST_VERSION || version > latest) {
            throw new CorruptDataException("a snapshot of version " + version + ", but this node reads " + FIRST_VERSION
                    + " to " + latest + ": a newer node wrote it");
        }
    }

    private static void writeBody(WireWriter out, MembershipState state) {
        out.putLong(state.clusterId().getMostSignificantBits())
                .putLong(state.clusterId().getLeastSignificantBits())
                .putLong(state.recoveryEpoch())
                .putLong(state.joinCounter())
                .putLong(state.viewFloor())
                .putLong(state.appliedIndex())
                .putLong(state.history().forgottenUpTo())
                .putLong(state.store().lastVersion());
        MemberCodec.writeNodes(out, state.nodeTable());
        MemberCodec.writeGroups(out, state);
        out.putSize(state.history().size());
        state.history().all().forEach(change -> write(out, change, state));
        out.putSize(state.removalRecords().all().size());
        state.removalRecords().all().forEach(removal -> write(out, removal));
        writeResults(out, state);
        out.putSize(state.store().size());
        state.store()
                .all()
                .forEach((key, entry) ->
                        out.putString(key).putLong(entry.version()).putBytes(entry.value()));
        if (state.level().snapshotVersion() >= WITH_LIMITS) {
            LimitTable limits = state.tables().namespaces().limits();
            LimitCodec.write(out.putBoolean(limits.isManaged()), limits.settings());
            state.groupStates().forEach(group -> state.tables().groups().terms().write(out, group.key()));
        }
    }

    private static MembershipState readBody(WireReader in, UUID clusterId, int version, MembershipState.Rules rules) {
        UUID owner = new UUID(in.getLong(), in.getLong());
        if (!owner.equals(clusterId)) {
            throw new CorruptDataException(
                    "the snapshot belongs to cluster " + owner + ", but this node belongs to " + clusterId);
        }
        long recoveryEpoch = in.getLong();
        long joinCounter = in.getLong();
        long viewFloor = in.getLong();
        long appliedIndex = in.getLong();
        ChangeHistory history = new ChangeHistory(in.getLong());
        KvStore store = new KvStore(in.getLong());
        NodeTable nodes = MemberCodec.readNodes(in, version);
        nodes.recordMove(appliedIndex);
        MembershipState state = new MembershipState(
                clusterId, recoveryEpoch, joinCounter, viewFloor, appliedIndex, nodes, history, store, rules);
        state.raiseLevel(FormatLevel.ofSnapshot(version));
        for (int left = in.getSize(Limits.GROUPS); left > 0; left--) {
            state.restore(MemberCodec.readGroup(in, nodes.slots(), version));
        }
        Interner interner = new Interner();
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            history.add(readChange(in, state, version, interner));
        }
        for (int left = in.getSize(RemovalRecords.MAX_RECORDS); left > 0; left--) {
            state.removalRecords().add(readRemoval(in, interner));
        }
        readResults(in, state);
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            String key = in.getString(TEXT_BYTES);
            long entryVersion = in.getLong();
            store.restore(key, new KvEntry(in.getBytes(Limits.VALUE_BYTES), entryVersion));
        }
        if (version >= WITH_LIMITS) {
            state.tables().namespaces().limits().set(new Command.PutLimits(in.getBoolean(), LimitCodec.read(in)));
            state.groupStates().forEach(group -> state.tables().groups().terms().read(in, group.key()));
        }
        return state;
    }

    private static void write(WireWriter out, ViewChange change, MembershipState state) {
        EntryCodec.write(out, change.group());
        out.putLong(change.position())
                .putLong(change.view())
                .putString(change.leader().orElse(""));
        writeMembers(out, change.joined(), change.group(), state);
        out.putSize(change.left().size());
        change.left().forEach(left -> {
            MemberCodec.write(out, left.member(), state.writesEligibility());
            out.putByte(left.reason().ordinal());
        });
        if (state.writesEligibility()) {
            writeMembers(out, change.amended(), change.group(), state);
        }
        if (state.level().snapshotVersion() >= WITH_LIMITS) {
            out.putBoolean(change.details().leadMoved())
                    .putSize(change.details().amendments().size());
            new TreeMap<>(change.details().amendments())
                    .forEach((incarnation, type) -> out.putLong(incarnation).putByte(type.ordinal()));
        }
    }

    /** Writes the members of a change. It omits the spec of a member that is still present with the same one. */
    private static void writeMembers(WireWriter out, List<Member> members, GroupKey group, MembershipState state) {
        out.putSize(members.size());
        members.forEach(member -> {
            boolean living = state.memberByIncarnation(group, member.incarnation())
                    .filter(there -> there.spec().equals(member.spec()))
                    .isPresent();
            out.putBoolean(living);
            if (living) {
                MemberCodec.writeAssignment(out, member, state.writesEligibility());
            } else {
                MemberCodec.write(out, member, state.writesEligibility());
            }
        });
    }

    private static List<Member> readMembers(WireReader in, GroupKey group, MembershipState state, int version) {
        int slots = state.nodeTable().slots();
        List<Member> members = new ArrayList<>();
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            if (in.getBoolean()) {
                MemberCodec.Assignment assigned = MemberCodec.readAssignment(in, slots, version);
                Member living = state.memberByIncarnation(group, assigned.incarnation())
                        .orElseThrow(() ->
                                new CorruptDataException("no member has the incarnation " + assigned.incarnation()));
                members.add(assigned.of(living.spec()));
            } else {
                members.add(MemberCodec.readMember(in, slots, version));
            }
        }
        return List.copyOf(members);
    }

    private static ViewChange readChange(WireReader in, MembershipState state, int version, Interner interner) {
        int slots = state.nodeTable().slots();
        GroupKey group = interner.intern(EntryCodec.readGroup(in));
        long position = in.getLong();
        long view = in.getLong();
        Optional<String> leader =
                Optional.of(interner.intern(in.getString(TEXT_BYTES))).filter(id -> !id.isEmpty());
        List<Member> joined = readMembers(in, group, state, version);
        List<ViewChange.Left> gone = new ArrayList<>();
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            gone.add(new ViewChange.Left(MemberCodec.readMember(in, slots, version), EntryCodec.readReason(in)));
        }
        List<Member> amended = version >= WITH_AMENDMENTS ? readMembers(in, group, state, version) : List.of();
        ViewChange.Details details = version >= WITH_LIMITS ? readDetails(in) : ViewChange.Details.UNKNOWN;
        return new ViewChange(position, group, view, leader, joined, List.copyOf(gone), amended, details);
    }

    private static ViewChange.Details readDetails(WireReader in) {
        boolean leadMoved = in.getBoolean();
        Map<Long, MemberChangeType> amendments = new HashMap<>();
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            amendments.put(in.getLong(), TermTable.readChangeType(in));
        }
        return new ViewChange.Details(leadMoved, Map.copyOf(amendments));
    }

    private static void write(WireWriter out, RemovalRecord removal) {
        EntryCodec.write(out, removal.group());
        out.putString(removal.memberId())
                .putLong(removal.incarnation())
                .putLong(removal.view())
                .putByte(removal.reason().ordinal())
                .putString(removal.monitor())
                .putString(removal.committedBy())
                .putLong(removal.removedAtMillis())
                .putBoolean(removal.instance().isPresent());
        removal.instance()
                .ifPresent(id -> out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
        EntryCodec.write(out, removal.evidence());
    }

    private static RemovalRecord readRemoval(WireReader in, Interner interner) {
        return new RemovalRecord(
                interner.intern(EntryCodec.readGroup(in)),
                in.getString(TEXT_BYTES),
                in.getLong(),
                in.getLong(),
                EntryCodec.readReason(in),
                interner.intern(in.getString(TEXT_BYTES)),
                interner.intern(in.getString(TEXT_BYTES)),
                in.getLong(),
                in.getBoolean() ? Optional.of(new UUID(in.getLong(), in.getLong())) : Optional.empty(),
                EntryCodec.readEvidence(in));
    }

    private static void writeResults(WireWriter out, MembershipState state) {
        out.putSize(state.batchResults().all().size());
        for (Map.Entry<Long, BatchResultCache.Origin> origin :
                state.batchResults().all()) {
            out.putLong(origin.getKey()).putLong(origin.getValue().lowestPending());
            out.putSize(origin.getValue().results().size());
            origin.getValue().results().forEach((sequence, results) -> {
                out.putLong(sequence);
                ResultCodec.write(out, results, EntryCodec.MAX_REQUESTS);
            });
        }
        out.putSize(state.requestResults().all().size());
        state.requestResults().all().forEach(stored -> {
            out.putLong(stored.getKey().high())
                    .putLong(stored.getKey().low())
                    .putLong(stored.getValue().fingerprint());
            ResultCodec.write(out, stored.getValue().result());
        });
    }

    private static void readResults(WireReader in, MembershipState state) {
        for (int left = in.getSize(BatchResultCache.MAX_ORIGINS); left > 0; left--) {
            long origin = in.getLong();
            long lowestPending = in.getLong();
            Map<Long, List<Result>> results = new TreeMap<>();
            for (int more = in.getSize(BatchResultCache.MAX_BATCHES_PER_ORIGIN); more > 0; more--) {
                results.put(in.getLong(), ResultCodec.readBatch(in));
            }
            state.batchResults().restore(origin, lowestPending, results);
        }
        for (int left = in.getSize(RequestResultCache.MAX_WEIGHT); left > 0; left--) {
            CommandRequest.IdempotencyKey key =
                    new CommandRequest.IdempotencyKey(in.getLong(), in.getLong(), in.getLong());
            state.requestResults().put(key, ResultCodec.read(in));
        }
    }

    /** Shares one object among all records with the same name, to save memory. */
    private static final class Interner {
        private final Map<GroupKey, GroupKey> groups = new HashMap<>();
        private final Map<String, String> texts = new HashMap<>();

        GroupKey intern(GroupKey group) {
            return groups.computeIfAbsent(group, first -> first);
        }

        String intern(String text) {
            return texts.computeIfAbsent(text, first -> first);
        }
    }

    /** A stream that ends with the body, so that buffering does not read the checksum after it. */
    private static final class BoundedStream extends InputStream {
        private final InputStream stream;
        private long left;

        BoundedStream(InputStream stream, long length) {
            this.stream = stream;
            this.left = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int count) throws IOException {
            if (left == 0) {
                return -1;
            }
            int read = stream.read(bytes, offset, (int) Math.min(count, left));
            left -= Math.max(0, read);
            return read;
        }
    }
}
