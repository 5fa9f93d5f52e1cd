package io.groupmembership.membership.format;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.Grant;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The encoding of a log entry: a stamp, which the leader adds in front, and a batch, as its node sent it.
 *
 * <pre>
 * stamp: leader's nodeId, leader's clock time in milliseconds (8 bytes)
 * batch: version 1 (1 byte), origin, sequence, lowest pending (8 bytes each), count, requests
 * request: 0, or 1 and its idempotency key (24 bytes); tag of the command (1 byte), command
 * </pre>
 *
 * Tags are never reused, so that a log stays readable after an upgrade.
 */
public final class EntryCodec {
    /** The maximum number of requests in a batch. Real batches are always smaller. */
    public static final int MAX_REQUESTS = 65_536;

    private static final int VERSION = 1;
    private static final int MAX_AMENDMENTS = 6;
    private static final int TEXT_BYTES = 4_096;
    private static final int FIGURE_BYTES = 4 * Evidence.MAX_TEXT;
    private static final int HASH_KEY_DIGITS = 32;

    // tags of commands
    private static final int JOIN = 1;
    private static final int LEAVE = 2;
    private static final int REMOVE = 3;
    private static final int PUT_POLICY = 4;
    private static final int KV_PUT = 5;
    private static final int KV_DELETE = 6;
    private static final int NODE_UP = 7;
    private static final int NODE_DOWN = 8;
    private static final int RECOVER = 9;
    private static final int TICK = 10;
    private static final int ASSIGN = 11;
    private static final int REVOKE = 12;
    private static final int WITHDRAW = 13;
    private static final int AMEND = 14;
    private static final int RECOVER_WITH_NEW_TOKENS = 15;
    private static final int JOIN_WITH_KEEP = 16;
    private static final int REJOIN = 17;
    private static final int DELETE_GROUP = 18;
    private static final int IF_LEADER = 19;
    private static final int PUT_POLICY_WITH_SEATS = 20;
    private static final int REVOKE_SUSPECTED = 21;
    private static final int PUT_SHARDS = 22;
    private static final int MOVE_SHARDS = 23;
    private static final int REPORT_SHARDS = 24;
    private static final int IF_OWNER = 25;
    private static final int MOVE_SEATS = 26;
    private static final int PUT_LIMITS = 27;
    private static final int DELETE_NAMESPACE = 28;
    private static final int LEAVE_WITH_EVIDENCE = 29;
    private static final int REPORT_SHARDS_WITH_FAILURES = 30;
    private static final int MOVE_LEAD = 31;
    private static final int RAISE_LEVEL = 32;

    // tags of amendments
    private static final int DRAINED = 0;
    private static final int READY = 1;
    private static final int LEADS = 2;
    private static final int DESCRIBED = 3;
    private static final int GIVES_UP = 4;
    private static final int SURVIVES_REJOIN = 5;
    private static final int KEEPS_DRAIN = 6;
    private static final int NUMBERED = 7;

    // tags of conditions
    private static final int ALWAYS = 0;
    private static final int ABSENT = 1;
    private static final int PRESENT = 2;
    private static final int VERSION_IS = 3;
    private static final int VERSION_IS_NOT = 4;

    // One byte, the kind, stores the ordinal of a policy's seats, plus each of these two that applies. That leaves no
    // room for a fourth value of Seats.
    private static final int PREEMPTS = 3;
    private static final int OUTLASTS = 6;
    private static final int MAX_POLICY_KIND = 11;

    private static final GroupPolicy.Seats[] SEATS = GroupPolicy.Seats.values();

    private EntryCodec() {}

    /** Returns the stamp that the leader adds in front of a batch. */
    public static byte[] stamp(String leader, long leaderMillis) {
        return new WireWriter(32)
                .putString(leader, TEXT_BYTES)
                .putLong(leaderMillis)
                .toByteArray();
    }

