package io.groupmembership.sidecar;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.command.OnFence;
import io.groupmembership.sidecar.command.WhileLeader;
import io.groupmembership.sidecar.member.StopMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's options. {@link OptionsReader} reads them from arguments and environment.
 *
 * @param isNamed whether the user has set the memberId; otherwise it is the host name
 * @param servers the nodes to call, at least one
 * @param tls the CAs to trust and the client certificate; empty for plain text
 * @param serverName the name in the nodes' certificates, if it is not the host of their URLs
 * @param tokenFile contains the bearer token that identifies this agent to the nodes
 * @param address the application's address; defaults to the heartbeat address
 * @param heartbeatAddress host:port, for http with an optional path; defaults to a free port that the agent picks
 *     (udp), or to the address (tcp, http)
 * @param heartbeatListen where the agent listens for heartbeats, if not at their address; its host may be a wildcard
 * @param listen where to serve the local API; empty to disable it
 * @param passesThrough whether the local API passes requests for other groups and for keys on to the nodes
 * @param onFence always notify if there is no command or no lease
 * @param waitsWhenReplaced whether a replaced member joins again once the name is free
 * @param keep whether the nodes readmit a removed member without an agent when it answers
 * @param whileLeader present if the application runs only on the leader. In a pod, a launcher runs it
 * @param perShard the stop time, if the command runs once for each shard
 * @param stop how the command of a leader or of a shard is stopped
 * @param command the child process to run once the member has joined; empty if there is none
 */
record AgentOptions(
        String namespace,
        String group,
        String memberId,
        boolean isNamed,
        List<ServerUrl> servers,
        Optional<TlsFiles> tls,
        Optional<String> serverName,
        Optional<Path> tokenFile,
        Optional<HostPort> address,
        HeartbeatMode heartbeat,
        Optional<String> heartbeatAddress,
        Optional<HostPort> heartbeatListen,
        Map<String, String> metadata,
        Optional<HostPort> listen,
        boolean passesThrough,
        Optional<HostPort> probeListen,
        OnFence onFence,
        boolean waitsWhenReplaced,
        boolean keep,
        Optional<WhileLeader.Options> whileLeader,
        Optional<Duration> perShard,
        Optional<CheckOptions> check,
        StopMethod stop,
        List<String> command) {
    /** If the application answers heartbeats and there is no command, one join is enough and no agent is needed. */
    public boolean joinsOnceOnly() {
        return heartbeat != HeartbeatMode.UDP && command.isEmpty();
    }

    /** The member's name for people: group/memberId, preceded by the namespace unless it is the default. */
    public String memberName() {
        return (namespace.equals("default") ? "" : namespace + "/") + group + "/" + memberId;
    }

    Candidacy.Role role() {
        if (check.isEmpty()) {
            return Candidacy.Role.UNCHECKED;
        }
        return whileLeader.isPresent() ? Candidacy.Role.STANDS_BY : Candidacy.Role.LEADS_WHEN_READY;
    }
}
