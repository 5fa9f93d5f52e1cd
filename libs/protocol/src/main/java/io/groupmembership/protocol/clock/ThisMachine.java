package io.groupmembership.protocol.clock;

import io.groupmembership.protocol.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Finds the machine of this process. */
public final class ThisMachine {
    private ThisMachine() {}

    /** @param name null or empty for the running Linux kernel, which its containers share */
    public static Machine named(@Nullable String name) {
        try {
            return Machine.named(
                    name == null || name.isEmpty()
                            ? Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                            : name);
        } catch (IOException e) {
            return Machine.UNKNOWN;
        }
    }
}
