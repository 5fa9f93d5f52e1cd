package io.groupmembership.node;

import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.VolumeMetadata;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Starts the only node of a new cluster for {@code quarkus:dev}. A live reload runs this again in the same process, so
 * unlike {@link Main}, it neither exits nor holds a lock until the process ends.
 */
@QuarkusMain(name = "dev")
public final class DevMain {
    private DevMain() {}

    public static void main(String[] arguments) throws IOException {
        // Quarkus has not read its configuration yet
        System.getProperties().putIfAbsent("gm.node-id", "node-1");
        System.getProperties().putIfAbsent("gm.data-dir", "target/dev-data");
        Path dataDirectory = Path.of(System.getProperty("gm.data-dir"));
        VolumeMetadata.prepare(dataDirectory);
        VolumeMetadata volume = VolumeMetadata.open(dataDirectory, System.getProperty("gm.node-id"));
        if (volume.formed().isEmpty()) {
            volume.form(new ClusterFormation(UUID.randomUUID().toString(), "dev", 0, true, 1), dataDirectory);
        }
        Quarkus.run(arguments);
    }
}
