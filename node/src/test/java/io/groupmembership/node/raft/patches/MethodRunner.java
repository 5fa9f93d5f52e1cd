package io.groupmembership.node.raft.patches;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs test methods, and writes the result of each into a file with its name: {@link #PASSED}, or the first failure. A
 * method that is missing or skipped gets no file. The arguments are the directory for these files, and the methods.
 */
final class MethodRunner implements TestExecutionListener {
    static final String PASSED = "passed";

    private final Path result;
    private volatile boolean running;
    private boolean passed;

    private MethodRunner(Path result) {
        this.result = result;
    }

    static void main(String[] arguments) throws ClassNotFoundException {
        for (String name : List.of(arguments).subList(1, arguments.length)) {
            Class<?> type = Class.forName(name.substring(0, name.indexOf('#')));
            for (Method method : type.getDeclaredMethods()) {
                if (name.endsWith("#" + method.getName())) {
                    new MethodRunner(Path.of(arguments[0], name)).run(method);
                }
            }
        }
        // a server that has failed may have left threads behind
        System.exit(0);
    }

    private void run(Method method) {
        Runtime.getRuntime().addShutdownHook(new Thread(this::onExit));
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(method.getDeclaringClass(), method))
                                .build(),
                        this);
        if (passed) {
            saveIfFirst(PASSED);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        running = test.isTest();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult outcome) {
        running = false;
        passed |= test.isTest() && outcome.getStatus() == TestExecutionResult.Status.SUCCESSFUL;
        if (outcome.getStatus() == TestExecutionResult.Status.FAILED) {
            StringWriter trace = new StringWriter();
            outcome.getThrowable().orElseThrow().printStackTrace(new PrintWriter(trace));
            saveIfFirst(trace.toString());
        }
    }

    /** A test also fails if Ratis ends the JVM. The stacks show who did. */
    private void onExit() {
        if (running) {
            saveIfFirst("the JVM exited during the test\n"
                    + Thread.getAllStackTraces().values().stream()
                            .map(Arrays::toString)
                            .filter(stack -> stack.contains("System.exit"))
                            .toList());
        }
    }

    private void saveIfFirst(String text) {
        try {
            if (Files.notExists(result)) {
                Files.writeString(result, text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
