package io.groupmembership.cli.kv;

import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.IdempotencyOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes one key. */
abstract class KvWriteCommand extends KeyCommand {
    @Mixin
    final IdempotencyOption idempotency = new IdempotencyOption();

    @Mixin
    final FencingTokenOptions token = new FencingTokenOptions();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    KvWriteCommand(Invocation invocation) {
        super(invocation);
    }
}
