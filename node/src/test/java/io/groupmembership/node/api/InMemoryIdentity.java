package io.groupmembership.node.api;

import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;

/** Node 1 of a cluster of one, without a volume. */
@Alternative
@Singleton
public class InMemoryIdentity {
    @Produces
    @Singleton
    NodeTls tls(NodeSettings settings) {
        return NodeTls.of(settings.tlsDir(), Optional.empty());
    }

    /** That of a node, not of the tests' process. */
    @Produces
    @Singleton
    HttpMemory httpMemory() {
        return HttpMemory.of(512 << 20, 192 << 20);
    }

    /** The usual one. */
    @Produces
    @Singleton
    ClusterTiming timing() {
        return ClusterTiming.DEFAULT;
    }

    @Produces
    @Singleton
    MemberKeyProvider memberKeys(NodeIdentity identity) {
        ClusterSecrets secrets = ClusterSecrets.parse("1 " + "A".repeat(44));
        return new MemberKeyProvider(identity.clusterId(), () -> secrets);
    }

    @Produces
    @Singleton
    NodeIdentity identity() {
        ClusterFile.Node self =
                new ClusterFile.Node("node-1", "node-1.0", "127.0.0.1", 7701, 1, 2, 7731, InMemoryNode.adminPort(), 3);
        return new NodeIdentity(
                ProcessDirectory.PATH.resolve("in-memory-node"),
                self.host(),
                new ClusterFile("c0ffee00-0000-4000-8000-000000000000", "test", List.of(self)),
                self,
                Optional.empty(),
                Optional.empty());
    }
}
