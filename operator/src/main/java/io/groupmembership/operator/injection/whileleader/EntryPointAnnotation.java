package io.groupmembership.operator.injection.whileleader;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.CommandAnnotation;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The annotation that stands for the image's ENTRYPOINT, which neither the webhook nor the launcher can see. */
final class EntryPointAnnotation {
    private static final String KEY = MemberPod.COMMAND_ANNOTATION;

    private EntryPointAnnotation() {}

    /**
     * The commands for the member containers that have none. As in Kubernetes, a container's own command comes first.
     *
     * @param problems gets a phrase for each mistake
     */
    static Map<String, List<String>> of(Pod pod, Consumer<String> problems) {
        List<Container> lacking = MemberPod.members(pod).stream()
                .filter(container -> MemberPod.orEmpty(container.getCommand()).isEmpty())
                .toList();
        String names = lacking.stream()
                .map(container -> AdmissionDenial.quoted(container.getName()))
                .collect(Collectors.joining(", "));
        String text = MemberPod.annotations(pod).get(KEY);
        JsonNode value = CommandAnnotation.parsed(text == null ? "" : text);
        if (lacking.size() > 1 && !value.isObject()) {
            problems.accept("containers " + names + " need a command. Set the annotation " + KEY
                    + " to a JSON object with a list for each of these names");
        } else if (text == null && !lacking.isEmpty()) {
            String image = String.valueOf(lacking.getFirst().getImage());
            problems.accept("container " + names + " needs a command. Set the annotation " + KEY
                    + " to the image's ENTRYPOINT as a JSON list, followed by its CMD if the container has no args."
                    + " This shows both: docker image inspect -f '{{json .Config.Entrypoint}} {{json .Config.Cmd}}' "
                    + (image.matches("\\w[\\w./:@-]{0,160}") ? image : "IMAGE")
                    + ". If another container should run only on the leader, name it in the annotation "
                    + MemberPod.CONTAINERS_ANNOTATION);
        }
        if (text == null) {
            return Map.of();
        }
        Map<String, List<String>> commands = new TreeMap<>();
        lacking.forEach(one -> commands.put(
                one.getName(), CommandAnnotation.words(value.isObject() ? value.path(one.getName()) : value)));
        if (value.isObject()
                ? commands.containsValue(List.of())
                : CommandAnnotation.words(value).isEmpty()) {
            problems.accept("annotation " + KEY
                    + (value.isObject() ? " must have, for each of " + names + "," : " must be")
                    + " a JSON list of strings, as in [\"/bin/server\", \"--verbose\"], not "
                    + AdmissionDenial.quoted(text));
        }
        return commands;
    }
}
