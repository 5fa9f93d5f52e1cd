package io.groupmembership.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.testcontainers.k3s.K3sContainer;

/** A container with Kubernetes in it. */
record KubernetesContainer(String containerId, String kubeconfig) {
    /** Names the server of this test process, for the one that has its number in the next run. */
    private static final Path NOTED = Path.of(System.getProperty("gm.server-file", "target/server"));

    static KubernetesContainer of(K3sContainer started) {
        return new KubernetesContainer(started.getContainerId(), started.getKubeConfigYaml());
    }

    /** Starts a server that lasts as long as this process. If the process is killed, the next run removes it. */
    static void startForThisProcess(K3sContainer server) {
        try {
            if (Files.exists(NOTED)) {
                // usually it is gone already
                new ProcessBuilder("docker", "rm", "-fv", Files.readString(NOTED))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join();
            }
            server.start();
            Files.writeString(NOTED, server.getContainerId());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
