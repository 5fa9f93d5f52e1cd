package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;

/** A write that requires a certain version of the object. */
final class ConditionalWrite {
    private static final int UNPROCESSABLE = 422;

    private ConditionalWrite() {}

    /**
     * Runs the write. Returns false if the object has changed or exists already (409), the patch's test failed (422),
     * or it is gone (404).
     */
    static boolean tryWrite(Runnable write) {
        try {
            write.run();
            return true;
        } catch (KubernetesClientException e) {
            return switch (e.getCode()) {
                case HttpURLConnection.HTTP_CONFLICT, HttpURLConnection.HTTP_NOT_FOUND, UNPROCESSABLE -> false;
                default -> throw e;
            };
        }
    }
}
