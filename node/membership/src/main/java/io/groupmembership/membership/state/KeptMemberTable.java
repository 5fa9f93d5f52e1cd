package io.groupmembership.membership.state;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.membership.state.KeptMembers.KeptMember;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The entries of kept members in the key-value store, under keys that no client can use.
 *
 * <p>From {@code FormatLevel.LEVEL_4} on, an entry follows its member: it gets the member's changes when the member is
 * removed, and it is deleted when the member leaves or another takes its name. Below that level only commands of the
 * store change it, because older nodes must arrive at the same state.
 *
 * <pre>
 * the packed MemberSpec; or, from that level on: 255, flags (1 drained, 2 not ready), the packed MemberSpec
 * </pre>
 */
final class KeptMemberTable {
    /** The prefix of these keys. No namespace can begin with it. */
    static final String PREFIX = "_kept/";

    /** Marks a value that has flags. No packed spec begins with this byte. */
    private static final byte HELD_BACK = (byte) 255;

    private static final int DRAINED = 1;
    private static final int UNREADY = 2;

    private final KvStore store;
    private boolean tracking;

    KeptMemberTable(KvStore store) {
        this.store = store;
    }

    static String key(GroupKey group, String memberId) {
        return prefix(group.namespace()) + group.name() + "/" + memberId;
    }

    static String prefix(String namespace) {
        return PREFIX + namespace + "/";
    }

    /** Makes joins and removals update the entries from now on. */
    void enableTracking() {
        tracking = true;
    }

    boolean isTracking() {
        return tracking;
    }

    Optional<KeptMember> find(GroupKey group, String memberId) {
        String key = key(group, memberId);
        return store.get(key).map(entry -> decode(key, entry));
    }

    /** Returns the entry with this name, if it has the same addresses too. */
    Optional<KeptMember> find(GroupKey group, MemberSpec spec) {
        return find(group, spec.memberId()).filter(kept -> kept.spec().equalsIgnoringMetadata(spec));
    }

    List<KeptMember> list(String after, int max) {
        return listBelow(PREFIX, after, max);
    }

    List<KeptMember> of(GroupKey group) {
        return listBelow(key(group, ""), "", Integer.MAX_VALUE);
    }

    private List<KeptMember> listBelow(String prefix, String after, int max) {
        return store.list(prefix, after, max).stream()
                .map(entry -> decode(entry.getKey(), entry.getValue()))
                .toList();
    }

    boolean has(GroupKey group, MemberSpec spec) {
        return find(group, spec).filter(kept -> kept.spec().equals(spec)).isPresent();
    }

    /**
     * Returns the refusal if there is no room to keep the member. A member that is kept already needs no room in the
     * store, but its namespace's limit applies if it grows.
     */
    Optional<Result> refusalIfFull(GroupKey group, MemberSpec spec) {
        return store.refusalIfFull(key(group, spec.memberId()), spec.packed())
                .filter(lack -> find(group, spec).isEmpty() || !lack.equals(KvStore.FULL));
    }

    /**
     * Stores a member's entry.
     *
     * @param created whether the membership is new; its entry then gets a new version, so that a late deletion of the
     *     old one fails
     */
    void keep(GroupKey group, MemberSpec spec, boolean created) {
        if (created || !has(group, spec)) {
            store.write(key(group, spec.memberId()), spec.packed());
        }
    }

    void forget(GroupKey group, String memberId) {
        store.remove(key(group, memberId));
    }

    void onJoined(GroupKey group, MemberSpec spec) {
        if (tracking && find(group, spec).isEmpty()) {
            forget(group, spec.memberId());
        }
    }

    void onRemoved(GroupKey group, Member member, LeaveReason reason, Evidence evidence) {
        if (!tracking) {
            return;
        }
        if (KeptMembers.rejoinsAfter(reason, evidence)) {
            saveChanges(group, member);
        } else {
            forget(group, member.memberId());
        }
    }

    /**
     * Stores the changes of a member that is being removed, if it is kept. A removal can't be refused, so the entry may
     * grow beyond the store's limit; that of a member's size still holds.
     */
    void saveChanges(GroupKey group, Member member) {
        if (find(group, member.spec()).isEmpty()) {
            forget(group, member.memberId());
            return;
        }
        byte[] value = member.spec().packed();
        if (tracking && member.isHeldBack()) {
            LeadEligibility eligibility = member.eligibility();
            byte[] spec = value;
            value = new byte[2 + spec.length];
            value[0] = HELD_BACK;
            value[1] = (byte) ((eligibility.drained() ? DRAINED : 0) | (eligibility.unready() ? UNREADY : 0));
            System.arraycopy(spec, 0, value, 2, spec.length);
        }
        store.write(key(group, member.memberId()), value);
    }

    private static KeptMember decode(String key, KvEntry entry) {
        String[] names = key.split("/", -1);
        byte[] value = entry.value();
        boolean heldBack = value[0] == HELD_BACK;
        return new KeptMember(
                key,
                entry.version(),
                new GroupKey(names[1], names[2]),
                MemberSpec.ofPacked(heldBack ? Arrays.copyOfRange(value, 2, value.length) : value),
                heldBack
                        ? Optional.of(new LeadEligibility(
                                (value[1] & DRAINED) != 0, (value[1] & UNREADY) != 0, LeadEligibility.NEVER))
                        : Optional.empty());
    }
}
