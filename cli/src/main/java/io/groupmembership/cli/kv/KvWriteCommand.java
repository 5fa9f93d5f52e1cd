package io.groupmembership.cli.kv;

import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.http.IdempotencyOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes one key. */
abstract class KvWriteCommand implements Callable<Integer> {
    final Invocation invocation;

    @Mixin
    final KeyOptions options = new KeyOptions();

    @Mixin
    final IdempotencyOption idempotency = new IdempotencyOption();

    @Mixin
    final FencingTokenOptions token = new FencingTokenOptions();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    KvWriteCommand(Invocation invocation) {
        this.invocation = invocation;
    }
}
