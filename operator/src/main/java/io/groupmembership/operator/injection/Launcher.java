package io.groupmembership.operator.injection;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a pod needs to run its command only while it leads. An init container copies the launcher from the sidecar's image
 * into a volume, and the launcher goes in front of the command.
 */
final class Launcher {
    /** Of the init container and the volume. */
    static final String NAME = "groupmembership-launcher";

    private static final String IN_IMAGE = "/app/gm-launcher";
    private static final String DIRECTORY = "/.groupmembership";
    private static final String PATH = DIRECTORY + "/gm-launcher";

    /** Goes in front of the container's command. */
    static final List<String> WORDS = List.of(PATH, "--port", Integer.toString(MemberPod.LOCAL_API_PORT), "--");

    private Launcher() {}

    /** Also looks at the arguments, because another webhook may have put its own program in front. */
    static boolean isIn(Container container) {
        return Stream.of(container.getCommand(), container.getArgs())
                .filter(Objects::nonNull)
                .anyMatch(words -> words.contains(PATH));
    }

    /** It runs before the sidecar, so the same resources add nothing to those of the pod. */
    static Container installer(Container sidecar) {
        return new ContainerBuilder()
                .withName(NAME)
                .withImage(sidecar.getImage())
                .withImagePullPolicy(sidecar.getImagePullPolicy())
                .withCommand(IN_IMAGE, "--install", PATH)
                .withResources(sidecar.getResources())
                .withSecurityContext(sidecar.getSecurityContext())
                .withTerminationMessagePolicy(sidecar.getTerminationMessagePolicy())
                .addNewVolumeMount()
                .withName(NAME)
                .withMountPath(DIRECTORY)
                .endVolumeMount()
                .build();
    }

    /** In memory, because the cluster autoscaler does not move pods with other local storage. */
    static Volume volume() {
        return new VolumeBuilder()
                .withName(NAME)
                .withNewEmptyDir()
                .withMedium("Memory")
                .withSizeLimit(new Quantity("1Mi"))
                .endEmptyDir()
                .build();
    }

    static VolumeMount mount() {
        return new VolumeMountBuilder()
                .withName(NAME)
                .withMountPath(DIRECTORY)
                .withReadOnly(true)
                .build();
    }
}
