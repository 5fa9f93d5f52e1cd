package io.groupmembership.node.metrics;

import io.groupmembership.node.NodeSettings;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Free space on the node's volume: a node that can't write its log stops. */
@Singleton
class DiskMetrics implements MeterBinder {
    private final Path directory;

    DiskMetrics(NodeSettings settings) {
        this.directory = settings.dataDir();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "gm.disk.free", "Free space on the node's volume", FileStore::getUsableSpace);
        gauge(registry, "gm.disk.size", "The size of the node's volume", FileStore::getTotalSpace);
    }

    private interface Measurement {
        long of(FileStore store) throws IOException;
    }

    private void gauge(MeterRegistry registry, String name, String description, Measurement value) {
        Gauge.builder(name, directory, from -> read(from, value))
                .description(description)
                .baseUnit("bytes")
                .register(registry);
    }

    private static double read(Path directory, Measurement value) {
        try {
            return value.of(Files.getFileStore(directory));
        } catch (IOException e) {
            return Double.NaN;
        }
    }
}
