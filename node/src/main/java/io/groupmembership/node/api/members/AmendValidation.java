package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.availability.GroupDiagnosis;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.AmendRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates a request to change a member before it is proposed. */
final class AmendValidation {
    private AmendValidation() {}

    /**
     * @param metadata the member's current metadata, as far as this node knows it
     * @return the amendments without the token, which {@link HandoverHandler} adds
     */
    static List<Amendment> amendments(AmendRequest request, Map<String, String> metadata) {
        if (request.token() != null && !Boolean.FALSE.equals(request.lead())) {
            throw Problems.invalidField("token", "is allowed only if lead is false");
        }
        if (request.token() != null && request.token() < 1) {
            throw Problems.invalidField("token", "must be 1 or more");
        }
        if (Boolean.TRUE.equals(request.keep()) && !Boolean.TRUE.equals(request.drained())) {
            throw Problems.invalidField("keep", "is allowed only if drained is true");
        }
        if (metadata.containsKey(PodRun.TERMINATING) && Boolean.FALSE.equals(request.drained())) {
            throw Problems.invalidField("drained", "can't be false for a pod that is being deleted");
        }
        if (metadata.containsKey(PodRun.TERMINATING) && Boolean.TRUE.equals(request.lead())) {
            // every agent accepts this response, and stops retrying once the operator has drained it
            throw Problems.unavailable("a pod that is being deleted can't lead again");
        }
        List<Amendment> amendments = new ArrayList<>();
        if (Boolean.TRUE.equals(request.keep())) {
            amendments.add(new Amendment.KeepsDrain());
        }
        if (request.drained() != null) {
            amendments.add(new Amendment.Drained(request.drained()));
        }
        if (request.ready() != null) {
            amendments.add(new Amendment.Ready(request.ready()));
        }
        if (request.lead() != null) {
            amendments.add(new Amendment.Leads(request.lead()));
        }
        if (request.metadata() != null) {
            amendments.add(new Amendment.Described(
                    metadata.containsKey(PodRun.POD_UID)
                            ? markedAsTerminating(metadata, request.metadata())
                            : MetadataValidation.check("metadata", request.metadata())));
        }
        if (amendments.isEmpty()) {
            throw Problems.invalidField("drained", "is required, or else ready, lead or metadata");
        }
        return amendments;
    }

    /** Records the token in the metadata, which nodes of all releases store. */
    static Amendment markedAsFailed(AmendRequest request, long token, Map<String, String> metadata) {
        if (token < 1 || !request.equals(new AmendRequest(null, null, null, null, null, null, token))) {
            throw Problems.invalidField("failedToken", "must be 1 or more, and the only field");
        }
        Map<String, @Nullable String> marked = new HashMap<>(metadata);
        marked.put(GroupDiagnosis.FAILED_TOKEN, Long.toString(token));
        return new Amendment.Described(MetadataValidation.check("metadata", marked));
    }

    /** Adds the mark that a pod is terminating, which is the only permitted change to a pod's metadata. */
    private static Map<String, String> markedAsTerminating(Map<String, String> current, Map<String, ?> requested) {
        Map<String, String> marked = new HashMap<>(current);
        marked.put(PodRun.TERMINATING, "true");
        if (!withoutFailure(marked).equals(withoutFailure(requested))) {
            throw Problems.invalidField("metadata", "of a pod can't be changed: it identifies the pod");
        }
        return marked;
    }

    /** Ignores the failure mark, because the pod may report a failure after the operator has read its metadata. */
    private static Map<String, ?> withoutFailure(Map<String, ?> metadata) {
        Map<String, ?> rest = new HashMap<>(metadata);
        rest.remove(GroupDiagnosis.FAILED_TOKEN);
        return rest;
    }
}
