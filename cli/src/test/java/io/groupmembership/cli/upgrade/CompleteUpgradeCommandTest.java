package io.groupmembership.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.FakeKubectl;
import io.groupmembership.cli.GmRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompleteUpgradeCommandTest {
    private static final String RAISED = "{\"previousFormatLevel\":2,\"formatLevel\":7}";

    private static GmRun run(Map<String, String> environment, String options) {
        return GmRun.of(environment, "", ("nodes complete-upgrade " + options).split(" ", -1));
    }

    private static GmRun run(CannedServer node) {
        return run(Map.of(), "--timeout 1s --admin " + node.address());
    }

    @ParameterizedTest
    @CsvSource({"2, the format level rose from 2 to 7", "7, the format level is already 7"})
    void itSaysWhatHasChanged(int before, String words) {
        try (CannedServer node = CannedServer.json(200, RAISED.replace("2", String.valueOf(before)))) {
            GmRun run = run(node);

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).contains(words);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "409, node-2 holds the cluster, node-2 holds the cluster",
        "503, node-2 does not answer, node-2 does not answer",
        "404, this path does not exist, is not the admin port"
    })
    void itSaysWhatIsInTheWay(int status, String detail, String words) {
        try (CannedServer node = CannedServer.problem(status, detail)) {
            GmRun run = run(node);

            assertThat(run.exitCode()).isNotEqualTo(ExitCode.OK);
            assertThat(run.err()).contains(words);
        }
    }

    @Test
    void onKubernetesItUsesTheAdminPortOfANodeThatAnswers(@TempDir Path directory) throws IOException {
        try (CannedServer node = CannedServer.json(200, RAISED)) {
            Path kubectl = FakeKubectl.write(directory, """
                    case "$*" in
                    "get groupmembershipcluster/demo -n shop -o json")
                        echo '{"metadata":{"namespace":"shop","name":"demo"},"spec":{"security":{"transport":"plain"}},
                            "status":{"recoveryEpoch":0,"nodes":[{"nodeId":"demo-0"},{"nodeId":"demo-1","role":"follower"}]}}' ;;
                    "port-forward -n shop pod/demo-1 :7740 "*)
                        echo 'Forwarding from AUTHORITY -> 7740'; exec sleep 60 ;;
                    *) exit 1 ;;
                    esac
                    """.replace("AUTHORITY", node.address()));

            GmRun run = run(
                    Map.of("GM_KUBECTL", kubectl.toString(), "PATH", System.getenv("PATH")),
                    "--kubernetes shop/demo -o json");

            assertThat(run.out()).as("%s", run).isEqualToIgnoringWhitespace(RAISED);
            assertThat(node.seen())
                    .extracting(seen -> seen.method() + " " + seen.uri())
                    .containsExactly("POST /v1/raft/upgrade");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--kubernetes demo --data d, omit --admin",
        "--admin 127.0.0.1:1 --data d, use only one of them",
        "--context other, is required with --context"
    })
    void optionsForDifferentClustersAreRefused(String options, String words) {
        GmRun run = run(Map.of(), options);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(words);
    }
}
