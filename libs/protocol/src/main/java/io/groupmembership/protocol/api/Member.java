package io.groupmembership.protocol.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member in a view.
 *
 * @param fenced whether the member is always fenced before it is removed: true with an agent, false without one
 * @param drained whether it gets no more work, because an operator has drained it; absent in most members, like the
 *     next two
 * @param ready false if its application is not ready for work. Only a standby can lead then
 * @param leadOrder the member with the smallest value leads; the incarnation if absent; 0: it can't lead
 */
public record Member(
        String memberId,
        String address,
        long incarnation,
        String monitor,
        boolean fenced,
        @Nullable Boolean drained,
        @Nullable Boolean ready,
        @Nullable Long leadOrder,
        Map<String, String> metadata) {
    /** A member without restrictions on leading. */
    public Member(
            String memberId,
            String address,
            long incarnation,
            String monitor,
            boolean fenced,
            Map<String, String> metadata) {
        this(memberId, address, incarnation, monitor, fenced, null, null, null, metadata);
    }

    public boolean isDrained() {
        return Boolean.TRUE.equals(drained);
    }

    /** Whether it should get work: it is ready, and not drained. */
    public boolean serves() {
        return !isDrained() && !Boolean.FALSE.equals(ready);
    }
}
