package io.groupmembership.node.watch;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.GroupDiagnosis;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.OwnState;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What an agent learns about its member, from its stream or from the answer to its join.
 *
 * @param metadata what the agent sends with its next join
 */
public record OwnEvent(
        @JsonUnwrapped OwnState state, @Nullable Map<String, String> metadata) {
    public static OwnEvent of(MembershipState state, GroupKey group, String memberId, long incarnation, UUID instance) {
        return new OwnEvent(
                state.ownState(group, memberId, incarnation, instance),
                state.metadataForRejoin(group, memberId, instance)
                        .map(OwnEvent::withoutFailure)
                        .orElse(null));
    }

    /** The mark of failed work belongs to one membership. */
    private static Map<String, String> withoutFailure(Map<String, String> metadata) {
        Map<String, String> rest = new TreeMap<>(metadata);
        rest.remove(GroupDiagnosis.FAILED_TOKEN);
        return rest;
    }
}
