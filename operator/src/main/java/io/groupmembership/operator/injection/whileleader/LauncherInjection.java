package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a pod needs to run its command only while it leads. The sidecar's container copies the launcher into a volume,
 * and the launcher goes in front of the command.
 */
public final class LauncherInjection {
    /** The name of the volume, and of the init container that filled it in earlier releases. */
    public static final String NAME = "groupmembership-launcher";

    private static final String DIRECTORY = "/.groupmembership";
    private static final String PATH = DIRECTORY + "/gm-launcher";

    private LauncherInjection() {}

    /**
     * Whether the container runs the launcher. Also looks at the arguments, because another webhook may have put its
     * own program in front.
     */
    public static boolean isIn(Container container) {
        return Stream.of(container.getCommand(), container.getArgs())
                .filter(Objects::nonNull)
                .anyMatch(words -> words.contains(PATH));
    }

    /** The arguments with which the launcher in the sidecar's image copies itself into the volume. */
    public static List<String> installArguments() {
        return List.of("--install", PATH);
    }

    /**
     * Returns the launcher's command line, which goes in front of the container's command.
     *
     * @param probe the arguments for the probes at each start; may be empty
     * @param hook the arguments for the preStop hook; may be empty
     */
    public static List<String> commandPrefix(List<String> probe, List<String> hook, LauncherCommands commands) {
        List<String> words = new ArrayList<>(List.of(PATH, "--port", Integer.toString(MemberPod.LOCAL_API_PORT)));
        // Kubernetes replaces $(NAME) in a command and in a probe, but not in a hook
        List<List<String>> extras = new ArrayList<>(List.of(
                probe, hook.stream().map(word -> word.replace("$", "$$")).toList()));
        extras.addAll(commands.launcherArguments());
        for (List<String> more : extras) {
            if (!more.isEmpty()) {
                words.addAll(List.of("--with", Integer.toString(more.size())));
                words.addAll(more);
            }
        }
        words.add("--");
        return words;
    }

    public static List<String> command(List<String> arguments) {
        return Stream.concat(Stream.of(PATH), arguments.stream()).toList();
    }

    /** The arguments that stand in for the commands of a startup probe and of another probe; either may be empty. */
    static List<String> probe(String path, List<String> ofStartup, List<String> own) {
        return arguments("--probe", path, ofStartup, own);
    }

    static List<String> hook(String container, List<String> command) {
        return arguments("--hook", "/probes/" + container + "/prestop", List.of(), command);
    }

    private static List<String> arguments(String option, String path, List<String> ofStartup, List<String> own) {
        return Stream.of(
                        List.of(
                                option,
                                Integer.toString(MemberPod.FORWARD_PORT),
                                path,
                                Integer.toString(ofStartup.size())),
                        ofStartup,
                        own)
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns the launcher's volume. It is in memory, because the cluster autoscaler does not move pods with other
     * local storage.
     */
    public static Volume volume() {
        return new VolumeBuilder()
                .withName(NAME)
                .withNewEmptyDir()
                .withMedium("Memory")
                .withSizeLimit(new Quantity("1Mi"))
                .endEmptyDir()
                .build();
    }

    public static VolumeMount mount(boolean readOnly) {
        return new VolumeMountBuilder()
                .withName(NAME)
                .withMountPath(DIRECTORY)
                .withReadOnly(readOnly)
                .build();
    }
}
