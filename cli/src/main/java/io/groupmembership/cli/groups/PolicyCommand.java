package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.api.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows a group's policy, or changes the given options and leaves the others as they are. */
@Command(name = "policy", description = "Show a group's policy; with options, change it first.")
public final class PolicyCommand extends GroupCommand {
    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "The time between heartbeats, such as 5s.")
    private @Nullable Duration interval;

    @Option(names = "--misses", paramLabel = "N", description = "How many missed heartbeats in a row remove a member.")
    private Optional<Integer> misses = Optional.empty();

    @Option(names = "--max-members", paramLabel = "N", description = "How many members the group may have.")
    private Optional<Integer> maxMembers = Optional.empty();

    @Option(
            names = "--seats",
            paramLabel = "N",
            description = "1 keeps one monitor for each member. Otherwise a short lease gets three.")
    private Optional<Integer> seats = Optional.empty();

    @Option(
            names = "--preempt",
            negatable = true,
            description = "Whether a member with a higher priority takes the lead back, after 30 s.")
    private @Nullable Boolean preempt;

    @Option(
            names = "--outlast",
            paramLabel = "TIME",
            converter = DurationText.class,
            description =
                    "Keep working while all nodes are down for this long, 10s to 7m. It chooses the interval and the misses, and a lost machine is replaced later.")
    private @Nullable Duration outlast;

    @Option(names = "--no-outlast", description = "Undo --outlast: go back to the default interval and misses.")
    private boolean endsOutlast;

    public PolicyCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        if (outlast != null && (interval != null || misses.isPresent() || endsOutlast)) {
            throw new CliFailure(
                    ExitCode.USAGE, "--outlast can't be combined with --interval, --misses or --no-outlast");
        }
        if (outlast != null && (outlast.toSeconds() < 10 || outlast.compareTo(Duration.ofMinutes(7)) > 0)) {
            throw new CliFailure(ExitCode.USAGE, "--outlast must be from 10s to 7m");
        }
        ApiClient client = servers.client(invocation);
        String path = ApiPath.policy(namespace.namespace(), group);
        byte[] body = ApiErrors.requireSuccess(client.send(Request.get(path))).body();
        GroupClient groupClient = new GroupClient(client, namespace.namespace(), group);
        boolean missing = groupClient.isMissing();
        boolean changes = interval != null
                || misses.isPresent()
                || maxMembers.isPresent()
                || seats.isPresent()
                || preempt != null
                || outlast != null
                || endsOutlast;
        if (changes) {
            Policy before = Json.read(body, Policy.class);
            Policy changed = changed(before);
            byte[] answer = ApiErrors.requireSuccess(
                            client.send(idempotency.apply(Request.write("PUT", path, Json.write(changed)))))
                    .body();
            body = answer.length == 0 ? Json.write(changed) : answer;
            if (before.outlastMillis() != null && changed.outlastMillis() == null && !endsOutlast) {
                invocation.printErr(
                        "warning: the group no longer outlasts outages, because --interval and --misses replace --outlast");
            }
        }
        if (missing) {
            invocation.printErr(
                    changes
                            ? groupClient.createdMessage()
                            : groupClient.missingMessage() + ": this is the default policy");
        }
        Policy policy = Json.read(body, Policy.class);
        if (policy.warning() != null) {
            invocation.printErr("warning: " + policy.warning());
        }
        if (output.isJson()) {
            invocation.print(Json.indent(body));
        } else {
            Long intervalMillis = policy.intervalMillis();
            new Table("GROUP", "INTERVAL", "MISSES", "MAX MEMBERS", "SEATS")
                    .row(
                            group,
                            intervalMillis == null ? "" : DurationText.of(intervalMillis),
                            shown(policy.misses()),
                            shown(policy.maxMembers()),
                            shown(Objects.requireNonNullElse(policy.seats(), 1)))
                    .print(invocation.out());
            if (Boolean.TRUE.equals(policy.preempt())) {
                invocation.print("a member with a higher priority takes the lead back");
            }
            describeOutlast(policy).forEach(invocation.out()::println);
        }
        return ExitCode.OK;
    }

    private static List<String> describeOutlast(Policy policy) {
        Long outlastMillis = policy.outlastMillis();
        if (outlastMillis == null) {
            return List.of();
        }
        String lease = Objects.requireNonNull(policy.intervalMillis()) * Objects.requireNonNull(policy.misses()) / 1_000
                + " s";
        return List.of(
                "work goes on while all nodes are down for up to " + outlastMillis / 1_000 + " s",
                "the price: a lost machine is replaced after about " + lease + ", unless you run gm declare-dead,",
                "and after a restore, all groups wait for " + lease);
    }

    private Policy changed(Policy now) {
        boolean setsLease = interval != null || misses.isPresent() || endsOutlast;
        Long kept = setsLease ? null : now.outlastMillis();
        // the values that an outlast time has chosen go with it
        Policy before = outlast != null || now.outlastMillis() != null
                ? new Policy(null, null, null, null, null, null, null)
                : now;
        return new Policy(
                interval == null ? before.intervalMillis() : Long.valueOf(interval.toMillis()),
                misses.isPresent() ? misses.get() : before.misses(),
                maxMembers.isPresent() ? maxMembers.get() : now.maxMembers(),
                seats.orElse(null),
                null,
                // absent means false
                Boolean.TRUE.equals(preempt == null ? now.preempt() : preempt) ? true : null,
                outlast == null ? kept : Long.valueOf(outlast.toMillis()));
    }

    private static String shown(@Nullable Integer number) {
        return number == null ? "" : number.toString();
    }
}
