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
        // nodes of 0.3.0 don't probe the member themselves
        if (named.silent().stream().anyMatch(silent -> named.isAbout(silent, member))) {
            throw new CliFailure(ExitCode.CONFLICT, member + " is missing heartbeats, so the lead does not move");
        }
        byte[] body = request(named);
        LeadResponse response = Json.read(body, LeadResponse.class);
        String result = member + " leads " + group + " with token " + response.token();
        if (response.withdrawn()) {
            result = "withdrew the request that " + member + " hands over. If its agent has heard of it, it still does";
        } else {
            Optional<String> former = named.leader();
            waiting.until(() -> obstacle(named.leader(), former));
        }
        invocation.out().println(output.isJson() ? Json.indent(body) : result);
        return ExitCode.OK;
    }

    private byte[] request(NamedGroup named) {
        String path = ApiPath.group(namespace.namespace(), group) + "/leaders";
        Answer answer = named.client().send(Request.write("POST", path, Json.write(new LeadRequest(member, null))));
        if (answer.status() == 405 || Refusal.hasCode(answer, "not-found")) {
            throw Refusal.olderNode(answer.server(), "gm lead", ", or use gm drain");
        }
        if (answer.status() == 404) {
            named.require();
            throw new CliFailure(ExitCode.NOT_FOUND, "the group " + named + " has no member " + member);
        }
        return Refusal.orAnswer(answer).body();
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
                + " its agent may be too old for this: then use gm drain " + group + " " + name);
    }
}