    /**
     * Encodes a batch as its node sends it.
     *
     * @throws IllegalArgumentException if it exceeds the limits of {@link #decode}: no node could apply it
     */
    public static byte[] encode(Batch batch) {
        WireWriter out = new WireWriter(64 + 112 * batch.requests().size());
        out.putByte(VERSION)
                .putLong(batch.origin())
                .putLong(batch.sequence())
                .putLong(batch.lowestPending())
                .putSize(batch.requests().size(), MAX_REQUESTS);
        for (CommandRequest request : batch.requests()) {
            out.putBoolean(request.idempotencyKey().isPresent());
            request.idempotencyKey()
                    .ifPresent(key -> out.putLong(key.high()).putLong(key.low()).putLong(key.fingerprint()));
            write(out, request.command());
        }
        return out.toByteArray();
    }

    /**
     * Reads a stamped batch.
     *
     * @throws CorruptDataException if the bytes are not a stamped batch
     */
    public static LogEntry decode(byte[] stampAndBatch) {
        WireReader in = new WireReader(stampAndBatch);
        String leader = in.getString(TEXT_BYTES);
        long leaderMillis = in.getLong();
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptDataException(
                    "log entry of version " + version + ", but this node reads " + VERSION + ": a newer node wrote it");
        }
        long origin = in.getLong();
        long sequence = in.getLong();
        long lowestPending = in.getLong();
        int count = in.getSize(MAX_REQUESTS);
        List<CommandRequest> requests = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Optional<IdempotencyKey> key = in.getBoolean()
                    ? Optional.of(new IdempotencyKey(in.getLong(), in.getLong(), in.getLong()))
                    : Optional.empty();
            requests.add(new CommandRequest(key, readCommand(in)));
        }
        if (!in.atEnd()) {
            throw new CorruptDataException("extra bytes after a log entry");
        }
        return new LogEntry(leader, leaderMillis, new Batch(origin, sequence, lowestPending, requests));
    }

    private static void write(WireWriter out, Command command) {
        switch (command) {
            case Command.Join(GroupKey group, List<Command.Joiner> joiners) -> {
                boolean keeps = joiners.stream().anyMatch(Command.Joiner::keep);
                write(out.putByte(keeps ? JOIN_WITH_KEEP : JOIN), group);
                out.putSize(joiners.size(), Limits.BATCH_MEMBERS);
                for (Command.Joiner joiner : joiners) {
                    out.putBytes(joiner.spec().packed());
                    write(out, joiner.replaces());
                    if (keeps) {
                        out.putBoolean(joiner.keep());
                    }
                }
            }
            case Command.Rejoin(GroupKey group, MemberSpec probed) -> {
                write(out.putByte(REJOIN), group);
                out.putBytes(probed.packed());
            }
            case Command.DeleteGroup(GroupKey group) -> write(out.putByte(DELETE_GROUP), group);
            case Command.Leave(GroupKey group, String memberId, OptionalLong incarnation, Evidence evidence) -> {
                boolean hasEvidence = !evidence.equals(Evidence.NONE);
                write(out.putByte(hasEvidence ? LEAVE_WITH_EVIDENCE : LEAVE), group);
                out.putString(memberId, TEXT_BYTES);
                write(out, incarnation);
                if (hasEvidence) {
                    write(out, evidence);
                }
            }
            case Command.Remove(List<Command.Removal> targets) -> {
                out.putByte(REMOVE).putSize(targets.size());
                targets.forEach(target -> write(out, target));
            }
            case Command.PutPolicy(GroupKey group, GroupPolicy policy) -> {
                boolean withSeats = policy.seats() != GroupPolicy.Seats.ONE || policy.preempts() || policy.outlasts();
                write(out.putByte(withSeats ? PUT_POLICY_WITH_SEATS : PUT_POLICY), group);
                write(out, policy, withSeats);
            }
            case Command.RevokeSuspected(List<Command.SuspectedMember> members) -> {
                out.putByte(REVOKE_SUSPECTED).putSize(members.size(), Command.RevokeSuspected.MAX_MEMBERS);
                members.forEach(member -> {
                    write(out, member.group());
                    out.putString(member.memberId(), TEXT_BYTES).putLong(member.incarnation());
                });
            }
            case Command.KvPut(String key, byte[] value, KvCondition condition) -> {
                out.putByte(KV_PUT).putString(key, TEXT_BYTES).putBytes(value, Limits.VALUE_BYTES);
                write(out, condition);
            }
            case Command.KvDelete(String key, KvCondition condition) -> {
                out.putByte(KV_DELETE).putString(key, TEXT_BYTES);
                write(out, condition);
            }
            case Command.IfLeader(GroupKey group, long token, Command.KvWrite write) -> {
                write(out.putByte(IF_LEADER), group);
                write(out.putLong(token), write);
            }
            case Command.PutShards(GroupKey group, int count) -> {
                write(out.putByte(PUT_SHARDS), group);
                out.putSize(count, Limits.SHARDS);
            }
            case Command.MoveShards(GroupKey group, List<Command.ShardMove> moves) -> {
                write(out.putByte(MOVE_SHARDS), group);
                ShardCodec.writeMoves(out, moves);
            }
            case Command.ReportShards report -> {
                write(
                        out.putByte(report.failures().isPresent() ? REPORT_SHARDS_WITH_FAILURES : REPORT_SHARDS),
                        report.group());
                out.putString(report.memberId(), TEXT_BYTES)
                        .putLong(report.incarnation())
                        .putSize(report.capacity(), Limits.SHARDS);
                ShardCodec.writeGrants(out, report.released());
                report.failures().ifPresent(failures -> ShardCodec.writeFailures(out, failures));
            }
            case Command.IfOwner(GroupKey group, Grant grant, Command.KvWrite write) -> {
                write(out.putByte(IF_OWNER), group);
                write(ShardCodec.write(out, grant), write);
            }
            case Command.NodeUp(String nodeId, String address, String udpAddress, String hashKey) -> {
                if (!isHashKey(hashKey.getBytes(StandardCharsets.UTF_8))) {
                    throw new IllegalArgumentException("not a hash key: " + hashKey);
                }
                out.putByte(NODE_UP)
                        .putString(nodeId, TEXT_BYTES)
                        .putString(address, TEXT_BYTES)
                        .putString(udpAddress, TEXT_BYTES)
                        .putString(hashKey);
            }
            case Command.NodeDown(String nodeId, int liveness) ->
                out.putByte(NODE_DOWN).putString(nodeId, TEXT_BYTES).putSize(liveness);
            case Command.Recover(long recoveryEpoch, long provenIncarnation, boolean renewsTokens) ->
                out.putByte(renewsTokens ? RECOVER_WITH_NEW_TOKENS : RECOVER)
                        .putSize(Math.toIntExact(recoveryEpoch), Command.Recover.MAX_EPOCH)
                        .putLong(provenIncarnation);
            case Command.Tick(List<Command.Beat> beats) -> {
                out.putByte(TICK).putSize(beats.size(), NodeRecord.MAX_NODES);
                beats.forEach(beat -> write(out, beat));
            }
            case Command.Assign(List<Command.Assignment> assignments) -> {
                out.putByte(ASSIGN).putSize(assignments.size());
                assignments.forEach(assignment -> {
                    write(out, assignment.group());
                    out.putString(assignment.memberId(), TEXT_BYTES)
                            .putLong(assignment.incarnation())
                            .putSize(assignment.assignmentEpoch())
                            .putString(assignment.to(), TEXT_BYTES)
                            .putBoolean(assignment.heard());
                });
            }
            case Command.MoveSeats(List<Command.SeatMove> moves) -> {
                out.putByte(MOVE_SEATS).putSize(moves.size());
                moves.forEach(move -> {
                    write(out, move.group());
                    out.putString(move.memberId(), TEXT_BYTES)
                            .putLong(move.incarnation())
                            .putSize(move.seat())
                            .putSize(move.epoch())
                            .putString(move.to(), TEXT_BYTES);
                });
            }
            case Command.MoveLead(GroupKey group, long token, String memberId, long incarnation, boolean now) -> {
                write(out.putByte(MOVE_LEAD), group);
                out.putLong(token)
                        .putString(memberId, TEXT_BYTES)
                        .putLong(incarnation)
                        .putBoolean(now);
            }
            case Command.RaiseLevel(FormatLevel level) ->
                out.putByte(RAISE_LEVEL).putByte(level.number());
            case Command.PutLimits(boolean whole, List<NamespaceLimitSetting> settings) ->
                LimitCodec.write(out.putByte(PUT_LIMITS).putBoolean(whole), settings);
            case Command.DeleteNamespace(String namespace, boolean evicts) ->
                out.putByte(DELETE_NAMESPACE).putString(namespace, TEXT_BYTES).putBoolean(evicts);
            case Command.Revoke(GroupKey group, String memberId, OptionalLong incarnation) -> {
                write(out.putByte(REVOKE), group);
                out.putString(memberId, TEXT_BYTES);
                write(out, incarnation);
            }
            case Command.Withdraw(GroupKey group, String memberId, UUID instance) -> {
                write(out.putByte(WITHDRAW), group);
                out.putString(memberId, TEXT_BYTES)
                        .putLong(instance.getMostSignificantBits())
                        .putLong(instance.getLeastSignificantBits());
            }
            case Command.Amend(
                    GroupKey group,
                    String memberId,
                    OptionalLong incarnation,
                    List<Command.Amendment> amendments) -> {
                write(out.putByte(AMEND), group);
                out.putString(memberId, TEXT_BYTES);
                write(out, incarnation);
                out.putSize(amendments.size(), MAX_AMENDMENTS);
                amendments.forEach(amendment -> write(out, amendment));
            }
        }
    }

    private static void write(WireWriter out, Command.Amendment amendment) {
        switch (amendment) {
            case Command.Amendment.Drained(boolean drained) ->
                out.putByte(DRAINED).putBoolean(drained);
            case Command.Amendment.Ready(boolean ready) -> out.putByte(READY).putBoolean(ready);
            case Command.Amendment.Leads(boolean willing) -> out.putByte(LEADS).putBoolean(willing);
            case Command.Amendment.GivesUp(long token) -> out.putByte(GIVES_UP).putLong(token);
            case Command.Amendment.SurvivesRejoin() -> out.putByte(SURVIVES_REJOIN);
            case Command.Amendment.KeepsDrain() -> out.putByte(KEEPS_DRAIN);
            case Command.Amendment.Numbered(long number) ->
                out.putByte(NUMBERED).putLong(number);
            case Command.Amendment.Described(Map<String, String> metadata) -> {
                out.putByte(DESCRIBED).putSize(metadata.size(), Limits.METADATA_BYTES);
                new TreeMap<>(metadata)
                        .forEach((key, value) ->
                                out.putString(key, MemberSpec.MAX_BYTES).putString(value, MemberSpec.MAX_BYTES));
            }
        }
    }

    private static Command.Amendment readAmendment(WireReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case DRAINED -> new Command.Amendment.Drained(in.getBoolean());
            case READY -> new Command.Amendment.Ready(in.getBoolean());
            case LEADS -> new Command.Amendment.Leads(in.getBoolean());
            case DESCRIBED -> new Command.Amendment.Described(MemberSpec.readMetadata(in));
            case GIVES_UP -> new Command.Amendment.GivesUp(in.getLong());
            case SURVIVES_REJOIN -> new Command.Amendment.SurvivesRejoin();
            case KEEPS_DRAIN -> new Command.Amendment.KeepsDrain();
            case NUMBERED -> new Command.Amendment.Numbered(in.getLong());
            default -> throw new CorruptDataException("unknown tag of an amendment: " + tag);
        };
    }

    private static Command readRaiseLevel(WireReader in) {
        int number = in.getByte();
        try {
            return new Command.RaiseLevel(FormatLevel.ofNumber(number));
        } catch (IllegalArgumentException e) {
            throw new CorruptDataException("a raise to format level " + number + ": a newer node wrote it", e);
        }
    }

    private static Command readCommand(WireReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case JOIN, JOIN_WITH_KEEP -> {
                GroupKey group = readGroup(in);
                int count = in.getSize(Limits.BATCH_MEMBERS);
                List<Command.Joiner> joiners = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    joiners.add(new Command.Joiner(
                            MemberSpec.ofPacked(in.getBytes(MemberSpec.MAX_BYTES)),
                            readOptionalLong(in),
                            tag == JOIN_WITH_KEEP && in.getBoolean()));
                }
                yield new Command.Join(group, joiners);
            }
            case LEAVE, LEAVE_WITH_EVIDENCE ->
                new Command.Leave(
                        readGroup(in),
                        in.getString(TEXT_BYTES),
                        readOptionalLong(in),
                        tag == LEAVE ? Evidence.NONE : readEvidence(in));
            case REMOVE -> new Command.Remove(in.getList(Integer.MAX_VALUE, () -> readRemoval(in)));
            case PUT_POLICY, PUT_POLICY_WITH_SEATS ->
                new Command.PutPolicy(readGroup(in), readPolicy(in, tag == PUT_POLICY_WITH_SEATS));
            case KV_PUT, KV_DELETE -> readKvWrite(in, tag);
            case NODE_UP ->
                new Command.NodeUp(
                        in.getString(TEXT_BYTES), in.getString(TEXT_BYTES), in.getString(TEXT_BYTES), readHashKey(in));
            case NODE_DOWN -> new Command.NodeDown(in.getString(TEXT_BYTES), in.getSize(Integer.MAX_VALUE));
            case RECOVER, RECOVER_WITH_NEW_TOKENS ->
                new Command.Recover(
                        in.getSize(Command.Recover.MAX_EPOCH), in.getLong(), tag == RECOVER_WITH_NEW_TOKENS);
            case TICK -> new Command.Tick(in.getList(NodeRecord.MAX_NODES, () -> readBeat(in)));
            case ASSIGN ->
                new Command.Assign(in.getList(
                        Integer.MAX_VALUE,
                        () -> new Command.Assignment(
                                readGroup(in),
                                in.getString(TEXT_BYTES),
                                in.getLong(),
                                in.getSize(Integer.MAX_VALUE),
                                in.getString(TEXT_BYTES),
                                in.getBoolean())));
            case REVOKE -> new Command.Revoke(readGroup(in), in.getString(TEXT_BYTES), readOptionalLong(in));
            case WITHDRAW ->
                new Command.Withdraw(readGroup(in), in.getString(TEXT_BYTES), new UUID(in.getLong(), in.getLong()));
            case AMEND ->
                new Command.Amend(
                        readGroup(in),
                        in.getString(TEXT_BYTES),
                        readOptionalLong(in),
                        in.getList(MAX_AMENDMENTS, () -> readAmendment(in)));
            case REJOIN -> new Command.Rejoin(readGroup(in), MemberSpec.ofPacked(in.getBytes(MemberSpec.MAX_BYTES)));
            case DELETE_GROUP -> new Command.DeleteGroup(readGroup(in));
            case IF_LEADER -> new Command.IfLeader(readGroup(in), in.getLong(), readKvWrite(in, in.getByte()));
            case REVOKE_SUSPECTED ->
                new Command.RevokeSuspected(in.getList(
                        Command.RevokeSuspected.MAX_MEMBERS,
                        () -> new Command.SuspectedMember(readGroup(in), in.getString(TEXT_BYTES), in.getLong())));
            case PUT_SHARDS -> new Command.PutShards(readGroup(in), in.getSize(Limits.SHARDS));
            case MOVE_SHARDS -> new Command.MoveShards(readGroup(in), ShardCodec.readMoves(in));
            case REPORT_SHARDS -> readReport(in, false);
            case REPORT_SHARDS_WITH_FAILURES -> readReport(in, true);
            case IF_OWNER ->
                new Command.IfOwner(readGroup(in), ShardCodec.readGrant(in), readKvWrite(in, in.getByte()));
            case MOVE_SEATS -> readSeatMoves(in);
            case PUT_LIMITS -> new Command.PutLimits(in.getBoolean(), LimitCodec.read(in));
            case RAISE_LEVEL -> readRaiseLevel(in);
            case DELETE_NAMESPACE -> new Command.DeleteNamespace(in.getString(TEXT_BYTES), in.getBoolean());
            case MOVE_LEAD ->
                new Command.MoveLead(
                        readGroup(in), in.getLong(), in.getString(TEXT_BYTES), in.getLong(), in.getBoolean());
            default -> throw new CorruptDataException("unknown tag of a command: " + tag);
        };
    }

    private static Command readReport(WireReader in, boolean withFailures) {
        return new Command.ReportShards(
                readGroup(in),
                in.getString(TEXT_BYTES),
                in.getLong(),
                in.getSize(Limits.SHARDS),
                ShardCodec.readGrants(in),
                withFailures ? Optional.of(ShardCodec.readFailures(in)) : Optional.empty());
    }

    private static Command readSeatMoves(WireReader in) {
        return new Command.MoveSeats(in.getList(
                Integer.MAX_VALUE,
                () -> new Command.SeatMove(
                        readGroup(in),
                        in.getString(TEXT_BYTES),
                        in.getLong(),
                        in.getSize(Integer.MAX_VALUE),
                        in.getSize(Integer.MAX_VALUE),
                        in.getString(TEXT_BYTES))));
    }

    private static Command.KvWrite readKvWrite(WireReader in, int tag) {
        return switch (tag) {
            case KV_PUT ->
                new Command.KvPut(in.getString(TEXT_BYTES), in.getBytes(Limits.VALUE_BYTES), readCondition(in));
            case KV_DELETE -> new Command.KvDelete(in.getString(TEXT_BYTES), readCondition(in));
            default -> throw new CorruptDataException("unknown tag of a write: " + tag);
        };
    }

    public static void write(WireWriter out, Command.Beat beat) {
        out.putString(beat.nodeId(), TEXT_BYTES)
                .putLong(beat.bootId())
                .putLong(beat.nonce())
                .putLong(beat.appliedIndex());
    }

    static Command.Beat readBeat(WireReader in) {
        return new Command.Beat(in.getString(TEXT_BYTES), in.getLong(), in.getLong(), in.getLong());
    }

    static Command.Removal readRemoval(WireReader in) {
        return new Command.Removal(
                readGroup(in),
                in.getString(TEXT_BYTES),
                in.getLong(),
                in.getSize(Integer.MAX_VALUE),
                readReason(in),
                readEvidence(in));
    }

    public static void write(WireWriter out, Command.Removal target) {
        write(out, target.group());
        out.putString(target.memberId(), TEXT_BYTES)
                .putLong(target.incarnation())
                .putSize(target.assignmentEpoch())
                .putByte(target.reason().ordinal());
        write(out, target.evidence());
    }

    public static void write(WireWriter out, GroupKey group) {
        out.putString(group.namespace(), TEXT_BYTES).putString(group.name(), TEXT_BYTES);
    }

    public static GroupKey readGroup(WireReader in) {
        return new GroupKey(in.getString(TEXT_BYTES), in.getString(TEXT_BYTES));
    }

    public static void write(WireWriter out, GroupPolicy policy, boolean withSeats) {
        if (!isInterval(policy.intervalMillis())) {
            throw new IllegalArgumentException("invalid interval: " + policy.intervalMillis() + " ms");
        }
        out.putLong(policy.intervalMillis())
                .putSize(policy.misses(), GroupPolicy.MAX_MISSES)
                .putSize(policy.maxMembers(), Limits.MAX_MEMBERS);
        if (withSeats) {
            out.putByte(
                    policy.seats().ordinal() + (policy.preempts() ? PREEMPTS : 0) + (policy.outlasts() ? OUTLASTS : 0));
        }
        if (policy.outlasts()) {
            out.putSize((int) policy.outlastMillis(), (int) GroupPolicy.MAX_OUTLAST_MILLIS);
        }
    }

    public static GroupPolicy readPolicy(WireReader in, boolean withSeats) {
        long intervalMillis = in.getLong();
        if (!isInterval(intervalMillis)) {
            throw new CorruptDataException("invalid interval: " + intervalMillis + " ms");
        }
        int misses = in.getSize(GroupPolicy.MAX_MISSES);
        int maxMembers = in.getSize(Limits.MAX_MEMBERS);
        int kind = withSeats ? in.getSize(MAX_POLICY_KIND) : 0;
        int outlastMillis = kind >= OUTLASTS ? in.getSize((int) GroupPolicy.MAX_OUTLAST_MILLIS) : 0;
        return new GroupPolicy(
                intervalMillis, misses, maxMembers, SEATS[kind % PREEMPTS], kind % OUTLASTS >= PREEMPTS, outlastMillis);
    }

    private static boolean isInterval(long millis) {
        return millis >= 0 && millis <= GroupPolicy.MAX_INTERVAL_MILLIS;
    }

    public static void write(WireWriter out, Evidence evidence) {
        out.putLong(evidence.lastAckMillisAgo()).putSize(evidence.probes().size());
        evidence.probes()
                .forEach(probe ->
                        out.putString(probe.by()).putString(probe.path()).putString(probe.result()));
        out.putSize(evidence.monitorHealth().size());
        evidence.monitorHealth().forEach((name, figure) -> out.putString(name).putLong(figure));
    }

    public static Evidence readEvidence(WireReader in) {
        long lastAckMillisAgo = in.getLong();
        int probeCount = in.getSize(Evidence.MAX_PROBES);
        List<Evidence.Probe> probes = new ArrayList<>(probeCount);
        for (int left = probeCount; left > 0; left--) {
            probes.add(new Evidence.Probe(
                    in.getString(FIGURE_BYTES), in.getString(FIGURE_BYTES), in.getString(FIGURE_BYTES)));
        }
        TreeMap<String, Long> health = new TreeMap<>();
        for (int left = in.getSize(Evidence.MAX_FIGURES); left > 0; left--) {
            health.put(in.getString(FIGURE_BYTES), in.getLong());
        }
        Evidence evidence = new Evidence(lastAckMillisAgo, probes, health);
        return evidence.equals(Evidence.NONE) ? Evidence.NONE : evidence;
    }

    public static LeaveReason readReason(WireReader in) {
        return LeaveReason.values()[in.getSize(LeaveReason.values().length - 1)];
    }

    public static String readHashKey(WireReader in) {
        byte[] hashKey = in.getBytes(HASH_KEY_DIGITS);
        if (!isHashKey(hashKey)) {
            throw new CorruptDataException("a hash key must have " + HASH_KEY_DIGITS + " hexadecimal digits");
        }
        return new String(hashKey, StandardCharsets.US_ASCII);
    }

    private static boolean isHashKey(byte[] text) {
        for (byte digit : text) {
            if (Character.digit(digit, 16) < 0) {
                return false;
            }
        }
        return text.length == HASH_KEY_DIGITS;
    }

    private static void write(WireWriter out, OptionalLong number) {
        out.putBoolean(number.isPresent());
        number.ifPresent(out::putLong);
    }

    private static OptionalLong readOptionalLong(WireReader in) {
        return in.getBoolean() ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
    }

    private static void write(WireWriter out, KvCondition condition) {
        switch (condition) {
            case KvCondition.Always() -> out.putByte(ALWAYS);
            case KvCondition.Absent() -> out.putByte(ABSENT);
            case KvCondition.Present() -> out.putByte(PRESENT);
            case KvCondition.VersionIs(long version) -> out.putByte(VERSION_IS).putLong(version);
            case KvCondition.VersionIsNot(long version) ->
                out.putByte(VERSION_IS_NOT).putLong(version);
        }
    }

    private static KvCondition readCondition(WireReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case ALWAYS -> new KvCondition.Always();
            case ABSENT -> new KvCondition.Absent();
            case PRESENT -> new KvCondition.Present();
            case VERSION_IS -> new KvCondition.VersionIs(in.getLong());
            case VERSION_IS_NOT -> new KvCondition.VersionIsNot(in.getLong());
            default -> throw new CorruptDataException("unknown tag of a condition: " + tag);
        };
    }
}
