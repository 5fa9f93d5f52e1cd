package io.groupmembership.e2e.processes;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A library of src/test/c that is preloaded into processes, or a program. */
public final class CLibrary {
    private CLibrary() {}

    /** Compiles NAME.c to NAME.so in the directory. */
    public static Path compile(Path directory, String name) throws IOException, InterruptedException {
        return compile(name, directory.resolve(name + ".so"), "-shared", "-fPIC");
    }

    /** Compiles NAME.c to a program. */
    public static Path program(Path directory, String name) throws IOException, InterruptedException {
        return compile(name, directory.resolve(name));
    }

    private static Path compile(String name, Path output, String... options) throws IOException, InterruptedException {
        Path source = BuildHome.PATH.resolve("tests/processes/src/test/c/" + name + ".c");
        List<String> command =
                new ArrayList<>(List.of("cc", "-O1", "-o", output.toString(), source.toString(), "-ldl"));
        command.addAll(List.of(options));
        ProcessBuilder compiler =
                new ProcessBuilder(command).redirectInput(new File("/dev/null")).inheritIO();
        if (compiler.start().waitFor() != 0) {
            throw new IOException(source + " does not compile");
        }
        return output;
    }
}
