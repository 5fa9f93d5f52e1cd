package io.groupmembership.cli.groups;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.LeaveResponse;
import io.groupmembership.protocol.api.PendingResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a member from its group. */
@Command(
        name = "leave",
        description = "Remove a member from a group.",
        footer = {
            "",
            "A member with an agent can rely on its membership until its lease ends. So it is "
                    + "revoked first, and removed when its lease expires. If its agent is still running, it "
                    + "joins again, as a new member: to prevent that, stop the agent."
        })
public final class LeaveCommand extends GroupCommand {
    private static final int REVOKED = 202;

    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    @Parameters(index = "1", paramLabel = "MEMBER", description = "The member's id.")
    private String member = "";

    @Option(
            names = "--incarnation",
            paramLabel = "N",
            description = "Confirm that this incarnation has stopped, so that it is removed at once. A newer"
                    + " incarnation with the same id stays.")
    private Optional<Long> incarnation = Optional.empty();

    public LeaveCommand(Invocation invocation) {
        super(invocation);
    }

    /** The output for a kept member that was out of its group. It has no incarnation, and no view changes. */
    record NoLongerKept(String namespace, String group, String memberId) {}

    @Override
    public Integer call() {
        Request leave =
                idempotency.apply(Request.write("DELETE", ApiPath.member(namespace.namespace(), group, member), null));
        Request guarded =
                incarnation.map(n -> leave.query("incarnation", n.toString())).orElse(leave);
        Answer answer = groupClient().send(guarded);
        if (answer.body().length == 0) {
            output.print(invocation, new NoLongerKept(namespace.namespace(), group, member), member + " left " + group);
        } else if (output.isJson()) {
            invocation.print(Json.indent(answer.body()));
        } else if (answer.status() == REVOKED) {
            PendingResponse pending = Json.read(answer.body(), PendingResponse.class);
            invocation.print(member + " (incarnation " + pending.incarnation()
                    + ") is revoked and will be removed from " + group + " when its lease expires");
            invocation.printErr("if its agent is still running, it joins again: to prevent that, stop the agent");
        } else {
            LeaveResponse left = Json.read(answer.body(), LeaveResponse.class);
            invocation.print(
                    member + " (incarnation " + left.incarnation() + ") left " + group + ": view " + left.view());
        }
        return ExitCode.OK;
    }
}
