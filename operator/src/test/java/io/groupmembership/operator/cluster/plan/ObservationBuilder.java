package io.groupmembership.operator.cluster.plan;

import io.groupmembership.operator.cluster.plan.ClusterObservation.VolumeState;
import io.groupmembership.protocol.api.RaftState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds what the operator may see of the cluster {@code demo}. A peer is its ordinal and a letter for its volume: 0a. */
public final class ObservationBuilder {
    static final String CLUSTER_ID = "c0ffee00-0000-4000-8000-000000000000";
    private static final String VOLUME = "-0000-4000-8000-000000000000";

    private final int wanted;
    private Optional<Integer> replicas = Optional.empty();
    private Optional<ClusterIdentity> identity = Optional.empty();
    private Optional<String> recoverFrom = Optional.empty();
    private boolean hasHeartbeatSecret = true;
    private boolean deletesVolumes;
    private List<String> configuration = List.of();
    private List<String> oldConfiguration = List.of();
    private String leader = "";
    private List<String> silent = List.of();
    private List<String> settling = List.of();
    private long epoch;
    private @Nullable Integer awaitedPeers;
    private @Nullable List<String> warnings;
    private final Set<Integer> userCreatedPvcs = new HashSet<>();
    private final TreeMap<Integer, NodeObservation> nodes = new TreeMap<>();
    private final Set<Integer> pvcs = new HashSet<>();
    private final Set<Integer> terminatingPvcs = new HashSet<>();
    private final Set<Integer> unbound = new HashSet<>();
    private final Set<Integer> small = new HashSet<>();
    private boolean pvcTemplateDiffers;
    private boolean startsFromBackup;
    private boolean specApplied = true;
    private boolean wasFormed = true;

    private ObservationBuilder(int wanted) {
        this.wanted = wanted;
    }

    public static ObservationBuilder wanting(int replicas) {
        return new ObservationBuilder(replicas);
    }

    public ObservationBuilder replicas(int value) {
        replicas = Optional.of(value);
        return this;
    }

    public ObservationBuilder foundedOn(String peer) {
        identity = Optional.of(new ClusterIdentity(CLUSTER_ID, peerId(peer), 0));
        return this;
    }

    /** As after a recovery from this peer. */
    ObservationBuilder recoveredFrom(String peer, long epoch) {
        identity = Optional.of(new ClusterIdentity(CLUSTER_ID, peerId(peer), epoch));
        return this;
    }

    ObservationBuilder requestRecoveryFrom(String nodeId) {
        recoverFrom = Optional.of(nodeId);
        return this;
    }

    /** The recovery epoch that nodes which are added afterwards have on their volumes. */
    ObservationBuilder atEpoch(long epoch) {
        this.epoch = epoch;
        return this;
    }

    /** The size for which the nodes that are added afterwards still wait. */
    ObservationBuilder awaiting(int peers) {
        awaitedPeers = peers;
        return this;
    }

    /** What the nodes that are added afterwards warn of. */
    public ObservationBuilder warning(String warning) {
        warnings = List.of(warning);
        return this;
    }

    ObservationBuilder userCreatedPvcs(Integer... ordinals) {
        userCreatedPvcs.addAll(List.of(ordinals));
        return pvcs(ordinals);
    }

    /** A pod without a volume. */
    ObservationBuilder withoutVolume(int ordinal) {
        node(ordinal, Optional.empty());
        pvcs.remove(ordinal);
        return this;
    }

    /** A pod whose node does not answer, and whose claim goes when the pod has gone. */
    ObservationBuilder silentAndPvcDeleted(int ordinal) {
        withoutVolume(ordinal);
        terminatingPvcs.add(ordinal);
        return this;
    }

    ObservationBuilder withoutHeartbeatSecret() {
        hasHeartbeatSecret = false;
        return this;
    }

    ObservationBuilder startingFromBackup() {
        startsFromBackup = true;
        return this;
    }

