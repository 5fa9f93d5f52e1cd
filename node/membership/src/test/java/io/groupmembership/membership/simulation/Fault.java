package io.groupmembership.membership.simulation;

import io.groupmembership.membership.FormatLevel;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Something that goes wrong, or that people do, at a time. All that is chance about it comes from its own seed, so
 * leaving one fault of a plan out draws nothing anew for the others.
 */
record Fault(Kind kind, long atMillis, long seed) {
    void inject(Simulation simulation) {
        SplittableRandom random = new SplittableRandom(seed);
        MemberFaults ofMembers = new MemberFaults(simulation, random);
        NodeFaults ofNodes = new NodeFaults(simulation, random);
        LeadFaults ofLeaders = new LeadFaults(simulation, random);
        LivenessFaults lasting = new LivenessFaults(simulation, random);
        switch (kind) {
            case NEW_MEMBER -> ofMembers.begin();
            case KILL_MEMBER -> ofMembers.kill();
            case KILL_MANY_MEMBERS -> ofMembers.killMany();
            case KILL_MEMBER_WITH_EVIDENCE -> ofMembers.killWithEvidence();
            case PAUSE_MEMBER -> ofMembers.pause();
            case SUSPEND_MEMBER -> ofMembers.suspend();
            case SECOND_PROCESS -> ofMembers.secondProcess();
            case RESTART_MEMBER -> ofMembers.restart();
            case LEAVE -> ofMembers.leave();
            case EVICT -> ofMembers.evict();
            case SILENCE_MEMBER -> ofMembers.silence();
            case CHASE_MEMBER -> ofMembers.cutFromEachMonitor();
            case POLICY -> ofMembers.policy();
            case SHRINK_POLICY -> ofMembers.shrinkPolicy();
            case WEATHER -> ofMembers.changeNetworkQuality();
            case CRASH_NODE -> ofNodes.crash();
            case WIPE_NODE -> ofNodes.wipe();
            case SAVE_NODE -> ofNodes.save();
            case PAUSE_NODE -> ofNodes.pause();
            case SUSPEND_NODE -> ofNodes.suspend();
            case STUTTER_NODE -> ofNodes.stutter();
            case DEAFEN_NODE -> ofNodes.dropDatagrams();
            case CUT_NODES -> ofNodes.cutNodes();
            case ISOLATE_NODE -> ofNodes.isolate();
            case STRAND_NODE -> ofNodes.strand();
            case STRAND_YOUNG_NODE -> ofNodes.strandWithYoung();
            case SLOW_NODE -> ofNodes.lag();
            case SLOW_LOG -> ofNodes.slowLog();
            case RECONFIGURE -> ofNodes.reconfigure();
            case TRANSFER_LEADERSHIP -> ofNodes.transferLeadership();
            case CRASH_SUSPECTING -> ofNodes.crashWhoeverSuspects();
            case STOP_LEADER_OF_CUT -> ofNodes.stopLeaderWithCut();
            case APPLICATIONS -> simulation.hasApplications = true;
            case COMPLETE_UPGRADE ->
                simulation
                        .mostRecent()
                        .ifPresent(node -> simulation.raft.propose(node, FormatLevel.LATEST.raisingCommand()));
            case JOBS -> simulation.hasJobs = true;
            case RECONNECT_APPLICATION -> ofLeaders.reconnectApplication();
            case SLOW_SHUTDOWN -> ofLeaders.shutDownSlowly();

            case COMMANDS -> simulation.hasCommands = true;
            case STANDBY_CHECKS -> simulation.hasStandbyChecks = true;
            case CURRENT_AGENTS -> {} // read from the plan, because it sets the nodes' timing
            case IDLE_MEMBERS, KEEP_TOKENS -> {} // read from the plan
            case BRIEFLY_SILENCE_MEMBER -> ofMembers.silenceBriefly();
            case SEAT_THE_SUSPECTED -> ofMembers.seatTheSuspected();
            case CUT_SEATS -> ofMembers.cutSeats();
            case SHARDS -> simulation.hasShards = true;
            case RESIZE -> new ShardFaults(simulation, random).resize();
            case MOVE_ANYHOW -> new ShardFaults(simulation, random).moveAnyhow();
            case PAUSE_WORKER -> new ShardFaults(simulation, random).pauseWorker();
            case RESTART_WORKER -> new ShardFaults(simulation, random).restartWorker();
            case NEW_POD -> new PodFaults(simulation, random).begin();
            case DISTURB_POD -> new PodFaults(simulation, random).disturb();
            case BREAK_MACHINE -> new ShardFaults(simulation, random).breakMachine();
            case CHANGE_UNHEARD -> ofLeaders.changeUnheard();
            case CRASH_COMMAND -> ofLeaders.crashCommand();
            case FAIL_CHECK -> ofLeaders.failCheck();
            case DRAIN -> ofLeaders.drain();
            case FLAP_READINESS -> ofLeaders.flapReadiness();
            case SELF_DRAIN -> ofLeaders.drainItself();
            case CHANGE_METADATA -> ofLeaders.changeMetadata();
            case REPEAT_JOIN -> ofLeaders.repeatJoin();
            case SILENCE_STREAM -> ofLeaders.silenceStream();
            case STOP_AGENT -> ofLeaders.stopAgent();
            case PAUSE_APPLICATION -> ofLeaders.pauseApplication();
            case RESTART_APPLICATION -> ofLeaders.restartApplication();
            case ACKNOWLEDGE_UNASKED -> ofLeaders.acknowledgeUnasked();
            case FORCED_RECOVERY -> new RecoveryFaults(simulation, random).forceRecovery();
            case RESTORE -> new RecoveryFaults(simulation, random).restore();
            case RESTORE_WITH_LONG_LEASES -> new RecoveryFaults(simulation, random).restoreWithLongLeases();
            case MIXED -> simulation.raft.batches = true;
            case SHRINK_BESIDE_TAKEOVER -> ofMembers.shrinkBesideTakeover();
            case CHOICES -> simulation.hasChoices = true;
            case MOVE_LEAD -> new LeaderChoiceFaults(simulation, random).moveLead();
            case PRIORITY -> new LeaderChoiceFaults(simulation, random).setPriority();
            case PREEMPT -> new LeaderChoiceFaults(simulation, random).preempt();
            case OUTLAST -> new OutlastFaults(simulation, random).setPolicy();
            case KILL_AGENT -> new OutlastFaults(simulation, random).killAgent();
            case EVICT_AGENT -> new OutlastFaults(simulation, random).evict();
            case KEEP_DRAINED -> new OutlastFaults(simulation, random).keepDrained();
            case KILL_ALL_NODES -> new OutlastFaults(simulation, random).killAllNodes();
            case SLOW_LINK -> ofMembers.slowLink();
            case CUT_HTTP -> lasting.cutHttp();
            case BLOCK_NEW_CONNECTIONS -> lasting.blockNewConnections();
            case CUT_HEARTBEATS -> lasting.cutHeartbeats();
            case LOSE_ONLY_NODE -> lasting.loseOnlyNode();
            case STOP_NODES -> lasting.stopNodes();
            case STOP_API_SERVER -> lasting.stopApiServer();
            case FILL_CLUSTER -> lasting.fillCluster();
            case CHANGE_POLICY -> lasting.changePolicy();
            case CHOOSE_LEADER -> lasting.chooseLeader();
            case PREFER -> lasting.prefer();
            case LASTING_DRAIN -> lasting.drain();
            case EVICT_INCARNATION -> lasting.evict();
            case LOSE_MACHINE -> lasting.loseMachine();
            case END_PROGRAM -> lasting.endProgram();
            case END_AGENT -> lasting.endAgent();
            case HANG_PROGRAM -> lasting.hangProgram();
        }
    }

