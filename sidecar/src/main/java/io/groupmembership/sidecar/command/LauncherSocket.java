package io.groupmembership.sidecar.command;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.groupmembership.sidecar.rules.command.Signal;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The socket to one launcher. {@code launcher/machine.c} describes the messages. One thread receives; any may send. */
final class LauncherSocket {
    private static final int AF_UNIX = 1;
    private static final int SOCK_SEQPACKET = 5;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int DONT_WAIT_AND_NO_SIGNAL = 0x40 | 0x4000;
    private static final int MESSAGE_BYTES = 512;

    private final int socket;
    private final long launcher;
    private boolean closed;

    /** Starts a launcher. */
    LauncherSocket(List<String> command, Map<String, String> environment) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pair = arena.allocate(JAVA_INT, 2);
            // a launcher that inherited the agent's end of a socket would hide the agent's death
            if (Libc.call("socketpair", AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair.address()) != 0) {
                throw new IOException("too many open files");
            }
            socket = pair.getAtIndex(JAVA_INT, 0);
            try {
                launcher = LauncherProcesses.start(pair.getAtIndex(JAVA_INT, 1), command, environment);
            } catch (IOException e) {
                Libc.call("close", socket);
                throw e;
            }
        }
    }

    /** Sends a message without blocking, and SIGCONT in case somebody has stopped the launcher. */
    synchronized void send(String message) {
        if (!closed) {
            byte[] bytes = message.getBytes(CommandEnvironment.ENCODING);
            try (Arena arena = Arena.ofConfined()) {
                Libc.call("send", socket, Libc.string(arena, bytes), bytes.length, DONT_WAIT_AND_NO_SIGNAL);
            }
            Libc.call("kill", launcher, Signals.number(Signal.CONT));
        }
    }

    /** Waits for the next message. Empty once the launcher has ended. */
    Optional<String> receive() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment message = arena.allocate(MESSAGE_BYTES);
            int length = Libc.call("recv", socket, message.address(), MESSAGE_BYTES, 0);
            if (length > 0) {
                return Optional.of(new String(message.toArray(JAVA_BYTE), 0, length, CommandEnvironment.ENCODING));
            }
        }
        synchronized (this) {
            closed = true;
            Libc.call("close", socket);
        }
        LauncherProcesses.reap(launcher);
        return Optional.empty();
    }
}
