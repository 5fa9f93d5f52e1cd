package io.groupmembership.e2e.processes;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The file that all runs of {@code tests/writer} append to. Its order is that of the writes, whatever the clocks say.
 */
public record Journal(Path file) {
    private static final int TWO_LINES_BYTES = 100;

    record Line(long token, long micros, long pid) {}

    /** For how long no process wrote, and for how long a process wrote beside an earlier one. */
    record Coverage(long idleMicros, long overlapMicros) {}

    public static Journal create(Path file) throws IOException {
        Files.createFile(Path.of(file + ".crowded"));
        Files.createFile(Path.of(file + ".warned"));
        return new Journal(Files.createFile(file));
    }

    /** The command of a writer. */
    public List<String> writer(String kind) {
        return List.of(BuildHome.PATH.resolve("tests/writer").toString(), file.toString(), kind);
    }

    List<Line> lines() throws IOException {
        String text = Files.readString(file);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(words -> new Line(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])))
                .toList();
    }

    /** The tokens of all runs, in the order of their starts. */
    List<Long> tokens() throws IOException {
        return lines().stream().map(Line::token).distinct().toList();
    }

    /** The processes of a run, beginning with the command itself. */
    List<Long> pids(long token) throws IOException {
        return lines().stream()
                .filter(line -> line.token == token)
                .map(Line::pid)
                .distinct()
                .toList();
    }

    /** The processes of a run that are alive. A zombie has no arguments, and a reused id has others. */
    List<ProcessHandle> alive(long token) throws IOException {
        return pids(token).stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().commandLine().orElse("").contains(file.toString()))
                .toList();
    }

    /** The process that wrote last, if it is alive. This reads only the end of the file, so it can be polled. */
    public Optional<ProcessHandle> currentWriter() {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] tail = new byte[TWO_LINES_BYTES];
            in.seek(Math.max(0, in.length() - tail.length));
            String text = new String(tail, 0, Math.max(0, in.read(tail)), StandardCharsets.US_ASCII);
            int end = text.lastIndexOf('\n');
            return end < 0
                    ? Optional.empty()
                    : ProcessHandle.of(Long.parseLong(text.substring(text.lastIndexOf(' ', end) + 1, end)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Measures the time from then until now. A process counts from its first line to its last. */
    Coverage coverageSince(Instant since) throws IOException {
        Map<Long, LongSummaryStatistics> processes = lines().stream()
                .collect(
                        Collectors.groupingBy(Line::pid, LinkedHashMap::new, Collectors.summarizingLong(Line::micros)));
        long sinceMicros = ChronoUnit.MICROS.between(Instant.EPOCH, since);
        long coveredMicros = sinceMicros;
        long idleMicros = 0;
        long overlapMicros = 0;
        for (LongSummaryStatistics times : processes.values()) {
            long fromMicros = Math.max(sinceMicros, times.getMin());
            idleMicros += Math.max(0, fromMicros - coveredMicros);
            overlapMicros += Math.max(0, Math.min(coveredMicros, times.getMax()) - fromMicros);
            coveredMicros = Math.max(coveredMicros, times.getMax());
        }
        if (currentWriter().isEmpty()) {
            idleMicros += ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) - coveredMicros;
        }
        return new Coverage(idleMicros, overlapMicros);
    }

    /** The lines that were written after a line with a larger token. */
    List<Line> lateLines() throws IOException {
        List<Line> late = new ArrayList<>();
        long largest = 0;
        for (Line line : lines()) {
            largest = Math.max(largest, line.token);
            if (line.token < largest) {
                late.add(line);
            }
        }
        return late;
    }

    /** The tokens of the runs that started while a process of another run was alive. */
    public List<Long> crowdedRuns() throws IOException {
        return tokensIn(".crowded");
    }

    /** The tokens of the slow writers that got SIGTERM, and lived to note it. */
    List<Long> warnedRuns() throws IOException {
        return tokensIn(".warned");
    }

    private List<Long> tokensIn(String suffix) throws IOException {
        return Files.readAllLines(Path.of(file + suffix)).stream()
                .map(Long::valueOf)
                .toList();
    }
}
