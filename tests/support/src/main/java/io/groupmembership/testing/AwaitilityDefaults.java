package io.groupmembership.testing;

import java.time.Duration;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Raises Awaitility's default timeout of 10 s, so that no wait fails only because the machine is busy. */
public final class AwaitilityDefaults implements TestExecutionListener {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource source) {
            try {
                // Quarkus loads its tests, and Awaitility with them, in class loaders of its own
                Class.forName(
                                "org.awaitility.Awaitility",
                                true,
                                source.getJavaClass().getClassLoader())
                        .getMethod("setDefaultTimeout", Duration.class)
                        .invoke(null, TIMEOUT);
            } catch (ClassNotFoundException _) {
                // this module does not use Awaitility
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("can't set Awaitility's default timeout", e);
            }
        }
    }
}
