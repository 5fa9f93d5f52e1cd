package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.NodeStream;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport.Opened;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens the connections of one stream, and applies the idle timeout that each announces. HttpURLConnection can't change
 * its timeout after it has connected, so each wait runs on a virtual thread, whose interruption closes the socket.
 */
final class TimedStreamOpener implements NodeStream.Opener {
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(2);

    private final Connector connector;

    /** How many attempts are left of the first round, after which a command may give up. */
    private int firstAttempts;

    /** After the first round, it doubles with each failure. */
    private Duration headerTimeout;

    /** @param timeout for the first round, in which each of the servers gets an equal share */
    TimedStreamOpener(Connector connector, int servers, Duration timeout) {
        this.connector = connector;
        firstAttempts = servers;
        headerTimeout = timeout.dividedBy(servers);
    }

    @Override
    public Opened open(URI node, Request request, Duration silenceTimeout) throws IOException {
        Duration timeout = headerTimeout;
        firstAttempts = Math.max(0, firstAttempts - 1);
        headerTimeout = firstAttempts == 0 && timeout.compareTo(silenceTimeout) < 0 ? timeout.multipliedBy(2) : timeout;
        Opened opened = runWithin(timeout, () -> connector.open(node, request, silenceTimeout));
        headerTimeout = opened.status() == 200 ? RESUME_TIMEOUT : timeout;
        firstAttempts = opened.status() == 200 ? 0 : firstAttempts;
        Duration idleTimeout = opened.idleTimeout(silenceTimeout);
        return new Opened(opened.status(), opened.headers(), new FilterInputStream(opened.body()) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return runWithin(idleTimeout, () -> in.read(into, offset, length));
            }
        });
    }

    private static <T> T runWithin(Duration timeout, Callable<T> call) throws IOException {
        FutureTask<T> task = new FutureTask<>(call);
        Thread.startVirtualThread(task);
        try {
            return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("nothing arrived within " + timeout.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliFailure(ExitCode.ERROR, "interrupted");
        } finally {
            task.cancel(true);
        }
    }
}
