package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the script {@code gm} does differently for root. CI runs the other classes of this package without root. */
@Tag("slow")
@Needs("root")
final class LauncherAsRootTest extends FakeRepository {
    @Test
    void aMissingDockerEngineDoesNotHideTheHintForMissingPackages() throws Exception {
        assertThat(gm("soak", "kubernetes").err())
                .contains("sudo apt install", "gcc musl-tools", "./gm soak", "--yes")
                .doesNotContain("only root");
    }

    @Test
    void aTestThatNeedsDockerGetsTheOfferToStartAnEngine() throws Exception {
        Files.writeString(home.resolve(TOOLS_TABLE), "docker engine false\n");
        testClass("cli", "ContainerTest", "@Needs(\"docker\")\n");

        assertThat(gm("test").err()).containsPattern("going on without .*engine");
    }

    @Test
    void packagesAreInstalledWithoutSudo() throws Exception {
        Files.delete(bin.resolve("cc"));
        aptGet("echo >" + bin + "/cc; chmod +x " + bin + "/cc");
        Files.delete(bin.resolve("sudo"));

        Run run = gm("up", "--yes");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(bin.resolve("cc")).isExecutable();
    }

    @Test
    void aClassThatNeedsRootIsNotSkipped() throws Exception {
        Files.writeString(home.resolve(TOOLS_TABLE), "root - true\n");
        testClass("cli", "NetworkTest", "@Needs(\"root\")\n");
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS)));

        Run run = gm("test");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).doesNotContain("skipped for lack of");
    }

    @Test
    void anUnprivilegedRunBecomesNobodyAndSharesMavensDownloads() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Path repository = Files.createDirectories(directory.resolve(".m2/repository"));
        Files.writeString(repository.resolve("old.jar"), "downloaded by root\n");

        Run run = testUnprivileged("""
                echo "$(id -un) in $(id -G | wc -w) group"
                "$JAVA_HOME/bin/java" the JDK runs
                repository=${MAVEN_OPTS#*-Duser.home=}/.m2/repository
                cat "$repository/old.jar"
                echo 'downloaded by nobody' >"$repository/new.jar"
                echo "$PATH"
                """ + reports(ALL_PASS));

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(home.resolve("target/gm/test.log"))
                .content()
                .startsWith("nobody in 1 group\nthe JDK runs\ndownloaded by root\n")
                .doesNotContain(bin.toString());
        assertThat(repository.resolve("new.jar")).hasContent("downloaded by nobody");
        assertThat(Files.getOwner(repository.resolve("new.jar")).getName()).isEqualTo("root");
    }
}
