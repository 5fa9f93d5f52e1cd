package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cgroup that holds one process to a share of a core, as the limit of a container does. It needs root. */
record CpuQuota(Path directory) {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final boolean VERSION_2 = Files.exists(ROOT.resolve("cgroup.controllers"));

    /** Gives each process a quota of its own. */
    static List<CpuQuota> ofEach(List<Long> pids, int millicores) throws IOException {
        List<CpuQuota> quotas = new ArrayList<>();
        for (long pid : pids) {
            quotas.add(of(pid, millicores));
        }
        return quotas;
    }

    /** The weight is high, so that the process gets its share beside the load that runs on the same machine. */
    private static CpuQuota of(long pid, int millicores) throws IOException {
        Path directory = Files.createDirectory((VERSION_2 ? ROOT : ROOT.resolve("cpu")).resolve("gm-test-" + pid));
        CpuQuota quota = new CpuQuota(directory);
        quota.set(millicores);
        Files.writeString(directory.resolve(VERSION_2 ? "cpu.weight" : "cpu.shares"), VERSION_2 ? "1000" : "10240");
        Files.writeString(directory.resolve("cgroup.procs"), String.valueOf(pid));
        return quota;
    }

    void set(int millicores) throws IOException {
        // microseconds in each period of 100 ms
        Files.writeString(
                directory.resolve(VERSION_2 ? "cpu.max" : "cpu.cfs_quota_us"), String.valueOf(100 * millicores));
    }

    /** Call this after the process was killed. */
    void remove() {
        await().atMost(Nodes.TIMEOUT).until(() -> directory.toFile().delete() || Files.notExists(directory));
    }
}
