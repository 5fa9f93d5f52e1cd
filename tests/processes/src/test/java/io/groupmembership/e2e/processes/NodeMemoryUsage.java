package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a large state does to nodes: how much memory they take, whether they run out, and the snapshots they get. */
public final class NodeMemoryUsage implements StartedResources.Part {
    /** Makes a node of any release say that it has received a snapshot. */
    static final String LOG_TRANSFERS =
            "-Dquarkus.log.category.\"org.apache.ratis.server.impl.SnapshotInstallationHandler\".level=INFO";

    private static final String TRANSFERRED = "successfully install the entire snapshot";
    private static final Pattern OUT_OF_MEMORY = Pattern.compile("OutOf(Direct)?MemoryError");
    private static final Pattern RESIDENT =
            Pattern.compile("VmHWM:\\s+(\\d+) kB.*RssFile:\\s+(\\d+) kB", Pattern.DOTALL);

    private final List<Path> logs;
    private final AtomicLong peakKilobytes = new AtomicLong();
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    private NodeMemoryUsage(List<Path> logs) {
        this.logs = logs;
    }

    /** @param pids of the nodes that run now, and must fit into a {@link DefaultPod} */
    public static NodeMemoryUsage of(List<Path> logs, Supplier<Collection<Long>> pids) {
        NodeMemoryUsage strain = StartedResources.add(new NodeMemoryUsage(logs));
        var _ = strain.sampler.scheduleWithFixedDelay(
                () -> pids.get().forEach(strain::sample), 0, 250, TimeUnit.MILLISECONDS);
        return strain;
    }

    /** Mapped files don't count: the kernel drops them before it kills a container. */
    private void sample(long pid) {
        try {
            Matcher resident = RESIDENT.matcher(Files.readString(Path.of("/proc/" + pid + "/status")));
            if (resident.find()) {
                peakKilobytes.accumulateAndGet(
                        Long.parseLong(resident.group(1)) - Long.parseLong(resident.group(2)), Math::max);
            }
        } catch (IOException _) {
            // the node has just ended
        }
    }

    /** The most that one node has taken so far. */
    public long peakMegabytes() {
        return peakKilobytes.get() / 1024;
    }

    /** How many snapshots the nodes have received so far. */
    public int transfers() throws IOException {
        return linesWith(Pattern.compile(TRANSFERRED)).size();
    }

    public void assertMemorySufficed() throws IOException {
        assertThat(linesWith(OUT_OF_MEMORY)).as("nodes that ran out of memory").isEmpty();
        assertThat(peakMegabytes())
                .as("MiB that one node took, against the limit of its pod")
                .isPositive()
                .isLessThanOrEqualTo(DefaultPod.memoryMegabytes());
    }

    private List<String> linesWith(Pattern pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path log : logs) {
            for (Path file : List.of(Path.of(log + ".1"), log)) {
                if (Files.exists(file)) {
                    // a killed node may leave half a character
                    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
                        lines.filter(pattern.asPredicate()).forEach(line -> found.add(log.getFileName() + ": " + line));
                    }
                }
            }
        }
        return found;
    }

    @Override
    public void end() {
        sampler.shutdownNow();
    }

    @Override
    public String lastWords() {
        try {
            return "one node took up to " + peakMegabytes() + " MiB; " + transfers()
                    + " snapshots were transferred; out of memory: " + linesWith(OUT_OF_MEMORY);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
