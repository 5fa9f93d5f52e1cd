package io.groupmembership.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.deploy.Checkout.Result;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches pinned packages with apt from a small signed mirror, which is the only source. */
@Needs("gpg")
class PinsIT {
    private static final String MIRROR = "\"$ORIGINAL/deploy/src/test/debian-mirror\" ";

    private Checkout checkout;
    private Path pins;

    @BeforeEach
    void pinVersion2(@TempDir Path temp) throws IOException {
        checkout = Checkout.in(temp);
        Files.writeString(
                temp.resolve("deploy/images/debian-archives"), "#!/bin/sh\necho file:" + temp + "/mirror/debian\n");
        run(MIRROR + "key keyring.gpg").succeeded();
        pins = Files.writeString(temp.resolve("deploy/images/pins"), "# shipped\n" + publish(2));
    }

    @Test
    void allPackagesMoveToNewerVersionsOnceOneIsGone() throws IOException {
        String committed = Files.readString(pins);
        assertThat(fetch("libc6").succeeded()).contains("Version: 2");
        publish(3);
        assertThat(fetch("libc6").succeeded()).contains("Version: 2");

        assertThat(fetch("jdk").succeeded()).contains("no source has", "jdk for amd64: 3 replaces 2", "Version: 3");

        assertThat(fetch("libc6").succeeded()).contains("Version: 3");
        assertThat(run("deploy/images/components").succeeded())
                .contains("jdk@3?arch=amd64", "libc6@3?arch=arm64")
                .doesNotContain("@2");
        assertThat(pins).hasContent(committed);
    }

    @Test
    void theNewerVersionsMoveAgainUntilThePinsAreUpdated() throws IOException {
        publish(3);
        fetch("jdk").succeeded();
        publish(4);
        assertThat(fetch("libc6").succeeded()).contains("4 replaces 3", "Version: 4");

        publish(5);
        run("deploy/images/update-pins").succeeded();

        assertThat(fetch("libc6").succeeded()).contains("Version: 5");
    }

    @Test
    void anOlderVersionIsNotTaken() throws IOException {
        publish(1);

        assertThat(fetch("jdk").failed()).contains("only the older 1", "a mirror that is up to date");
    }

    @Test
    void aFailedDownloadDoesNotMoveLaterBuildsOffThePins() throws IOException {
        run("rm mirror/debian/pool/main/jdk_2_amd64.deb").succeeded();

        assertThat(fetch("jdk").failed()).contains("Try again");

        assertThat(run("source deploy/images/common; current_pins").succeeded()).endsWith("/images/pins\n");
    }

    @Test
    void aMirrorThatIsSignedWithAnotherKeyIsNotTrusted() throws IOException {
        run(MIRROR + "key another.gpg").succeeded();
        publish(3);

        assertThat(fetch("jdk").failed()).contains("is not signed", "the lookup of newer versions failed");
    }

    @Test
    void aWrongDigestIsAnErrorEvenIfThereIsANewerVersion() throws IOException {
        publish(3);
        run("cp mirror/debian/pool/main/jdk_{3,2}_amd64.deb").succeeded();

        assertThat(fetch("jdk").failed())
                .contains("does not have the pinned SHA-256")
                .doesNotContain("replaces");
    }

    @Test
    void gmPackageUsesOnlyThePinsEvenAfterAnotherBuildHasMovedOn() throws IOException {
        publish(3);
        fetch("jdk").succeeded();

        // the real Maven may be in the user's cache, which this test replaces
        String output = run("""
                printf '#!/bin/sh\\necho Apache Maven 3.9.9\\n' >mvn
                chmod +x mvn
                GM_MAVEN=$PWD/mvn ./gm package
                """).failed();

        assertThat(output).contains("no source has pool/main/libc6_2", "only the pinned files");
    }

    private String publish(int version) throws IOException {
        return run(MIRROR + "publish " + version).succeeded();
    }

    /** Prints the control file of the package that it got. */
    private Result fetch(String name) throws IOException {
        return run("source deploy/images/common; fetch amd64 " + name + "; cat \"$REPLY/control\"");
    }

    private Result run(String script) throws IOException {
        return checkout.run("export LC_ALL=C XDG_CACHE_HOME=$PWD/cache GM_DEBIAN_KEYRING=$PWD/keyring.gpg\n" + script);
    }
}
