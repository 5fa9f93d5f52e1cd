package io.groupmembership.crds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeableFieldsTest {
    @Test
    void theManualSaysWhatAChangeOfEachFieldDoes() throws IOException {
        List<String> stated = Files.readString(Path.of("../docs/kubernetes-cluster.md"))
                .lines()
                .dropWhile(line -> !line.equals("## Changing a running cluster"))
                .takeWhile(line -> !line.equals("## Scaling"))
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> Stream.of(row.substring(2, row.indexOf(" | ")).split(", ")))
                .map(field -> ".spec." + field.replace("`", ""))
                .toList();
        List<String> fields = CrdYaml.cluster().places().stream()
                .map(CrdYaml.Place::path)
                .filter(path -> path.startsWith(".spec."))
                .toList();

        assertThat(fields).containsAll(stated);
        assertThat(fields)
                .as("fields without a row of their own, of a parent, or of their children")
                .filteredOn(field -> stated.stream().noneMatch(row -> isWithin(field, row) || isWithin(row, field)))
                .isEmpty();
    }

    private static boolean isWithin(String field, String parent) {
        return field.equals(parent) || Stream.of(".", "[", "{").anyMatch(next -> field.startsWith(parent + next));
    }
}
