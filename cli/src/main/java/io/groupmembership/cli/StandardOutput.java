package io.groupmembership.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Standard output of this process. A {@link PrintStream} swallows failures; this one remembers the first. It also
 * notices when the reader of a pipe is gone, such as {@code head -1} after one line.
 */
public final class StandardOutput extends TextOutput {
    private static final int BUFFER_BYTES = 8192;
    private static final int DESCRIPTOR = 1;

    /** POLLERR, POLLHUP and POLLNVAL, the same on Linux and macOS. */
    private static final int GONE = 0x38;

    private final Target target;

    private StandardOutput(Target target) {
        super(new BufferedOutputStream(target, BUFFER_BYTES));
        this.target = target;
    }

    static StandardOutput open() {
        return new StandardOutput(new Target());
    }

    private static final class Target extends FileOutputStream {
        private volatile @Nullable IOException failure;

        Target() {
            super(FileDescriptor.out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                super.write(bytes, offset, length);
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                }
                throw e;
            }
        }
    }

    /** Why not everything was written; empty if it was. */
    public Optional<String> error() {
        flush();
        return Optional.ofNullable(target.failure).map(e -> String.valueOf(e.getMessage()));
    }

    Optional<String> errorUnlessPipeClosed() {
        return error().filter(message -> !message.contains("Broken pipe"));
    }

    /** From now on, this process ends when its output no longer has a reader, even if it writes nothing. */
    public void exitWhenPipeCloses() {
        if (StandardOutput.class.getModule().isNativeAccessEnabled()) {
            Thread.ofPlatform().daemon().name("reader").start(() -> {
                if (awaitReaderGone()) {
                    Runtime.getRuntime().halt(ExitCode.OK);
                }
            });
        }
    }

    /** Blocks in {@code poll}, which always reports a closed pipe. Returns false if the system can't tell. */
    @SuppressWarnings("restricted")
    private static boolean awaitReaderGone() {
        try (Arena arena = Arena.ofConfined()) {
            Linker linker = Linker.nativeLinker();
            MethodHandle poll = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("poll"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
            // struct pollfd: int fd, short events, short revents
            MemorySegment pollFd = arena.allocate(8, 4);
            pollFd.set(ValueLayout.JAVA_INT, 0, DESCRIPTOR);
            int readyCount;
            do {
                readyCount = (int) poll.invokeExact(pollFd, 1L, -1);
            } while (readyCount < 0);
            return (pollFd.get(ValueLayout.JAVA_SHORT, 6) & GONE) != 0;
        } catch (Throwable e) {
            return false;
        }
    }
}