    /** The StatefulSet is that of an earlier spec. */
    public ObservationBuilder withChangedSpec() {
        specApplied = false;
        return this;
    }

    /** The status has never said that the cluster is formed. */
    public ObservationBuilder forming() {
        wasFormed = false;
        return this;
    }

    ObservationBuilder deletingVolumes() {
        deletesVolumes = true;
        return this;
    }

    ObservationBuilder pvcs(Integer... ordinals) {
        pvcs.addAll(List.of(ordinals));
        return this;
    }

    /** The configuration that every node that is added afterwards tells, and its leader ("" for none). */
    public ObservationBuilder configuration(String leader, String... peers) {
        this.leader = leader;
        this.configuration = List.of(peers);
        return this;
    }

    /** What a leader that is added afterwards has not heard of. */
    ObservationBuilder silentPeers(String... peers) {
        this.silent = List.of(peers);
        return this;
    }

    /** What nodes that are added afterwards report as settling. */
    ObservationBuilder settling(String... nodeIds) {
        this.settling = List.of(nodeIds);
        return this;
    }

    ObservationBuilder changingFrom(String... peers) {
        this.oldConfiguration = List.of(peers);
        return this;
    }

    /** A pod whose node does not answer. */
    public ObservationBuilder silent(int ordinal) {
        return node(ordinal, Optional.empty());
    }

    public ObservationBuilder unformed(String peer) {
        return node(ordinal(peer), Optional.of(state(peer, "", NodeObservation.UNFORMED, List.of())));
    }

    /** A node that was told the cluster's id and is in no configuration. */
    ObservationBuilder admissible(String peer) {
        return node(ordinal(peer), Optional.of(state(peer, CLUSTER_ID, "follower", List.of())));
    }

    /** Nodes that take part: the leader, and its followers. */
    public ObservationBuilder running(String... peers) {
        for (String peer : peers) {
            String role = peer.equals(leader) ? "leader" : leader.isEmpty() ? "candidate" : "follower";
            node(ordinal(peer), Optional.of(state(peer, CLUSTER_ID, role, configuration)));
        }
        return this;
    }

    /** A node outside the configuration, with the role and the peers that it reports. */
    ObservationBuilder outsider(String peer, String role, String... knownPeers) {
        return node(ordinal(peer), Optional.of(state(peer, CLUSTER_ID, role, List.of(knownPeers))));
    }

    ObservationBuilder foreign(String peer) {
        return node(
                ordinal(peer), Optional.of(state(peer, "c0ffee00-0000-4000-8000-00000000000f", "follower", List.of())));
    }

    ObservationBuilder outdated(Integer... ordinals) {
        return change(
                node -> new NodeObservation(
                        node.ordinal(),
                        node.nodeId(),
                        node.ready(),
                        node.terminating(),
                        true,
                        node.stuckReason(),
                        node.state(),
                        node.machine()),
                ordinals);
    }

    public ObservationBuilder unready(Integer... ordinals) {
        return change(
                node -> new NodeObservation(
                        node.ordinal(),
                        node.nodeId(),
                        false,
                        node.terminating(),
                        node.outdated(),
                        node.stuckReason(),
                        node.state(),
                        node.machine()),
                ordinals);
    }

    ObservationBuilder terminating(Integer... ordinals) {
        return change(
                node -> new NodeObservation(
                        node.ordinal(),
                        node.nodeId(),
                        false,
                        true,
                        node.outdated(),
                        node.stuckReason(),
                        node.state(),
                        node.machine()),
                ordinals);
    }

    public ObservationBuilder stuck(String reason, Integer... ordinals) {
        return change(
                node -> new NodeObservation(
                        node.ordinal(),
                        node.nodeId(),
                        false,
                        false,
                        node.outdated(),
                        Optional.of(reason),
                        Optional.empty(),
                        Optional.empty()),
                ordinals);
    }

    /** Claims that never had a volume. */
    public ObservationBuilder unbound(Integer... ordinals) {
        pvcs.removeAll(List.of(ordinals));
        unbound.addAll(List.of(ordinals));
        return this;
    }

