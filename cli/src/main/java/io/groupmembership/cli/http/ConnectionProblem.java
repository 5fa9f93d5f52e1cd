package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.protocol.tls.HandshakeFailure;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Explains why a connection to a running server failed, and what to do about it. */
public record ConnectionProblem(CliFailure.Kind kind, String message) {
    private static final int MAX_CAUSE_DEPTH = 10;

    /** Diagnoses a failed connection. Returns empty if the server may just not be running. */
    static Optional<ConnectionProblem> of(URI server, Optional<TlsFiles> files, IOException failure) {
        boolean expired = false;
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSE_DEPTH; depth++) {
            expired |= cause instanceof CertificateExpiredException;
            cause = cause.getCause();
        }
        CliFailure.Kind kind = expired ? CliFailure.Kind.CERTIFICATE_EXPIRED : CliFailure.Kind.OTHER;
        return explain(server, files, failure).map(message -> new ConnectionProblem(kind, message));
    }

    private static Optional<String> explain(URI server, Optional<TlsFiles> files, IOException failure) {
        boolean absent = failure instanceof ConnectException
                || failure instanceof SocketTimeoutException
                || failure instanceof UnknownHostException;
        if (Connector.isTls(server)) {
            // in TLS 1.3 a server may close a connection after the handshake, and its reason can get lost
            boolean anonymous = files.flatMap(TlsFiles::certificate).isEmpty();
            if (!(failure instanceof SSLException) && !absent && anonymous) {
                return Optional.of(
                        server + " closed the connection: does it require a certificate (--certificate, --key)?");
            }
            return HandshakeFailure.words(failure, files.map(TlsFiles::ca)).map(message -> server + ": " + message);
        }
        // how a TLS server reacts to a request in plain text
        String message = String.valueOf(failure.getMessage());
        boolean garbled = message.contains("Invalid Http response") || message.contains("Unexpected end of file");
        return !absent && garbled
                ? Optional.of(server + " closed the connection without an answer: does it need https://?")
                : Optional.empty();
    }
}
