package io.groupmembership.sidecar;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's options. {@link OptionsReader} reads them from arguments and environment.
 *
 * @param onFence always notify if there is no command or no lease
 * @param keep whether the nodes readmit a removed member without an agent when it answers
 * @param stop how the command of a leader or of a shard is stopped
 * @param command the child process to run once the member has joined; empty if there is none
 */
record AgentOptions(
        Identity identity,
        Nodes nodes,
        Addresses addresses,
        Api api,
        FenceAction onFence,
        boolean isInjected,
        boolean waitsWhenReplaced,
        boolean keep,
        Optional<WhileLeaderOptions> whileLeader,
        Shards shards,
        Optional<CheckOptions> check,
        Optional<CheckOptions> standbyCheck,
        StopMethod stop,
        PodOptions pod,
        List<String> command)
        implements AgentSettings {

    /** Who the member is, and the metadata that it publishes. */
    record Identity(String namespace, String group, String memberId, boolean isNamed, Map<String, String> metadata) {}

    /**
     * How the agent reaches the nodes.
     *
     * @param servers the nodes to call, at least one
     * @param tls the CAs to trust and the client certificate; empty for plain text
     * @param serverName the name in the nodes' certificates, if it is not the host of their URLs
     * @param tokenFile contains the bearer token that identifies this agent to the nodes
     */
    record Nodes(
            List<ServerUrl> servers, Optional<TlsFiles> tls, Optional<String> serverName, Optional<Path> tokenFile) {}

    /**
     * How clients and the nodes' heartbeats reach the member.
     *
     * @param application the application's address; defaults to the heartbeat address
     * @param heartbeatAddress host:port, for http with an optional path; defaults to a free port that the agent picks
     *     (udp), or to the address (tcp, http)
     * @param heartbeatListen where the agent listens for heartbeats, if not at their address; may be a wildcard
     */
    record Addresses(
            Optional<HostPort> application,
            HeartbeatMode heartbeat,
            Optional<String> heartbeatAddress,
            Optional<HostPort> heartbeatListen) {}

    /**
     * What the agent serves over HTTP.
     *
     * @param listen where to serve the local API; empty to disable it
     * @param passesThrough whether the local API passes requests for other groups and for keys on to the nodes
     */
    record Api(Optional<HostPort> listen, boolean passesThrough, Optional<HostPort> probeListen) {}

    /** How the member takes shards. {@link AgentSettings} explains the fields. */
    record Shards(Optional<Duration> perShard, boolean movesFailing, int maxShards) {}

    /** Describes options that are valid, but probably not what the user meant. */
    List<String> warnings() {
        return identity.metadata.entrySet().stream()
                .filter(entry ->
                        entry.getValue().contains(",") && entry.getValue().matches("[^,=]*(,[\\w./-]+=[^,=]*)+"))
                .map(entry -> "warning: --metadata " + OptionsReader.printable(entry.getKey())
                        + ": the commas are part of its value. For several entries, repeat the option")
                .toList();
    }

    @Override
    public String group() {
        return identity.group;
    }

    @Override
    public String memberId() {
        return identity.memberId;
    }

    @Override
    public boolean hasExplicitMemberId() {
        return identity.isNamed;
    }

    @Override
    public HeartbeatMode heartbeat() {
        return addresses.heartbeat;
    }

    @Override
    public Optional<Duration> perShard() {
        return shards.perShard;
    }

    @Override
    public boolean movesFailingShards() {
        return shards.movesFailing;
    }

    @Override
    public int maxShards() {
        return shards.maxShards;
    }

    /** The member's name for people: group/memberId, preceded by the namespace unless it is the default. */
    @Override
    public String memberName() {
        return (identity.namespace.equals("default") ? "" : identity.namespace + "/") + group() + "/" + memberId();
    }

    @Override
    public boolean isPod() {
        return identity.metadata.containsKey(PodRun.POD_UID);
    }

    @Override
    public int launchers() {
        return pod.launchers();
    }

    @Override
    public List<DeclaredProbe> hooks() {
        return pod.hooks();
    }

    @Override
    public List<DeclaredProbe> probes() {
        return pod.probes();
    }

    @Override
    public Optional<Duration> trial() {
        return pod.trial().map(PodOptions.TrialOptions::time);
    }

    @Override
    public int nodeCount() {
        return nodes.servers.size();
    }

    @Override
    public boolean hasAddress() {
        return addresses.application.isPresent();
    }

    @Override
    public boolean hasCommand() {
        return !command.isEmpty();
    }
}
