package io.groupmembership.e2e.processes;

import java.time.Duration;
import java.util.List;

/** Reads how much processor time running processes have used. */
final class CpuTime {
    private CpuTime() {}

    static Duration of(List<Long> pids) {
        return pids.stream()
                .map(pid -> ProcessHandle.of(pid)
                        .flatMap(one -> one.info().totalCpuDuration())
                        .orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
