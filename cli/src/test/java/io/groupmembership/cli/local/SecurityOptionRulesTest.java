package io.groupmembership.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code gm up} does in a directory from which files are gone. No node is built here, so no start gets far. */
final class SecurityOptionRulesTest {
    private static final String NOT_BUILT = "the node is not built";

    @TempDir
    private Path home = Path.of("");

    private ClusterDirectory directory = new ClusterDirectory(Path.of(""));

    @BeforeEach
    void aClusterThatWasMadeWithTlsAndAPolicy() throws IOException {
        directory = new ClusterDirectory(home.resolve("data"));
        ClusterFile cluster = ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(7700, 1));
        Files.createDirectories(directory.path());
        directory.saveOptions(new SecurityOptions(true, true, false));
        directory.create(cluster, TimingProfile.USUAL);
    }

    private GmRun up(String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("up", "--data", directory.path().toString()));
        arguments.addAll(List.of(options));
        return GmRun.of("", arguments.toArray(String[]::new));
    }

    private void keepsWhatLiesThere() throws IOException {
        directory.saveOptions(directory.impliedOptions());
    }

    @Test
    void aMissingPolicyBlocksTheStartUntilAnOptionSaysWhatToDo() throws IOException {
        Files.move(directory.policyFile(), home.resolve("moved.yaml"));

        GmRun refused = up();

        assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(refused.err())
                .contains(directory.policyFile() + " is missing: restore it", "--access policy", "--access open");
        assertThat(up("--access", "open").err()).contains(NOT_BUILT);
        assertThat(up("--access", "policy").err()).contains(NOT_BUILT);
    }

    @Test
    void missingCertificatesBlockTheStartUntilAnOptionSaysWhatToDo() throws IOException {
        Files.move(directory.path().resolve("tls"), home.resolve("moved"));

        GmRun refused = up();

        assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(refused.err()).contains("tls/ca.crt is missing", "--tls to create new", "--no-tls");
        assertThat(up("--tls").err()).contains(NOT_BUILT);
        assertThat(up("--no-tls").err()).contains("add --access open");
    }

    @Test
    void anOptionCannotTurnOffExistingTlsOrAccessControl() {
        assertThat(up().err()).contains(NOT_BUILT);
        assertThat(up("--no-tls").exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(up("--access", "open").exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(up("--tls", "--no-tls").exitCode()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aNodeIsStartedWithAccessControlEvenIfThePolicyFileIsMissing() throws IOException {
        ClusterFile cluster = directory.read().orElseThrow();
        Files.delete(directory.policyFile());
        NodeLaunch launch = new NodeLaunch(
                Path.of("java"),
                Path.of("node.jar"),
                java.util.Optional.empty(),
                java.util.Optional.empty(),
                List.of());

        List<String> command = launch.command(
                directory,
                directory.savedOptions(),
                LocalNode.founder(cluster.nodes().getFirst()),
                List.of());

        assertThat(command).contains("-Dgm.access=policy", "-Dgm.policy-file=" + directory.policyFile());
    }

    @Test
    void aClusterWithoutAnOptionsFileKeepsTheSettingsFoundOnDisk() throws IOException {
        Files.delete(directory.path().resolve("options.json"));
        assertThat(directory.savedOptions()).isEqualTo(SecurityOptions.NONE);
        assertThat(up().err()).contains(NOT_BUILT);

        keepsWhatLiesThere();

        assertThat(directory.savedOptions()).isEqualTo(new SecurityOptions(true, true, false));
    }

    @Test
    void aMissingPolicyThatNodesRememberBlocksTheStartWithoutAnOptionsFile() throws IOException {
        Files.writeString(directory.nodeDirectory("node-1").resolve("policy.last-good"), "rules: []\n");
        Files.delete(directory.path().resolve("options.json"));
        Files.delete(directory.policyFile());

        GmRun refused = up();

        assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(refused.err()).contains(directory.policyFile() + " is missing: restore it");
        assertThat(up("--access", "open").err()).contains(NOT_BUILT);
    }

    @Test
    void anIncompleteCaDoesNotFallBackToPlainText() throws IOException {
        Files.delete(directory.tls().certificates().bundleFile());
        assertThat(directory.impliedOptions().tls()).isTrue();
        assertThat(directory
                        .connector()
                        .url(LocalNode.founder(
                                        directory.read().orElseThrow().nodes().getFirst())
                                .http()))
                .hasScheme("https");
    }
}
