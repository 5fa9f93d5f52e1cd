package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.groupmembership.testing.Needs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every rule of the custom resources, as the API server carries it out. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class CustomResourcesIT {
    private static final Path FIXTURES = Path.of(System.getProperty("gm.home", "../.."))
            .toAbsolutePath()
            .resolve("crds/src/test/resources/fixtures");
    private static final String EXPECTED = "# expect:";
    private static final int MAX_TRIES = 20;

    private final Namespace namespace = new Namespace("custom-resources");

    @BeforeAll
    void fixturesAreThere() throws IOException {
        assertThat(files("valid")).hasSizeGreaterThan(20);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("valid")
    void aValidResourceIsAccepted(Path manifest) throws IOException {
        assertThat(resource(manifest).dryRun(true).create()).isNotNull();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalid")
    void anInvalidResourceIsRefusedByItsRule(Path manifest) throws IOException {
        Resource<HasMetadata> resource = resource(manifest);
        assertThatThrownBy(() -> resource.dryRun(true).create())
                .hasMessageContaining(expected(manifest).orElseThrow());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("updates")
    void aChangeIsAcceptedOrRefusedByItsRule(Path directory) throws IOException {
        Path after = directory.resolve("after.yaml");
        HasMetadata paused = load(directory.resolve("before.yaml"));
        // the operator would start the nodes of each fixture
        paused.getMetadata().setAnnotations(Map.of("groupmembership.io/paused", "true"));
        Resource<HasMetadata> before = client().resource(paused).inNamespace(namespace.name());
        before.create();
        try {
            // what is created has no status; without a version, an update is one of the object as it is by then
            before.patchStatus();
            HasMetadata wanted = load(after);
            wanted.getMetadata().setNamespace(namespace.name());
            Optional<String> expected = expected(after);
            if (expected.isPresent()) {
                assertThatThrownBy(() -> update(wanted)).hasMessageContaining(expected.get());
            } else {
                assertThat(update(wanted)).isNotNull();
            }
        } finally {
            before.delete();
            namespace.await("the fixture is gone", () -> before.get() == null);
        }
    }

    /** Again if the operator has written the object meanwhile. */
    private HasMetadata update(HasMetadata wanted) {
        for (int i = 1; ; i++) {
            try {
                // for real, a cluster that allows all namespaces would be one too many for the pods of other tests
                return client().resource(wanted).dryRun(true).update();
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || i == MAX_TRIES) {
                    throw e;
                }
            }
        }
    }

    static List<Path> valid() throws IOException {
        return files("valid");
    }

    static List<Path> invalid() throws IOException {
        return files("invalid");
    }

    static List<Path> updates() throws IOException {
        return files("updates");
    }

    private static List<Path> files(String kind) throws IOException {
        try (Stream<Path> files = Files.list(FIXTURES.resolve(kind))) {
            return files.sorted().toList();
        }
    }

    private KubernetesClient client() {
        return namespace.client();
    }

    private Resource<HasMetadata> resource(Path manifest) throws IOException {
        return client().resource(load(manifest)).inNamespace(namespace.name());
    }

    private HasMetadata load(Path manifest) throws IOException {
        return client().load(new ByteArrayInputStream(Files.readAllBytes(manifest)))
                .items()
                .getFirst();
    }

    private static Optional<String> expected(Path manifest) throws IOException {
        return Files.readAllLines(manifest).stream()
                .filter(line -> line.startsWith(EXPECTED))
                .map(line -> line.substring(EXPECTED.length()).strip())
                .findFirst();
    }
}
