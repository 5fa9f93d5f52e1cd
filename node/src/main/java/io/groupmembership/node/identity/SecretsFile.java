package io.groupmembership.node.identity;

import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the cluster's secrets. */
public final class SecretsFile {
    private static final Logger LOG = LoggerFactory.getLogger(SecretsFile.class);

    private static final int MAX_KIB = 64;

    private SecretsFile() {}

    /**
     * Reads the file. Without one the secret is derived from the cluster's id: heartbeats are then protected against
     * damage and misdelivery, but not against anyone who knows the id.
     *
     * @throws InvalidSetupException if the file can't be read or is invalid
     */
    public static ClusterSecrets read(Optional<Path> file, UUID clusterId) {
        if (file.isEmpty()) {
            LOG.warn("no gm.secrets-file: anyone who knows the cluster's id can forge heartbeats");
            return ofClusterId(clusterId);
        }
        try {
            return parse(file.get());
        } catch (IOException e) {
            throw new InvalidSetupException("gm.secrets-file " + file.get() + ": " + UnreadableFile.reason(e));
        } catch (IllegalArgumentException e) {
            throw new InvalidSetupException("gm.secrets-file " + file.get() + ": " + e.getMessage());
        }
    }

    /** @throws IllegalArgumentException with the number of the invalid line, but not its content */
    static ClusterSecrets parse(Path file) throws IOException {
        return ClusterSecrets.parse(SavedText.utf8(SmallFile.read(file, MAX_KIB)));
    }

    private static ClusterSecrets ofClusterId(UUID clusterId) {
        try {
            byte[] secret = MessageDigest.getInstance("SHA-256")
                    .digest(("groupmembership, no secret: " + clusterId).getBytes(StandardCharsets.UTF_8));
            return ClusterSecrets.parse("1 " + Base64.getEncoder().encodeToString(secret));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
