package io.groupmembership.cli.local;

import io.groupmembership.cli.http.Connector;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;

/** Whether a node's process serves requests, as shown by one request with a timeout of a second. */
public enum Readiness {
    READY("ready"),

    /** It answers, but not with 200: it knows no leader, or is cut off. */
    UNREADY("unready"),

    /** It listens but does not answer: it is paused, or hangs. */
    SILENT("silent"),

    /** It does not listen yet. */
    STARTING("starting");

    private static final int TIMEOUT_MILLIS = 1_000;

    private final String word;

    Readiness(String word) {
        this.word = word;
    }

    /** Returns the word that {@code gm status} prints. */
    public String word() {
        return word;
    }

    /** Asks {@code /q/health/ready}. */
    public static Readiness probe(Connector connector, URI node) {
        return probe(connector, node, TIMEOUT_MILLIS);
    }

    static Readiness probe(Connector connector, URI node, int timeoutMillis) {
        try {
            HttpURLConnection connection = connector.open(node, "/q/health/ready");
            connection.setConnectTimeout(timeoutMillis);
            connection.setReadTimeout(timeoutMillis);
            int status = connection.getResponseCode();
            connection.disconnect();
            return status == 200 ? READY : UNREADY;
        } catch (ConnectException e) {
            return STARTING;
        } catch (IOException e) {
            return SILENT;
        }
    }
}
