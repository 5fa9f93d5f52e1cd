package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may talk to the nodes, and how.
 *
 * @param transport the protocol of the nodes' TCP ports
 * @param access who may do what over the HTTP API
 * @param nodeSecretName a Secret with {@code ca.crt}, {@code tls.crt} and {@code tls.key} for the nodes, which the user
 *     creates and renews; if absent, the operator does
 * @param operatorSecretName the same for the operator as a client; set if and only if {@code nodeSecretName} is
 * @param certificateNames more host names and IPv4 addresses in the certificate that the operator issues to the nodes
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Security(
        @Nullable Transport transport,
        @Nullable Access access,
        @Nullable String nodeSecretName,
        @Nullable String operatorSecretName,
        List<String> certificateNames) {
    public static final Security DEFAULT = new Security(null, null, null, null);

    public Security(
            @Nullable Transport transport,
            @Nullable Access access,
            @Nullable String nodeSecretName,
            @Nullable String operatorSecretName,
            @Nullable List<String> certificateNames) {
        this.transport = transport;
        this.access = access;
        this.nodeSecretName = nodeSecretName;
        this.operatorSecretName = operatorSecretName;
        this.certificateNames = certificateNames == null ? List.of() : List.copyOf(certificateNames);
    }

    /** Creates settings without additional names in the certificate. */
    public Security(
            @Nullable Transport transport,
            @Nullable Access access,
            @Nullable String nodeSecretName,
            @Nullable String operatorSecretName) {
        this(transport, access, nodeSecretName, operatorSecretName, List.of());
    }

    /** The protocol of the nodes' TCP ports: TLS 1.3 with certificates of the cluster's own CA, or plain text. */
    public enum Transport {
        @JsonProperty("tls")
        TLS,
        @JsonProperty("plain")
        PLAIN
    }

    /** Who may do what: pods may act as themselves and others as RBAC allows, or everybody may do everything. */
    public enum Access {
        @JsonProperty("kubernetes")
        KUBERNETES,
        @JsonProperty("open")
        OPEN
    }

    public Transport transportOrDefault() {
        return transport == null ? Transport.TLS : transport;
    }

    public Access accessOrDefault() {
        return access == null ? Access.KUBERNETES : access;
    }

    public boolean usesTls() {
        return transportOrDefault() == Transport.TLS;
    }
}
