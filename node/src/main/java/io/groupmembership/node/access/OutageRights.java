package io.groupmembership.node.access;

import io.groupmembership.protocol.api.AmendRequest;
import java.util.List;

/**
 * What a member may do with its heartbeat key alone, while the authority is unreachable: read its own group, and give up
 * its own lead and shards. A handover needs no more, and none of it takes anything from another member.
 */
public final class OutageRights {
    private OutageRights() {}

    /**
     * Whether the operation is one of these, in the group of the path. The body of a change still has to be checked.
     *
     * @param incarnations the values of the query parameter
     */
    public static boolean allows(
            Operations.Match match,
            ResourceAttributes wanted,
            List<String> incarnations,
            String memberId,
            long incarnation) {
        return switch (wanted.resource()) {
            case "groups", "policies" -> !wanted.isWrite() && match.parameters().containsKey("group");
            case "members" ->
                wanted.verb().equals("update")
                        && memberId.equals(match.parameters().get("memberId"))
                        && incarnations.equals(List.of(Long.toString(incarnation)));
            default -> false;
        };
    }

    /** Whether a change only takes work away. The lead must name its token, or a repetition could end a later term. */
    public static boolean onlyGivesUp(AmendRequest change) {
        return change.metadata() == null
                && change.keep() == null
                && change.failedToken() == null
                && !Boolean.FALSE.equals(change.drained())
                && !Boolean.TRUE.equals(change.ready())
                && (change.lead() == null || (!change.lead() && change.token() != null));
    }
}
