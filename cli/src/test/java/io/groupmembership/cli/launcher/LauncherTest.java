package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code gm} finds its tools, builds when needed, and starts the right program. */
@Needs("curl")
final class LauncherTest extends FakeRepository {
    @BeforeEach
    void provideCurl() throws IOException {
        Files.createSymbolicLink(bin.resolve("curl"), found("curl"));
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
        // without a running engine, the answer depends on the user
        program(bin.resolve("timeout"), "shift; exec \"$@\"");
        program(bin.resolve("docker"), "exit 0");

        assertThat(gm("soak", "kubernetes").err()).contains("sudo apt install", "gcc musl-tools", "./gm soak", "--yes");
    }

    @Test
    void onMacOsACommandSaysWhetherItNeedsDockerOrLinux() throws Exception {
        Files.delete(bin.resolve("uname"));
        program(bin.resolve("uname"), "echo Darwin");

        assertThat(gm("push", "registry.example.com").err()).contains("in a Linux container, but no Docker engine");
        assertThat(gm("push", "team").err()).contains("the registry must be HOST");
        assertThat(gm("kube", "up").err()).contains("gm kube up needs Linux", "gm kube install");
    }

    @Test
    void aPushAndAReleaseCheckTheirSettingsFirst() throws Exception {
        program(bin.resolve("sed"), "echo 1");

        assertThat(gm("push", "team").err()).contains("the registry must be HOST");
        assertThat(gm("push", "registry.example.com", "--pull-secret").err())
                .contains("--pull-secret must be followed by a name");
        assertThat(gm("push", "registry.example.com", "--namespace=a.b").err()).contains("without dots");
        assertThat(gm("push", "registry.example.com", "-Dimage.skip").err()).contains("an earlier build");
        assertThat(gm("release", "v1").err()).contains("GM_REGISTRY is not set");
    }

    @Test
    void anOldMavenIsRefused() throws Exception {
        program(bin.resolve("mvn"), maven("3.6.3", "exit 0"));
        assertThat(gm("groups").err()).contains("is Maven 3.6.3, but 3.8.6 or newer is needed");
    }

    @Test
    void itBuildsOnceAndAgainOnlyWhenASourceIsNewer() throws Exception {
        Run first = gm("groups", "-A");
        assertThat(first.err()).contains("building (the first time takes a few minutes)…");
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

        Run first = gm("build");

        assertThat(first.exitCode()).isZero();
        assertThat(first.err()).contains("warning: could not prepare fast starts", log.toString());
        assertThat(log).hasContent("too slow");
        assertThat(gm("groups").err()).isEmpty();

        program(jdk.resolve("bin/java"), "echo trained");
        assertThat(gm("build").err()).doesNotContain("warning");
        assertThat(log).hasContent("trained");
    }

    @Test
    void upWaitsForNoTraining() throws Exception {
        assertThat(gm("up").out()).contains(CLI_JAR + " up");

        assertThat(home.resolve("target/gm")).isDirectoryNotContaining("glob:**/train-*.log");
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
        environment.remove("GM_SERVER");
        environment.put("GM_AGENT_SERVER", "http://a");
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
    void theAdviceForAMissingCompilerInstallsIt() throws Exception {
        Files.delete(bin.resolve("cc"));
        aptGet("echo >" + bin + "/cc; chmod +x " + bin + "/cc");

        assertThat(gm("up").exitCode()).isZero();
        assertThat(gm("join", "g", "--", "date").err()).contains("./gm up --yes");
        assertThat(gm("up", "--yes").err()).contains("install gcc musl-tools with apt-get");
        assertThat(gm("join", "g", "--", "date").err()).contains("built the launcher");
    }
}
