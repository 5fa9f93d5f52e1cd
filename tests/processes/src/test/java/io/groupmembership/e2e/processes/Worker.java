package io.groupmembership.e2e.processes;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.client.Shards;
import io.groupmembership.protocol.client.Term;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * The application of {@link LibraryFaultsIT}, in Java. Its twins in Python and Go are in {@code tests/libraries}.
 *
 * <p>Its arguments are a directory, its member's name, and what it asks for, separated by commas: {@code lead},
 * {@code shards}, {@code shard-handler} (only in Java), or the name of a job. On SIGTERM, it closes them all at once.
 *
 * <p>Each function appends a line to the directory's {@link WorkJournal} ten times a second. Two files can change what
 * it does. {@code MEMBER.WORK.slow} has the milliseconds that it needs to stop, and {@code MEMBER.WORK.fails} those
 * after which it fails.
 */
final class Worker {
    private static final Duration STEP = Duration.ofMillis(100);

    private final Path directory;
    private final String member;
    private final OutputStream journal;

    /** Waits for that long, and returns whether the work may go on. */
    private interface Permit {
        boolean sleep(Duration time) throws InterruptedException;
    }

    private Worker(Path directory, String member) throws IOException {
        this.directory = directory;
        this.member = member;
        this.journal = new FileOutputStream(directory.resolve("journal").toFile(), true);
    }

    public static void main(String[] arguments) throws Exception {
        Worker worker = new Worker(Path.of(arguments[0]), arguments[1]);
        URI agent = URI.create(System.getenv("GM_AGENT"));
        for (String name : arguments[2].split(",", -1)) {
            Runnable close = switch (name) {
                case "lead" ->
                    Lease.whileLeader(agent, "lead-" + ProcessHandle.current().pid(), term -> worker.run(name, term))
                            ::close;
                case "shards" -> Shards.of(agent, term -> worker.run("shard-" + term.shard(), term))::close;
                case "shard-handler" -> Shards.of(agent, worker.new Handler())::close;
                default -> Lease.whileLeader(agent, name, term -> worker.run(name, term))::close;
            };
            Runtime.getRuntime().addShutdownHook(new Thread(close));
        }
        worker.record(nowMillis(), "ready", "-", 0, 0);
        Thread.currentThread().join();
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    private void run(String work, Term term) throws IOException, InterruptedException {
        run(work, term.token(), term::sleep);
    }

    /** It reads the clock before it checks the term, so a pause can't make it record work that was not allowed. */
    private void run(String work, long token, Permit permit) throws IOException, InterruptedException {
        long began = nowMillis();
        for (long at = began; permit.sleep(Duration.ZERO); at = nowMillis()) {
            long timeout = setting(work, "fails");
            record(at, timeout > 0 ? "failing" : "working", work, token, began);
            if (timeout > 0 && at - began >= timeout) {
                throw new IOException(work + " has failed");
            }
            permit.sleep(STEP);
        }
        for (long stopsAt = nowMillis() + setting(work, "slow"); nowMillis() < stopsAt; Thread.sleep(STEP)) {
            record(nowMillis(), "stopping", work, token, began);
        }
        record(nowMillis(), "stopped", work, token, began);
    }

    private long setting(String work, String name) throws IOException {
        try {
            return Long.parseLong(Files.readString(directory.resolve(member + "." + work + "." + name)));
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    private void record(long at, String state, String work, long token, long began) throws IOException {
        long pid = ProcessHandle.current().pid();
        journal.write((at + " " + state + " " + member + " " + pid + " " + work + " " + token + " " + began + "\n")
                .getBytes(US_ASCII));
    }

    /** Its threads never check the token: they work until the handler tells them to stop. */
    private final class Handler implements Shards.Handler {
        private record Task(Thread thread, CountDownLatch lost) {}

        private final Map<Integer, Task> tasks = new HashMap<>();

        @Override
        public void start(int shard, long token) {
            CountDownLatch lost = new CountDownLatch(1);
            Thread thread = new Thread(new FutureTask<>(() -> {
                run("shard-" + shard, token, time -> !lost.await(time.toMillis(), TimeUnit.MILLISECONDS));
                return shard;
            }));
            tasks.put(shard, new Task(thread, lost));
            thread.start();
        }

        @Override
        public void stopping(int shard) {
            Objects.requireNonNull(tasks.get(shard)).lost().countDown();
        }

        @Override
        public void stop(int shard) {
            try {
                Objects.requireNonNull(tasks.remove(shard)).thread().join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
