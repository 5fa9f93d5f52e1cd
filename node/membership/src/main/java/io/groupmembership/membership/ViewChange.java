package io.groupmembership.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The difference between a view and the previous one: first remove the members that left, then append those that
 * joined. No member is in both lists, but if a member was replaced, its id is.
 *
 * @param position the position of its log entry: the index, with the recovery epoch in the bits above; several changes
 *     may share one
 * @param view the number of the new view
 * @param leader the memberId of the new view's leader
 * @param amended members that stay, with a changed description or order
 */
public record ViewChange(
        long position,
        GroupKey group,
        long view,
        Optional<String> leader,
        List<Member> joined,
        List<Left> left,
        List<Member> amended,
        Details details) {
    private static final long CHANGE_BYTES = 256;
    private static final long MEMBER_BYTES = 64;
    private static final long DETAILS_BYTES = 48;

    /**
     * Facts about the change that otherwise only a comparison with the previous view would show.
     *
     * @param leadMoved whether the leader or its token may have changed
     * @param amendments what happened to the amended members, by incarnation
     */
    public record Details(boolean leadMoved, Map<Long, MemberChangeType> amendments) {
        /** The value below format level 8, whose snapshots can't store details. */
        public static final Details UNKNOWN = new Details(true, Map.of());
    }

    /** A membership that has ended. */
    public record Left(Member member, LeaveReason reason) {}

    /** Returns the approximate memory for this change, in bytes. */
    public long weightBytes() {
        long bytes = CHANGE_BYTES + (joined.size() + left.size() + amended.size()) * MEMBER_BYTES;
        bytes += details.amendments().size() * DETAILS_BYTES;
        for (Member member : joined) {
            bytes += member.spec().packedBytes();
        }
        for (Member member : amended) {
            bytes += member.spec().packedBytes();
        }
        for (Left gone : left) {
            bytes += gone.member().spec().packedBytes();
        }
        return bytes;
    }
}
