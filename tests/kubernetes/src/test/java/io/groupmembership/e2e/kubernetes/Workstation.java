package io.groupmembership.e2e.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The tools of a cluster's user: gm, kubectl and a kubeconfig.
 *
 * @param kubectl the program
 * @param kubeconfig the file
 */
record Workstation(Path kubectl, Path kubeconfig) {
    /** @param directory for what has to be written */
    static Workstation of(Kubernetes kubernetes, Path directory) throws IOException {
        if (kubernetes.server().isEmpty()) {
            return new Workstation(
                    installedKubectl(), Kubernetes.existingKubeconfig().orElseThrow());
        }
        var server = kubernetes.server().get();
        Path kubectl = directory.resolve("kubectl");
        String there = kubernetes.onServer("which", "kubectl").strip();
        Kubernetes.docker("cp", "-L", server.containerId() + ":" + there, kubectl.toString());
        Path kubeconfig = Files.writeString(directory.resolve("kubeconfig"), server.kubeconfig());
        return new Workstation(kubectl, kubeconfig);
    }

    /** The one in PATH, or else the one that gm kube up provides. */
    private static Path installedKubectl() throws IOException {
        return Stream.concat(
                        Stream.of(System.getenv("PATH").split(":")).map(Path::of),
                        Stream.of(Kubernetes.HOME.resolve(".gm/bin")))
                .map(directory -> directory.resolve("kubectl"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("GM_TEST_KUBECONFIG is set, but kubectl is not in PATH"));
    }

    /** Whether kubectl runs. */
    boolean forwards() {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().command().equals(Optional.of(kubectl.toString())));
    }

    /** Runs gm, and returns what it printed; fails where it fails. */
    String gm(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "GM_NO_BUILD=1",
                "GM_JAVA_HOME=" + System.getProperty("java.home"),
                "GM_KUBECTL=" + kubectl,
                "KUBECONFIG=" + kubeconfig,
                Kubernetes.HOME.resolve("gm").toString()));
        command.addAll(List.of(arguments));
        return Kubernetes.run(Namespace.TIMEOUT, command.toArray(String[]::new));
    }
}
