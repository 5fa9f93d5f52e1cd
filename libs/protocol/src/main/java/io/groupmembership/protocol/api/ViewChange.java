package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The difference between a view and the previous one: the data of an event of type {@code view}.
 *
 * @param leader absent if nobody leads
 * @param amended members that were changed, as they are now; absent if there are none
 * @param summary what happened, for people, as in "b crashed; c leads". The wording may change
 */
public record ViewChange(
        String namespace,
        String group,
        long view,
        @Nullable String leader,
        List<Member> joined,
        List<Left> left,
        @Nullable List<Member> amended,
        @Nullable String summary) {

    /** A membership that has ended. The reason is left, crashed, evicted or replaced. */
    public record Left(String memberId, long incarnation, String reason) {}
}
