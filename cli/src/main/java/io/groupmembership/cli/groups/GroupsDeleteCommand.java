package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.ParentOptionsCheck;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Deletes a group without members. */
@Command(
        name = "delete",
        description = "Delete an empty group, and its policy.",
        footer = {
            "",
            "Its removals stay on record. If a member joins it again, its views and tokens continue "
                    + "above the earlier ones. Exits with 4 if it has members, or if a member that "
                    + "joined with --keep may still return."
        })
final class GroupsDeleteCommand extends GroupCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    GroupsDeleteCommand(Invocation invocation) {
        super(invocation);
    }

    record Deleted(String namespace, String group, boolean deleted) {}

    @Override
    public Integer call() {
        ParentOptionsCheck.refuse(spec, "gm groups delete GROUP -n NAMESPACE");
        Request delete = idempotency.apply(Request.write("DELETE", ApiPath.group(namespace.namespace(), group), null));
        GroupClient groupClient = groupClient();
        Answer answer = groupClient.client().send(delete);
        if (ApiErrors.hasCode(answer, "unknown-group")) {
            throw new CliFailure(ExitCode.NOT_FOUND, groupClient.missingMessage());
        }
        ApiErrors.requireSuccess(answer);
        output.print(invocation, new Deleted(namespace.namespace(), group, true), group + ": deleted");
        return ExitCode.OK;
    }
}
