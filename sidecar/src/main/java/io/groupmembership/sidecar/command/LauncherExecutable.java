package io.groupmembership.sidecar.command;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;

/** Finds the launcher: beside the agent's jar, or else in it, for those who copy only the jars. */
final class LauncherExecutable {
    private static final String NAME = "gm-launcher";
    private static final int MFD_CLOEXEC = 1;

    private LauncherExecutable() {}

    static File find() throws IOException {
        String jar = System.getProperty("java.class.path").split(File.pathSeparator, 2)[0];
        File beside = new File(new File(jar).getCanonicalFile().getParentFile(), NAME);
        File file = new File(System.getProperty("gm.launcher", beside.getPath()));
        if (file.canExecute()) {
            return file;
        }
        try (InputStream inJar = LauncherExecutable.class.getResourceAsStream(NAME)) {
            if (inJar == null) {
                throw new FileNotFoundException("a command needs " + file + ", which is missing or not executable."
                        + " In a checkout, sidecar/launcher/build FILE compiles it");
            }
            return inMemory(inJar);
        }
    }

    /**
     * Copies the launcher into a file in memory. The agent may have no directory to write to, or none from which
     * programs may run.
     */
    private static File inMemory(InputStream program) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = Libc.call("memfd_create", arena.allocateFrom(NAME).address(), MFD_CLOEXEC);
            if (descriptor < 0) {
                throw new IOException("can't unpack " + NAME + " into memory: put it beside the jar");
            }
            File file = new File("/proc/self/fd/" + descriptor);
            try (OutputStream out = new FileOutputStream(file)) {
                program.transferTo(out);
            }
            return file;
        }
    }
}
