package io.groupmembership.cli.http;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Asks several servers at once, so that the silent ones together cost only one timeout. */
public final class Parallel {
    private Parallel() {}

    /** Returns the results in the order of the servers. Each call must have a timeout. */
    public static <S, T> List<T> map(Collection<S> servers, Function<S, T> call) {
        List<CompletableFuture<T>> calls = servers.stream()
                .map(server -> CompletableFuture.supplyAsync(
                        () -> call.apply(server), Thread.ofPlatform().daemon()::start))
                .toList();
        try {
            return calls.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
