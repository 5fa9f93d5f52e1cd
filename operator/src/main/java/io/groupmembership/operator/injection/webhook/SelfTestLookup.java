package io.groupmembership.operator.injection.webhook;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.injection.webhook.AdmissionLookup.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The namespace and the cluster of the built-in pod of the {@link WebhookSelfTest}. They exist nowhere else. */
final class SelfTestLookup implements AdmissionLookup {
    @Override
    public Result read(String namespace) {
        return new Result.Known(
                new PodNamespace(namespace, Map.of(), Map.of()),
                List.of(GroupMembershipCluster.of(namespace, "self-test", GroupMembershipClusterSpec.EMPTY)),
                _ -> KnownGroup.WITHOUT_OBJECT,
                _ -> Optional.empty(),
                List.of());
    }

    @Override
    public GroupPlacement placement(String namespace, String group) {
        return GroupPlacement.NONE;
    }

    @Override
    public Optional<String> notReady() {
        return Optional.empty();
    }
}
