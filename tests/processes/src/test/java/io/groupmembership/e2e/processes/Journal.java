package io.groupmembership.e2e.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file that all runs of {@code tests/writer} append to. Its order is that of the writes, whatever the clocks say. */
record Journal(Path file) {
    record Line(long token, long micros, long pid) {}

    static Journal create(Path file) throws IOException {
        Files.createFile(Path.of(file + ".crowded"));
        Files.createFile(Path.of(file + ".warned"));
        return new Journal(Files.createFile(file));
    }

    /** The command of a writer. */
    List<String> writer(String kind) {
        return List.of(Home.PATH.resolve("tests/writer").toString(), file.toString(), kind);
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
    List<Long> crowdedRuns() throws IOException {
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