    /** Volumes that are smaller than the spec asks for. */
    ObservationBuilder small(Integer... ordinals) {
        small.addAll(List.of(ordinals));
        return this;
    }

    /** The spec asks for other volumes than the StatefulSet makes. */
    ObservationBuilder wantingOtherVolumes() {
        pvcTemplateDiffers = true;
        return this;
    }

    /** The pod is not there, and its volume is. */
    public ObservationBuilder gone(int ordinal) {
        nodes.remove(ordinal);
        return this;
    }

    public ObservationBuilder on(String machine, Integer... ordinals) {
        return change(
                node -> new NodeObservation(
                        node.ordinal(),
                        node.nodeId(),
                        node.ready(),
                        node.terminating(),
                        node.outdated(),
                        node.stuckReason(),
                        node.state(),
                        Optional.of(machine)),
                ordinals);
    }

    private ObservationBuilder change(UnaryOperator<NodeObservation> change, Integer... ordinals) {
        for (int ordinal : ordinals) {
            nodes.computeIfPresent(ordinal, (_, node) -> change.apply(node));
        }
        return this;
    }

    private ObservationBuilder node(int ordinal, Optional<RaftState> state) {
        pvcs.add(ordinal);
        boolean ready = state.isPresent() && state.get().leader() != null;
        nodes.put(
                ordinal,
                new NodeObservation(
                        ordinal,
                        "demo-" + ordinal,
                        ready,
                        false,
                        false,
                        Optional.empty(),
                        state,
                        Optional.of("machine-" + ordinal)));
        return this;
    }

    private RaftState state(String peer, String clusterId, String role, List<String> peers) {
        boolean isActive = !peers.isEmpty() && !leader.isEmpty();
        return new RaftState(
                clusterId,
                epoch,
                "demo-" + ordinal(peer),
                peerId(peer),
                role,
                1,
                isActive ? "demo-" + ordinal(leader) : null,
                7,
                7,
                -1,
                1,
                7,
                peers.stream().map(ObservationBuilder::peer).toList(),
                peers.isEmpty()
                        ? List.of()
                        : oldConfiguration.stream()
                                .map(ObservationBuilder::peer)
                                .toList(),
                role.equals("leader")
                        ? silent.stream().map(ObservationBuilder::peerId).toList()
                        : List.of(),
                "demo",
                peer(peer),
                new RaftState.Contents(2, 14, 5),
                null,
                settling,
                List.of(),
                awaitedPeers,
                warnings);
    }

    static RaftState.Peer peer(String peer) {
        return new ClusterNames("default", "demo").peer(peerId(peer));
    }

    static String peerId(String peer) {
        return "demo-" + ordinal(peer) + "." + String.valueOf(peer.charAt(1)).repeat(8) + VOLUME;
    }

    private static int ordinal(String peer) {
        return peer.charAt(0) - '0';
    }

    private Set<Integer> possiblyInUse() {
        Set<Integer> all = new HashSet<>(pvcs);
        all.addAll(terminatingPvcs);
        return all;
    }

    public ClusterStep next() {
        return ClusterPlan.next(observation());
    }

    public ClusterObservation observation() {
        return new ClusterObservation(
                new ClusterNames("default", "demo"),
                new ClusterObservation.Desired(wanted, deletesVolumes, startsFromBackup, recoverFrom),
                specApplied,
                wasFormed,
                identity,
                hasHeartbeatSecret,
                replicas,
                pvcTemplateDiffers,
                new ArrayList<>(nodes.values()),
                Map.of(
                        VolumeState.HAS_DATA,
                        pvcs,
                        VolumeState.POSSIBLY_IN_USE,
                        possiblyInUse(),
                        VolumeState.UNBOUND,
                        unbound,
                        VolumeState.TOO_SMALL,
                        small,
                        VolumeState.USER_CREATED,
                        userCreatedPvcs));
    }
}
