package io.groupmembership.sidecar.rules.settings;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The options that the rules depend on. */
public interface AgentSettings {
    /**
     * How long a predecessor has to end before it is replaced. It is shorter than most leases, so one that has crashed
     * is replaced as soon as its lease has expired.
     */
    Duration NOTICE = Duration.ofSeconds(10);

    String group();

    String memberId();

    /** The member's name as messages show it. */
    String memberName();

    /** Whether the user has set the memberId. */
    boolean hasExplicitMemberId();

    boolean isPod();

    /**
     * Whether the webhook has added this agent to a pod. No answer of the nodes ends such an agent, because its exit
     * would make the application unready, and count as a failure of a Job.
     */
    default boolean isInjected() {
        return false;
    }

    /** Whether the user has published an address, at which the application gets requests. */
    default boolean hasAddress() {
        return false;
    }

    int nodeCount();

    HeartbeatMode heartbeat();

    /** Whether a replaced member joins again once the name is free. */
    boolean waitsWhenReplaced();

    boolean hasCommand();

    FenceAction onFence();

    /** Present if the application runs only on the leader. In a pod, a launcher runs it. */
    Optional<WhileLeaderOptions> whileLeader();

    /** The stop time, if the command runs once for each shard. */
    Optional<Duration> perShard();

    /** Whether other members should take the shards whose commands keep failing. */
    boolean movesFailingShards();

    /** The member takes no more shards than this, whatever its application asks for. */
    default int maxShards() {
        return Limits.SHARDS;
    }

    StopMethod stop();

    Optional<? extends HealthCheckTiming> check();

    /** Present if the member may get the lead only while it passes a check as a standby. */
    default Optional<? extends HealthCheckTiming> standbyCheck() {
        return Optional.empty();
    }

    /** The probes of the containers that run only while the pod leads. */
    default List<DeclaredProbe> probes() {
        return List.of();
    }

    /** The preStop hooks of those containers. */
    default List<DeclaredProbe> hooks() {
        return List.of();
    }

    /** How many containers of the pod have a launcher; 0 if that is unknown. */
    default int launchers() {
        return 0;
    }

    /** How long a pod's command must work before its release counts as good. */
    default Optional<Duration> trial() {
        return Optional.empty();
    }

    /** Whether the member has a lease. Only an agent that answers the heartbeats itself can be fenced. */
    default boolean isLeased() {
        return heartbeat() == HeartbeatMode.UDP;
    }

    /**
     * Whether the process exits after one join. It does if the application answers heartbeats and there is no command.
     */
    default boolean joinsOnceOnly() {
        return !isLeased() && !hasCommand();
    }

    /** Whether the kubelet starts the application. */
    default boolean isSidecar() {
        return isPod() && !hasCommand();
    }

    /** Whether the command must end before the lease does. */
    default boolean hasDeadlines() {
        return whileLeader().isPresent() || perShard().isPresent();
    }

    /** Whether a process outlives the agent, and releases its lease once its commands have ended. */
    default boolean hasSupervisor() {
        return hasCommand() && isLeased();
    }

    default boolean skipsUnlessLeader() {
        return whileLeader().filter(WhileLeaderOptions::orSkip).isPresent();
    }

    default Candidacy.Role role() {
        if (check().isEmpty() && probes().isEmpty()) {
            return Candidacy.Role.UNCHECKED;
        }
        return whileLeader().isPresent() ? Candidacy.Role.STANDS_BY : Candidacy.Role.LEADS_WHEN_READY;
    }

    /**
     * How long another process with the memberId has to end before this one replaces it; empty if this one waits.
     *
     * <p>A member with the name that the user has set is this process's predecessor, which usually ends soon. If it
     * does not, it may be another process by mistake, so there is time to notice that. Two processes that are both
     * named after their host are more likely different members. The nodes themselves know which pod replaces another.
     */
    default Optional<Duration> replacesAfter() {
        return hasExplicitMemberId() ? Optional.of(isPod() ? Duration.ZERO : NOTICE) : Optional.empty();
    }
}
