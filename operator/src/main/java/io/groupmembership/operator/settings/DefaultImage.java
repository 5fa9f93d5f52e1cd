package io.groupmembership.operator.settings;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.groupmembership.crds.ImagePullPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The image of nodes or of sidecars if a cluster names none, and how to pull it. */
public record DefaultImage(String name, List<String> pullSecrets) {
    public DefaultImage(String name) {
        this(name, List.of());
    }

    public static DefaultImage of(String name, OperatorSettings settings) {
        return new DefaultImage(name, settings.imagePullSecrets().orElse(List.of()));
    }

    /**
     * Returns the pull policy. The default name {@code groupmembership/…} is pulled only on request, because that name
     * is not ours on Docker Hub.
     *
     * @param image as the cluster names it
     */
    public ImagePullPolicy policy(@Nullable String image, ImagePullPolicy wanted) {
        boolean isLoaded = image == null && name.matches("(docker\\.io/)?groupmembership/.*");
        return isLoaded && wanted == ImagePullPolicy.IF_NOT_PRESENT ? ImagePullPolicy.NEVER : wanted;
    }

    /** A cluster's own Secrets replace the default ones. */
    public List<LocalObjectReference> secrets(List<LocalObjectReference> ofCluster) {
        return ofCluster.isEmpty()
                ? pullSecrets.stream().map(LocalObjectReference::new).toList()
                : ofCluster;
    }
}
