package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Generates clients from a node's OpenAPI document, with the generator's defaults for the models, and uses them. */
@ExtendWith(StartedResources.class)
@Needs({"go", "nodejs", "python", "typescript"})
@Tag("long")
class GeneratedClientsIT {
    private static final Path MODULE = BuildHome.PATH.resolve("tests/processes");
    private static final Path PROGRAMS = MODULE.resolve("src/test/resources/generated-clients");

    /** Maven copies the generator here, and what the Java client needs besides Jackson. */
    private static final Path JARS = MODULE.resolve("target/openapi-generator");

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path directory = Path.of("");

    private static String server = "";

    @BeforeAll
    static void startANode(@TempDir Path clusterDirectory) throws Exception {
        ProcessCluster cluster = ProcessCluster.ofOneNode(clusterDirectory).startAll();
        server = cluster.urls();
        new Group(cluster, "web").withPolicy(Group.SLOW_HEARTBEATS);
    }

    @Test
    void theGoClientJoinsAndReadsAView() throws Exception {
        generate("go", "withGoMod=false");
        Files.writeString(directory.resolve("go.mod"), "module example.org/generated\n\ngo 1.25\n");
        Files.copy(PROGRAMS.resolve("main.go"), directory.resolve("main.go"));

        assertThat(run("go", "run", "main.go", server)).contains("default web from-go true\n");
    }

    @Test
    void theTypeScriptClientJoinsAndReadsAView() throws Exception {
        generate("typescript-fetch", "supportsES6=true");
        Files.copy(PROGRAMS.resolve("main.ts"), directory.resolve("main.ts"));

        // not --strict, with which the generator's own code needs a newer compiler than Debian 12 has
        run("tsc", "--strictNullChecks", "--target", "es2020", "--module", "commonjs", "main.ts");

        assertThat(run("node", "--no-warnings", "main.js", server)).contains("default web from-typescript true\n");
    }

    @Test
    void theJavaClientCompiles() throws Exception {
        generate("java", "library=native,openApiNullable=false,useJakartaEe=true");
        List<String> javac = new ArrayList<>(List.of(
                NodeLaunch.currentJava().resolveSibling("javac").toString(),
                "-proc:none",
                "-d",
                "classes",
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + JARS.resolve("lib") + "/*"));
        try (Stream<Path> files = Files.walk(directory.resolve("client/src/main/java"))) {
            files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(javac::add);
        }

        run(javac.toArray(String[]::new));

        assertThat(directory.resolve("classes/org/openapitools/client/api/MembersApi.class"))
                .exists();
    }

    @Test
    void thePythonClientCompiles() throws Exception {
        generate("python", "packageName=gm");

        assertThat(run("python3", "-m", "compileall", "client/gm")).contains("members_api.py");
    }

    private void generate(String generator, String properties) throws IOException, InterruptedException {
        run(
                NodeLaunch.currentJava().toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                JARS.resolve("openapi-generator-cli.jar").toString(),
                "generate",
                "--input-spec=" + server + "/q/openapi",
                "--generator-name=" + generator,
                "--additional-properties=" + properties,
                "--output=client");
    }

    /** Returns the output of a command, which must succeed. */
    private String run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT)).as("%s ends", command[0]).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        return Files.readString(output);
    }
}
