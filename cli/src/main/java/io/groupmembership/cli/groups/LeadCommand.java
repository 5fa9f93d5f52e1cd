package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.LeadResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Moves a group's lead to a member. */
@Command(
        name = "lead",
        description = "Move the lead to a member, and wait until it has moved. Nobody loses traffic or shards.",
        footer = {"", "The leader keeps the lead until its application has stopped, as with gm drain."})
public final class LeadCommand extends GroupCommand {
    @Mixin
    private final MaxWaitOption maxWait = new MaxWaitOption();

    @Parameters(index = "1", paramLabel = "MEMBER", description = "The member's id.")
    private String member = "";

    public LeadCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws InterruptedException {
        ApiPath.checkMember(member);
        GroupClient groupClient = groupClient();
        byte[] body = request(groupClient);
        LeadResponse response = Json.read(body, LeadResponse.class);
        String result = member + " leads " + group + " with token " + response.token();
        if (response.withdrawn()) {
            result = "withdrew the request that " + member + " hands over. If its agent has heard of it, it still does";
        } else {
            Optional<String> former = groupClient.leader();
            maxWait.awaitCleared(() -> obstacle(groupClient.leader(), former));
        }
        invocation.print(output.isJson() ? Json.indent(body) : result);
        return ExitCode.OK;
    }

    private byte[] request(GroupClient groupClient) {
        String path = ApiPath.group(namespace.namespace(), group) + "/leaders";
        Answer answer =
                groupClient.client().send(Request.write("POST", path, Json.write(new LeadRequest(member, null))));
        if (answer.status() == 404) {
            groupClient.requireExists();
            throw new CliFailure(ExitCode.NOT_FOUND, "the group " + groupClient + " has no member " + member);
        }
        return ApiErrors.requireSuccess(answer).body();
    }

    private Optional<String> obstacle(Optional<String> leader, Optional<String> former) {
        if (leader.equals(Optional.of(member))) {
            return Optional.empty();
        }
        if (leader.isEmpty() || !leader.equals(former)) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    leader.orElse("nobody") + " leads instead of " + member + ": see gm history " + group
                            + " --leaders");
        }
        return leader.map(name -> name + " still leads, and " + member + " is next. Its application may be stopping, or"
                + " its agent may ignore the request: then use gm drain " + group + " " + name);
    }
}
