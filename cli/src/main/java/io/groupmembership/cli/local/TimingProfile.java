package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * How soon the nodes of a cluster consider each other down. It belongs to the cluster, because it limits the intervals
 * of its groups, and its nodes rely on each other's timing.
 */
public enum TimingProfile {
    /** The nodes' own defaults. */
    USUAL,
    /** Allows groups an interval of a second. */
    FAST;

    /** The JVM arguments of every node. */
    List<String> jvmArguments() {
        return switch (this) {
            case USUAL -> List.of();
            case FAST -> List.of("-Dgm.node-timeout=1s", "-Dgm.tick=250ms");
        };
    }

    /** Reads the file; returns the default if there is none. */
    static TimingProfile read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return USUAL;
        }
        String word = Files.readString(file).strip();
        for (TimingProfile timing : values()) {
            if (timing.word().equals(word)) {
                return timing;
            }
        }
        throw new CliFailure(ExitCode.ERROR, file + " must contain fast or usual: restore it, or use another --data");
    }

    /** The content of the file. */
    String text() {
        return word() + "\n";
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
