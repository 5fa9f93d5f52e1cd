package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.AmendRequest;
import io.groupmembership.protocol.api.AmendResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Stops sending work to a member, which stays in its group. */
@Command(
        name = "drain",
        description =
                "Stop sending work to a member: it stays in its group, but can't lead it, and leaves its Service.",
        footer = {
            "",
            "If the member leads, it keeps the lead until its application has confirmed "
                    + "that it has stopped, or until its lease ends: 15 s at most by default.",
            "",
            "A drain lasts for as long as the member's agent runs; with --keep, until --undo."
        })
public final class DrainCommand extends GroupCommand {
    @Parameters(index = "1", paramLabel = "MEMBER", description = "The member's id.")
    private String member = "";

    @Option(names = "--undo", description = "Send it work again. It may lead when its turn comes.")
    private boolean undo;

    @Option(names = "--keep", description = "Keep it drained until --undo, also after a restart. It may be absent now.")
    private boolean keep;

    @Option(names = "--wait", description = "Return only when it neither leads nor owns a shard.")
    private boolean waits;

    @Mixin
    private final MaxWaitOption maxWait = new MaxWaitOption();

    public DrainCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws InterruptedException {
        waits |= maxWait.isGiven();
        if ((waits || keep) && undo) {
            throw new CliFailure(ExitCode.USAGE, (keep ? "--keep" : "--wait") + " can't be combined with --undo");
        }
        Request amend = Request.write(
                "POST",
                ApiPath.member(namespace.namespace(), group, member),
                Json.write(new AmendRequest(!undo, null, null, null, null, keep ? true : null, null)));
        GroupClient groupClient = groupClient();
        byte[] body = groupClient.send(amend).body();
        if (waits) {
            maxWait.awaitCleared(() -> remainingWork(groupClient));
        }
        if (output.isJson()) {
            invocation.print(Json.indent(body));
            return ExitCode.OK;
        }
        AmendResponse amended = Json.read(body, AmendResponse.class);
        if (amended.incarnation() == 0) {
            invocation.print(member + " is not in " + groupClient + " now. When it joins, it "
                    + (undo ? "gets work again, unless its old agent comes back: then repeat this" : "is drained"));
        } else if (undo) {
            invocation.print(member + " gets work again");
        } else if (waits) {
            invocation.print(member + " is drained: it neither leads nor owns a shard");
        } else if (amended.leadOrder() != 0) {
            invocation.print(member + " is drained. It leads " + group
                    + " until its application has stopped leading, or its lease ends");
        } else {
            invocation.print(member + " is drained");
        }
        return ExitCode.OK;
    }

    private Optional<String> remainingWork(GroupClient groupClient) {
        if (groupClient.leader().equals(Optional.of(member))) {
            return Optional.of(member + " still leads: its application has not stopped");
        }
        return Optional.of(groupClient.shardsOf(member))
                .filter(shards -> shards > 0)
                .map(shards -> member + " still owns " + Plural.of(shards, "shard")
                        + ": its application has not stopped, or no other member has room");
    }
}
