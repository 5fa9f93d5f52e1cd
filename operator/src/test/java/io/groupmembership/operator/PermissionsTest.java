package io.groupmembership.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A right is written here as "role: verb resource", followed by the object's name if it is limited to one. */
final class PermissionsTest {
    private static final Path BASE = Path.of("../deploy/kustomize/base");
    private static final String HEADER = "| role | resources | verbs | why |";

    /** Only older operators bind it. */
    private static final String FORMER_ROLE = "groupmembership-node";

    @Test
    void theManualListsExactlyTheRightsOfTheManifests() throws IOException {
        assertThat(ofManual()).isNotEmpty().containsExactlyInAnyOrderElementsOf(ofManifests());
    }

    private static List<String> ofManual() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../docs/reference/permissions.md")).stream()
                .dropWhile(line -> !line.equals(HEADER))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        List<String> rights = new ArrayList<>();
        String role = "";
        for (String row : rows) {
            String[] cells = row.replace("`", "").split("[|]", -1);
            role = cells[1].isBlank() ? role : "groupmembership-" + cells[1].strip();
            add(rights, role, items(cells[3].replace("read", "get, list, watch")), items(cells[2]));
        }
        return rights;
    }

    private static List<String> ofManifests() throws IOException {
        List<String> rights = new ArrayList<>();
        for (JsonNode object : manifests()) {
            String role = object.at("/metadata/name").asText();
            if (role.equals(FORMER_ROLE)) {
                continue;
            }
            for (JsonNode rule : object.path("rules")) {
                List<String> names = texts(rule.path("resourceNames"));
                List<String> resources = texts(rule.path("resources")).stream()
                        .flatMap(resource -> names.isEmpty()
                                ? Stream.of(resource)
                                : names.stream().map(name -> resource + " " + name))
                        .toList();
                add(rights, role, texts(rule.path("verbs")), resources);
            }
        }
        return rights;
    }

    /** All but the roles for users. */
    private static List<JsonNode> manifests() throws IOException {
        List<JsonNode> objects = new ArrayList<>();
        try (Stream<Path> files = Files.list(BASE)) {
            for (Path file :
                    files.filter(each -> !each.endsWith("rbac-users.yaml")).toList()) {
                try (MappingIterator<JsonNode> documents =
                        new YAMLMapper().readerFor(JsonNode.class).readValues(file.toFile())) {
                    objects.addAll(documents.readAll());
                }
            }
        }
        return objects;
    }

    private static void add(List<String> rights, String role, List<String> verbs, List<String> resources) {
        resources.forEach(resource -> verbs.forEach(verb -> rights.add(role + ": " + verb + " " + resource)));
    }

    private static List<String> items(String cell) {
        return List.of(cell.strip().split(", ", -1));
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
