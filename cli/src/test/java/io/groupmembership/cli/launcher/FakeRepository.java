package io.groupmembership.cli.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The real scripts in an empty repository, with a fake JDK and a fake Maven that record their arguments. */
abstract class FakeRepository {
    private static final List<String> TOOLS = List.of(
            "awk",
            "cat",
            "chmod",
            "cksum",
            "cut",
            "env",
            "find",
            "grep",
            "gzip",
            "iconv",
            "mkdir",
            "mktemp",
            "mv",
            "getconf",
            "readlink",
            "rm",
            "sh",
            "sha256sum",
            "sleep",
            "sort",
            "tail",
            "tar",
            "touch",
            "uname",
            "wc",
            "xargs");
    static final String ALL_PASS = "Tests run: 3, Failures: 0, Errors: 0, Skipped: 0";
    static final String TOOLS_TABLE = "tests/support/src/main/resources/tools.txt";
    static final String CLI_JAR = "cli/target/groupmembership-cli.jar";
    static final String BENCH_JAR = "cli/bench/target/groupmembership-bench.jar";
    static final String AGENT_JAR = "sidecar/target/groupmembership-sidecar.jar";
    static final String NODE_JAR = "node/target/quarkus-app/quarkus-run.jar";

    @TempDir
    Path directory = Path.of("");

    Path home = directory;
    Path bin = directory;
    Path jdk = directory;
    final Map<String, String> environment = new TreeMap<>();

    record Run(int exitCode, String out, String err) {}

    @BeforeEach
    void aRepositoryAJdkAndMaven() throws IOException {
        home = Files.createDirectories(directory.resolve("repository"));
        try (Stream<Path> scripts = Files.list(Path.of("../deploy/scripts"))) {
            for (Path script : scripts.toList()) {
                copy("deploy/scripts/" + script.getFileName());
            }
        }
        for (String file : List.of(
                "gm",
                TOOLS_TABLE,
                "tests/libraries/linters.txt",
                "tests/libraries/build.txt",
                "tests/libraries/servers.txt")) {
            copy(file);
        }
        Files.writeString(home.resolve("pom.xml"), "<project/>");
        for (String module :
                List.of("libs/protocol", "sidecar/rules", "node/membership", "node", "sidecar", "cli", "cli/bench")) {
            Files.createDirectories(home.resolve(module).resolve("src/main"));
            Files.writeString(home.resolve(module).resolve("pom.xml"), "<project/>");
        }
        bin = Files.createDirectories(directory.resolve("bin"));
        for (String tool : TOOLS) {
            Files.createSymbolicLink(bin.resolve(tool), found(tool));
        }
        jdk = jdk("jdk-25", "25.0.1");
        program(bin.resolve("mvn"), maven("3.9.9", "exit 0"));
        Path launcher = Files.createDirectories(home.resolve("sidecar/launcher"));
        program(launcher.resolve("build"), "echo 'built the launcher' >&2; echo >\"$1\"; chmod +x \"$1\"");
        program(bin.resolve("cc"), "exit 0");
        environment.put("PATH", bin.toString());
        environment.put("HOME", directory.toString());
        environment.put("GM_JDK_DIRS", "");
        environment.put("GM_JAVA_HOME", jdk.toString());
    }

    void copy(String file) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        Files.copy(Path.of("..", file), home.resolve(file));
    }

    Run gm(String... arguments) throws IOException, InterruptedException {
        return run(home, home.resolve("gm").toString(), arguments);
    }

    Run run(Path workingDirectory, String script, String... arguments) throws IOException, InterruptedException {
        Path out = directory.resolve("out.txt");
        Path err = directory.resolve("err.txt");
        List<String> command = Stream.concat(Stream.of(found("bash").toString(), script), Stream.of(arguments))
                .toList();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException("the launcher does not end");
        }
        return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    long builds() throws IOException {
        try (Stream<String> lines = Files.lines(home.resolve("mvn.log"))) {
            return lines.filter(line -> line.contains(" package")).count();
        }
    }

    /** A JDK whose java prints its arguments. */
    Path jdk(String name, String version) throws IOException {
        Path place = Files.createDirectories(directory.resolve(name));
        Files.createDirectories(place.resolve("bin"));
        Files.writeString(place.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"" + version + "\"\n");
        program(place.resolve("bin/java"), "echo \"$@\"");
        program(place.resolve("bin/javac"), "exit 0");
        return place;
    }

    /** A Maven that says its version, writes down what it was asked, makes the jars, and then does what is said. */
    String maven(String version, String then) {
        return "case \"$*\" in *-v) echo 'Apache Maven " + version + " (x)'; exit 0;; esac\n"
                + "echo \"$@\" >>" + home + "/mvn.log\n"
                + "mkdir -p cli/target cli/bench/target sidecar/target node/target/quarkus-app\n"
                + "touch " + CLI_JAR + " " + BENCH_JAR + " " + AGENT_JAR + " " + NODE_JAR + "\n" + then;
    }

    void testClass(String module, String name, String source) throws IOException {
        Path classes = Files.createDirectories(home.resolve(module).resolve("src/test/java/io"));
        Files.writeString(classes.resolve(name + ".java"), source + "class " + name + " {}\n");
    }

    /** Prints this summary, and writes an empty report for each class. It sleeps because files have coarse timestamps. */
    static String reports(String counts) {
        return """
                sleep 0.03
                mkdir -p cli/target/surefire-reports
                printf 'io.groupmembership.cli.SlowTest\\t2000\\t1000\\n' >cli/target/class-times
                echo '[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in io.UnitTest'
                echo '[INFO] %s'
                for class in $(find . -name '*.java' | grep -o 'io/[A-Za-z]*'); do
                  touch cli/target/surefire-reports/TEST-io.${class#io/}.xml
                done
                """.formatted(counts);
    }

    /** Runs {@code gm test --unprivileged} on one class, with the machine's tools and a Maven that runs this script. */
    Run testUnprivileged(String script) throws IOException, InterruptedException {
        testClass("cli", "UnitTest", "");
        Path maven = Files.createDirectories(directory.resolve("maven/bin")).resolve("mvn");
        program(maven, """
                case "$*" in *-v) echo 'Apache Maven 3.9.9'; echo "Maven home: ${0%/bin/mvn}"; exit 0;; esac
                """ + script);
        environment.put("GM_MAVEN", maven.toString());
        environment.put("PATH", "/usr/bin:/bin:" + bin);
        return gm("test", "--unprivileged");
    }

    /** Provides sudo, and an apt-get that runs this script instead of installing. */
    void aptGet(String install) throws IOException {
        program(bin.resolve("sudo"), "exec \"$@\"");
        program(bin.resolve("apt-get"), "[ $1 = install ] || exit 0\n" + install);
    }

    static void program(Path file, String script) throws IOException {
        Files.writeString(file, "#!" + found("bash") + "\n" + script + "\n", StandardCharsets.UTF_8);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    static Path found(String tool) {
        return Stream.of("/usr/bin/", "/bin/", "/usr/local/bin/", "/opt/homebrew/bin/")
                .map(place -> Path.of(place + tool))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + tool));
    }
}
