package io.groupmembership.node;

import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.ReloadingSecrets;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.node.raft.ProcessExit;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.configuration.RaftAdministration;
import io.groupmembership.node.raft.configuration.RaftAdministrator;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.lease.Drift;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;

/** Provides CDI beans for the parts of a node that are plain Java objects. */
@ApplicationScoped
public class NodeBeans {
    @Produces
    @Singleton
    NodeIdentity identity(NodeSettings settings) {
        // checked here because every part that could fail on an invalid value needs the identity
        SettingsCheck.check(settings);
        return settings.clusterFile()
                .map(file -> NodeIdentity.load(settings.nodeId(), file, settings.dataDir()))
                .orElseGet(() -> NodeIdentity.ofVolume(
                        settings.dataDir(),
                        VolumeMetadata.open(settings.dataDir(), settings.nodeId()),
                        settings.host().orElseThrow(),
                        settings.bind(),
                        settings.basePort()));
    }

    @Produces
    @Singleton
    HttpMemory httpMemory() {
        return HttpMemory.ofThisProcess();
    }

    @Produces
    @Singleton
    NodeTls tls(NodeSettings settings, NodeIdentity identity) {
        return NodeTls.of(settings.tlsDir(), Optional.of(identity.self().host()));
    }

    @Produces
    @Singleton
    RaftNode raft(
            NodeIdentity identity,
            NodeSettings settings,
            NodeTls tls,
            ReloadingSecrets secrets,
            Provider<AccessControl> access,
            Provider<PodSource> pods) {
        RaftNode raft = new RaftNode(identity, settings, tls.reloading(), ProcessExit.HALT);
        raft.setOtherWarnings(new NodeWarnings(settings, identity, tls, secrets, access, pods)::all);
        return raft;
    }

    @Produces
    @Singleton
    ClusterTiming timing(NodeSettings settings) {
        try {
            return new ClusterTiming(
                    ClusterTiming.NODE_LEASE_MILLIS,
                    settings.tick().toMillis(),
                    settings.nodeTimeout().toMillis(),
                    Drift.BOUND);
        } catch (IllegalArgumentException e) {
            throw new InvalidSetupException("gm.tick and gm.node-timeout don't fit together: " + e.getMessage());
        }
    }

    @Produces
    @Singleton
    ReloadingSecrets secrets(NodeIdentity identity, NodeSettings settings) {
        Path file = settings.secretsFile()
                .orElseGet(() -> SecretsFile.inDataDirectory(identity.dataDirectory(), identity.clusterId()));
        return new ReloadingSecrets(file, settings.secretsGrace(), System::nanoTime);
    }

    @Produces
    @Singleton
    MemberKeyProvider memberKeys(NodeIdentity identity, ReloadingSecrets secrets) {
        return new MemberKeyProvider(identity.clusterId(), secrets);
    }

    @Produces
    @Singleton
    RaftAdministration administration(RaftNode raft) {
        return new RaftAdministrator(raft);
    }
}
