package io.groupmembership.operator.group.follow;

import io.groupmembership.operator.group.follow.MirroredMember.LeadStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The members of one view in join order, packed. Incarnations increase with each join, so a binary search finds a
 * member by its incarnation. A member that leaves makes a gap; when half of the table is gaps, it is packed again.
 *
 * <p>Stores each member's id, incarnation, pod UID and application run in columns. With ids of 20 characters this takes
 * 79 bytes a pod, or 70 for another member, with its address. A million members fit into a heap of 150 MB while they
 * are read.
 */
final class PackedMemberList {
    private static final int FIRST_CAPACITY = 4;
    private static final int FEW_GAPS = 16;

    private static final byte[] GAP = {};
    private static final char SEPARATOR = ' ';

    private long[] incarnations = {};
    /** Each id, and the address behind it if the member has one. */
    private byte[][] ids = {};

    /**
     * The pod UIDs, as two longs for each slot. Both are 0 for a member without a pod, and the array is empty if no
     * member has a pod.
     */
    private long[] uids = {};

    /** The fingerprint of the run in each slot. The array is empty if no member has a run. */
    private long[] runs = {};

    /** The lead status of the few members that have one, by incarnation. */
    private final Map<Long, LeadStatus> leadStatuses = new HashMap<>();

    private int begin;
    private int end;
    private int size;

    int size() {
        return size;
    }

    /** Appends a member; false if its incarnation is not greater than that of the previous one. */
    boolean add(MirroredMember member) {
        if (member.incarnation() <= lastIncarnation()) {
            return false;
        }
        if (end == incarnations.length) {
            resize(Math.max(FIRST_CAPACITY, end + (end >> 1)));
        }
        incarnations[end] = member.incarnation();
        String address = member.address().isEmpty() ? "" : SEPARATOR + member.address();
        ids[end] = (member.memberId() + address).getBytes(StandardCharsets.US_ASCII);
        UUID uid = member.podUid().orElse(null);
        if (uid != null) {
            if (uids.length == 0) {
                uids = new long[2 * incarnations.length];
            }
            uids[2 * end] = uid.getMostSignificantBits();
            uids[2 * end + 1] = uid.getLeastSignificantBits();
        }
        if (member.run() != 0) {
            if (runs.length == 0) {
                runs = new long[incarnations.length];
            }
            runs[end] = member.run();
        }
        amend(member);
        end++;
        size++;
        return true;
    }

    /** Updates a member. */
    void amend(MirroredMember member) {
        LeadStatus leadStatus = member.leadStatus();
        if (leadStatus == null) {
            leadStatuses.remove(member.incarnation());
        } else {
            leadStatuses.put(member.incarnation(), leadStatus);
        }
    }

    boolean contains(long incarnation) {
        return slot(incarnation) >= 0;
    }

    /** The incarnation in the last slot, even if its member has left; -1 if there are no slots. */
    long lastIncarnation() {
        return end == 0 ? -1 : incarnations[end - 1];
    }

    private int slot(long incarnation) {
        int slot = Arrays.binarySearch(incarnations, begin, end, incarnation);
        return slot < 0 || isGap(slot) ? -1 : slot;
    }

    /** Removes a member; false if it is not in the table. */
    boolean remove(long incarnation) {
        int slot = slot(incarnation);
        if (slot < 0) {
            return false;
        }
        ids[slot] = GAP;
        leadStatuses.remove(incarnation);
        size--;
        while (begin < end && isGap(begin)) {
            begin++;
        }
        if (end - size > Math.max(FEW_GAPS, size)) {
            pack();
        }
        return true;
    }

    /** The member with the lowest lead order. No order is lower than its member's incarnation. */
    Optional<MirroredMember> leader() {
        MirroredMember leader = null;
        for (int slot = begin; slot < end && (leader == null || leader.leadOrder() > incarnations[slot]); slot++) {
            MirroredMember member = isGap(slot) ? null : member(slot);
            if (member != null
                    && member.leadOrder() != 0
                    && (leader == null || member.leadOrder() < leader.leadOrder())) {
                leader = member;
            }
        }
        return Optional.ofNullable(leader);
    }

    /** The ids of the first members, limited to this number. */
    List<String> firstIds(int max) {
        List<String> first = new ArrayList<>(Math.min(max, size));
        for (int slot = begin; slot < end && first.size() < max; slot++) {
            if (!isGap(slot)) {
                first.add(member(slot).memberId());
            }
        }
        return List.copyOf(first);
    }

    void forEach(Consumer<MirroredMember> visitor) {
        for (int slot = begin; slot < end; slot++) {
            if (!isGap(slot)) {
                visitor.accept(member(slot));
            }
        }
    }

    /** Frees the unused capacity. */
    void trim() {
        pack();
    }

    private boolean isGap(int slot) {
        return ids[slot].length == 0;
    }

    private MirroredMember member(int slot) {
        String text = new String(ids[slot], StandardCharsets.US_ASCII);
        int separator = text.indexOf(SEPARATOR);
        return new MirroredMember(
                separator < 0 ? text : text.substring(0, separator),
                incarnations[slot],
                uid(slot),
                runs.length == 0 ? 0 : runs[slot],
                separator < 0 ? "" : text.substring(separator + 1),
                leadStatuses.get(incarnations[slot]));
    }

    private Optional<UUID> uid(int slot) {
        if (uids.length == 0 || (uids[2 * slot] == 0 && uids[2 * slot + 1] == 0)) {
            return Optional.empty();
        }
        return Optional.of(new UUID(uids[2 * slot], uids[2 * slot + 1]));
    }

    private void pack() {
        int to = 0;
        for (int slot = begin; slot < end; slot++) {
            if (!isGap(slot)) {
                incarnations[to] = incarnations[slot];
                ids[to] = ids[slot];
                if (uids.length > 0) {
                    uids[2 * to] = uids[2 * slot];
                    uids[2 * to + 1] = uids[2 * slot + 1];
                }
                if (runs.length > 0) {
                    runs[to] = runs[slot];
                }
                to++;
            }
        }
        begin = 0;
        end = to;
        resize(to);
    }

    private void resize(int capacity) {
        incarnations = Arrays.copyOf(incarnations, capacity);
        ids = Arrays.copyOf(ids, capacity);
        if (uids.length > 0) {
            uids = Arrays.copyOf(uids, 2 * capacity);
        }
        if (runs.length > 0) {
            runs = Arrays.copyOf(runs, capacity);
        }
    }
}
