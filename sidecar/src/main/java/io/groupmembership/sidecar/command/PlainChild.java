package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A command on another system than Linux. Its processes are those that still descend from the first one. */
final class PlainChild implements Child {
    private static final long LOOK_MILLIS = 20;

    /** Ends them if the agent is killed, which ends the input. */
    private static final String GUARD = """
            trap '' HUP INT QUIT TERM TSTP
            read -r _ && exit
            tree() { echo "$1"; for child in $(pgrep -P "$1"); do tree "$child"; done; }
            all=$(tree "$1")
            kill $all && sleep "$2"
            kill -KILL $all""";

    private final Process first;
    private final Process guard;

    /** They may have lost their parent since. */
    private final Set<ProcessHandle> seen = ConcurrentHashMap.newKeySet();

    PlainChild(List<String> command, Map<String, String> environment, Duration grace) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Environment.restore(builder.environment());
        builder.environment().putAll(environment);
        first = builder.start();
        ProcessBuilder guarding = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        GUARD,
                        "gm-guard",
                        Long.toString(first.pid()),
                        Long.toString(grace.toSeconds()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        // not the agent's own, in which TMOUT would end the wait
        guarding.environment().clear();
        try {
            guard = guarding.start();
        } catch (IOException e) {
            first.destroyForcibly();
            throw e;
        }
    }

    @Override
    public long pid() {
        return first.pid();
    }

    @Override
    public CompletableFuture<Integer> exit() {
        return first.onExit().thenApply(Process::exitValue);
    }

    @Override
    public void signal(int number) {
        if (alive().contains(first.toHandle())) {
            Libc.call("kill", first.pid(), number);
        }
    }

    private Set<ProcessHandle> alive() {
        seen.add(first.toHandle());
        List.copyOf(seen).forEach(process -> process.descendants().forEach(seen::add));
        seen.removeIf(process -> !process.isAlive());
        return Set.copyOf(seen);
    }

    @Override
    public boolean hasEnded() {
        return alive().isEmpty();
    }

    @Override
    public void end(Duration grace) throws InterruptedException {
        long begunNanos = System.nanoTime();
        alive().forEach(ProcessHandle::destroy);
        while (!hasEnded() && System.nanoTime() - begunNanos < grace.toNanos()) {
            Thread.sleep(LOOK_MILLIS);
        }
        alive().forEach(ProcessHandle::destroyForcibly);
        release();
    }

    @Override
    public void release() {
        try (OutputStream input = guard.getOutputStream()) {
            input.write('\n');
        } catch (IOException e) {
            // it has ended
        }
    }
}
