package io.groupmembership.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.FakeKubectl;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a kubectl that shows a cluster as it is told to, one look after the other, and notes what it is asked. */
final class RecoverCommandTest {
    private static final String KUBECTL = """
            echo "$*" >>calls
            case "$*" in
              annotate*) exit ;;
              */none*) echo 'Error from server (NotFound): "none" not found' >&2; exit 1 ;;
            esac
            set -- look-*
            cat "$1"
            [ $# -eq 1 ] || rm "$1"
            """;

    private static final Map<String, String> WISH = Map.of("groupmembership.io/recover-from", "demo-0");
    private static final List<Map<String, Object>> NO_SURVIVORS = List.of(Map.of("nodeId", "demo-0", "role", "leader"));

    @TempDir
    Path directory;

    private int looks;

    @BeforeEach
    void kubectl() throws IOException {
        FakeKubectl.write(directory, KUBECTL);
    }

    /** What kubectl shows next; the last one stays. */
    private void look(
            Map<String, String> annotations, int epoch, boolean ready, String reason, List<Map<String, Object>> nodes)
            throws IOException {
        Map<String, Object> condition =
                Map.of("type", "Ready", "status", ready ? "True" : "False", "reason", "Any", "message", reason);
        Map<String, Object> metadata =
                Map.of("namespace", "shop", "name", "demo", "resourceVersion", "17", "annotations", annotations);
        Files.write(
                directory.resolve("look-" + looks++),
                Json.write(Map.of(
                        "metadata",
                        metadata,
                        "status",
                        Map.of("recoveryEpoch", epoch, "conditions", List.of(condition), "nodes", nodes))));
    }

    private static Map<String, Object> survivor(String nodeId, int lastLogIndex, String... refusal) {
        Map<String, Object> has = new HashMap<>(
                Map.of("lastLogTerm", 3, "lastLogIndex", lastLogIndex, "groups", 2, "members", 14, "keys", 5));
        for (String reason : refusal) {
            has.put("refusal", reason);
        }
        return Map.of("nodeId", nodeId, "role", "candidate", "survivor", has);
    }

    private void aMajorityIsLost() throws IOException {
        look(
                Map.of(),
                0,
                false,
                "the volumes of demo-1, demo-2 are lost",
                List.of(
                        survivor("demo-0", 1207),
                        Map.of("nodeId", "demo-1", "role", "unformed"),
                        Map.of("nodeId", "demo-2")));
    }

    private GmRun recover(String input, String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = "recover";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return GmRun.of(
                Map.of("GM_KUBECTL", directory.resolve("kubectl").toString(), "GM_KUBERNETES", "shop/demo"),
                input,
                all);
    }

    private List<String> annotations() throws IOException {
        return Files.readAllLines(directory.resolve("calls")).stream()
                .filter(call -> call.startsWith("annotate"))
                .toList();
    }

    private void changesNothing(GmRun run, int exitCode, String... words) throws IOException {
        assertThat(run.err()).contains(words);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(annotations()).isEmpty();
    }

    @Test
    void theSurvivorIsNamedOnceAPersonHasSaidYes() throws IOException {
        aMajorityIsLost();
        look(WISH, 0, false, "recover from demo-0, recovery epoch 1", NO_SURVIVORS);
        look(WISH, 1, false, "tell demo-0 to continue alone", NO_SURVIVORS);
        look(Map.of(), 1, true, "3 of 3 nodes are ready", NO_SURVIVORS);

        GmRun run = recover("y\n");

        assertThat(run.err()).contains("Recover shop/demo from demo-0, whose log is the most up to date?");
        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("""
                NODE     STATE       LOG TERM   LOG INDEX   GROUPS   MEMBERS   KEYS   LOST IF IT IS THE SURVIVOR
                demo-0   has data    3          1207        2        14        5      what only the lost nodes had
                demo-1   empty       -          -           -        -         -      everything
                demo-2   no answer   -          -           -        -         -      everything
                  recover from demo-0, recovery epoch 1
                  tell demo-0 to continue alone
                shop/demo was recovered from demo-0: 3 of 3 nodes are ready
                """);
        assertThat(annotations())
                .containsExactly("annotate groupmembershipcluster/demo -n shop --overwrite --resource-version=17"
                        + " groupmembership.io/recover-from=demo-0");
    }

    @Test
    void withJsonStandardOutputHasOnlyTheResult() throws IOException {
        aMajorityIsLost();
        look(Map.of(), 1, true, "3 of 3 nodes are ready", NO_SURVIVORS);

        GmRun run = recover("y\n", "-o", "json");

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).contains("demo-0   has data");
        assertThat(run.out()).isEqualToIgnoringWhitespace("""
                {"cluster": "shop/demo", "survivor": "demo-0", "recoveryEpoch": 1, "result": "3 of 3 nodes are ready"}
                """);
    }

    @Test
    void withoutAYesNothingIsChanged() throws IOException {
        aMajorityIsLost();

        changesNothing(recover("\n"), ExitCode.ERROR, "nothing was changed");
        changesNothing(recover(""), ExitCode.ERROR, "nothing was changed");
    }

    @Test
    void aRecoveryThatTheOperatorWouldRefuseIsNotRequested() throws IOException {
        look(
                Map.of(),
                0,
                false,
                "2 of 5 nodes take part",
                List.of(
                        survivor("demo-0", 7, "the volumes of demo-1"),
                        survivor("demo-1", 9, "the volumes of demo-0")));

        GmRun best = recover("y\n");

        changesNothing(best, ExitCode.ERROR, "can't recover from demo-1: the volumes of demo-0");
        assertThat(best.out()).contains("what only the lost nodes had, and what only demo-1 has");
        changesNothing(recover("", "demo-0", "--yes"), ExitCode.ERROR, "can't recover from demo-0");
    }

    @Test
    void aClusterWithAMajorityIsLeftAlone() throws IOException {
        look(Map.of(), 0, true, "3 of 3 nodes are ready", NO_SURVIVORS);

        changesNothing(
                recover("", "demo-0", "--yes"),
                ExitCode.ERROR,
                "there is nothing to recover from: 3 of 3 nodes are ready");
    }

    @Test
    void aWrongArgumentIsNamed() throws IOException {
        aMajorityIsLost();

        changesNothing(recover("", "demo-7", "--yes"), ExitCode.USAGE, "NODE 'demo-7'", "demo-0, demo-1, demo-2");
        changesNothing(recover("", "demo-1", "--yes"), ExitCode.ERROR, "can't recover from demo-1");
        changesNothing(recover("", "--yes"), ExitCode.USAGE, "--yes");
        changesNothing(recover("", "-n", "other"), ExitCode.USAGE, "--namespace", "shop/demo");
        changesNothing(recover("", "--kubernetes", "demo", "-n", "No"), ExitCode.USAGE, "--namespace 'No/demo'");
        changesNothing(recover("", "--kubernetes", "none"), ExitCode.ERROR, "--kubernetes", "not found");
        assertThat(GmRun.of(Map.of(), "", "recover").err()).contains("--kubernetes: is required");
    }

    @Test
    void aRecoveryThatTheOperatorDoesNotStartInTimeIsCancelled() throws IOException {
        aMajorityIsLost();
        look(WISH, 0, false, "the volumes of demo-1 may still exist", NO_SURVIVORS);

        GmRun run = recover("", "demo-0", "--yes", "--timeout", "1s");

        assertThat(run.err()).contains("cancelled after 1s: the volumes of demo-1 may still exist");
        assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(annotations()).hasSize(2).last().asString().endsWith(" groupmembership.io/recover-from-");
    }
}
