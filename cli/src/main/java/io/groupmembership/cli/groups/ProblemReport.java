package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reads why groups don't work, and puts it into words. */
public final class ProblemReport {

    private static final GroupProblems NONE = new GroupProblems(0, List.of());

    private ProblemReport() {}

    /** Fetches the problems. Returns none if the node does not tell this caller. */
    public static GroupProblems read(ApiClient client, String path) {
        try {
            Answer answer = client.send(Request.get(path));
            GroupProblems found = answer.status() == 200 ? Json.read(answer.body(), GroupProblems.class) : NONE;
            return found.total() > 0 ? found : NONE;
        } catch (CliFailure e) {
            return NONE;
        }
    }

    public static String line(GroupProblem problem) {
        String age = DurationText.age(Duration.between(Instant.parse(problem.since()), Instant.now()));
        return Table.printable(problem.reason() + " for " + age + ": " + problem.detail());
    }
}
