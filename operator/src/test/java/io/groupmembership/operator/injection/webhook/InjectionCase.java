package io.groupmembership.operator.injection.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One directory of {@code src/test/resources/injection}: what comes in (pod.yaml, namespace.yaml, clusters.yaml; the
 * last two are those beside the directories where it has none) and what comes out.
 */
public record InjectionCase(String name, Path directory) {
    public static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .disable(YAMLGenerator.Feature.SPLIT_LINES));
    private static final Path ROOT = Path.of("src/test/resources/injection");

    static List<InjectionCase> all() throws IOException {
        try (Stream<Path> paths = Files.list(ROOT)) {
            return paths.filter(Files::isDirectory)
                    .sorted()
                    .map(path -> new InjectionCase(path.getFileName().toString(), path))
                    .toList();
        }
    }

    static InjectionCase named(String name) {
        return new InjectionCase(name, ROOT.resolve(name));
    }

    JsonNode podJson() throws IOException {
        return YAML.readTree(directory.resolve("pod.yaml").toFile());
    }

    Pod pod() throws IOException {
        return YAML.treeToValue(podJson(), Pod.class);
    }

    PodNamespace namespace() throws IOException {
        return PodNamespace.of(YAML.readValue(file("namespace.yaml").toFile(), Namespace.class));
    }

    List<GroupMembershipCluster> clusters() throws IOException {
        List<GroupMembershipCluster> clusters = new ArrayList<>();
        try (MappingIterator<GroupMembershipCluster> documents = YAML.readerFor(GroupMembershipCluster.class)
                .readValues(file("clusters.yaml").toFile())) {
            documents.forEachRemaining(clusters::add);
        }
        return clusters;
    }

    /** With group-spec.yaml and limit-range.yaml, if they exist. */
    AdmissionLookup.Result.Known known() throws IOException {
        Path file = directory.resolve("group-spec.yaml");
        GroupSpec spec = Files.exists(file) ? YAML.readValue(file.toFile(), GroupSpec.class) : GroupSpec.EMPTY;
        Path range = directory.resolve("limit-range.yaml");
        return new AdmissionLookup.Result.Known(
                namespace(),
                clusters(),
                _ -> new AdmissionLookup.KnownGroup(spec, ClusterBinding.NONE),
                _ -> Optional.of("10.43.0.7"),
                Files.exists(range) ? List.of(YAML.readValue(range.toFile(), LimitRange.class)) : List.of());
    }

    /** The clusters of the group's other pods: the lines of clusters-of-pods.txt, if there is one. */
    Set<ClusterKey> ofPods() throws IOException {
        Path file = directory.resolve("clusters-of-pods.txt");
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream().map(line -> ClusterKey.parse(line, "").orElseThrow()).collect(Collectors.toSet());
    }

    Path expected(String file) {
        return directory.resolve(file);
    }

    private Path file(String file) {
        Path own = directory.resolve(file);
        return Files.exists(own) ? own : ROOT.resolve(file);
    }

    @Override
    public String toString() {
        return name;
    }
}
