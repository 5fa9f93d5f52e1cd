package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher in a repository, with a JDK and with a Maven that are all made up, and that say what they were asked. */
final class LauncherTest {
    private static final List<String> TOOLS = List.of(
            "awk",
            "cat",
            "chmod",
            "curl",
            "find",
            "grep",
            "gzip",
            "iconv",
            "mkdir",
            "mktemp",
            "mv",
            "readlink",
            "rm",
            "sha256sum",
            "sleep",
            "sort",
            "tail",
            "tar",
            "touch",
            "uname",
            "xargs");
    private static final String CLI_JAR = "cli/target/groupmembership-cli.jar";
    private static final String BENCH_JAR = "cli/bench/target/groupmembership-bench.jar";
    private static final String AGENT_JAR = "sidecar/target/groupmembership-sidecar.jar";
    private static final String NODE_JAR = "node/target/quarkus-app/quarkus-run.jar";

    @TempDir
    private Path directory = Path.of("");

    private Path home = directory;
    private Path bin = directory;
    private Path jdk = directory;
    private final Map<String, String> environment = new TreeMap<>();

    private record Run(int exitCode, String out, String err) {}

    @BeforeEach
    void aRepositoryAJdkAndMaven() throws IOException {
        home = Files.createDirectories(directory.resolve("repository"));
        Files.createDirectories(home.resolve("deploy/scripts"));
        for (String script : List.of(
                "gm",
                "deploy/scripts/gm-run",
                "deploy/scripts/gm-dev",
                "deploy/scripts/gm-test",
                "deploy/scripts/gm-soak",
                "deploy/scripts/gm-package",
                "deploy/scripts/gm-install")) {
            Files.copy(Path.of("..", script), home.resolve(script));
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

    @Test
    void withoutAJdkItSaysWhichIsMissingAndHowToGetIt() throws Exception {
        environment.remove("GM_JAVA_HOME");
        environment.put("JAVA_HOME", jdk("jdk-17", "17.0.9").toString());

        Run run = gm("groups");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err())
                .startsWith("error: no JDK 25 or newer was found")
                .contains("apt install", "brew install", "sdk install java", "adoptium.net", "GM_JAVA_HOME", "--yes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutABuildACacheIsUsedOnlyUntilItsJarOrALibraryChanges(boolean library) throws Exception {
        gm("build");
        environment.put("GM_NO_BUILD", "1");
        assertThat(gm("groups").out()).contains("/cli.aot ");
        assertThat(gm("join", "web").out()).contains("/agent.aot ");

        for (String jar : List.of(CLI_JAR, AGENT_JAR)) {
            Path changed = library ? home.resolve(jar).resolveSibling("lib/protocol.jar") : home.resolve(jar);
            Files.createDirectories(changed.getParent());
            Files.writeString(changed, "new");
            Files.setLastModifiedTime(changed, FileTime.from(Instant.now().plusSeconds(60)));
        }

        assertThat(gm("groups").out()).contains(CLI_JAR).doesNotContain("/cli.aot ");
        assertThat(gm("join", "web").out()).contains(AGENT_JAR).doesNotContain("/agent.aot ");
    }

    @Test
    void aMissingJdkIsFetchedIfSomebodySaysYesAndUsedFromThenOn() throws Exception {
        environment.remove("GM_JAVA_HOME");
        Path archive = archiveOfTheJdk();
        environment.put("GM_JDK_URL", archive.toUri().toString().replace("file:/", "file:///"));

        Run fetched = gm("up", "--yes");

        assertThat(fetched.exitCode()).as(fetched.err()).isZero();
        assertThat(fetched.err()).contains("fetch a JDK 25 from file:");
        assertThat(fetched.out()).doesNotContain("--yes");
        assertThat(gm("groups").err()).isEmpty();
    }

    @Test
    void anArchiveThatIsNotWhatItSaysIsNotUsed() throws Exception {
        environment.remove("GM_JAVA_HOME");
        Path archive = archiveOfTheJdk();
        Files.writeString(archive, "and more", StandardOpenOption.APPEND);
        environment.put("GM_JDK_URL", archive.toUri().toString().replace("file:/", "file:///"));

        Run run = gm("up", "--yes");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("has the wrong checksum: its SHA-256 is");
    }

    /** Moves the JDK into an archive with its digest beside it, as Adoptium's are. */
    private Path archiveOfTheJdk() throws IOException, InterruptedException {
        Path archive = directory.resolve("jdk.tar.gz");
        String digest = archive + ".sha256.txt";
        String pack = "tar -czf " + archive + " jdk-25 && rm -r jdk-25 && sha256sum " + archive + " >" + digest;
        Process process = new ProcessBuilder(found("bash").toString(), "-c", pack)
                .directory(directory.toFile())
                .start();
        assertThat(process.waitFor()).isZero();
        return archive;
    }

    @Test
    void aWrongGmJavaHomeIsNotSilentlyIgnored() throws Exception {
        environment.put("GM_JAVA_HOME", jdk("jdk-21", "21.0.2").toString());
        assertThat(gm("groups").err()).contains("GM_JAVA_HOME is").contains("not a JDK 25 or newer");
    }

    @Test
    void anInstalledJdkIsFoundIfTheOneOnThePathIsTooOld() throws Exception {
        environment.remove("GM_JAVA_HOME");
        Path old = jdk("jdk-17", "17.0.9");
        Files.createSymbolicLink(bin.resolve("java"), old.resolve("bin/java"));
        Path installed = Files.createDirectories(directory.resolve("installed"));
        Files.move(jdk, installed.resolve("jdk-25"));
        environment.put("GM_JDK_DIRS", directory.resolve("nowhere") + ":" + installed);
        assertThat(gm("groups").exitCode()).isZero();
    }

    @Test
    void withoutMavenItSaysSoButOnlyWhenABuildIsNeeded() throws Exception {
        gm("groups");
        Files.delete(bin.resolve("mvn"));
        assertThat(gm("groups").exitCode()).isZero();

        Files.delete(home.resolve(NODE_JAR));
        Run run = gm("groups");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err())
                .contains(
                        "error: Maven 3.8.6 or newer is needed to build, and mvn is not in PATH", "apt install maven");
    }

    @Test
    void mavenIsFetchedFromTheUsersMirrorAndChecked() throws Exception {
        Files.delete(bin.resolve("mvn"));
        Files.createSymbolicLink(bin.resolve("sha512sum"), found("sha512sum"));
        Path version = Files.createDirectories(directory.resolve("mirror/org/apache/maven/apache-maven/3.9.16"));
        Files.writeString(version.resolve("apache-maven-3.9.16-bin.tar.gz"), "not Maven");
        Files.writeString(
                Files.createDirectory(directory.resolve(".m2")).resolve("settings.xml"), """
                <settings><mirrors>\r
                  <mirror><id>company</id><mirrorOf>*</mirrorOf><url>
                    file://%s/mirror/</url></mirror>
                  <!-- <mirror><url>file:///commented-out</url></mirror> -->
                </mirrors></settings>
                """.formatted(directory));

        Run run = gm("up", "--yes");

        assertThat(run.err()).contains("has the wrong checksum: its SHA-512 is").doesNotContain("commented-out");
    }

    @Test
    void theHintForAMissingPackageNamesTheCommandThatNeedsIt() throws Exception {
        program(bin.resolve("sed"), "echo 1");

        assertThat(gm("package").err()).contains("sudo apt install gcc musl-tools", "./gm package --yes");
        assertThat(gm("package", "--yes").err()).contains("install gcc musl-tools with apt-get");
    }

    @Test
    void anOldMavenIsRefused() throws Exception {
        program(bin.resolve("mvn"), maven("3.6.3", "exit 0"));
        assertThat(gm("groups").err()).contains("is Maven 3.6.3, but 3.8.6 or newer is needed");
    }

    @Test
    void itBuildsOnceAndAgainOnlyWhenASourceIsNewer() throws Exception {
        Run first = gm("groups", "-A");
        assertThat(first.err()).contains("building (the first time takes about a minute)…");
        assertThat(first.out()).contains("-Dgm.home=" + home.toRealPath()).contains(CLI_JAR + " groups -A");
        assertThat(builds()).isEqualTo(1);

        Run second = gm("groups");
        assertThat(second.err()).isEmpty();
        assertThat(builds()).isEqualTo(1);

        Path source = Files.writeString(home.resolve("libs/protocol/src/main/New.java"), "class New {}");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(2)));
        assertThat(gm("groups").err()).contains("building…");
        assertThat(builds()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cli", "cluster"})
    void aFailedTrainingIsReportedAndTheNextBuildRepeatsIt(String training) throws Exception {
        program(jdk.resolve("bin/java"), "case \"$*\" in *'train " + training + "'*) echo too slow; exit 1;; esac");
        Path log = home.toRealPath().resolve("target/gm/train-" + training + ".log");

        Run first = gm("up");

        assertThat(first.exitCode()).isZero();
        assertThat(first.err()).contains("warning: could not prepare fast starts", log.toString());
        assertThat(log).hasContent("too slow");
        assertThat(gm("up").err()).isEmpty();

        program(jdk.resolve("bin/java"), "echo trained");
        assertThat(gm("build").err()).doesNotContain("warning");
        assertThat(log).hasContent("trained");
    }

    @Test
    void itWorksFromAnywhereAndThroughASymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(bin.resolve("gm"), Path.of("../repository/gm"));
        Run run = run(directory, link.toString(), "version");
        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).contains("-Dgm.home=" + home.toRealPath());
    }

    @Test
    void javaReadsUtf8WhateverTheLocaleAndTheCommandOfJoinHasItsOwn() throws Exception {
        program(jdk.resolve("bin/java"), "echo \"LC_ALL=$LC_ALL given [${GM_GIVEN_LC_ALL-none}]\"");

        assertThat(gm("groups").out()).startsWith("LC_ALL=C.UTF-8 ");
        assertThat(gm("join", "--group", "g", "--", "date", "+%c").out()).isEqualTo("LC_ALL=C.UTF-8 given []\n");
        environment.put("LC_ALL", "C");
        assertThat(gm("join", "--group", "g", "--", "date").out()).isEqualTo("LC_ALL=C.UTF-8 given [=C]\n");
    }

    @Test
    void invalidUtf8IsRejected() throws Exception {
        Run run = run(home, "-c", "\"$BASH\" ./gm kv put city $'Z\\xfcrich'");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).startsWith("error: argument 4 is not UTF-8");
    }

    @Test
    void aJavaStartupFailureIsReportedWithItsFix() throws Exception {
        gm("groups");
        program(
                jdk.resolve("bin/java"),
                "if [[ -n ${JAVA_TOOL_OPTIONS:-} ]]; then echo \"Picked up JAVA_TOOL_OPTIONS: $JAVA_TOOL_OPTIONS\";"
                        + " echo 'Multiple garbage collectors selected'; exit 1; fi");
        environment.put("JAVA_TOOL_OPTIONS", "-XX:+UseZGC");
        for (String command : List.of("groups", "up", "join", "bench")) {
            Run run = gm(command);
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err())
                    .isEqualTo("error: Java does not start (Multiple garbage collectors selected), possibly because of"
                            + " JAVA_TOOL_OPTIONS: "
                            + (command.equals("join")
                                    ? "set GM_AGENT_JAVA_OPTIONS= to keep that for the command alone"
                                    : "unset that for gm: env -u JAVA_TOOL_OPTIONS gm " + command)
                            + "\n");
        }
        environment.put("GM_AGENT_JAVA_OPTIONS", "");
        assertThat(gm("join").exitCode()).isZero();
    }

    @Test
    void helpAndVersionAreFoundAsPeopleAskForThem() throws Exception {
        assertThat(gm("help").out()).endsWith(CLI_JAR + " --help\n");
        assertThat(gm("help", "kv", "put").out()).endsWith(CLI_JAR + " kv put --help\n");
        assertThat(gm("help", "join").out()).endsWith(AGENT_JAR + " --help\n");
        assertThat(gm("--version").out()).endsWith(CLI_JAR + " version\n");
    }

    @Test
    void theLauncherIsBuiltWhenACommandFirstNeedsIt() throws Exception {
        assertThat(gm("up").err()).doesNotContain("launcher");
        assertThat(gm("join", "g", "--check", "http://127.0.0.1:1/").err()).doesNotContain("launcher");
        assertThat(gm("join", "g", "--", "date").err()).contains("built the launcher");
        assertThat(gm("join", "g", "--", "date").err()).doesNotContain("launcher");
    }

    @Test
    void joinStartsTheAgentItself() throws Exception {
        environment.put("LC_ALL", "C.UTF-8");
        Run run = gm("join", "--group", "g", "--id", "a", "--", "my server", "x");
        assertThat(run.out())
                .contains(AGENT_JAR + " --group g --id a -- my server x")
                .doesNotContain("-Dgm.home");
    }

    @Test
    void joinDefaultsToTheNodesOfGmUpEvenIfTheyUseTls() throws Exception {
        Path authority = home.resolve(".gm/local/tls/ca.crt");
        Files.createDirectories(authority.getParent());
        Files.createFile(authority);

        assertThat(gm("join", "--group", "g").out())
                .contains("--server https://127.0.0.1:7701,", "--ca " + authority, "--key ", " --group g");
        assertThat(gm("join", "--group", "g", "--", "x", "--ca").out()).contains("--server https://127.0.0.1:7701,");
        assertThat(gm("join", "--server", "http://a", "--group", "g").out()).doesNotContain("https:", "--ca");
        environment.put("GM_SERVER", "http://a");
        assertThat(gm("join", "--group", "g").out()).doesNotContain("https:", "--ca");
    }

    @Test
    void aBuildThatFailsShowsTheEndOfItsLog() throws Exception {
        program(bin.resolve("mvn"), maven("3.9.9", "echo 'COMPILATION ERROR: line 7'; exit 1"));
        Run run = gm("groups");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("COMPILATION ERROR: line 7", "error: the build failed; see the full log in");
        assertThat(home.resolve("target/gm/lock")).doesNotExist();
    }

    @Test
    void aLockWhoseOwnerIsGoneIsTakenOver() throws Exception {
        Process ended = new ProcessBuilder("true").start();
        ended.waitFor(10, TimeUnit.SECONDS);
        Files.createDirectories(home.resolve("target/gm/lock"));
        Files.writeString(home.resolve("target/gm/lock/pid"), ended.pid() + "\n");
        assertThat(gm("groups").exitCode()).isZero();
    }

    @Test
    void theTestsThatRanAreCountedFromTheirReports() throws Exception {
        program(bin.resolve("mvn"), maven("3.9.9", reports("tests=\"5\" errors=\"0\" skipped=\"1\" failures=\"0\"")));
        Run good = gm("test", "--fast", "cli");
        assertThat(good.exitCode()).isZero();
        assertThat(good.out().lines())
                .contains("4 passed, 0 failed, 1 skipped")
                .anyMatch(s -> s.startsWith("total time"));
        assertThat(Files.readString(home.resolve("mvn.log")))
                .contains("verify -DskipITs -DexcludedGroups=slow,long -Dquarkus.build.skip -pl cli -am");
        assertThat(good.out()).contains("the slowest classes", "io.groupmembership.cli.SlowTest");
    }

    @Test
    void testsThatFailOrDoNotRunAtAllAreAFailure() throws Exception {
        program(
                bin.resolve("mvn"),
                maven("3.9.9", reports("tests=\"5\" errors=\"1\" skipped=\"0\" failures=\"2\"") + "; exit 1"));
        Run failed = gm("test");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out().lines()).contains("2 passed, 3 failed, 0 skipped");

        program(bin.resolve("mvn"), maven("3.9.9", "rm -rf cli/target/surefire-reports"));
        testClass("cli", "EmptyTest", "");
        Run none = gm("test", "EmptyTest");
        assertThat(none.exitCode()).isEqualTo(1);
        assertThat(none.out().lines()).contains("0 passed, 0 failed, 0 skipped");
        Run unknown = gm("test", "EmptyTest,NoSuchTest");
        assertThat(unknown.exitCode()).isEqualTo(1);
        assertThat(unknown.err()).contains("error: no test ran: is there a module or test class named NoSuchTest?");
    }

    private void testClass(String module, String name, String source) throws IOException {
        Path classes = Files.createDirectories(home.resolve(module).resolve("src/test/java/io"));
        Files.writeString(classes.resolve(name + ".java"), source);
    }

    private String lastBuild(String... arguments) throws IOException, InterruptedException {
        program(bin.resolve("mvn"), maven("3.9.9", reports("tests=\"3\" errors=\"0\" skipped=\"0\" failures=\"0\"")));
        Run run = gm(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Files.readAllLines(home.resolve("mvn.log")).getLast();
    }

    @Test
    void aUnitTestBuildsOnlyItsModuleAndNoPackage() throws Exception {
        testClass("cli", "TableTest", "");
        testClass("node", "KvStoreTest", "");

        assertThat(lastBuild("test", "TableTest")).contains(" test -pl cli -am -Dtest=TableTest ");
        assertThat(lastBuild("test", "Kv*,TableTest#one"))
                .contains(" -pl node,cli -am -Dtest=KvStoreTest,TableTest#one ");
    }

    @Test
    void longClassesRunOnlyIfAskedForAndTheirPartsCoverThemAll() throws Exception {
        String tag = "@Tag(\"long\")\n";
        testClass("cli", "ATest", tag);
        testClass("cli", "BTest", "");
        testClass("cli", "CIT", tag);
        testClass("node", "DIT", tag);

        assertThat(lastBuild("test")).contains("-DexcludedGroups=long");
        assertThat(lastBuild("test", "--all")).doesNotContain("-DexcludedGroups");
        assertThat(lastBuild("test", "--long", "1/2"))
                .contains(" verify -pl cli,node -am -Dtest=ATest ", "-Dit.test=DIT ");
        assertThat(lastBuild("test", "--long", "2/2")).contains("-Dtest=NoTestOfThisName ", "-Dit.test=CIT ");
        assertThat(gm("test", "--long", "2/2").out()).contains("to repeat it: ./gm test CIT");
        assertThat(gm("test", "--long", "3/2").exitCode()).isEqualTo(2);
    }

    @Test
    void aClassOfTheTierThatDidNotRunFailsTheLanding() throws Exception {
        testClass("cli", "ForgottenTest", "");
        program(bin.resolve("mvn"), maven("3.9.9", reports("tests=\"3\" errors=\"0\" skipped=\"0\" failures=\"0\"")));
        environment.put("CI", "true");

        Run run = gm("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("io.ForgottenTest did not run");
    }

    @Test
    void theSimulatorIsBuiltOnceAndGivenItsOptions() throws Exception {
        Files.createDirectories(home.resolve("node/membership/src/test"));

        Run first = gm("simulate", "--seeds", "5");

        assertThat(first.err()).contains("building the simulator");
        assertThat(first.out())
                .contains("membership/target/test-classes")
                .contains("io.groupmembership.membership.simulation.Simulate --seeds 5");
        assertThat(gm("simulate").err()).doesNotContain("building");
    }

    @Test
    void aSoakIsTheLongTestsAndThenTheSimulator() throws Exception {
        Files.createDirectories(home.resolve("node/membership/src/test"));
        program(bin.resolve("mvn"), maven("3.9.9", reports("tests=\"3\" errors=\"0\" skipped=\"0\" failures=\"0\"")));

        for (String name : List.of("FleetFaultsIT", "ChaosIT", "GapIT", "ShardsIT", "ShardsSoak")) {
            testClass("node", name, "");
        }

        Run soak = gm("soak", "--minutes", "7");

        assertThat(soak.exitCode()).as(soak.err()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log")))
                .contains("-Dgm.soak=true", "-Dit.test=FleetFaultsIT", "-Dit.test=ChaosIT", "-Dgm.minutes=7");
        assertThat(soak.out()).contains("3 passed, 0 failed, 0 skipped").contains("--minutes 7");
        assertThat(gm("soak", "simulator").out()).doesNotContain("passed").contains("--minutes 60");
        assertThat(gm("soak", "gaps").exitCode()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log"))).contains("-Dit.test=GapIT");
        assertThat(gm("soak", "shards").exitCode()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log"))).contains("-Dit.test=ShardsIT", "-Dit.test=ShardsSoak");
        assertThat(gm("soak", "chaoss").exitCode()).isEqualTo(2);
        assertThat(gm("soak", "--minutes", "x").err()).contains("--minutes: must be a number of minutes");
    }

    @Test
    void anUnknownOptionOfTestIsWrongUsage() throws Exception {
        assertThat(gm("test", "--quick").exitCode()).isEqualTo(2);
    }

    private Run gm(String... arguments) throws IOException, InterruptedException {
        return run(home, home.resolve("gm").toString(), arguments);
    }

    private Run run(Path workingDirectory, String script, String... arguments)
            throws IOException, InterruptedException {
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

    private long builds() throws IOException {
        try (Stream<String> lines = Files.lines(home.resolve("mvn.log"))) {
            return lines.filter(line -> line.contains(" package")).count();
        }
    }

    /** A JDK whose java prints its arguments. */
    private Path jdk(String name, String version) throws IOException {
        Path place = Files.createDirectories(directory.resolve(name));
        Files.createDirectories(place.resolve("bin"));
        Files.writeString(place.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"" + version + "\"\n");
        program(place.resolve("bin/java"), "echo \"$@\"");
        program(place.resolve("bin/javac"), "exit 0");
        return place;
    }

    /** A Maven that says its version, writes down what it was asked, makes the jars, and then does what is said. */
    private String maven(String version, String then) {
        return "case \"$*\" in *-v) echo 'Apache Maven " + version + " (x)'; exit 0;; esac\n"
                + "echo \"$@\" >>" + home + "/mvn.log\n"
                + "mkdir -p cli/target cli/bench/target sidecar/target node/target/quarkus-app\n"
                + "touch " + CLI_JAR + " " + BENCH_JAR + " " + AGENT_JAR + " " + NODE_JAR + "\n" + then;
    }

    /** Later than what the launcher touched before, as files show it: their times may be 10 ms apart. */
    private static String reports(String counts) {
        return "sleep 0.03\nmkdir -p cli/target/surefire-reports\n"
                + "printf 'io.groupmembership.cli.SlowTest\\t2000\\t1000\\n' >cli/target/class-times\n"
                + "echo '<testsuite name=\"x\" " + counts
                + ">' >cli/target/surefire-reports/TEST-x.xml";
    }

    private static void program(Path file, String script) throws IOException {
        Files.writeString(file, "#!" + found("bash") + "\n" + script + "\n", StandardCharsets.UTF_8);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static Path found(String tool) {
        return Stream.of("/usr/bin/", "/bin/", "/usr/local/bin/", "/opt/homebrew/bin/")
                .map(place -> Path.of(place + tool))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + tool));
    }
}
