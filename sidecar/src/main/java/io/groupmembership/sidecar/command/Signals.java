package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.StopSignal;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * POSIX signals, received and sent.
 *
 * <p>Java can only receive signals through {@code sun.misc.Signal} in the module jdk.unsupported. The compiler always
 * warns about it, so this class uses reflection. SIGUSR2 is missing, because Java suspends its own threads with it.
 */
public enum Signals {
    HUP(1),
    INT(2),
    TERM(15),
    /** The agent also sends this when the member is fenced. */
    USR1(onMac() ? 30 : 10),
    WINCH(28),
    /** The member is no longer fenced. Not SIGUSR2: it would end a command that does not handle it, just when all is well again. */
    CONT(onMac() ? 19 : 18);

    private final int number;

    Signals(int number) {
        this.number = number;
    }

    private static boolean onMac() {
        return System.getProperty("os.name").startsWith("Mac");
    }

    int number() {
        return number;
    }

    /** Whether it usually ends a process on purpose. The others are only passed on. */
    boolean asksToEnd() {
        return this == HUP || this == INT || this == TERM;
    }

    /** The exit code that shells report for a process that this signal has ended. */
    public int exitCode() {
        return 128 + number;
    }

    /**
     * Passes these signals, except SIGCONT, to the listener, on a thread of the runtime, instead of the default action.
     * Signals that were ignored when this process started (nohup) stay ignored.
     */
    public static void listen(Consumer<Signals> listener) {
        try {
            Class<?> signalClass = Class.forName("sun.misc.Signal");
            Class<?> handlerClass = Class.forName("sun.misc.SignalHandler");
            for (Signals signal : values()) {
                if (signal == CONT) {
                    continue;
                }
                Object handler = Proxy.newProxyInstance(
                        handlerClass.getClassLoader(), new Class<?>[] {handlerClass}, (proxy, method, arguments) -> {
                            if (method.getName().equals("handle")) {
                                listener.accept(signal);
                                return null;
                            }
                            return method.invoke(signal, arguments);
                        });
                Object kind = signalClass.getConstructor(String.class).newInstance(signal.name());
                try {
                    signalClass.getMethod("handle", signalClass, handlerClass).invoke(null, kind, handler);
                } catch (InvocationTargetException e) {
                    if (!(e.getCause() instanceof IllegalArgumentException)) {
                        throw e;
                    }
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the Java runtime lacks the module jdk.unsupported", e);
        }
    }

    /**
     * Forwards this signal to the first process, unless a terminal has sent it there too: many programs abort at once at a
     * second Ctrl-C.
     *
     * @param instead of SIGTERM
     */
    void passTo(Child command, StopSignal instead) {
        if ((this != INT && this != WINCH)
                || !isInForeground("self")
                || !isInForeground(Long.toString(command.pid()))) {
            command.signal(this == TERM ? instead.number() : number);
        }
    }

    /** Whether a process is in the foreground of a terminal. */
    private static boolean isInForeground(String process) {
        try {
            String stat = Files.readString(Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
            // after the command's name in parentheses: state, parent, process group, session, terminal, foreground
            // group
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 7);
            return fields.length > 5 && fields[2].equals(fields[5]);
        } catch (IOException e) {
            return false;
        }
    }
}
