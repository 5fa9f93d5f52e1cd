package io.groupmembership.e2e.processes;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;

/** The stub of the API server in {@code tests/peers}. It knows the pods of a crowd, and costs little CPU time. */
final class ApiServerProcess implements StartedResources.Part {
    private final Path credentials;
    private final String address = "127.0.0.1:" + FreePorts.next();
    private final Process process;

    /** @param program what {@code tests/peers/build} has built */
    ApiServerProcess(Path directory, String program) throws Exception {
        credentials = Files.createDirectory(directory.resolve("credentials"));
        EtcdRig.writeCertificates(credentials);
        Files.writeString(credentials.resolve("token"), FakeApiServer.tokenOf("node"));
        process = new ProcessBuilder(program, "apiserver", address, "tls.crt", "tls.key")
                .directory(credentials.toFile())
                .redirectError(credentials.resolve("log").toFile())
                .start();
        StartedResources.add(this);
    }

    /** Returns the launch of nodes that ask this server for tokens, rights and pods. */
    NodeLaunch accessFor(NodeLaunch launch) {
        return launch.with(
                "-Dgm.access=kubernetes",
                "-Dgm.kubernetes-url=https://" + address,
                "-Dgm.kubernetes-credentials=" + credentials);
    }

    @Override
    public void end() {
        process.destroyForcibly();
    }

    @Override
    public String lastWords() {
        return FileTail.of(credentials.resolve("log"));
    }
}
