package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.EvidenceRequest;
import io.groupmembership.protocol.api.EvidenceResponse;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives a person's evidence that a member has stopped, so that nobody waits for its lease. */
@Command(
        name = "declare-dead",
        description = "Remove a silent member at once, because you know that its machine is off.",
        footer = {
            "",
            "If it still runs, for example behind a broken network, two copies of its work "
                    + "run until its lease ends. A member that answers heartbeats is refused."
        })
public final class DeclareDeadCommand extends GroupCommand {
    private static final int MAX_NAME = 64;

    @Parameters(index = "1", paramLabel = "MEMBER", description = "The member's id.")
    private String member = "";

    @Option(names = "--yes", description = "Don't ask for confirmation.")
    private boolean yes;

    public DeclareDeadCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() throws IOException {
        ApiPath.checkMember(member);
        GroupClient groupClient = groupClient();
        String path = ApiPath.group(namespace.namespace(), group);
        Member dead = Json.read(groupClient.send(Request.get(path)).body(), View.class).members().stream()
                .filter(one -> one.memberId().equals(member))
                .findFirst()
                .orElseThrow(() ->
                        new CliFailure(ExitCode.NOT_FOUND, "the group " + groupClient + " has no member " + member));
        invocation.printErr("warning: others take over the work of " + member + " at " + dead.address()
                + " at once. If it is only cut off, two copies run.");
        if (!yes) {
            invocation.confirm("Is its machine off, so that none of its processes can run?");
        }
        String user = System.getProperty("user.name");
        EvidenceRequest evidence = new EvidenceRequest(
                user.isEmpty() || user.equals("?") || user.length() > MAX_NAME ? "a person" : user,
                List.of(new EvidenceRequest.Ended(member, dead.incarnation(), true, "its machine is off")),
                true);
        byte[] answer = groupClient
                .send(Request.write("POST", path + "/evidence", Json.write(evidence)))
                .body();
        if (output.isJson()) {
            invocation.print(Json.indent(answer));
            return ExitCode.OK;
        }
        boolean removed = Json.read(answer, EvidenceResponse.class).removed() > 0;
        invocation.print(member + " (incarnation " + dead.incarnation() + ") "
                + (removed ? "is removed from " : "had already left ") + groupClient);
        return ExitCode.OK;
    }
}
