package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * A Kubernetes with everything installed: the one that {@code GM_TEST_KUBECONFIG} names, or else K3s in a container for
 * each test process. Only one class uses it at a time, and may stop its operator. A test that harms machines starts
 * another. Neither the tests nor the programs that they start use {@code KUBECONFIG} or {@code ~/.kube/config}.
 *
 * <p>The image is {@code GM_KUBERNETES_IMAGE}, or else the one that tests/kubernetes builds.
 */
final class Kubernetes {
    /** The repository. */
    static final Path HOME =
            Path.of(System.getProperty("gm.home", "../..")).toAbsolutePath().normalize();

    private static final String CLUSTER =
            HOME.resolve("tests/kubernetes/cluster").toString();
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

    private static Optional<Kubernetes> shared = Optional.empty();

    private final Optional<KubernetesContainer> container;
    private final KubernetesClient client;
    private final List<String> kubectl;

    /** @param exists false once the test has stopped this Kubernetes */
    private Kubernetes(Optional<KubernetesContainer> container, Config config, BooleanSupplier exists) {
        this.container = container;
        this.client = new KubernetesClientBuilder().withConfig(config).build();
        this.kubectl = kubectlOf(this);
        ContainerCheck.watch(client, exists);
    }

    /** It runs on this machine: in the container, each call would cost five times as much. */
    private static List<String> kubectlOf(Kubernetes kubernetes) {
        try {
            Path directory = Files.createTempDirectory("workstation");
            Workstation workstation = Workstation.of(kubernetes, directory);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
            return List.of(
                    workstation.kubectl().toString(),
                    "--kubeconfig=" + workstation.kubeconfig(),
                    "--cache-dir=" + directory.resolve("cache"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException | UncheckedIOException e) {
            // another process still writes there
        }
    }

    static synchronized Kubernetes get() {
        if (shared.isEmpty()) {
            shared = Optional.of(start());
        }
        return shared.get();
    }

    private static Kubernetes start() {
        Optional<Path> existing = existingKubeconfig();
        if (existing.isPresent()) {
            System.out.println("Using the Kubernetes of GM_TEST_KUBECONFIG: " + existing.get());
            return new Kubernetes(
                    Optional.empty(), Config.fromKubeconfig(existing.get().toFile()), () -> true);
        }
        System.out.println("Starting a Kubernetes in a container; KUBECONFIG is ignored");
        K3sContainer server = newServer();
        KubernetesContainer.startForThisProcess(server);
        return install(server, 1);
    }

    /** The file that {@code GM_TEST_KUBECONFIG} names; a relative path starts at the repository. */
    static Optional<Path> existingKubeconfig() {
        Optional<Path> file = given("GM_TEST_KUBECONFIG").map(HOME::resolve);
        if (file.isPresent() && !Files.isRegularFile(file.get())) {
            throw new IllegalStateException("GM_TEST_KUBECONFIG: " + file.get() + " is not a file");
        }
        return file;
    }

    /** A server for the test's own use; it is not started. */
    static K3sContainer newServer() {
        K3sContainer server = new K3sContainer(DockerImageName.parse(image()).asCompatibleSubstituteFor("rancher/k3s"));
        isolateCgroups(server);
        return server.withCreateContainerCmdModifier(command -> command.withHostName("server"))
                .withStartupTimeout(Namespace.TIMEOUT)
                .withEnv("KUBELET_ARGS", "--sync-frequency=4s");
    }

    /**
     * Takes the host's cgroups from a container of another image than ours, which hides them by itself. The kubelets of K3s would
     * share the host's {@code /kubepods}, and destroy each other's pods there.
     */
    static void isolateCgroups(GenericContainer<?> container) {
        if (given("GM_KUBERNETES_IMAGE").isPresent()) {
            container.getBinds().removeIf(bind -> bind.getPath().equals("/sys/fs/cgroup"));
            container.withCreateContainerCmdModifier(
                    command -> command.getHostConfig().withCgroupnsMode("private"));
        }
    }

    /** Only the kubelets of our image bring the changes of a Secret to the pods within half a minute. */
    boolean runsOurImage() {
        return container.isPresent() && given("GM_KUBERNETES_IMAGE").isEmpty();
    }

    /** Skips a test that needs the processes, files or tools of the image that tests/kubernetes builds. */
    void assumeOurImage() {
        Assumptions.assumeTrue(runsOurImage(), "this Kubernetes does not run the image of tests/kubernetes");
    }

    /**
     * Installs into a test's own server and additional machines. Operator and webhook run on the server.
     *
     * @param replicas of operator and webhook: each start of a pod takes seconds of processor time
     */
    static Kubernetes install(K3sContainer server, int replicas, Machine... machines) {
        KubernetesContainer started = KubernetesContainer.of(server);
        Kubernetes kubernetes =
                new Kubernetes(Optional.of(started), Config.fromKubeconfig(started.kubeconfig()), server::isRunning);
        Stream.of(machines).forEach(machine -> kubernetes.kubectl("cordon", machine.name()));
        List<String> install = new ArrayList<>(
                List.of("env", "GM_KUBE_REPLICAS=" + replicas, CLUSTER, "install", server.getContainerId()));
        Stream.of(machines).map(Machine::containerId).forEach(install::add);
        run(COMMAND_TIMEOUT, install.toArray(String[]::new));
        Stream.of(machines).forEach(machine -> kubernetes.kubectl("uncordon", machine.name()));
        return kubernetes;
    }

    static String image() {
        return run(
                        Duration.ofMinutes(30),
                        HOME.resolve("tests/kubernetes/build").toString())
                .strip();
    }

    /** An environment variable; empty if it is unset or empty. */
    private static Optional<String> given(String variable) {
        return Optional.ofNullable(System.getenv(variable)).filter(value -> !value.isEmpty());
    }

    KubernetesClient client() {
        return client;
    }

    /** What stands for an application: a shell and the usual small programs. */
    String applicationImage() {
        return given("GM_APPLICATION_IMAGE").orElse("docker.io/library/busybox:1");
    }

    /** The server's container, for what is done to a machine; empty for a Kubernetes that was there before. */
    Optional<KubernetesContainer> server() {
        return container;
    }

    /** Runs kubectl as a user would, and returns what it printed; fails where it fails. */
    String kubectl(String... arguments) {
        return feedKubectl("", arguments);
    }

    /** The same, with something to read. */
    String feedKubectl(String input, String... arguments) {
        List<String> command = new ArrayList<>(kubectl);
        command.addAll(Arrays.asList(arguments));
        return feed(COMMAND_TIMEOUT, input, command.toArray(String[]::new));
    }

    /** What kubectl makes of a kustomization of this repository. */
    String kustomize(String directory) {
        return kubectl("kustomize", HOME.resolve(directory).toString());
    }

    /** Applies a manifest of the tests' resources, with its placeholders filled in. */
    void apply(String namespace, String manifest) {
        feedKubectl(manifest.replace("APPLICATION_IMAGE", applicationImage()), "-n", namespace, "apply", "-f", "-");
    }

    /** Runs a program on the server's machine; a test that needs that is skipped where the machine is not ours. */
    String onServer(String... command) {
        Assumptions.assumeTrue(container.isPresent(), "no machine of this Kubernetes is ours");
        String id = container.orElseThrow().containerId();
        return run(
                COMMAND_TIMEOUT,
                Stream.concat(Stream.of("docker", "exec", id), Stream.of(command))
                        .toArray(String[]::new));
    }

    /** Imports an image from a tar. */
    void load(Path image) {
        // skips the test if the machine is not ours
        onServer("true");
        docker("cp", image.toString(), container.orElseThrow().containerId() + ":/image.tar");
        onServer("sh", "-c", "ctr -n k8s.io images import /image.tar && rm /image.tar");
    }

    static String docker(String... arguments) {
        return run(
                COMMAND_TIMEOUT,
                Stream.concat(Stream.of("docker"), Stream.of(arguments)).toArray(String[]::new));
    }

    /** Runs a program on this machine, and returns what it printed; fails where it fails. */
    static String run(Duration timeout, String... command) {
        return feed(timeout, "", command);
    }

    /** Hides the user's own clusters from a program. Some of these variables would override {@code --kubeconfig}. */
    private static ProcessBuilder isolated(ProcessBuilder program) {
        program.environment()
                .keySet()
                .removeIf(name -> name.matches("HELM_KUBE.*|KUBERNETES_.*|GM_KUBERNETES|GM_SERVER"));
        program.environment().put("KUBECONFIG", "/dev/null");
        // kubectl's preferences can add options, such as --server
        program.environment().put("KUBERC", "off");
        return program;
    }

    private static String feed(Duration timeout, String input, String... command) {
        try {
            Path errors = Files.createTempFile("command", ".err");
            Process process = isolated(new ProcessBuilder(command))
                    .redirectError(errors.toFile())
                    .start();
            try (var stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(StandardCharsets.UTF_8));
            }
            Thread killer = Thread.startVirtualThread(() -> killAfter(process, timeout));
            String output;
            try (InputStream stdout = process.getInputStream()) {
                output = new String(stdout.readAllBytes(), StandardCharsets.UTF_8);
            }
            int code = process.waitFor();
            killer.interrupt();
            String said = Files.readString(errors);
            Files.delete(errors);
            if (code != 0) {
                throw new IllegalStateException(
                        String.join(" ", command) + " ended with " + code + ": " + output + said);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void killAfter(Process process, Duration timeout) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            // it has ended
        }
    }
}
