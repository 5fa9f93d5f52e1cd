package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.api.BatchJoinResponse;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import java.util.ArrayList;
import java.util.List;

/** Builds the responses to single and batch joins. */
final class JoinResponses {
    private JoinResponses() {}

    /** The status: 201 for a new membership, 200 if this instance was already a member. */
    static int status(Result.Joined joined) {
        return joined.created() ? 201 : 200;
    }

    static JoinResponse response(
            GroupKey group, Joiner joiner, Result.Joined joined, MemberKeyProvider keys, boolean outlasts) {
        return new JoinResponse(
                group.namespace(),
                group.name(),
                joiner.spec().memberId(),
                joined.incarnation(),
                joined.view(),
                joined.monitor(),
                new JoinResponse.Lease(joined.intervalMillis(), joined.misses(), outlasts ? true : null),
                heartbeat(group, joiner, joined, keys));
    }

    private static JoinResponse.Heartbeat heartbeat(
            GroupKey group, Joiner joiner, Result.Joined joined, MemberKeyProvider keys) {
        String mode = joiner.spec().mode().word();
        if (joiner.spec().mode() != HeartbeatMode.UDP) {
            return new JoinResponse.Heartbeat(mode, null, null);
        }
        HeartbeatKey key =
                keys.of(group.namespace(), group.name(), joiner.spec().memberId(), joined.incarnation());
        return new JoinResponse.Heartbeat(mode, key.id(), key.base64());
    }

    /** One answer for each joiner of a batch, in order, each with the status that a single join would return. */
    static BatchJoinResponse batch(GroupKey group, List<Joiner> joiners, List<Result> results, MemberKeyProvider keys) {
        List<BatchJoinResponse.Result> answers = new ArrayList<>(joiners.size());
        for (int i = 0; i < joiners.size(); i++) {
            answers.add(answer(group, joiners.get(i), results.get(i), keys));
        }
        return new BatchJoinResponse(answers);
    }

    private static BatchJoinResponse.Result answer(
            GroupKey group, Joiner joiner, Result result, MemberKeyProvider keys) {
        return switch (result) {
            case Result.Joined joined ->
                new BatchJoinResponse.Result(status(joined), response(group, joiner, joined, keys, false), null);
            case Result.Revoked _ -> new BatchJoinResponse.Result(202, null, null);
            case Result.Refused refused -> {
                ProblemException problem = Refusals.problem(refused);
                yield new BatchJoinResponse.Result(problem.problem().status(), null, problem.problem());
            }
            default -> throw new IllegalStateException("a joiner's result is " + result);
        };
    }
}
