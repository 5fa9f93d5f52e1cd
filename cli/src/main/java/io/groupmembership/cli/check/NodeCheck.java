package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Table;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.api.Nodes;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.dns.RememberedName;
import io.groupmembership.protocol.tls.CertificateLife;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Checks whether one node answers and makes progress, and how long its certificate lasts. Needs no majority. */
record NodeCheck(Connector connector, URI server, Duration timeout) {
    private static final String RENEW = "renew it, for example with gm certs renew";

    /**
     * @param works whether the node is worth asking about the cluster
     * @param raft empty if the node does not tell it
     * @param clusterHash identifies its cluster, also to a caller that may not read the Raft state
     */
    record Outcome(
            URI server,
            boolean works,
            Optional<RaftState> raft,
            Optional<String> clusterHash,
            List<Finding> findings) {}

    Outcome run() {
        ApiClient client = ApiClient.ofCommand(connector, List.of(server), timeout);
        // first, because a node with a stuck state machine answers nothing else
        Optional<RaftState> raft = raftState(client);
        List<Finding> findings = new ArrayList<>();
        raft.ifPresent(state -> Objects.requireNonNullElse(state.warnings(), List.<String>of())
                .forEach(warning -> findings.add(warning(state.nodeId(), warning))));
        Optional<Finding> stall = raft.flatMap(NodeCheck::stall);
        if (stall.isPresent()) {
            findings.addFirst(stall.get());
            return new Outcome(server, false, raft, Optional.empty(), findings);
        }
        Answer nodes;
        try {
            nodes = ApiErrors.requireSuccess(client.send(Request.get(ApiPath.NODES + "?consistency=stale")));
            var _ = Json.read(nodes.body(), Nodes.class);
        } catch (CliFailure e) {
            findings.addFirst(failed(e));
            return new Outcome(server, false, raft, Optional.empty(), findings);
        }
        findings.addFirst(Finding.ok(server + " answers"));
        findings.addAll(1, certificates());
        return new Outcome(server, true, raft, nodes.header(ClusterHeader.HASH), findings);
    }

    /** Converts a node's warning to a finding. Its text ends with what to do, after a colon. */
    private static Finding warning(String nodeId, String text) {
        String[] parts = Table.printable(text).split(": ", 2);
        return Finding.warning(nodeId + ": " + parts[0], parts.length > 1 ? parts[1] : "see its log");
    }

    private Finding failed(CliFailure failure) {
        String advice = "check whether it runs (gm status, systemctl status or kubectl get pods), and read its log";
        String silent = server + " does not answer: ";
        return switch (failure.kind()) {
            case DENIED ->
                Finding.failed(
                        server + " refuses the check: " + failure.line(),
                        "use a certificate or token that may list nodes and groups");
            case CERTIFICATE_EXPIRED -> Finding.failed(silent + failure.line(), RENEW);
            // without the general advice for such a server, because the finding has its own
            case UNREACHABLE ->
                resolves()
                        ? Finding.failed(silent + "it can't be reached", advice)
                        : Finding.failed(
                                silent + "DNS does not resolve its name",
                                "check the name, and the name servers of this machine");
            case OTHER -> Finding.failed(silent + failure.line(), advice);
        };
    }

    private boolean resolves() {
        String host = server.getHost();
        try {
            var _ = new RememberedName(host, () -> List.of(InetAddress.getAllByName(host))).resolve(timeout, true);
            return true;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static Optional<RaftState> raftState(ApiClient client) {
        try {
            return Optional.of(client.get("/v1/raft", RaftState.class));
        } catch (CliFailure e) {
            // the caller may lack this right; any other failure happens again with the next request
            return Optional.empty();
        }
    }

    private static Optional<Finding> stall(RaftState state) {
        return Optional.ofNullable(state.stall())
                .map(stall -> Finding.failed(
                        state.nodeId() + " makes no progress: for "
                                + DurationText.age(Duration.ofMillis(stall.millis())) + ", " + stall.reason(),
                        switch (stall.part()) {
                            case "volume" ->
                                "don't stop it: gm backup FILE --server URL, and then gm restore FILE --data DIR";
                            case "disk" -> "repair its disk, or replace the node: gm nodes replace " + state.nodeId();
                            case "upgrade" -> "finish the upgrade as described, or undo it";
                            case "majority" -> "check the other nodes, their disks, and the network to them";
                            default -> "restart it; kill -QUIT first, to get its threads for a bug report";
                        }));
    }

    private List<Finding> certificates() {
        if (!Connector.isTls(server)) {
            return List.of();
        }
        try (Socket socket = connector.socket(server, timeout, timeout)) {
            SSLSession session = ((SSLSocket) socket).getSession();
            List<Finding> findings = new ArrayList<>();
            expiryWarning("the certificate of " + server, session.getPeerCertificates())
                    .ifPresent(findings::add);
            expiryWarning("your certificate", session.getLocalCertificates()).ifPresent(findings::add);
            return findings;
        } catch (IOException e) {
            return List.of(Finding.warning(
                    "the certificate of " + server + " can't be read: " + e.getMessage(), "check again"));
        }
    }

    private static Optional<Finding> expiryWarning(String whose, Certificate @Nullable [] chain) {
        if (chain == null || !(chain[0] instanceof X509Certificate certificate)) {
            return Optional.empty();
        }
        return new CertificateLife(
                        certificate.getNotBefore().toInstant(),
                        certificate.getNotAfter().toInstant())
                .warning(Instant.now())
                .map(warning -> Finding.warning(whose + " " + warning, RENEW));
    }
}
