package io.groupmembership.node.access;

import io.groupmembership.node.access.PolicyReader.PolicyException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A value in a YAML document, with aliases and merge keys resolved. Each error names the field and its line, but never
 * quotes the text, which has hashes of tokens.
 */
final class YamlValue {

    /** How many keys and values a document may have once its aliases are resolved. A small file could otherwise mean billions. */
    private static final int MAX_VALUES = 2_000_000;

    private static final int MAX_MERGE_DEPTH = 20;

    private final String path;
    private final int line;
    private final @Nullable Node node;
    private final AtomicInteger visited;

    private YamlValue(String path, int parentLine, @Nullable Node node, AtomicInteger visited) {
        this.path = path;
        this.line = node == null ? parentLine : node.getStartMark().getLine() + 1;
        this.node = node;
        this.visited = visited;
        check(
                visited.incrementAndGet() <= MAX_VALUES,
                "is beyond the limit of 2,000,000 keys and values, in which each use of an alias counts");
    }

    /** @throws PolicyException if the text is not one YAML document */
    static YamlValue parse(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setMaxAliasesForCollections(MAX_VALUES);
        try {
            return new YamlValue("", 1, new Yaml(options).compose(new StringReader(text)), new AtomicInteger());
        } catch (MarkedYAMLException e) {
            throw new PolicyException("the file is not valid YAML at line "
                    + (e.getProblemMark().getLine() + 1)
                    + (String.valueOf(e.getProblem()).contains("undefined alias") ? ": an alias has no anchor" : ""));
        } catch (RuntimeException e) {
            // the parser throws exceptions of several kinds, as for a wrong escape
            throw new PolicyException(
                    "the file is not valid YAML: it has a control character or a wrong escape, or is nested too deeply");
        }
    }

    int line() {
        return line;
    }

    private boolean isAbsent() {
        return node == null || node.getTag().equals(Tag.NULL);
    }

    /** Returns the text of a scalar, whatever type YAML gives it. */
    String text() {
        if (node instanceof ScalarNode scalar
                && (!isAbsent() || scalar.getValue().isEmpty())) {
            return scalar.getValue();
        }
        throw invalid(isAbsent() ? "is required" : "has the wrong type");
    }

    /** Returns the items of a list. An absent list is empty. */
    List<YamlValue> items() {
        List<YamlValue> items = new ArrayList<>();
        if (node instanceof SequenceNode list) {
            list.getValue()
                    .forEach(item -> items.add(new YamlValue(path + "[" + items.size() + "]", line, item, visited)));
        } else {
            check(isAbsent(), "has the wrong type");
        }
        return items;
    }

    /** Returns the fields of a mapping that has only these. All fields of an absent mapping are absent. */
    Function<String, YamlValue> fields(String... known) {
        Map<String, YamlValue> fields = fields(List.of(known), 0);
        return name -> Objects.requireNonNullElseGet(fields.get(name), () -> field(name, null));
    }

    private Map<String, YamlValue> fields(List<String> known, int depth) {
        Map<String, YamlValue> fields = new HashMap<>();
        if (!(node instanceof MappingNode mapping)) {
            check(isAbsent(), "must have the fields " + String.join(", ", known));
            return fields;
        }
        List<YamlValue> merged = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                YamlValue value = new YamlValue(path, line, entry.getValueNode(), visited);
                merged.addAll(value.node instanceof SequenceNode ? value.items() : List.of(value));
                continue;
            }
            String name = entry.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "?";
            YamlValue key = field(name, entry.getKeyNode());
            key.check(known.contains(name), "is an unknown field");
            key.check(fields.put(name, field(name, entry.getValueNode())) == null, "is a duplicate");
        }
        check(merged.isEmpty() || depth < MAX_MERGE_DEPTH, "has merge keys that are nested too deeply");
        merged.forEach(other -> other.fields(known, depth + 1).forEach(fields::putIfAbsent));
        return fields;
    }

    private YamlValue field(String name, @Nullable Node value) {
        return new YamlValue((path.isEmpty() ? "" : path + ".") + PolicyWarnings.shown(name), line, value, visited);
    }

    /** @param phrase follows the field's name */
    void check(boolean valid, String phrase) {
        if (!valid) {
            throw invalid(phrase);
        }
    }

    private PolicyException invalid(String phrase) {
        return new PolicyException((path.isEmpty() ? "the file" : path) + " (line " + line + ") " + phrase);
    }
}