    /** What happens. */
    enum Kind {
        NEW_MEMBER,
        KILL_MEMBER,
        KILL_MANY_MEMBERS,
        KILL_MEMBER_WITH_EVIDENCE,
        PAUSE_MEMBER,
        SUSPEND_MEMBER,
        SECOND_PROCESS,
        RESTART_MEMBER,
        LEAVE,
        EVICT,
        SILENCE_MEMBER,
        CHASE_MEMBER,
        POLICY,
        SHRINK_POLICY,
        WEATHER,
        CRASH_NODE,
        WIPE_NODE,
        SAVE_NODE,
        PAUSE_NODE,
        SUSPEND_NODE,
        STUTTER_NODE,
        DEAFEN_NODE,
        CUT_NODES,
        ISOLATE_NODE,
        STRAND_NODE,
        STRAND_YOUNG_NODE,
        SLOW_NODE,
        SLOW_LOG,
        RECONFIGURE,
        TRANSFER_LEADERSHIP,
        CRASH_SUSPECTING,
        STOP_LEADER_OF_CUT,
        APPLICATIONS,
        DRAIN,
        FLAP_READINESS,
        SELF_DRAIN,
        CHANGE_METADATA,
        REPEAT_JOIN,
        SILENCE_STREAM,
        STOP_AGENT,
        PAUSE_APPLICATION,
        RESTART_APPLICATION,
        ACKNOWLEDGE_UNASKED,
        FORCED_RECOVERY,
        /** A forced recovery has its first form, which old logs contain. */
        KEEP_TOKENS,
        /** The cluster rises to the latest format level. */
        COMPLETE_UPGRADE,
        RESTORE,
        COMMANDS,
        STANDBY_CHECKS,
        /** Applications have several workers that share a named job, and have a grace time. */
        JOBS,
        RECONNECT_APPLICATION,
        SLOW_SHUTDOWN,

