package io.groupmembership.node.http.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.http.request.StrictJson;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;

/** Reads the expiry of a JSON Web Token. It does not verify the signature, so it must never be used to grant access. */
final class TokenExpiry {
    private TokenExpiry() {}

    /** Returns false for other kinds of tokens, and for those without an expiry. */
    static boolean hasExpired(String token, Instant now) {
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            return false;
        }
        try {
            JsonNode expiry = StrictJson.mapper()
                    .readTree(Base64.getUrlDecoder().decode(parts[1]))
                    .path("exp");
            return expiry.isNumber() && expiry.asLong() <= now.getEpochSecond();
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
