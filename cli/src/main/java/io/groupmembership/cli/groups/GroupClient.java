package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.KeptDrains;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.api.SilentMembers;
import io.groupmembership.protocol.api.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sends the requests about one group. Many responses look the same for a missing group and an empty one, so it also
 * finds out which applies.
 */
record GroupClient(ApiClient client, String namespace, String name) {
    /**
     * Returns whether the group does not exist; false if that is unknown, for example because this caller may not read
     * the group.
     */
    boolean isMissing() {
        return trySend(viewWithoutMembers())
                .filter(answer -> ApiErrors.hasCode(answer, "unknown-group"))
                .isPresent();
    }

    Optional<String> leader() {
        return Optional.ofNullable(
                Json.read(send(viewWithoutMembers()).body(), View.class).leader());
    }

    /** How many shards a member owns. */
    int shardsOf(String memberId) {
        Answer answer = client.send(Request.get(ApiPath.shards(namespace, name)));
        return answer.status() == 404
                ? 0
                : Stream.ofNullable(Json.read(ApiErrors.requireSuccess(answer).body(), ShardTable.class)
                                .owners())
                        .flatMap(List::stream)
                        .filter(owner -> owner.memberId().equals(memberId))
                        .mapToInt(owner -> owner.shards().size())
                        .sum();
    }

    /** A selector that matches nobody keeps the answer small. */
    private Request viewWithoutMembers() {
        return Request.get(ApiPath.group(namespace, name)).query("metadata", "groupmembership.io/nobody");
    }

    /** Sends a request for optional details. It returns empty on a failure, which must not fail the command. */
    private Optional<Answer> trySend(Request request) {
        try {
            return Optional.of(client.send(request));
        } catch (CliFailure e) {
            return Optional.empty();
        }
    }

    String missingMessage() {
        return "the group " + this + " does not exist";
    }

    String createdMessage() {
        return "the group " + this + " did not exist, and was created";
    }

    /** Fails if the group does not exist. Call this before reporting that something in the group is missing. */
    void requireExists() {
        if (isMissing()) {
            throw new CliFailure(ExitCode.NOT_FOUND, missingMessage());
        }
    }

    /** Sends a request and requires success. If a 404 is caused by a missing group, the failure says so. */
    Answer send(Request request) {
        Answer answer = client.send(request);
        if (answer.status() == 404) {
            requireExists();
        }
        return ApiErrors.requireSuccess(answer);
    }

    /** The ids that join drained; none if that is unknown. */
    List<String> keptDrains() {
        return trySend(Request.get(ApiPath.group(namespace, name) + "/drains"))
                .filter(answer -> answer.status() == 200)
                .map(answer -> Json.read(answer.body(), KeptDrains.class).memberIds())
                .orElse(List.of());
    }

    /** The members that are missing heartbeats; none if that is unknown. */
    List<SilentMembers.Silent> silent() {
        return trySend(Request.get(ApiPath.group(namespace, name) + "/silent"))
                .filter(answer -> answer.status() == 200)
                .map(answer -> Json.read(answer.body(), SilentMembers.class))
                .filter(silent -> silent.total() > 0)
                .map(SilentMembers::members)
                .orElse(List.of());
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