        FAIL_CHECK,
        CURRENT_AGENTS,
        BRIEFLY_SILENCE_MEMBER,
        CUT_SEATS,
        SEAT_THE_SUSPECTED,
        SHARDS,
        RESIZE,
        MOVE_ANYHOW,
        PAUSE_WORKER,
        RESTART_WORKER,
        MIXED,
        SHRINK_BESIDE_TAKEOVER,
        SLOW_LINK,
        RESTORE_WITH_LONG_LEASES,
        NEW_POD,
        DISTURB_POD,
        CRASH_COMMAND,
        BREAK_MACHINE,
        CHANGE_UNHEARD,
        CHOICES,
        MOVE_LEAD,
        PRIORITY,
        PREEMPT,
        OUTLAST,
        KILL_AGENT,
        EVICT_AGENT,
        KEEP_DRAINED,
        KILL_ALL_NODES,
        CUT_HTTP,
        BLOCK_NEW_CONNECTIONS,
        CUT_HEARTBEATS,
        LOSE_ONLY_NODE,
        STOP_NODES,
        STOP_API_SERVER,
        FILL_CLUSTER,
        CHANGE_POLICY,
        CHOOSE_LEADER,
        PREFER,
        LASTING_DRAIN,
        EVICT_INCARNATION,
        LOSE_MACHINE,
        END_PROGRAM,
        END_AGENT,
        HANG_PROGRAM,
        /** Pings carry fingerprints. The other plans keep the schedules that they had. */
        IDLE_MEMBERS
    }

    /** What a plan for liveness draws. */
    static final List<Kind> OF_LIVENESS = List.of(
            Kind.CUT_HTTP,
            Kind.CUT_HTTP,
            Kind.CUT_HEARTBEATS,
            Kind.LOSE_ONLY_NODE,
            Kind.STOP_NODES,
            Kind.STOP_API_SERVER,
            Kind.FILL_CLUSTER,
            Kind.CHANGE_POLICY,
            Kind.CHOOSE_LEADER,
            Kind.PREFER,
            Kind.LASTING_DRAIN,
            Kind.EVICT_INCARNATION,
            Kind.LOSE_MACHINE,
            Kind.END_PROGRAM,
            Kind.END_AGENT,
            Kind.HANG_PROGRAM,
            Kind.END_AGENT,
            Kind.NEW_MEMBER);

    /** What a plan with a long lease draws in addition. */
    static final List<Kind> OF_OUTLAST = List.of(
            Kind.OUTLAST,
            Kind.KILL_AGENT,
            Kind.KILL_AGENT,
            Kind.EVICT_AGENT,
            Kind.KEEP_DRAINED,
            Kind.KILL_ALL_NODES,
            Kind.PAUSE_MEMBER,
            Kind.MOVE_LEAD,
            Kind.DISTURB_POD);

