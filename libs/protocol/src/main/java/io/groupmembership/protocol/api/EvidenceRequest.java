package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Certain knowledge of a third party that members of one group have ended. They are all removed in one view.
 *
 * @param by who reports it, as shown in the record of the removal
 * @param members at most 1,000
 * @param byPerson true if a person says so. The request is then refused unless all of them are missing heartbeats
 */
public record EvidenceRequest(
        @Nullable String by,
        @Nullable List<@Nullable Ended> members,
        @Nullable Boolean byPerson) {

    /**
     * A member whose process has ended, as its kubelet reported.
     *
     * @param incarnation the one whose process has ended; any other under this memberId stays
     * @param failed true if it crashed (reason crashed), false if it ended normally (reason left)
     * @param detail what was reported, at most 64 characters
     */
    public record Ended(
            @Nullable String memberId,
            @Nullable Long incarnation,
            @Nullable Boolean failed,
            @Nullable String detail) {}
}
