package io.groupmembership.operator;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.groupmembership.crds.AllowedNamespaces;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.crds.Scheduling;
import io.groupmembership.crds.Security;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a cluster's spec. Values that are not set stay absent. */
public final class ClusterSpecBuilder {
    private @Nullable Heartbeat heartbeat;
    private @Nullable AllowedNamespaces allowedNamespaces;
    private @Nullable Scheduling scheduling;
    private Map<String, String> podAnnotations = Map.of();
    private Map<String, String> podLabels = Map.of();
    private Map<String, String> serviceAnnotations = Map.of();
    private Map<String, String> serviceLabels = Map.of();
    private List<EnvVar> env = List.of();
    private @Nullable Security security;

    public ClusterSpecBuilder heartbeat(Heartbeat value) {
        heartbeat = value;
        return this;
    }

    public ClusterSpecBuilder allowedNamespaces(AllowedNamespaces value) {
        allowedNamespaces = value;
        return this;
    }

    public ClusterSpecBuilder scheduling(Scheduling value) {
        scheduling = value;
        return this;
    }

    public ClusterSpecBuilder podAnnotations(Map<String, String> value) {
        podAnnotations = value;
        return this;
    }

    public ClusterSpecBuilder podLabels(Map<String, String> value) {
        podLabels = value;
        return this;
    }

    public ClusterSpecBuilder serviceAnnotations(Map<String, String> value) {
        serviceAnnotations = value;
        return this;
    }

    public ClusterSpecBuilder serviceLabels(Map<String, String> value) {
        serviceLabels = value;
        return this;
    }

    public ClusterSpecBuilder env(List<EnvVar> value) {
        env = value;
        return this;
    }

    public ClusterSpecBuilder security(Security value) {
        security = value;
        return this;
    }

    public GroupMembershipClusterSpec build() {
        return new GroupMembershipClusterSpec(
                null,
                null,
                null,
                null,
                null,
                null,
                heartbeat,
                allowedNamespaces,
                null,
                scheduling,
                podAnnotations,
                podLabels,
                serviceAnnotations,
                serviceLabels,
                null,
                env,
                security,
                null,
                null);
    }
}
