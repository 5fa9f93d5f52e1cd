package io.groupmembership.node.identity;

import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateFile;
import io.groupmembership.protocol.heartbeat.ClusterSecret;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;

/** Reads and stores the cluster's secrets. */
public final class SecretsFile {

    private static final int MAX_KIB = 64;

    private SecretsFile() {}

    /** @throws InvalidSetupException if the file can't be read or is invalid */
    public static ClusterSecrets read(Path file) {
        try {
            return parse(file);
        } catch (IOException e) {
            throw new InvalidSetupException("gm.secrets-file " + file + ": " + UnreadableFile.reason(e));
        } catch (IllegalArgumentException e) {
            throw new InvalidSetupException("gm.secrets-file " + file + ": " + e.getMessage());
        }
    }

    /** @throws IllegalArgumentException with the number of the invalid line, but not its content */
    static ClusterSecrets parse(Path file) throws IOException {
        return ClusterSecrets.parse(text(file));
    }

    /**
     * Returns the file in the data directory. If the node was formed without secrets, this creates it, with a secret
     * that follows from the cluster's id. That protects heartbeats against damage and misdelivery, until its owner
     * rotates it.
     *
     * @throws InvalidSetupException if the file can't be created
     */
    public static Path inDataDirectory(Path dataDirectory, UUID clusterId) {
        Path file = dataDirectory.resolve(VolumeIdentity.SECRETS_FILE_NAME);
        try {
            if (!Files.exists(file)) {
                save(dataDirectory, derivedLine(clusterId));
            }
        } catch (IOException e) {
            throw new InvalidSetupException(file + ": " + UnreadableFile.reason(e));
        }
        return file;
    }

    /** Returns a warning if one of the secrets follows from the cluster's id. */
    public static Optional<String> warning(ClusterSecrets secrets, UUID clusterId) {
        ClusterSecret derived = ClusterSecrets.parse(derivedLine(clusterId)).inUse();
        return secrets.find(derived.keyId())
                .filter(derived::equals)
                .map(_ -> "anyone who knows the cluster's id can forge heartbeats: rotate the secret in "
                        + VolumeIdentity.SECRETS_FILE_NAME + " in the data directory (docs/certificates.md)");
    }

    /** Stores secrets in the data directory; durable when this returns. */
    public static void save(Path dataDirectory, String text) throws IOException {
        DurableFile.replace(
                dataDirectory.resolve(VolumeIdentity.SECRETS_FILE_NAME),
                text.getBytes(StandardCharsets.UTF_8),
                PrivateFile.OWNER_ONLY);
    }

    /** Returns the text of the file in the data directory, unless a new node would arrive at the same by itself. */
    public static Optional<String> saved(Path dataDirectory, UUID clusterId) throws IOException {
        Path file = dataDirectory.resolve(VolumeIdentity.SECRETS_FILE_NAME);
        return Files.exists(file)
                ? Optional.of(text(file)).filter(text -> !text.equals(derivedLine(clusterId)))
                : Optional.empty();
    }

    private static String text(Path file) throws IOException {
        return SavedText.utf8(SmallFile.read(file, MAX_KIB));
    }

    private static String derivedLine(UUID clusterId) {
        try {
            byte[] secret = MessageDigest.getInstance("SHA-256")
                    .digest(("groupmembership, no secret: " + clusterId).getBytes(StandardCharsets.UTF_8));
            return "1 " + Base64.getEncoder().encodeToString(secret) + "\n";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
