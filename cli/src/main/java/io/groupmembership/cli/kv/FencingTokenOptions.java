package io.groupmembership.cli.kv;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Makes a write conditional on the fencing token of a leader, or of the owner of a shard. */
public final class FencingTokenOptions {
    @Option(
            names = "--if-leader",
            paramLabel = "GROUP:TOKEN",
            description = "Only if this fencing token leads the group, as in jobs:$GM_FENCING_TOKEN. Otherwise nothing"
                    + " changes, and gm exits with 6.")
    private Optional<String> ifLeader = Optional.empty();

    @Option(
            names = "--if-owner",
            paramLabel = "GROUP:SHARD:TOKEN",
            description = "The same for the owner of a shard, as in jobs:$GM_SHARD:$GM_FENCING_TOKEN.")
    private Optional<String> ifOwner = Optional.empty();

    private record Owner(String group, String shard, String token) {}

    private Optional<Owner> owner() {
        return ifOwner.map(text -> {
            if (ifLeader.isPresent()) {
                throw new CliFailure(ExitCode.USAGE, "--if-owner can't be combined with --if-leader");
            }
            String[] parts = text.split(":", -1);
            if (parts.length != 3 || List.of(parts).contains("")) {
                throw new CliFailure(ExitCode.USAGE, "--if-owner must be GROUP:SHARD:TOKEN, as in jobs:3:17");
            }
            return new Owner(parts[0], parts[1], parts[2]);
        });
    }

    private record Leader(String group, String token) {}

    private Optional<Leader> leader() {
        return ifLeader.map(text -> {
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
        return owner().map(owner -> ApiPath.keyIfOwner(namespace, owner.group, owner.shard, owner.token, key))
                .or(() -> leader().map(leader -> ApiPath.keyIfLeader(namespace, leader.group, leader.token, key)))
                .orElseGet(() -> ApiPath.key(namespace, key));
    }

    /** Sends a write for {@link #path}; throws a failure if it is refused. */
    Answer send(KeyCommand command, Request write) {
        Answer answer = command.answer(write);
        String where = " in namespace " + command.namespace();
        leader().ifPresent(leader ->
                check(answer, "leader", "token " + leader.token + " does not lead the group " + leader.group + where));
        owner().ifPresent(owner -> check(
                answer,
                "owner",
                "token " + owner.token + " does not own shard " + owner.shard + " of the group " + owner.group
                        + where));
        return ApiErrors.requireSuccess(answer);
    }

    private static void check(Answer answer, String role, String refusal) {
        if (ApiErrors.hasCode(answer, "not-" + role)) {
            throw new CliFailure(ExitCode.NOT_LEADER, refusal + ": nothing was changed");
        }
    }
}
