package io.groupmembership.operator.cluster.manifests;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds pods that must be recreated to match the template of their StatefulSet. New spread constraints restart no node:
 * they apply to pods that are not scheduled yet, and to the others from their next start. A pod that is older than its
 * ServiceAccount must be recreated too, because its token is invalid until the kubelet renews it.
 */
public final class OutdatedPodDetector {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String REVISION_LABEL = "controller-revision-hash";

    private final Optional<StatefulSet> statefulSet;
    private final Optional<Instant> accountCreated;
    private final Function<String, Optional<ControllerRevision>> revisions;
    private final Map<String, Optional<JsonNode>> templates = new HashMap<>();

    /** @param revisions the revisions of the StatefulSet, by name */
    public OutdatedPodDetector(
            Optional<StatefulSet> statefulSet,
            Optional<ServiceAccount> account,
            Function<String, Optional<ControllerRevision>> revisions) {
        this.accountCreated = account.flatMap(OutdatedPodDetector::created);
        // if its controller has not processed the last change yet, there is no revision for it
        this.statefulSet = statefulSet.filter(OutdatedPodDetector::isObserved);
        this.revisions = revisions;
    }

    static boolean isObserved(StatefulSet set) {
        return set.getStatus() != null
                && set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration());
    }

    public static Optional<Instant> created(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getCreationTimestamp()).map(Instant::parse);
    }

    public boolean isOutdated(Pod pod) {
        return hasOldTemplate(pod)
                || created(pod)
                        .flatMap(time -> accountCreated.filter(time::isBefore))
                        .isPresent();
    }

    private boolean hasOldTemplate(Pod pod) {
        if (statefulSet.isEmpty()) {
            return false;
        }
        String present = statefulSet.get().getStatus().getUpdateRevision();
        Map<String, String> labels = pod.getMetadata().getLabels();
        String own = labels == null ? null : labels.get(REVISION_LABEL);
        if (present.equals(own)) {
            return false;
        }
        boolean placed = pod.getSpec().getNodeName() != null;
        return !placed
                || own == null
                || template(own).isEmpty()
                || !template(own).equals(template(present));
    }

    private Optional<JsonNode> template(String revision) {
        return templates.computeIfAbsent(
                revision, name -> revisions.apply(name).map(OutdatedPodDetector::withoutSpread));
    }

    private static JsonNode withoutSpread(ControllerRevision revision) {
        JsonNode data = JSON.valueToTree(revision.getData());
        JsonNode template = data.path("spec").path("template");
        if (template.path("spec") instanceof ObjectNode spec) {
            spec.remove("topologySpreadConstraints");
        }
        // Kubernetes before 1.34 writes null here, and later versions omit the field
        if (template.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove("creationTimestamp");
        }
        return template;
    }
}
