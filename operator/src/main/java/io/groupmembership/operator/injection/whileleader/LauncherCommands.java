package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.CommandAnnotation;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The checks and the stop command that the launcher runs in the member's container.
 *
 * @param commands the words of each, by the name of its annotation without the prefix
 */
public record LauncherCommands(SequencedMap<String, List<String>> commands) {
    private static final String STOP_COMMAND = "stop-command";
    private static final String VOLUME = "groupmembership-run";
    private static final String DIRECTORY = "/.groupmembership-run";

    /** @param problems gets a phrase if the pod can't run these commands */
    static LauncherCommands read(Pod pod, Consumer<String> problems) throws AdmissionDeniedException {
        SequencedMap<String, List<String>> commands = new LinkedHashMap<>();
        for (String key : List.of(
                MemberPod.CHECK_ANNOTATION, MemberPod.STANDBY_CHECK_ANNOTATION, MemberPod.STOP_COMMAND_ANNOTATION)) {
            String text = MemberPod.annotations(pod).get(key);
            if (text != null && (CommandAnnotation.isList(text) || key.equals(MemberPod.STOP_COMMAND_ANNOTATION))) {
                commands.put(key.substring(key.indexOf('/') + 1), CommandAnnotation.read(key, text));
            }
        }
        if (!commands.isEmpty() && MemberPod.members(pod).size() > 1) {
            problems.accept("annotation " + MemberPod.CONTAINERS_ANNOTATION
                    + " must name only one container, which runs the command of "
                    + String.join(" and ", commands.keySet()));
        }
        return new LauncherCommands(commands);
    }

    /** Whether the launcher asks the sidecar when to run a check. */
    public boolean hasCheck() {
        return commands.keySet().stream().anyMatch(name -> !name.equals(STOP_COMMAND));
    }

    /** The launcher's arguments for each command. */
    public List<List<String>> launcherArguments() {
        return commands.entrySet().stream()
                .map(command -> Stream.concat(options(command.getKey()), command.getValue().stream())
                        .toList())
                .toList();
    }

    private static Stream<String> options(String name) {
        return name.equals(STOP_COMMAND)
                ? Stream.of("--" + name, DIRECTORY + "/marker")
                : Stream.of("--" + name, Integer.toString(MemberPod.FORWARD_PORT), "/checks/" + name, "0");
    }

    /** The sidecar's arguments. A sidecar of 0.6.0 exits at them, whereas it would ignore a variable. */
    public List<String> sidecarArguments() {
        return commands.isEmpty()
                ? List.of()
                : List.of(MemberPod.LAUNCHER_RUNS_OPTION + String.join(",", commands.keySet()));
    }

    /** The volume in which the launcher tells a restarted container that a stop command is still due. */
    public Optional<Volume> volume() {
        return commands.containsKey(STOP_COMMAND)
                ? Optional.of(LauncherInjection.volume().edit().withName(VOLUME).build())
                : Optional.empty();
    }

    public Optional<VolumeMount> mount() {
        return volume().map(_ -> new VolumeMountBuilder()
                .withName(VOLUME)
                .withMountPath(DIRECTORY)
                .build());
    }
}
