package io.groupmembership.client.http;

import java.io.IOException;
import java.net.URI;
import java.util.Objects;

/** Why one server did not serve a request. */
public sealed interface Failure {
    URI server();

    Exception cause();

    /** Names the server and the cause. */
    default String message() {
        return server() + ": " + Objects.requireNonNullElseGet(cause().getMessage(), cause()::toString);
    }

    /** The server has not received the request. */
    record Unreached(URI server, IOException cause) implements Failure {}

    /** The server may have received the request, but its response is missing or has ended early. */
    record Broken(URI server, Exception cause) implements Failure {}

    /** The server has answered, but not with what the caller needs. */
    record Refused(Answer answer, IOException cause) implements Failure {
        Refused(Answer answer) {
            this(answer, new IOException(answer.described()));
        }

        @Override
        public URI server() {
            return answer.server();
        }

        @Override
        public String message() {
            return String.valueOf(cause.getMessage());
        }
    }

    /** Returns the failure for an exception of a {@link Transport}. */
    static Failure of(URI server, Exception e) {
        return e instanceof Transport.NotSentException notSent
                ? new Unreached(server, notSent.reason())
                : new Broken(server, e);
    }
}
