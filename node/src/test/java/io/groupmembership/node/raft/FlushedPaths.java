package io.groupmembership.node.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import jdk.jfr.Event;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingStream;

/** The files and directories that this process has forced to disk since it was made, as the JVM records them. */
final class FlushedPaths implements AutoCloseable {
    private final RecordingStream recording = new RecordingStream();
    private final Queue<RecordedEvent> events = new ConcurrentLinkedQueue<>();

    private static final class Mark extends Event {}

    FlushedPaths() {
        recording.enable("jdk.FileForce").withThreshold(Duration.ZERO).withoutStackTrace();
        recording.enable(Mark.class).withoutStackTrace();
        recording.setReuse(false);
        recording.onEvent(events::add);
        recording.startAsync();
    }

    /** Whether anything below a directory was forced whose path there matches. */
    boolean has(Path below, String pattern) {
        return events.stream().flatMap(event -> pathOf(event, below).stream()).anyMatch(path -> path.matches(pattern));
    }

    /** Records this moment, by the same clock as the syncs. */
    void mark() {
        new Mark().commit();
    }

    /** Stops recording. Returns for each mark the syncs below a directory that ended since the previous one, in order. */
    List<List<String>> stopAndSplitAtMarks(Path below) {
        recording.stop();
        List<List<String>> parts = new ArrayList<>();
        List<String> part = new ArrayList<>();
        for (RecordedEvent event : events.stream()
                .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                .toList()) {
            pathOf(event, below).ifPresent(part::add);
            if (event.getEventType().getName().equals(Mark.class.getName())) {
                parts.add(List.copyOf(part));
                part.clear();
            }
        }
        return parts;
    }

    private static Optional<String> pathOf(RecordedEvent event, Path below) {
        return Optional.ofNullable(event.hasField("path") ? event.getString("path") : null)
                .map(Path::of)
                .filter(path -> path.startsWith(below))
                .map(path -> below.relativize(path).toString());
    }

    @Override
    public void close() {
        recording.close();
    }
}
