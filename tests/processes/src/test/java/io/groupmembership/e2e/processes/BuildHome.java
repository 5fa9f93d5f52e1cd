package io.groupmembership.e2e.processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Where the build has left what the tests run. */
public final class BuildHome {
    public static final Path PATH =
            Path.of(System.getProperty("gm.home", "../..")).toAbsolutePath().normalize();

    private BuildHome() {}

    /** The root of the build of an earlier release, which {@code gm soak upgrade} makes. */
    static Path ofRelease(String commit) {
        String property = "gm.released." + commit;
        String root = System.getProperty(property);
        if (root == null) {
            throw new IllegalStateException("-D" + property + " is required: run ./gm soak upgrade");
        }
        return Path.of(root);
    }

    static Path agentJar() {
        return agentJar(PATH);
    }

    /** The agent of a build, below its root. Earlier releases have their version in the jar's name. */
    static Path agentJar(Path home) {
        return Stream.of("groupmembership-sidecar.jar", "groupmembership-sidecar-0.1.0-SNAPSHOT.jar")
                .map(home.resolve("sidecar/target")::resolve)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the agent of " + home + " is not built"));
    }

    /** The launcher. */
    static Path gm() {
        return PATH.resolve("gm");
    }
}
