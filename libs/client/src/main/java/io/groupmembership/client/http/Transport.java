package io.groupmembership.client.http;

import io.groupmembership.protocol.IdleTimeoutHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sends one request to one server, with the caller's credentials. Thread-safe. */
public interface Transport {
    /**
     * Waits for the whole response.
     *
     * @throws NotSentException if the server can't have received the request
     */
    Answer send(URI server, Request request, Duration timeout) throws IOException, InterruptedException;

    /**
     * Waits only for the headers.
     *
     * @param silenceTimeout for the headers, and then for each read of the body; see {@link Opened#idleTimeout}
     * @throws NotSentException if the server can't have received the request
     */
    Opened open(URI server, Request request, Duration silenceTimeout) throws IOException, InterruptedException;

    /** @param body closing it ends the connection */
    record Opened(int status, Map<String, List<String>> headers, InputStream body) {
        /** How long the stream may be silent: the time that it announces, or else {@code max}. */
        public Duration idleTimeout(Duration max) {
            return Duration.ofMillis(
                    IdleTimeoutHeader.parseMillis(Answer.header(headers, IdleTimeoutHeader.NAME), max.toMillis()));
        }
    }

    /** The request has not left this process. */
    final class NotSentException extends IOException {
        private static final long serialVersionUID = 1L;

        private final IOException reason;

        public NotSentException(IOException reason) {
            super(reason.getMessage(), reason);
            this.reason = reason;
        }

        public IOException reason() {
            return reason;
        }
    }
}
