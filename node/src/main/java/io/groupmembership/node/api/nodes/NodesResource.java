package io.groupmembership.node.api.nodes;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.groups.JsonBodyEncoder;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.api.MonitoredMembers;
import io.groupmembership.protocol.api.Nodes;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists the nodes, and the members that each monitors. */
@Path("/v1/nodes")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "nodes", description = "The nodes of the cluster, and their Raft group")
public class NodesResource {
    /**
     * How long to wait for the peers' format levels. It is short, because callers use this request to see whether a
     * node has a majority.
     */
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(300);

    /** The estimated heap size of one {@link Monitored} in its list. */
    private static final int MONITORED_BYTES = 24;

    private final StateReader reads;
    private final Replica replica;
    private final JsonBodyEncoder bodies;

    NodesResource(StateReader reads, Replica replica, JsonBodyEncoder bodies) {
        this.reads = reads;
        this.replica = replica;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getNodes",
            summary = "The nodes of the cluster",
            description =
                    "The cluster's committed state, the leader as the answering node sees it, and the release and format levels"
                            + " that each node reports.")
    @APIResponse(
            responseCode = "200",
            description = "The nodes",
            content = @Content(schema = @Schema(implementation = Nodes.class)))
    public CompletionStage<Nodes> nodes(@Context RoutingContext http) {
        return reads.read(http, state -> new Committed(state.nodes(), state.level()))
                .thenCompose(committed -> replica.awaitFormatSupport(PEER_TIMEOUT)
                        .thenApply(answers -> nodes(committed, replica.status(), answers)));
    }

    private record Committed(List<NodeRecord> nodes, FormatLevel level) {}

    /** A node that was removed from the configuration is shown while it is live. */
    private static boolean isShown(NodeRecord node, RaftStatus status) {
        List<RaftState.Peer> peers = status.state().peers();
        return node.live()
                || peers.isEmpty()
                || peers.stream().anyMatch(peer -> PeerId.nodeId(peer.peerId()).equals(node.nodeId()));
    }

    private static Nodes nodes(Committed committed, RaftStatus status, Map<String, Optional<FormatSupport>> answers) {
        return new Nodes(
                status.leaderNodeId().orElse(null),
                status.state().term(),
                committed.nodes().stream()
                        .filter(node -> isShown(node, status))
                        .sorted(Comparator.comparing(NodeRecord::nodeId))
                        .map(node -> node(node, status, answers.getOrDefault(node.nodeId(), Optional.empty())))
                        .toList(),
                committed.level().number());
    }

    private static Nodes.Node node(NodeRecord node, RaftStatus status, Optional<FormatSupport> formats) {
        return new Nodes.Node(
                node.nodeId(),
                node.address(),
                node.udpAddress(),
                node.hashKey(),
                role(node.nodeId(), status),
                node.live(),
                node.members(),
                formats.map(FormatSupport::known).orElse(null),
                formats.map(FormatSupport::heldAt)
                        .filter(OptionalInt::isPresent)
                        .map(OptionalInt::getAsInt)
                        .orElse(null),
                formats.flatMap(FormatSupport::release).orElse(null));
    }

    private static String role(String nodeId, RaftStatus status) {
        if (status.leaderNodeId().filter(nodeId::equals).isPresent()) {
            return "leader";
        }
        return status.state().nodeId().equals(nodeId) ? status.state().role() : "follower";
    }

    @GET
    @Path("/{nodeId}/members")
    @Operation(
            operationId = "getMonitoredMembers",
            summary = "The members that a node monitors",
            description = "By group, members in join order.")
    @APIResponse(
            responseCode = "200",
            description = "The members",
            content = @Content(schema = @Schema(implementation = MonitoredMembers.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<Response> members(@PathParam("nodeId") String nodeId, @Context RoutingContext http) {
        String id = ResourceNames.nodeId(nodeId);
        return LargeResponses.of(
                http,
                reads.read(http, state -> monitoredBy(state, id))
                        .thenCompose(monitored -> bodies.unshared(
                                http,
                                monitored.size(),
                                MONITORED_BYTES,
                                json -> StrictJson.mapper().writeValue(json, answer(id, monitored)))));
    }

    private record Monitored(GroupKey group, Member member) {}

    private static List<Monitored> monitoredBy(MembershipState state, String nodeId) {
        NodeRecord node = state.node(nodeId)
                .orElseThrow(() -> Problems.notFound("unknown-node", "the cluster has no node " + nodeId));
        List<Monitored> monitored = new ArrayList<>(node.members());
        state.forEachMonitoredBy(node.slot(), (group, member) -> monitored.add(new Monitored(group.group(), member)));
        return monitored;
    }

    private static MonitoredMembers answer(String nodeId, List<Monitored> monitored) {
        return new MonitoredMembers(
                nodeId,
                monitored.stream()
                        .map(one -> new MonitoredMembers.Monitored(
                                one.group().namespace(),
                                one.group().name(),
                                one.member().memberId(),
                                one.member().incarnation(),
                                one.member().assignmentEpoch(),
                                one.member().spec().mode().word(),
                                one.member().spec().heartbeatAddress()))
                        .toList());
    }
}
