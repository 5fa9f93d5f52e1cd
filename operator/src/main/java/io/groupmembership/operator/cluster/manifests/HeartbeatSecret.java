package io.groupmembership.operator.cluster.manifests;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.kubernetes.VolumeMounts;
import java.util.Base64;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The Secret that protects the heartbeats of a cluster's members, which the nodes mount as a file. The operator creates
 * it once, and never changes it: users may. Kubernetes deletes it with the cluster.
 *
 * <p>The key id is random too, and never 1, the id that nodes without a secret use. So a secret that replaces another
 * one, or a lost one, has a different id. A member asks for the secret of an unknown id. But if a node used another
 * secret with a known id, the member would take its heartbeats for forgeries, and would be removed.
 */
public final class HeartbeatSecret {
    public static final String KEY = "heartbeat";

    private static final String DIRECTORY = "/secrets";
    private static final String VOLUME = "secrets";
    private static final int SECRET_BYTES = 32;
    private static final int MIN_KEY_ID = 2;
    private static final int MAX_KEY_ID = 65_535;

    /** Readable by the group, which is the pod's fsGroup, and not by others. */
    private static final int READABLE_BY_THE_GROUP = 0440;

    private HeartbeatSecret() {}

    static Secret generate(ObjectMeta metadata, RandomGenerator random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        int keyId = random.nextInt(MIN_KEY_ID, MAX_KEY_ID + 1);
        return new SecretBuilder()
                .withMetadata(metadata)
                .withType(ApiGroup.NAME + "/heartbeat-secrets")
                .withStringData(Map.of(KEY, keyId + " " + Base64.getEncoder().encodeToString(secret) + "\n"))
                .build();
    }

    static Volume volume(String secret) {
        return new VolumeBuilder()
                .withName(VOLUME)
                .withNewSecret()
                .withSecretName(secret)
                .withDefaultMode(READABLE_BY_THE_GROUP)
                .endSecret()
                .build();
    }

    /** Tells a node the path of the file. */
    static EnvVar setting() {
        return new EnvVar("GM_SECRETS_FILE", DIRECTORY + "/" + KEY, null);
    }

    static VolumeMount mount() {
        return VolumeMounts.readOnly(VOLUME, DIRECTORY);
    }
}
