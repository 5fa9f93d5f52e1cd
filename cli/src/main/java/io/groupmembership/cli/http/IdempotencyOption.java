package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Request;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The idempotency key of a write. However often a write is sent, the nodes apply it once per key. */
public final class IdempotencyOption {
    private static final int MAX_LENGTH = 128;

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description = "Safely repeat a write whose outcome is unknown: with the same key it is applied only once."
                    + " Default: a new one.")
    private Optional<String> key = Optional.empty();

    /** Returns the write, with the key from the command line if there is one. */
    public Request apply(Request write) {
        return key.map(text -> write.header(Request.IDEMPOTENCY_KEY, checked(text)))
                .orElse(write);
    }

    private static String checked(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH || text.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--idempotency-key: must be 1 to " + MAX_LENGTH + " letters, digits or other printable ASCII"
                            + " characters");
        }
        return text;
    }
}
