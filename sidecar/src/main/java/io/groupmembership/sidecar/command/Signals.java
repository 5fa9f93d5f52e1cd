package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.command.Signal;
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
 * warns about it, so this class uses reflection.
 */
public final class Signals {
    private Signals() {}

    static int number(Signal signal) {
        boolean onMac = System.getProperty("os.name").startsWith("Mac");
        return switch (signal) {
            case HUP -> 1;
            case INT -> 2;
            case TERM -> 15;
            case USR1 -> onMac ? 30 : 10;
            case WINCH -> 28;
            case CONT -> onMac ? 19 : 18;
        };
    }

    /**
     * Passes the signals, except SIGCONT, to the listener, on a thread of the runtime, instead of the default action.
     * Signals that were ignored when this process started (nohup) stay ignored.
     */
    public static void listen(Consumer<Signal> listener) {
        try {
            Class<?> signalClass = Class.forName("sun.misc.Signal");
            Class<?> handlerClass = Class.forName("sun.misc.SignalHandler");
            for (Signal signal : Signal.values()) {
                if (signal == Signal.CONT) {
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

    /** Whether the process has got it too, from a terminal. Many programs abort at once at a second Ctrl-C. */
    static boolean comesFromTerminal(Signal signal, long pid) {
        return (signal == Signal.INT || signal == Signal.WINCH)
                && isInForeground("self")
                && isInForeground(Long.toString(pid));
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
