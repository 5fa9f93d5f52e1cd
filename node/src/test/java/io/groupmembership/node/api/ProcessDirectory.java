package io.groupmembership.node.api;

import java.nio.file.Path;

/** Where the tests of this process keep the files of their nodes: others run beside it. */
public final class ProcessDirectory {
    public static final Path PATH =
            Path.of("target", "process-" + ProcessHandle.current().pid()).toAbsolutePath();

    private ProcessDirectory() {}
}
