package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test if one of our containers has restarted, failed or logged an error, unless the test has declared that
 * with {@link Containers}. JUnit registers it for every class of this module, and every {@link Kubernetes} is watched
 * from its start. An incident between two tests fails the next one, or else the class.
 *
 * <p>Its state is static, because a process runs one test at a time, and its Kubernetes outlasts the classes.
 */
public final class ContainerCheck implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    static final Declarations DECLARATIONS = new Declarations();

    private static final int MAX_SHOWN = 20;

    /** The exit code that containerd reports for the containers that ran when their machine stopped. */
    private static final int EXIT_UNKNOWN = 255;

    private record Watched(ContainerWatch watch, BooleanSupplier exists) {}

    private record Finding(Incident incident, ContainerLog log) {
        String describe() {
            return incident + ":\n" + String.join("\n", log.linesOf(incident)).indent(4);
        }
    }

    private static final List<Watched> WATCHED = new CopyOnWriteArrayList<>();
    private static final Queue<Finding> UNDECLARED = new ConcurrentLinkedQueue<>();

    /** @param exists false once the test has stopped that Kubernetes */
    static void watch(KubernetesClient client, BooleanSupplier exists) {
        WATCHED.add(new Watched(new ContainerWatch(client, ContainerCheck::onIncident), exists));
    }

    /** Declares that the test ends one run of a container with a signal. */
    static void declareExitBy(String signal, String containerId) {
        List<Integer> codes = switch (signal) {
            case "SIGKILL" -> List.of(PodRuns.EXIT_SIGKILL);
            case "SIGTERM" -> List.of(0, PodRuns.EXIT_SIGTERM);
            default -> List.of();
        };
        DECLARATIONS.addExit(containerId, codes, "the test sends it " + signal);
    }

    /** Declares that our containers which run on a machine now will end with it. */
    static void declareLossOf(String machine) {
        WATCHED.stream()
                .flatMap(watched -> watched.watch().containerIdsOn(machine).stream())
                .forEach(id -> DECLARATIONS.addExit(id, List.of(EXIT_UNKNOWN), "the test kills its machine"));
    }

    private static void onIncident(Incident incident, ContainerLog log) {
        DECLARATIONS
                .reasonFor(incident)
                .ifPresentOrElse(reason -> System.out.println("Declared: " + incident + ": " + reason), () -> {
                    System.out.println("Not declared: " + incident);
                    UNDECLARED.add(new Finding(incident, log));
                });
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        DECLARATIONS.beginTest();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        DECLARATIONS.endTest(Instant.now());
        check();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        DECLARATIONS.endClass(Instant.now());
        check();
    }

    private static void check() {
        for (Watched watched : List.copyOf(WATCHED)) {
            if (watched.exists().getAsBoolean()) {
                watched.watch().catchUp();
            } else {
                watched.watch().close();
                WATCHED.remove(watched);
            }
        }
        List<Finding> findings = new ArrayList<>();
        while (!UNDECLARED.isEmpty()) {
            findings.add(UNDECLARED.remove());
        }
        if (!findings.isEmpty()) {
            throw new AssertionError("Our containers had incidents that the test has not declared (" + findings.size()
                    + " in all). See \"The tests\" in tests/kubernetes/README.md.\n"
                    + findings.stream().limit(MAX_SHOWN).map(Finding::describe).collect(Collectors.joining()));
        }
    }
}
