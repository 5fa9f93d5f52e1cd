package io.groupmembership.protocol.heartbeat;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The secrets of a cluster: the last one is used for sending, and all of them are accepted. So a secret can be changed
 * without a gap: append the new one everywhere, and later remove the old one everywhere.
 *
 * <p>The text has one secret per line: {@code keyId base64}, with a unique keyId of 1 to 65535, and at least 32 bytes
 * of secret. Blank lines, and lines that begin with {@code #}, are ignored.
 */
public final class ClusterSecrets {
    private final List<ClusterSecret> secrets;

    private ClusterSecrets(List<ClusterSecret> secrets) {
        this.secrets = secrets;
    }

    /** @throws IllegalArgumentException with the number of the line and the mistake, but nothing of its text */
    public static ClusterSecrets parse(String text) {
        List<ClusterSecret> secrets = new ArrayList<>();
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            String content = line.strip();
            if (!content.isEmpty() && !content.startsWith("#")) {
                ClusterSecret secret = secret(content, number);
                if (secrets.stream().anyMatch(other -> other.keyId() == secret.keyId())) {
                    throw wrong(number, "its key id is a duplicate");
                }
                secrets.add(secret);
            }
        }
        if (secrets.isEmpty()) {
            throw new IllegalArgumentException("cluster secrets: there are none");
        }
        return new ClusterSecrets(List.copyOf(secrets));
    }

    private static ClusterSecret secret(String content, int number) {
        String[] words = content.split("[ \t]+", -1);
        if (words.length != 2) {
            throw wrong(number, "must be a key id and a secret, with a space between");
        }
        return new ClusterSecret(keyId(words[0], number), bytes(words[1], number));
    }

    private static int keyId(String word, int number) {
        boolean digits = !word.isEmpty() && word.length() <= 5 && word.chars().allMatch(c -> c >= '0' && c <= '9');
        int id = digits ? Integer.parseInt(word) : 0;
        if (!ClusterSecret.isKeyId(id)) {
            throw wrong(number, "the key id must be 1 to 65535");
        }
        return id;
    }

    private static byte[] bytes(String word, int number) {
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(word);
        } catch (IllegalArgumentException e) {
            // the cause's message contains a character of the secret
            secret = new byte[0];
        }
        if (secret.length < ClusterSecret.MIN_BYTES) {
            throw wrong(number, "the secret must be at least " + ClusterSecret.MIN_BYTES + " bytes in Base64");
        }
        return secret;
    }

    private static IllegalArgumentException wrong(int number, String what) {
        return new IllegalArgumentException("cluster secrets, line " + number + ": " + what);
    }

    /** Returns the secret that is used for sending. */
    public ClusterSecret inUse() {
        return secrets.get(secrets.size() - 1);
    }

    /** Returns the same secrets, with another one in use; its key id must be one of them. */
    public ClusterSecrets using(int keyId) {
        ClusterSecret chosen = find(keyId).orElseThrow();
        List<ClusterSecret> ordered = new ArrayList<>(secrets);
        ordered.remove(chosen);
        ordered.add(chosen);
        return new ClusterSecrets(List.copyOf(ordered));
    }

    /** Returns all secrets, the one in use first. */
    public List<ClusterSecret> inUseFirst() {
        List<ClusterSecret> reversed = new ArrayList<>(secrets);
        Collections.reverse(reversed);
        return List.copyOf(reversed);
    }

    /** Finds the secret with the key id of a datagram. */
    public Optional<ClusterSecret> find(int keyId) {
        for (ClusterSecret secret : secrets) {
            if (secret.keyId() == keyId) {
                return Optional.of(secret);
            }
        }
        return Optional.empty();
    }

    /** Whether these are the same secrets in the same order. */
    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof ClusterSecrets others && secrets.equals(others.secrets));
    }

    @Override
    public int hashCode() {
        return secrets.hashCode();
    }

    @Override
    public String toString() {
        return secrets.toString();
    }
}
