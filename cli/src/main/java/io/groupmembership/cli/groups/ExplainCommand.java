package io.groupmembership.cli.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.MemberState;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.SilentMembers;
import io.groupmembership.protocol.api.View;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Tells whether a member is in its group, and why it was last removed. */
@Command(
        name = "explain",
        description = "Show whether a member is in its group, and why it was last removed, with the evidence.",
        footer = {
            "",
            "-o json prints the record of the last removal, if there is one, with inGroup, "
                    + "and with the present membership as member."
        })
public final class ExplainCommand extends GroupCommand {
    private static final int NOT_FOUND = 404;

    @Parameters(index = "1", paramLabel = "MEMBER", description = "The member's id.")
    private String member = "";

    public ExplainCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        ApiClient client = servers.client(invocation);
        Answer answer = client.send(Request.get(ApiPath.removal(namespace.namespace(), group, member)));
        GroupClient name = new GroupClient(client, namespace.namespace(), group);
        Optional<View> view = view(client);
        Optional<Member> current = view.stream()
                .flatMap(known -> known.members().stream())
                .filter(one -> one.memberId().equals(member))
                .findFirst();
        if (answer.status() == NOT_FOUND && current.isEmpty()) {
            name.requireExists();
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    member + " is not in " + name + ", and no removal is on record at " + answer.server());
        }
        Optional<SilentMembers.Silent> silent = current.flatMap(in -> name.silent().stream()
                .filter(one -> one.incarnation() == in.incarnation())
                .findFirst());
        if (output.isJson()) {
            invocation.print(Json.pretty(described(answer, current, silent)));
            return ExitCode.OK;
        }
        current.ifPresent(in -> printState(client, name, view.orElseThrow(), in, silent));
        if (answer.status() == NOT_FOUND) {
            return ExitCode.OK;
        }
        Removal removal = Json.read(ApiErrors.requireSuccess(answer).body(), Removal.class);
        current.ifPresent(_ -> invocation.print("\nBefore that:"));
        new RemovalText(name.toString(), removal).lines().forEach(invocation.out()::println);
        if (current.isEmpty() && RemovalText.hadNoAgent(removal)) {
            invocation.print(
                    removal.kept() != null
                            ? "\nIt was joined with --keep, so it joins again when it answers, if the limits leave room."
                            : "\nA member without an agent must be joined again. With gm join --keep,"
                                    + " it joins again by itself when it answers.");
        }
        return ExitCode.OK;
    }

    /** Prints the member's state. If it leads or stands by, also prints what stops the leader's work. */
    private void printState(
            ApiClient client, GroupClient name, View view, Member in, Optional<SilentMembers.Silent> silent) {
        Optional<GroupProblem> leadProblem =
                ProblemReport.read(client, ApiPath.group(namespace.namespace(), group) + "/problems")
                        .problems()
                        .stream()
                        .filter(GroupProblem::stopsLead)
                        .findFirst();
        MemberState state = in.state(view.leader()).withHealth(silent.isPresent(), leadProblem.isPresent());
        invocation.print(member + " is in " + name + ": incarnation " + in.incarnation() + ", monitor " + in.monitor()
                + ", " + state.words()
                + silent.map(ExplainCommand::missedHeartbeats).orElse(""));
        if (member.equals(view.leader()) || state == MemberState.STANDING_BY || Boolean.FALSE.equals(in.fit())) {
            leadProblem.map(ProblemReport::line).ifPresent(invocation::printErr);
        }
    }

    /** The fields of the removal are at the top, where scripts for earlier releases expect them. */
    private ObjectNode described(Answer removal, Optional<Member> current, Optional<SilentMembers.Silent> silent) {
        ObjectNode json = removal.status() == NOT_FOUND
                ? JsonNodeFactory.instance.objectNode().put("memberId", member)
                : Json.read(ApiErrors.requireSuccess(removal).body(), ObjectNode.class);
        json.put("inGroup", current.isPresent());
        current.ifPresent(in -> json.putPOJO("member", in));
        silent.ifPresent(one -> json.put("missedHeartbeats", one.missed()));
        return json;
    }

    private static String missedHeartbeats(SilentMembers.Silent silent) {
        return ", missed " + silent.missed() + " of " + silent.misses()
                + " heartbeats: if it stays silent, it will be removed";
    }

    /** Fetches the group's view. Returns empty if the group does not exist, or if this caller may not read it. */
    private Optional<View> view(ApiClient client) {
        Answer answer = client.send(Request.get(ApiPath.group(namespace.namespace(), group)));
        return answer.status() == 200 ? Optional.of(Json.read(answer.body(), View.class)) : Optional.empty();
    }
}
