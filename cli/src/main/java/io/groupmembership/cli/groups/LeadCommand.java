package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.http.Refusal;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.LeadResponse;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Moves a group's lead to a member. */
@Command(
        name = "lead",
        description = "Move the lead to a member, and wait until it has moved. Nobody loses traffic or shards.",
        footer = {"", "The leader keeps the lead until its application has stopped, as with gm drain."})
public final class LeadCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Mixin
    private final ServerOptions servers = new ServerOptions();

    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    @Mixin
    private final Waiting waiting = new Waiting();

    @Parameters(index = "0", paramLabel = "GROUP")
    private String group = "";

    @Parameters(index = "1", paramLabel = "MEMBER")
    private String member = "";

    public LeadCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws InterruptedException {
        ApiPath.checkMember(member);
        NamedGroup named = new NamedGroup(servers.client(invocation), namespace.namespace(), group);
        if (named.silent().stream().anyMatch(silent -> named.isAbout(silent, member))) {
            throw new CliFailure(ExitCode.CONFLICT, member + " is missing heartbeats, so the lead stays where it is");
        }
        Optional<String> before = named.leader();
        Answer answer = named.client()
                .send(Request.write(
                        "POST",
                        ApiPath.group(namespace.namespace(), group) + "/leaders",
                        Json.write(new LeadRequest(member, null))));
        if (answer.status() == 405 || Refusal.hasCode(answer, "not-found")) {
            throw Refusal.olderNode(answer.server(), "gm lead", ", or use gm drain");
        }
        byte[] body = Refusal.orAnswer(answer).body();
        waiting.until(() -> named.leader()
                .or(() -> Optional.of("nobody"))
                .filter(leader -> !leader.equals(member))
                .map(leader -> obstacle(leader, before)));
        long token = Json.read(body, LeadResponse.class).token();
        invocation
                .out()
                .println(output.isJson() ? Json.indent(body) : member + " leads " + group + " with token " + token);
        return ExitCode.OK;
    }

    private String obstacle(String leader, Optional<String> before) {
        if (!before.equals(Optional.of(leader))) {
            throw new CliFailure(
                    ExitCode.CONFLICT, leader + " leads instead of " + member + ": see gm history " + group);
        }
        return leader + " still leads. Its application may be stopping, or its agent may be too old for this: then use"
                + " gm drain " + group + " " + leader + ". " + member + " is next";
    }
}
