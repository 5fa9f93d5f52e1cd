package io.groupmembership.node.http.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses requests strictly. Unknown fields, duplicate fields, wrong types, data after the end and nesting deeper than
 * in any valid request are problems. Nothing is converted: {@code "16"} is not a number, 16 is not text, and 1.5 is not
 * an integer.
 */
public final class StrictJson {
    private static final int MAX_NESTING = 16;
    private static final int MAX_TEXT_CHARACTERS = 64 * 1024;
    private static final int MAX_DIGITS = 32;

    /**
     * The limit on JSON tokens, which is enough to release all shards of a group. Without it, a body full of "{},"
     * would grow twentyfold when parsed.
     */
    private static final int MAX_TOKENS = 6 * Limits.SHARDS + 64;

    /** The source location that the parser appends to its messages. */
    private static final Pattern SOURCE = Pattern.compile(" ?\\(start marker at .*");

    /** Clients choose the names of metadata, so they are not interned; the parser's own table is bounded. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_NESTING)
                    .maxStringLength(MAX_TEXT_CHARACTERS)
                    .maxNumberLength(MAX_DIGITS)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build();

    private static final JsonMapper MAPPER = JsonMapper.builder(FACTORY)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .withCoercionConfigDefaults(any -> any.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private StrictJson() {}

    /** The mapper, for writing. */
    public static JsonMapper mapper() {
        return MAPPER;
    }

    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses the JSON. Throws a problem that says where the mistake is. */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            T value = MAPPER.readValue(json, type);
            if (value == null) {
                throw Problems.malformedJson("the body must be a JSON object, not null");
            }
            return value;
        } catch (UnrecognizedPropertyException e) {
            throw Problems.unknownField(path(e));
        } catch (MismatchedInputException e) {
            throw e.getPath().isEmpty() ? Problems.malformedJson(wrongBody(json, e)) : mismatch(e);
        } catch (JsonMappingException e) {
            throw e.getPath().isEmpty()
                    ? Problems.malformedJson(describeParseError(e))
                    : Problems.invalidField(path(e), "can't be read: " + describeParseError(e));
        } catch (JsonProcessingException e) {
            throw Problems.malformedJson(describeParseError(e));
        } catch (IOException e) {
            throw Problems.malformedJson("the body is not JSON in UTF-8");
        }
    }

    private static String wrongBody(byte[] json, MismatchedInputException e) {
        return json.length == 0 ? "the body is empty: it must be a JSON object" : describeParseError(e);
    }

    private static ProblemException mismatch(MismatchedInputException e) {
        Class<?> wanted = e.getTargetType();
        String what;
        if (wanted == null) {
            what = "another type";
        } else if (wanted == String.class) {
            what = "a string";
        } else if (Number.class.isAssignableFrom(wanted) || wanted == long.class || wanted == int.class) {
            what = "an integer";
        } else if (wanted.isArray() || Iterable.class.isAssignableFrom(wanted)) {
            what = "an array";
        } else {
            what = "an object";
        }
        return Problems.invalidField(path(e), "must be " + what);
    }

    private static String describeParseError(JsonProcessingException e) {
        JsonLocation location = e.getLocation();
        String place = location == null || location.getLineNr() < 0
                ? ""
                : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
        // in a map, the parser's exception is wrapped in another one
        JsonProcessingException parsing = e.getCause() instanceof JsonParseException cause ? cause : e;
        String reason = parsing instanceof JsonParseException ? firstSentence(parsing.getOriginalMessage()) : "";
        return "the body is not valid JSON for this request" + place + reason;
    }

    /** The parser's message as one line, without its source location. */
    private static String firstSentence(String message) {
        if (message.startsWith("Invalid UTF-")) {
            return ": it is not UTF-8";
        }
        String line = SOURCE.matcher(message.lines().findFirst().orElse(""))
                .replaceAll("")
                .strip();
        return line.isEmpty() ? "" : ": " + (line.length() <= 160 ? line : line.substring(0, 160) + "…");
    }

    private static String path(JsonMappingException e) {
        return path(e.getPath());
    }

    private static String path(List<JsonMappingException.Reference> references) {
        StringBuilder path = new StringBuilder();
        for (JsonMappingException.Reference reference : references) {
            if (reference.getFieldName() == null) {
                path.append('[').append(reference.getIndex()).append(']');
            } else {
                String name = reference.getFieldName();
                path.append(path.isEmpty() ? "" : ".").append(name.length() <= 64 ? name : name.substring(0, 64) + "…");
            }
        }
        return path.toString();
    }
}
