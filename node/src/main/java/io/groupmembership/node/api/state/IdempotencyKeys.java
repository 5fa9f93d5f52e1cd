package io.groupmembership.node.api.state;

import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.Limits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Turns a client's Idempotency-Key into the key of a replicated request. Its name, of 128 bits, is a hash of the key,
 * the method, the resource and, if access is not open, the caller: the same key on another resource, or from another
 * caller, is another request. Its fingerprint, of 64 bits, is a hash of the content: the same name with another
 * fingerprint is a client's mistake.
 */
public final class IdempotencyKeys {
    public static final String HEADER = "Idempotency-Key";

    private IdempotencyKeys() {}

    /**
     * @param callerId empty if access is open
     * @param resource the decoded names in the path
     * @param content adds the request's content, in a canonical form
     * @return empty if the header is absent; throws a problem that names it if it is invalid
     */
    public static Optional<IdempotencyKey> of(
            Optional<String> header,
            String method,
            Optional<String> callerId,
            List<String> resource,
            Consumer<RequestDigest> content) {
        check(header);
        if (header.isEmpty()) {
            return Optional.empty();
        }
        String key = header.get();
        RequestDigest name = new RequestDigest().add(method).add(key);
        resource.forEach(name::add);
        callerId.ifPresent(id -> name.add("caller").add(id));
        RequestDigest fingerprint = new RequestDigest();
        content.accept(fingerprint);
        ByteBuffer hash = name.hash();
        return Optional.of(new IdempotencyKey(
                hash.getLong(), hash.getLong(), fingerprint.hash().getLong()));
    }

    /** Derives the key for a further command of the same request. */
    public static Optional<IdempotencyKey> derive(Optional<IdempotencyKey> key, int number) {
        return key.map(first -> new IdempotencyKey(first.high(), first.low() + number, first.fingerprint()));
    }

    /** Throws a problem that names the header if it is present and invalid. */
    public static void check(Optional<String> header) {
        boolean valid = header.map(key -> !key.isEmpty()
                        && key.length() <= Limits.IDEMPOTENCY_KEY_CHARACTERS
                        && key.chars().allMatch(c -> c >= ' ' && c <= '~'))
                .orElse(true);
        if (!valid) {
            throw Problems.invalidHeader(
                    HEADER, "must be 1 to " + Limits.IDEMPOTENCY_KEY_CHARACTERS + " printable ASCII characters");
        }
    }
}
