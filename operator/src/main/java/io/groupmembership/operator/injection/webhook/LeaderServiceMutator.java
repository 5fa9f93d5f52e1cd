package io.groupmembership.operator.injection.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.protocol.Names;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Narrows a Service to the leader of a group, if its owner asks for that by a label or an annotation. This is done at
 * each write, because a patch would make us an owner of the selector, and Helm's next upgrade would fail with a
 * conflict.
 *
 * <p>A leader on trial serves although its pod is not ready. So the operator's label alone decides, and the Service
 * publishes addresses that are not ready.
 */
public final class LeaderServiceMutator {
    /** The label or annotation that requests this. Its value is the name of the group. */
    public static final String KEY = ApiGroup.NAME + "/leader-of";

    private static final String PUBLISH = "publishNotReadyAddresses";
    private static final String SELECTOR_PATH = "/spec/selector/" + PodMutator.escaped(MemberPod.SERVING_LABEL);

    /** Notes that we have set {@link #PUBLISH}, so that it can be undone. */
    private static final String MARKER_PATH =
            "/metadata/annotations/" + PodMutator.escaped(MemberPod.INJECTED_ANNOTATION);

    private LeaderServiceMutator() {}

    /** @param before missing or null for a new Service */
    static ArrayNode patch(JsonNode service, JsonNode before) throws AdmissionDeniedException {
        ArrayNode patch = JsonNodeFactory.instance.arrayNode();
        Optional<String> group = group(service);
        if (group.isPresent()) {
            check(service, group.get());
            narrow(patch, service, group.get());
        } else if (group(before).isPresent()) {
            Stream.of(SELECTOR_PATH, MARKER_PATH)
                    .filter(path -> service.at(path).isTextual())
                    .forEach(path -> patch.addObject().put("op", "remove").put("path", path));
            if (before.at(MARKER_PATH).isTextual()) {
                PodMutator.add(patch, "/spec/" + PUBLISH, BooleanNode.FALSE);
            }
        }
        return patch;
    }

    private static Optional<String> group(JsonNode service) {
        return Stream.of("annotations", "labels")
                .map(kind -> service.path("metadata").path(kind).path(KEY))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .findFirst();
    }

    private static void check(JsonNode service, String group) throws AdmissionDeniedException {
        Optional<String> problem = Names.groupProblem(group);
        if (problem.isPresent()) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_GROUP,
                    KEY + " " + problem.get() + ", not " + AdmissionDenial.quoted(group)
                            + ": it is the name of a group");
        }
        if (service.at("/spec/selector").isEmpty()) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    KEY + " requires spec.selector: name a Service without one in spec.leaderService of the Group");
        }
    }

    private static void narrow(ArrayNode patch, JsonNode service, String group) {
        PodMutator.add(patch, SELECTOR_PATH, TextNode.valueOf(group));
        if (!service.at("/spec/" + PUBLISH).asBoolean()) {
            PodMutator.add(patch, "/spec/" + PUBLISH, BooleanNode.TRUE);
            if (!service.at("/metadata/annotations").isObject()) {
                PodMutator.add(patch, "/metadata/annotations", JsonNodeFactory.instance.objectNode());
            }
            PodMutator.add(patch, MARKER_PATH, TextNode.valueOf(PUBLISH));
        }
    }
}
