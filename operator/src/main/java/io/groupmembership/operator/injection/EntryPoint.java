package io.groupmembership.operator.injection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The annotation that stands for the image's ENTRYPOINT, which neither the webhook nor the launcher can see. */
final class EntryPoint {
    private static final ObjectReader JSON =
            new ObjectMapper().reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final String KEY = MemberPod.COMMAND_ANNOTATION;

    private EntryPoint() {}

    /**
     * The command for the member container that has none. As in Kubernetes, a container's own command comes first.
     *
     * @param problems gets a phrase for each mistake
     */
    static List<String> of(Pod pod, Consumer<String> problems) {
        List<Container> lacking = MemberPod.members(pod).stream()
                .filter(container -> MemberPod.orEmpty(container.getCommand()).isEmpty())
                .toList();
        String names = lacking.stream()
                .map(container -> Refusal.quoted(container.getName()))
                .collect(Collectors.joining(", "));
        String text = MemberPod.annotations(pod).get(KEY);
        if (lacking.size() > 1) {
            problems.accept(
                    "containers " + names + " need a command; the annotation " + KEY + " can stand for only one");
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
            return List.of();
        }
        List<String> words = words(text);
        if (words.isEmpty() || words.getFirst().isEmpty()) {
            problems.accept("annotation " + KEY
                    + " must be a JSON list of strings, as in [\"/bin/server\", \"--verbose\"], not "
                    + Refusal.quoted(text));
        }
        // Kubernetes replaces $(NAME) in a command, but not in an ENTRYPOINT
        return words.stream().map(word -> word.replace("$", "$$")).toList();
    }

    /** Empty if it is not a list of strings. */
    private static List<String> words(String text) {
        try {
            JsonNode list = JSON.readTree(text);
            return list.isArray() && list.valueStream().allMatch(JsonNode::isTextual)
                    ? list.valueStream().map(JsonNode::asText).toList()
                    : List.of();
        } catch (JsonProcessingException e) {
            return List.of();
        }
    }
}