    /** What a plan with all kinds of agents draws in addition. */
    static final List<Kind> OF_AGENTS = List.of(
            Kind.DISTURB_POD,
            Kind.DISTURB_POD,
            Kind.DISTURB_POD,
            Kind.CRASH_COMMAND,
            Kind.FAIL_CHECK,
            Kind.DRAIN,
            Kind.STOP_AGENT);

    /** What a mixed plan draws in addition. A slow log makes the entries large. */
    static final List<Kind> OF_MIXED = List.of(Kind.SLOW_LINK, Kind.SLOW_LOG, Kind.POLICY, Kind.CUT_SEATS);

    /** What a plan with shards draws in addition. */
    static final List<Kind> OF_SHARDS = List.of(
            Kind.RESIZE,
            Kind.MOVE_ANYHOW,
            Kind.MOVE_ANYHOW,
            Kind.PAUSE_WORKER,
            Kind.PAUSE_WORKER,
            Kind.RESTART_WORKER,
            Kind.PAUSE_MEMBER,
            Kind.NEW_MEMBER);

    /** From what a plan for the lead draws in addition. */
    static final List<Kind> OF_LEADERS = List.of(
            Kind.DRAIN,
            Kind.DRAIN,
            Kind.FLAP_READINESS,
            Kind.SELF_DRAIN,
            Kind.CHANGE_METADATA,
            Kind.REPEAT_JOIN,
            Kind.SILENCE_STREAM,
            Kind.STOP_AGENT,
            Kind.PAUSE_APPLICATION,
            Kind.RESTART_APPLICATION,
            Kind.ACKNOWLEDGE_UNASKED);

    /** From what a plan with commands and checks draws in addition. */
    static final List<Kind> OF_COMMANDS = List.of(
            Kind.FAIL_CHECK,
            Kind.FAIL_CHECK,
            Kind.FAIL_CHECK,
            Kind.PAUSE_MEMBER,
            Kind.KILL_MEMBER,
            Kind.SHRINK_POLICY,
            Kind.POLICY,
            Kind.POLICY,
            Kind.CHANGE_UNHEARD);

    /** What a plan with three seats draws in addition. */
    static final List<Kind> OF_SEATS = List.of(
            Kind.BRIEFLY_SILENCE_MEMBER,
            Kind.BRIEFLY_SILENCE_MEMBER,
            Kind.CUT_SEATS,
            Kind.CUT_SEATS,
            Kind.SEAT_THE_SUSPECTED,
            Kind.POLICY,
            Kind.EVICT,
            Kind.SLOW_LOG,
            Kind.STRAND_NODE);

    /** From what a plan draws; what stands here more than once is drawn more often. */
    static final List<Kind> DRAWN = List.of(
            Kind.NEW_MEMBER,
            Kind.KILL_MEMBER,
            Kind.KILL_MANY_MEMBERS,
            Kind.KILL_MEMBER_WITH_EVIDENCE,
            Kind.PAUSE_MEMBER,
            Kind.SUSPEND_MEMBER,
            Kind.SECOND_PROCESS,
            Kind.SECOND_PROCESS,
            Kind.RESTART_MEMBER,
            Kind.LEAVE,
            Kind.EVICT,
            Kind.SILENCE_MEMBER,
            Kind.CHASE_MEMBER,
            Kind.POLICY,
            Kind.POLICY,
            Kind.SHRINK_POLICY,
            Kind.WEATHER,
            Kind.CRASH_NODE,
            Kind.CRASH_NODE,
            Kind.WIPE_NODE,
            Kind.SAVE_NODE,
            Kind.PAUSE_NODE,
            Kind.SUSPEND_NODE,
            Kind.STUTTER_NODE,
            Kind.DEAFEN_NODE,
            Kind.DEAFEN_NODE,
            Kind.CUT_NODES,
            Kind.ISOLATE_NODE,
            Kind.STRAND_NODE,
            Kind.STRAND_NODE,
            Kind.STRAND_NODE,
            Kind.STRAND_YOUNG_NODE,
            Kind.SLOW_NODE,
            Kind.SLOW_NODE,
            Kind.SLOW_LOG,
            Kind.RECONFIGURE,
            Kind.TRANSFER_LEADERSHIP,
            Kind.CRASH_SUSPECTING,
            Kind.STOP_LEADER_OF_CUT);
}
