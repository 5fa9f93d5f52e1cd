package io.groupmembership.operator.injection.retry;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.groupmembership.operator.informer.SlimInformer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * What the operator keeps of a ReplicaSet.
 *
 * @param refusal the index of the condition that blames our webhook for a pod that was not created
 * @param isDenied whether the webhook has decided against the pod, rather than failed to decide
 */
record ReplicaSetInfo(
        String namespace, String name, String resourceVersion, boolean lacksPods, OptionalInt refusal, boolean isDenied)
        implements SlimInformer.Info {
    /** The API server's messages have this both if the webhook denies a pod and if it can't be called. */
    private static final String WEBHOOK = "webhook \"inject.groupmembership.io\"";

    static ReplicaSetInfo of(ReplicaSet replicaSet) {
        ObjectMeta metadata = replicaSet.getMetadata();
        ReplicaSetStatus status = Objects.requireNonNullElseGet(replicaSet.getStatus(), ReplicaSetStatus::new);
        List<ReplicaSetCondition> conditions = status.getConditions();
        return new ReplicaSetInfo(
                metadata.getNamespace(),
                metadata.getName(),
                metadata.getResourceVersion(),
                Objects.requireNonNullElse(status.getReplicas(), 0)
                        < replicaSet.getSpec().getReplicas(),
                IntStream.range(0, conditions.size())
                        .filter(i -> isRefusal(conditions.get(i)))
                        .findFirst(),
                conditions.stream()
                        .filter(ReplicaSetInfo::isRefusal)
                        .map(ReplicaSetCondition::getMessage)
                        .anyMatch(text -> text.contains(" denied ") && !text.contains("try again")));
    }

    private static boolean isRefusal(ReplicaSetCondition condition) {
        return "ReplicaFailure".equals(condition.getType())
                && String.valueOf(condition.getMessage()).contains(WEBHOOK);
    }

    String key() {
        return namespace + "/" + name;
    }
}
