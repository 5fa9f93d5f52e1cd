package io.groupmembership.node.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jdk.jfr.consumer.RecordingStream;

/** The files and directories that this process has forced to disk since it was made, as the JVM records them. */
final class FlushedPaths implements AutoCloseable {
    private final RecordingStream recording = new RecordingStream();
    private final Set<String> paths = ConcurrentHashMap.newKeySet();

    FlushedPaths() {
        recording.enable("jdk.FileForce").withThreshold(Duration.ZERO).withoutStackTrace();
        recording.onEvent("jdk.FileForce", event -> paths.add(String.valueOf(event.getString("path"))));
        recording.startAsync();
    }

    /** Whether anything below a directory was forced whose path there matches. */
    boolean has(Path below, String pattern) {
        return paths.stream()
                .filter(path -> path.startsWith(below + "/"))
                .anyMatch(path -> path.substring(below.toString().length() + 1).matches(pattern));
    }

    @Override
    public void close() {
        recording.close();
    }

    @Override
    public String toString() {
        return paths.toString();
    }
}
