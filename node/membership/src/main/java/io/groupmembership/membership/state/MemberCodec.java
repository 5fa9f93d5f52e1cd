package io.groupmembership.membership.state;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The encoding of nodes, and of groups with their members, in a {@link SnapshotCodec}. */
final class MemberCodec {
    private static final int TEXT_BYTES = 4_096;
    private static final int ANY_COUNT = Integer.MAX_VALUE;

    private MemberCodec() {}

    static void writeNodes(WireWriter out, NodeTable nodes) {
        out.putSize(nodes.slots());
        nodes.all()
                .forEach(node -> out.putString(node.nodeId())
                        .putString(node.address())
                        .putString(node.udpAddress())
                        .putString(node.hashKey())
                        .putBoolean(node.live())
                        .putSize(node.liveness())
                        .putLong(node.bootId())
                        .putLong(node.downIndex()));
    }

    static NodeTable readNodes(WireReader in, int version) {
        NodeTable nodes = new NodeTable();
        int count = in.getSize(NodeRecord.MAX_NODES);
        for (int slot = 0; slot < count; slot++) {
            nodes.put(new NodeRecord(
                    slot,
                    in.getString(TEXT_BYTES),
                    in.getString(TEXT_BYTES),
                    in.getString(TEXT_BYTES),
                    EntryCodec.readHashKey(in),
                    in.getBoolean(),
                    in.getSize(ANY_COUNT),
                    0,
                    version >= SnapshotCodec.WITH_LEASES ? in.getLong() : 0,
                    version >= SnapshotCodec.WITH_LEASES ? in.getLong() : -1));
        }
        return nodes;
    }

    static void writeGroups(WireWriter out, MembershipState state) {
        boolean withSeats = state.level().includes(FormatLevel.LEVEL_6);
        out.putSize(state.groupCount());
        for (GroupState group : state.groupStates()) {
            EntryCodec.write(out, group.key());
            out.putLong(group.view()).putLong(group.changedAtMillis()).putLong(group.changedAtIndex());
            out.putBoolean(group.ownPolicy().isPresent());
            group.ownPolicy().ifPresent(policy -> EntryCodec.write(out, policy, withSeats));
            out.putSize(group.members().size());
            group.members().forEach(member -> {
                writeCurrentMember(out, member, state.writesEligibility());
                if (withSeats) {
                    out.putBoolean(member.hasSeats());
                    member.seats().forEach(seat -> out.putSize(seat.slot() + 1).putSize(seat.epoch()));
                }
            });
            if (state.level().includes(FormatLevel.LEVEL_7)) {
                out.putBoolean(group.shards() != null);
                Optional.ofNullable(group.shards())
                        .ifPresent(shards -> shards.write(out, state.level().includes(FormatLevel.LEVEL_8)));
            }
            if (state.level().includes(FormatLevel.LEVEL_10)) {
                out.putBoolean(group.leadNeedsLease())
                        .putSize(group.lastReports().size());
                group.lastReports()
                        .forEach((incarnation, number) ->
                                out.putLong(incarnation).putLong(number));
            }
        }
    }

    static GroupState readGroup(WireReader in, int slots, int version) {
        GroupState group = new GroupState(EntryCodec.readGroup(in), in.getLong(), in.getLong(), in.getLong());
        boolean withSeats = version >= SnapshotCodec.WITH_SEATS;
        group.setOwnPolicy(in.getBoolean() ? Optional.of(EntryCodec.readPolicy(in, withSeats)) : Optional.empty());
        for (int left = in.getSize(ANY_COUNT); left > 0; left--) {
            Member member = readMember(in, slots, version);
            member = version >= SnapshotCodec.WITH_LEASES
                    ? readLease(in, member)
                    : member.withLeaseOf(group.policy().leaseMillis());
            group.members().add(withSeats && in.getBoolean() ? member.withSeats(readSeats(in, slots)) : member);
        }
        if (version >= SnapshotCodec.WITH_SHARDS && in.getBoolean()) {
            group.setShards(ShardState.read(in, version >= SnapshotCodec.WITH_LIMITS));
        }
        if (version >= SnapshotCodec.WITH_LEASED_LEAD) {
            group.setLeadNeedsLease(in.getBoolean());
            for (int left = in.getSize(group.members().size()); left > 0; left--) {
                group.lastReports().put(in.getLong(), in.getLong());
            }
        }
        return group;
    }

    private static List<Member.Seat> readSeats(WireReader in, int slots) {
        return Member.THREE_SEATS.stream()
                .map(_ -> new Member.Seat(in.getSize(slots) - 1, in.getSize(ANY_COUNT)))
                .toList();
    }

    static void write(WireWriter out, Member member, boolean withEligibility) {
        writeAssignment(out, member, withEligibility);
        out.putBytes(member.spec().packed());
    }

    private static void writeCurrentMember(WireWriter out, Member member, boolean withEligibility) {
        write(out, member, withEligibility);
        out.putSize(member.longestLeaseMillis()).putSize(member.unheardMoves());
        Revocation revocation = member.revocation();
        out.putBoolean(revocation != null);
        if (revocation != null) {
            out.putByte(revocation.reason().ordinal());
            out.putBoolean(revocation.successor().isPresent());
            revocation.successor().ifPresent(successor -> out.putBytes(successor.packed()));
        }
    }

    private static Member readLease(WireReader in, Member member) {
        int longestLeaseMillis = in.getSize(ANY_COUNT);
        int unheardMoves = in.getSize(ANY_COUNT);
        Revocation revocation = in.getBoolean()
                ? new Revocation(
                        EntryCodec.readReason(in),
                        in.getBoolean()
                                ? Optional.of(MemberSpec.ofPacked(in.getBytes(MemberSpec.MAX_BYTES)))
                                : Optional.empty())
                : null;
        return new Member(
                member.spec(),
                member.incarnation(),
                member.assignmentEpoch(),
                member.monitorSlot(),
                longestLeaseMillis,
                unheardMoves,
                revocation,
                member.leading(),
                List.of());
    }

    /** Writes the fields of an {@link Assignment}. The slot is written plus one, so that 0 stands for no node. */
    static void writeAssignment(WireWriter out, Member member, boolean withEligibility) {
        out.putLong(member.incarnation()).putSize(member.assignmentEpoch()).putSize(member.monitorSlot() + 1);
        if (withEligibility) {
            out.putBoolean(member.leading() != null);
            if (member.leading() != null) {
                ResultCodec.writeEligibility(out, member.leading());
            }
        }
    }

    /** The fields of a member other than its spec. */
    record Assignment(
            long incarnation,
            int assignmentEpoch,
            int slot,
            @Nullable LeadEligibility eligibility) {
        Member of(MemberSpec spec) {
            return new Member(spec, incarnation, assignmentEpoch, slot, eligibility);
        }
    }

    static Assignment readAssignment(WireReader in, int slots, int version) {
        return new Assignment(
                in.getLong(),
                in.getSize(ANY_COUNT),
                in.getSize(slots) - 1,
                version >= SnapshotCodec.WITH_AMENDMENTS && in.getBoolean() ? ResultCodec.readEligibility(in) : null);
    }

    static Member readMember(WireReader in, int slots, int version) {
        return readAssignment(in, slots, version).of(MemberSpec.ofPacked(in.getBytes(MemberSpec.MAX_BYTES)));
    }
}
