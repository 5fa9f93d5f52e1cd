package io.groupmembership.node.access;

import io.groupmembership.protocol.api.AmendRequest;
import java.util.List;

/**
 * Defines what a member may do with its heartbeat key alone, while it has no usable token: read its own group,
 * and give up its own lead and shards. That is all that a handover needs, and it takes nothing from other members.
 * A pod that is known to exist may also send numbered reports that its checks pass.
 */
public final class HeartbeatKeyRights {
    private HeartbeatKeyRights() {}

    /**
     * Whether the member may call this operation on the group in the path. The body of a change needs its own check.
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

    /**
     * Whether a change only gives up work. To give up the lead it must name the token, or a replay could end a later
     * term.
     */
    public static boolean onlyGivesUp(AmendRequest change) {
        return change.metadata() == null
                && change.keep() == null
                && change.failedToken() == null
                && !Boolean.FALSE.equals(change.drained())
                && !Boolean.TRUE.equals(change.ready())
                && (change.lead() == null || (!change.lead() && change.token() != null));
    }

    /** Whether a change only says that the member is ready, or may lead. Neither undoes a drain. */
    public static boolean onlyReports(AmendRequest change) {
        return change.equals(new AmendRequest(null, change.ready(), change.lead(), null, null, null, null))
                && !Boolean.FALSE.equals(change.lead());
    }
}
