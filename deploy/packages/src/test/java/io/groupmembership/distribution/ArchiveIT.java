package io.groupmembership.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.groupmembership.distribution.Installation.Ended;
import io.groupmembership.distribution.Installation.Running;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive alone does the main job: three nodes run, a member joins, is seen, and leaves. */
final class ArchiveIT {
    private static final int PORTS_OF_THREE_NODES = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private static Path directory = Path.of("");

    private static Optional<Installation> unpacked = Optional.empty();

    @BeforeAll
    static void unpack() throws IOException, InterruptedException {
        String platform = System.getProperty("os.arch").equals("aarch64") ? "linux-arm64" : "linux-x64";
        String name = "groupmembership-" + System.getProperty("gm.version") + "-" + platform + ".tar.gz";
        unpacked = Optional.of(Installation.unpack(Path.of("target", name), directory));
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (unpacked.isPresent()) {
            unpacked.get().gm("down");
        }
    }

    private static Installation installation() {
        return unpacked.orElseThrow();
    }

    @Test
    void threeNodesRunAndAMemberJoinsIsSeenAndLeaves() throws IOException, InterruptedException {
        int base = FreePorts.row(PORTS_OF_THREE_NODES);

        // a Kubernetes may be starting on the same cores
        Ended up = installation().gm("up", "--detach", "--ready-timeout", "5m", "--base-port", String.valueOf(base));

        assertThat(up.status()).as(up.output()).isZero();
        assertThat(up.output()).contains("to stop it: ", "bin/gm down").doesNotContain("./gm");
        installation().useServers("127.0.0.1:" + (base + 1) + ",127.0.0.1:" + (base + 2));
        Running member = installation().startGm("join", "demo", "--id", "a", "--", "sleep", "60");
        await().atMost(TIMEOUT).until(() -> member.outputSoFar().contains("member demo/a "));
        assertThat(members(base + 3)).contains("\na ", "1 member");

        member.process().destroy();

        assertThat(installation().await(member).output()).contains("left demo/a ");
        assertThat(members(base + 3)).doesNotContain("\na ").contains("0 members");
    }

    @Test
    void theAgentsJarHasTheShippedLauncher() throws IOException {
        Path cli = installation().lib().resolve("cli");
        try (JarFile agent = new JarFile(cli.resolve("agent.jar").toFile())) {
            assertThat(agent.getInputStream(agent.getEntry("io/groupmembership/sidecar/command/gm-launcher")))
                    .hasBinaryContent(Files.readAllBytes(cli.resolve("gm-launcher")));
        }
    }

    @Test
    void nothingForDevelopersIsShipped() throws IOException {
        try (JarFile bench =
                new JarFile(installation().lib().resolve("cli/bench.jar").toFile())) {
            assertThat(bench.stream().map(JarEntry::getName)).noneMatch(name -> name.contains("/training/Train"));
        }
        Path manual = installation().lib().resolveSibling("manual");
        assertThat(manual.resolve("docs/start.md")).exists();
        assertThat(manual.resolve("tests")).doesNotExist();
        assertThat(manual.resolve("README.md")).content().doesNotContain("](CONTRIBUTING.md");
    }

    @Test
    void aCommandForDevelopersSaysWhereItWorks() throws IOException, InterruptedException {
        Ended kube = installation().gm("kube", "up");

        assertThat(kube.status()).isEqualTo(2);
        assertThat(kube.output()).contains("error: gm kube works only in a checkout");
    }

    /** What the node at this port says. */
    private static String members(int port) throws IOException, InterruptedException {
        Ended members = installation().gm("members", "demo", "--server", "127.0.0.1:" + port);
        assertThat(members.status()).as(members.output()).isZero();
        return members.output();
    }

    @ParameterizedTest
    @CsvSource({
        "cli/gm.jar, cli/gm.aot, cli/jvm.args",
        "cli/agent.jar, cli/agent.aot, cli/agent-jvm.args",
        "node/quarkus-run.jar, node/app.aot, node/jvm.args"
    })
    void theCachesFitWhereverItIsUnpackedAndHaveNoMachineCode(String jar, String cache, String arguments)
            throws IOException, InterruptedException {
        Path lib = installation().lib();
        assumeTrue(Files.exists(lib.resolve(cache)), "built without a cache");

        // on: a JVM that can't use its cache ends at once
        Ended version = installation()
                .run(List.of(
                        lib.resolve("java/bin/java").toString(),
                        "@" + lib.resolve(arguments),
                        "-XX:AOTMode=on",
                        // the JVM looks for code only if it may use it
                        "-XX:+AOTAdapterCaching",
                        "-Xlog:aot+codecache+init",
                        "-XX:AOTCache=" + lib.resolve(cache),
                        "-cp",
                        lib.resolve(jar).toString(),
                        "-version"));

        assertThat(version.status()).as(version.output()).isZero();
        assertThat(version.output()).contains("AOT Code Cache is empty");
    }

    /** Checking the signature of Bouncy Castle's jar would take a third of a command's time. */
    @Test
    void theCacheOfGmHasTlsAndOpensNoSignedJar() throws IOException, InterruptedException {
        Path lib = installation().lib();
        assumeTrue(Files.exists(lib.resolve("cli/gm.aot")), "built without a cache");

        Ended version = installation()
                .run(List.of(
                        lib.resolve("java/bin/java").toString(),
                        "@" + lib.resolve("cli/jvm.args"),
                        "-Xlog:class+load",
                        "-XX:AOTCache=" + lib.resolve("cli/gm.aot"),
                        "-Dgm.home=" + lib,
                        "-jar",
                        lib.resolve("cli/gm.jar").toString(),
                        "version"));

        assertThat(version.status()).isZero();
        assertThat(version.output().lines())
                .anyMatch(line -> line.endsWith(" sun.security.ssl.Finished source: shared objects file"))
                .noneMatch(line -> line.contains("org.bouncycastle"));
    }
}
