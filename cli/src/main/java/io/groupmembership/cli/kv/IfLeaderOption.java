package io.groupmembership.cli.kv;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Refusal;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Makes a write conditional on a leader's token. */
public final class IfLeaderOption {
    @Option(
            names = "--if-leader",
            paramLabel = "GROUP:TOKEN",
            description = "Only if this fencing token leads the group, as in jobs:$GM_FENCING_TOKEN. Otherwise nothing"
                    + " changes, and gm exits with 6.")
    private Optional<String> given = Optional.empty();

    private record Leader(String group, String token) {}

    private Optional<Leader> leader() {
        return given.map(text -> {
            int colon = text.indexOf(':');
            if (colon < 0) {
                throw new CliFailure(ExitCode.USAGE, "--if-leader must be GROUP:TOKEN, as in jobs:17");
            }
            if (colon == text.length() - 1) {
                throw new CliFailure(
                        ExitCode.USAGE, "--if-leader has no token after the colon: is GM_FENCING_TOKEN set?");
            }
            return new Leader(text.substring(0, colon), text.substring(colon + 1));
        });
    }

    /** The path at which to write the key. */
    String path(String namespace, String key) {
        return leader().map(leader -> ApiPath.keyIfLeader(namespace, leader.group, leader.token, key))
                .orElseGet(() -> ApiPath.key(namespace, key));
    }

    /** Sends a write for {@link #path}; throws a failure if it is refused. */
    Answer send(Invocation invocation, KeyOptions options, Request write) {
        Answer answer = options.answer(invocation, write);
        leader().ifPresent(leader -> {
            if (Refusal.hasCode(answer, "not-leader")) {
                throw new CliFailure(
                        ExitCode.NOT_LEADER,
                        "token " + leader.token + " does not lead the group " + leader.group + " in namespace "
                                + options.namespace() + ": nothing was changed");
            }
            if (Refusal.hasCode(answer, "not-found")) {
                throw Refusal.olderNode(answer.server(), "--if-leader", "; nothing was changed");
            }
        });
        return Refusal.orAnswer(answer);
    }
}
