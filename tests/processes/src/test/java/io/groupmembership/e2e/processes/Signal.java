package io.groupmembership.e2e.processes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends a signal to processes. */
public enum Signal {
    STOP,
    CONT,
    TERM,
    WINCH,
    KILL;

    public void to(long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name() + " " + pid)
                .inheritIO()
                .start();
        if (kill.waitFor() != 0) {
            throw new IOException("process " + pid + " can't be sent " + name());
        }
    }

    /** Signals them within microseconds of each other. Some may have ended already. */
    void to(List<Long> pids) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -" + name() + " \"$@\"", "sh"));
        pids.forEach(pid -> command.add(pid.toString()));
        Tool.status(command.toArray(String[]::new));
    }
}
