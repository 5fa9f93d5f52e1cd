package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.kubernetes.Kubectl.Forwarded;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * A loopback port that leads to a pod while this process lives. kubectl ends after the first connection that fails.
 * Then a pod is chosen again, and kubectl is started on the same port.
 *
 * <p>kubectl does not notice a connection that dies silently, or a pod that hangs. So the port is probed, and kubectl
 * is replaced after two probes in a row without an answer. All connections share one tunnel, so probes also go
 * unanswered while another connection is read slowly.
 */
final class PortForward {
    /** How long to search for a pod that answers. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** How long to wait for kubectl to exit. After a failed connection, it does so at once. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /**
     * Turns probing off for a long transfer, which a new kubectl would cut off. The caller needs its own read timeout.
     */
    static final Duration NO_PROBES = Duration.ofNanos(Long.MAX_VALUE);

    private static final int MISSES = 2;

    private final Kubectl kubectl;
    private final String namespace;
    private final Supplier<String> target;
    private final int port;
    private final Duration probeInterval;

    /** @param target chooses pod/NAME; throws {@link CliFailure} if there is none */
    PortForward(Kubectl kubectl, String namespace, Supplier<String> target, int port, Duration probeInterval) {
        this.probeInterval = probeInterval;
        this.kubectl = kubectl;
        this.namespace = namespace;
        this.target = target;
        this.port = port;
    }

    /**
     * Returns the loopback port; throws {@link CliFailure} if kubectl can't forward it.
     *
     * @param answers whether there is an answer at a loopback port, within a few seconds
     */
    int open(IntPredicate answers) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        Forwarded forwarded = kubectl.forward(namespace, target.get(), 0, port);
        int loopbackPort = forwarded.port();
        try {
            while (!answers.test(loopbackPort)
                    && forwarded.process().waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    && System.nanoTime() - deadlineNanos < 0) {
                forwarded = kubectl.forward(namespace, target.get(), loopbackPort, port);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure(ExitCode.ERROR, "interrupted");
        }
        Process last = forwarded.process();
        Thread.ofPlatform()
                .daemon()
                .name("port-forward-again")
                .start(() -> keepForwarding(last, loopbackPort, answers));
        return loopbackPort;
    }

    private void keepForwarding(Process first, int loopbackPort, IntPredicate answers) {
        Process current = first;
        try {
            while (true) {
                awaitEndOrSilence(current, loopbackPort, answers);
                current.destroy();
                TimeUnit.NANOSECONDS.sleep(RESTART_DELAY.toNanos());
                try {
                    current = kubectl.forward(namespace, target.get(), loopbackPort, port)
                            .process();
                } catch (CliFailure e) {
                    // no pod is ready, or Kubernetes does not answer: try again
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitEndOrSilence(Process process, int loopbackPort, IntPredicate answers)
            throws InterruptedException {
        int misses = 0;
        while (misses < MISSES && !process.waitFor(probeInterval)) {
            misses = answers.test(loopbackPort) ? 0 : misses + 1;
        }
    }
}
