package io.groupmembership.operator.group.follow;

/**
 * A membership that has ended.
 *
 * @param reason left, crashed, evicted or replaced
 */
public record Departure(String memberId, long incarnation, String reason) {
    public boolean hasCrashed() {
        return reason.equals("crashed");
    }
}
