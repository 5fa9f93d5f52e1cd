package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Leaders;
import io.groupmembership.protocol.api.Leaders.Term;
import io.groupmembership.protocol.api.Leaders.TermEnd;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Shows who has led a group. Times are in this machine's zone, like those that people ask for. */
record LeaderHistory(GroupClient group, Invocation invocation, OutputOption output) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    void showSince(Instant since) {
        List<Term> terms = terms().stream()
                .filter(term ->
                        term.end() == null || Instant.parse(term.end().at()).isAfter(since))
                .toList();
        show(terms, "nobody has led " + group + (since.equals(Instant.MIN) ? "" : " since " + text(since)));
    }

    void showAt(Instant time) {
        if (time.isAfter(Instant.now())) {
            throw new CliFailure(ExitCode.USAGE, "--at: " + text(time) + " is in the future");
        }
        List<Term> terms = terms();
        Optional<Term> latest = terms.stream()
                .filter(term -> !Instant.parse(term.since()).isAfter(time))
                .findFirst();
        if (latest.isEmpty()) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "no leader of " + group + " is on record for " + text(time)
                            + (terms.isEmpty()
                                    ? ""
                                    : ": the record begins at "
                                            + text(terms.getLast().since())));
        }
        TermEnd end = latest.get().end();
        show(
                end == null || time.isBefore(Instant.parse(end.at())) ? List.of(latest.get()) : List.of(),
                "nobody led " + group + " at " + text(time)
                        + (end == null
                                ? ""
                                : ": at " + text(end.at()) + ", " + latest.get().memberId() + " " + end.why()));
    }

    private List<Term> terms() {
        Answer answer = group.client().send(Request.get(ApiPath.group(group.namespace(), group.name()) + "/leaders"));
        Leaders leaders = Json.read(ApiErrors.requireSuccess(answer).body(), Leaders.class);
        if (!leaders.recorded()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "the cluster records leaders only from format level 8 on: gm nodes complete-upgrade raises it");
        }
        return leaders.terms();
    }

    private void show(List<Term> terms, String ifNone) {
        if (output.isJson()) {
            invocation.print(Json.pretty(new Leaders(true, terms)));
            return;
        }
        if (terms.isEmpty()) {
            invocation.printErr(Table.printable(ifNone));
            return;
        }
        Table table = new Table("LEADER", "TOKEN", "FROM", "UNTIL", "FOR", "WHY IT ENDED");
        for (Term term : terms) {
            TermEnd end = term.end();
            boolean earlier = term.view() == null;
            Instant until = end == null ? Instant.now() : Instant.parse(end.at());
            table.row(
                    term.memberId(),
                    term.token(),
                    (earlier ? "<" : "") + text(term.since()),
                    end == null ? "now" : text(until),
                    (earlier ? ">" : "") + DurationText.age(Duration.between(Instant.parse(term.since()), until)),
                    end == null ? "" : end.why());
        }
        table.print(invocation.out());
    }

    private static String text(String time) {
        return text(Instant.parse(time));
    }

    private static String text(Instant time) {
        return TIME.format(time.atZone(ZoneId.systemDefault()));
    }
}
