package io.groupmembership.cli.backup;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ConnectionProblem;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.Parallel;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.backup.BackupHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Fetches a backup from the first node that provides one. */
final class BackupDownload extends BackupSource {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final Connector connector;
    private final List<URI> nodes;
    private final Duration timeout;

    /**
     * @param nodes the URLs of the nodes' admin ports, or of their ports for clients
     * @param timeout how long all nodes together may be silent
     */
    BackupDownload(Connector connector, List<URI> nodes, Duration timeout) {
        this.connector = connector;
        this.nodes = nodes;
        this.timeout = timeout;
    }

    @Override
    List<String> warnings() {
        return List.of();
    }

    @Override
    BackupHeader fetch(Reader reader) throws IOException {
        CliFailure failure = null;
        long endNanos = System.nanoTime() + timeout.toNanos();
        for (URI node : answeringFirst()) {
            long leftMillis = Duration.ofNanos(endNanos - System.nanoTime()).toMillis();
            if (failure != null && leftMillis <= 0) {
                break;
            }
            HttpURLConnection connection;
            int status;
            boolean reached = false;
            try {
                connection = connector.connect(
                        node,
                        "/v1/backup",
                        CONNECT_TIMEOUT,
                        opened -> opened.setReadTimeout(Math.clamp(leftMillis, 1, Integer.MAX_VALUE)));
                reached = true;
                status = connection.getResponseCode();
            } catch (IOException e) {
                failure = failure == null ? noAnswer(node, reached, e) : failure;
                continue;
            }
            if (status != 200) {
                failure = ApiErrors.toFailure(
                        new Answer(node, status, connection.getHeaderFields(), errorBody(connection)));
                if (status < 429) {
                    throw failure; // another node would say the same
                }
                if (status == 503) {
                    failure = new CliFailure(
                            failure.exitCode(),
                            failure.line() + "; if the majority is lost for good, stop a node and use --volume DIR");
                }
                continue;
            }
            try (InputStream body = new DownloadStream(node, connection.getInputStream())) {
                return reader.read(body);
            }
        }
        throw failure == null ? new CliFailure(ExitCode.USAGE, "no node to ask") : failure;
    }

    /** Sorts silent nodes last, because the first one that is asked may take the whole timeout to begin its backup. */
    private List<URI> answeringFirst() {
        if (nodes.size() < 2) {
            return nodes;
        }
        Duration wait = Collections.min(List.of(CONNECT_TIMEOUT, timeout.dividedBy(2)));
        List<Boolean> silent = Parallel.map(
                nodes,
                node -> ApiClient.sendOnce(connector, node, Request.get("/q/health/live"), wait)
                        .isEmpty());
        return nodes.stream()
                .sorted(Comparator.comparing(node -> silent.get(nodes.indexOf(node))))
                .toList();
    }

    /** Wraps the response body, so that a broken connection is not reported as a file that can't be written. */
    private static final class DownloadStream extends InputStream {
        private final URI node;
        private final InputStream body;
        private long receivedBytes;

        DownloadStream(URI node, InputStream body) {
            this.node = node;
            this.body = body;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) {
            try {
                int count = body.read(bytes, offset, length);
                receivedBytes += Math.max(count, 0);
                return count;
            } catch (IOException e) {
                String what = e instanceof SocketTimeoutException ? " was silent for longer than --timeout" : " broke";
                throw new CliFailure(
                        ExitCode.UNAVAILABLE,
                        "the connection to " + node + what + " after " + receivedBytes
                                + " bytes of the backup: run the command again");
            }
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    private CliFailure noAnswer(URI node, boolean reached, IOException e) {
        Optional<String> problem = connector.problem(node, e).map(ConnectionProblem::message);
        if (problem.isPresent()) {
            return new CliFailure(ExitCode.ERROR, problem.get());
        }
        if (reached) {
            return new CliFailure(
                    ExitCode.UNAVAILABLE, node + " received the request but did not answer (" + e.getMessage() + ")");
        }
        return new CliFailure(
                ExitCode.UNAVAILABLE,
                "no node answers at "
                        + String.join(", ", nodes.stream().map(URI::toString).toList()) + " (" + e.getMessage()
                        + "): is the cluster running, and is this the right port?");
    }

    private static byte[] errorBody(HttpURLConnection connection) throws IOException {
        try (InputStream body = connection.getErrorStream()) {
            return body == null ? new byte[0] : body.readNBytes(1 << 16);
        }
    }
}
