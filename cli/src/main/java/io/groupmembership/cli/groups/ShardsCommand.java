package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.IdempotencyOption;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Plural;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.ShardHash;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.api.ShardSettings;
import io.groupmembership.protocol.api.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Shows who owns which shard of a group, finds the owner of a key, or sets the number of shards. */
@Command(
        name = "shards",
        description = "Show who owns a group's shards, or set their number.",
        preprocessor = ShardsCommand.KeyAlias.class)
public final class ShardsCommand extends GroupCommand {
    private static final int MAX_RANGES = 8;

    @Mixin
    private final IdempotencyOption idempotency = new IdempotencyOption();

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Divide the group's work into N shards, 65536 at most; 0 ends that. A change stops all shards"
                    + " first, because keys get other shards.")
    private Optional<Integer> count = Optional.empty();

    @Option(
            names = "--owner-of",
            paramLabel = "KEY",
            description = "Show the shard of this key, and its owner. Without --certificate, --key means the same.")
    private Optional<String> key = Optional.empty();

    private record KeyOwner(
            String key,
            int shard,
            @Nullable String memberId,
            @Nullable String address) {}

    /** In all commands, --key is the key of --certificate. Without that option it can only mean --owner-of. */
    static final class KeyAlias implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's signature
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            if (arguments.stream().noneMatch(argument -> argument.startsWith("--certificate"))) {
                arguments.replaceAll(argument -> argument.replaceFirst("^--key(?==|$)", "--owner-of"));
            }
            return false;
        }
    }

    public ShardsCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    public Integer call() {
        String path = ApiPath.shards(namespace.namespace(), group);
        GroupClient groupClient = groupClient();
        if (count.isPresent()) {
            if (key.isPresent()) {
                throw new CliFailure(ExitCode.USAGE, "--count can't be combined with --key or --owner-of");
            }
            boolean missing = groupClient.isMissing();
            byte[] body = send(
                    groupClient,
                    idempotency.apply(Request.write("PUT", path, Json.write(new ShardSettings(count.get())))));
            if (missing) {
                invocation.printErr(count.get() > 0 ? groupClient.createdMessage() : groupClient.missingMessage());
            }
            invocation.print(output.isJson() ? Json.indent(body) : group + " has " + Plural.of(count.get(), "shard"));
            return ExitCode.OK;
        }
        byte[] body = send(groupClient, Request.get(path));
        ShardTable table = Json.read(body, ShardTable.class);
        if (table.count() == 0) {
            groupClient.requireExists();
        }
        if (table.count() == 0 && (key.isPresent() || !output.isJson())) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "the group " + group + " in namespace " + namespace.namespace()
                            + " has no shards: set them with --count");
        }
        if (key.isPresent()) {
            showKey(table, key.get());
        } else if (output.isJson()) {
            invocation.print(Json.indent(body));
        } else {
            showOwners(table);
        }
        return ExitCode.OK;
    }

    private static byte[] send(GroupClient groupClient, Request request) {
        return ApiErrors.requireSuccess(groupClient.client().send(request)).body();
    }

    private void showKey(ShardTable table, String text) {
        int shard = ShardHash.shardOf(text, table.count());
        Optional<ShardTable.ShardOwner> owner = table.ownerOf(text);
        String memberId = owner.map(ShardTable.ShardOwner::memberId).orElse(null);
        String address = owner.map(ShardTable.ShardOwner::address).orElse(null);
        if (output.isJson()) {
            invocation.print(Json.pretty(new KeyOwner(text, shard, memberId, address)));
        } else {
            new Table("KEY", "SHARD", "OWNER", "ADDRESS")
                    .row(text, shard, Objects.requireNonNullElse(memberId, ""), Objects.requireNonNullElse(address, ""))
                    .print(invocation.out());
            if (owner.isEmpty()) {
                invocation.printErr("shard " + shard + " has no owner" + problemSuffix(table));
            }
        }
    }

    private static String problemSuffix(ShardTable table) {
        return table.problem() == null
                ? ""
                : ": " + Table.printable(table.problem().detail());
    }

    private void showOwners(ShardTable table) {
        String moving = table.moving() == 0 ? "" : ", " + table.moving() + " moving";
        invocation.print(group + ": " + table.owned() + " of " + Plural.of(table.count(), "shard") + " owned" + moving
                + problemSuffix(table));
        Optional.ofNullable(table.failing()).map(Table::printable).ifPresent(invocation.out()::println);
        List<ShardTable.ShardOwner> owners = Objects.requireNonNullElse(table.owners(), List.of());
        if (!owners.isEmpty()) {
            boolean fails = owners.stream().anyMatch(owner -> owner.failures() != null);
            int columns = fails ? 5 : 4;
            Table rows = new Table(
                    Arrays.copyOf(new String[] {"MEMBER", "ADDRESS", "COUNT", "SHARDS", "FAILED HERE"}, columns));
            for (ShardTable.ShardOwner owner : owners) {
                List<Integer> failed = Objects.requireNonNullElse(owner.failures(), List.<ShardFailure>of()).stream()
                        .map(ShardFailure::shard)
                        .sorted()
                        .toList();
                Object[] cells = {
                    owner.memberId(), owner.address(), owner.shards().size(), ranges(owner.shards()), ranges(failed)
                };
                rows.row(Arrays.copyOf(cells, columns));
            }
            rows.print(invocation.out());
        }
    }

    /** Formats sorted shards as ranges, such as {@code 0-3,7}. */
    private static String ranges(List<Integer> shards) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int at = 0; at < shards.size(); at++) {
            if (at + 1 == shards.size() || shards.get(at + 1) != shards.get(at) + 1) {
                ranges.add(at == first ? shards.get(at).toString() : shards.get(first) + "-" + shards.get(at));
                first = at + 1;
            }
        }
        return ranges.size() > MAX_RANGES
                ? String.join(",", ranges.subList(0, MAX_RANGES)) + ",..."
                : String.join(",", ranges);
    }
}
