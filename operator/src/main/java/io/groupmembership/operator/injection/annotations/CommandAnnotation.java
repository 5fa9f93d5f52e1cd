package io.groupmembership.operator.injection.annotations;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import java.util.List;

/** Reads a command that an annotation gives as a JSON list. */
public final class CommandAnnotation {
    private static final ObjectReader JSON =
            new ObjectMapper().reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private CommandAnnotation() {}

    /** Whether the value is meant as a list, and not as a URL. */
    public static boolean isList(String text) {
        return text.strip().startsWith("[");
    }

    /** Returns the words of a command, as {@link #words} does, or refuses the annotation. */
    public static List<String> read(String key, String text) throws AdmissionDeniedException {
        List<String> words = words(parsed(text));
        if (words.isEmpty()) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_ANNOTATION,
                    "annotation " + key + " must be a JSON list of strings, as in [\"sh\", \"/scripts/role.sh\"], not "
                            + AdmissionDenial.quoted(text));
        }
        return words;
    }

    /**
     * Converts a JSON list to words of a container's command, or to an empty list if it is invalid. It escapes $,
     * because Kubernetes would replace $(NAME) there.
     */
    public static List<String> words(JsonNode list) {
        return list.isArray()
                        && list.valueStream()
                                .allMatch(word ->
                                        word.isTextual() && !word.asText().contains("\0"))
                        && !list.path(0).asText().isEmpty()
                ? list.valueStream()
                        .map(word -> word.asText().replace("$", "$$"))
                        .toList()
                : List.of();
    }

    /** Returns a missing node if the text is not JSON. */
    public static JsonNode parsed(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
