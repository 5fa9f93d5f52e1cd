package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.MemberHeartbeat;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A member that only joins and answers heartbeats, as any program may. It wants to be in until it leaves, dies, or
 * another takes its place. {@link Agent} is the shipped agent.
 */
class Client extends Actor {
    private static final int PORT = 1_000;

    /** What tells it from all others, whatever else happens. */
    final long number;

    final GroupKey group;
    final String memberId;
    final Host host;
    private final HeartbeatMode mode;
    final SeatHeartbeats heartbeat;

    /** Whether its agent is of a release without seats. */
    private final boolean isOld;

    /** The place of the node whose machine it shares, if there is such a node. */
    final int machine;

    private final Simulation simulation;
    private final World world;
    private final SplittableRandom random;
    UUID instance;

    /** Whether it still wants to be in. */
    boolean wantsMembership = true;

    /** Whether it has said that it leaves. */
    boolean left;

    private OptionalLong replaces = OptionalLong.empty();
    private int joinAttempt;
    private final long[] lastAcks = new long[SeatHeartbeats.LAST_SEAT + 1];
    private long quietNanos;
    private Runnable earlyPing = () -> {};

    Client(Simulation simulation, int place, long number, GroupKey group, String memberId, Clock clock) {
        super(place, clock);
        this.number = number;
        this.random = new SplittableRandom(number);
        this.mode =
                random.nextInt(10) == 0 && !simulation.plan.checksLiveness() ? HeartbeatMode.TCP : HeartbeatMode.UDP;
        this.simulation = simulation;
        this.world = simulation.world;
        this.group = group;
        this.memberId = memberId;
        this.host = simulation.groundTruth.host(memberId);
        this.heartbeat = simulation.parts.seatHeartbeats(this::clockNow);
        SplittableRandom ofAgent = new SplittableRandom(number + 2);
        this.isOld =
                !simulation.plan.hasCurrentAgents() || (ofAgent.nextInt(10) == 0 && !simulation.plan.checksLiveness());
        this.machine = ofAgent.nextInt(4);
        this.instance = newInstance();
    }

    final UUID newInstance() {
        UUID any = new UUID(random.nextLong(), random.nextLong());
        return isOld && !simulation.parts.oldAgentsAnnounceSeats() ? any : AgentInstance.of(Node.machine(machine), any);
    }

    long clockNow() {
        return clock.at(world.now());
    }

    boolean believesItIsMember() {
        return alive && !left && hasLease() && heartbeat.isValid(clockNow());
    }

    /** Whether it has all that a member can have. */
    boolean isServed() {
        return believesItIsMember();
    }

    /** Whether it waits with its next join, or has only just joined again. */
    boolean isStayingOut() {
        return false;
    }

    /** It has answered a ping. */
    void onPingAnswered(long incarnation, StateHint hint, long intervalNanos) {}

    /** A confirmation has granted this lease. */
    void onLeaseGranted(Address from, StateHint hint, long leaseNanos) {}

    void dieWithApplication() {
        die();
    }

    Optional<Member> memberIn(MembershipState state) {
        return state.member(group, memberId).filter(member -> member.incarnation() == heartbeat.incarnation());
    }

    /** Whether its application has a life of its own. */
    boolean isPod() {
        return false;
    }

    /** Whether it is promised to be fenced before it is removed. One in ten is not. */
    boolean hasLease() {
        return mode == HeartbeatMode.UDP;
    }

    @Override
    String name() {
        return memberId + "@" + place;
    }

    // ---- joining

    void start() {
        join();
        world.timer(this, world.now() + World.SECOND, this::pollMembership);
    }

    /** Adds what the member says about its readiness. */
    MemberSpec withReadiness(MemberSpec spec) {
        return spec;
    }

    /** Sends a request to any node. */
    void request(Command command, Consumer<Result> answer) {
        simulation.request(this, command, answer);
    }

    final Command joinOf(UUID asking, Map<String, String> metadata, OptionalLong replaced, boolean drained) {
        simulation.checks.onJoinRequested(group, memberId, asking);
        String address = "h:" + (PORT + place);
        MemberSpec spec = withReadiness(MemberSpec.of(memberId, address, mode, address, Optional.of(asking), metadata));
        return new Command.Join(group, List.of(new Command.Joiner(drained ? spec.joiningDrained() : spec, replaced)));
    }

    private void join() {
        int attempt = ++joinAttempt;
        UUID asked = instance;
        request(
                joinOf(asked, Map.of(), replaces, false),
                result -> onJoinAnswered(
                        attempt, asked, ((Result.Joins) result).results().getFirst()));
        world.timer(this, world.now() + 2 * World.SECOND, () -> {
            if (joinAttempt == attempt && wantsMembership) {
                join();
            }
        });
    }

    private void onJoinAnswered(int attempt, UUID asked, Result result) {
        if (!wantsMembership || !asked.equals(instance)) {
            return;
        }
        switch (result) {
            case Result.Joined in -> {
                simulation.checks.onJoinAnswered(in.incarnation(), asked);
                boolean isNew = heartbeat.adopt(in.incarnation());
                if (isNew) {
                    simulation.checks.onAdopted(this);
                    quietNanos = clockNow();
                }
                if (attempt == joinAttempt) {
                    joinAttempt++;
                }
            }
            case Result.Refused refused -> {
                switch (refused.reason()) {
                    case OTHER_INSTANCE -> {
                        if (heartbeat.incarnation() > 0 && refused.number() > heartbeat.incarnation()) {
                            giveWay();
                        } else {
                            replaces = OptionalLong.of(refused.number());
                        }
                    }
                    case MEMBERSHIP_ENDED -> rejoinAsNewInstance();
                    default -> {}
                }
            }
            default -> {}
        }
    }

    private void giveWay() {
        wantsMembership = false;
        heartbeat.end();
    }

    private void rejoinAsNewInstance() {
        heartbeat.end();
        instance = newInstance();
        replaces = OptionalLong.empty();
        join();
    }

    /** Now and then it looks whether it is still in; a member that is fenced for long asks by joining again. */
    private void pollMembership() {
        world.timer(this, world.now() + World.SECOND, this::pollMembership);
        if (!wantsMembership || heartbeat.incarnation() == 0) {
            return;
        }
        if (heartbeat.isValid(clockNow())) {
            quietNanos = clockNow();
        } else if (clockNow() - quietNanos > 3 * World.SECOND) {
            quietNanos = clockNow();
            join();
        }
    }

    /** Its process ends well: it says that it goes, and believes in nothing from then on. */
    void leave() {
        wantsMembership = false;
        long incarnation = heartbeat.incarnation();
        heartbeat.end();
        left = true;
        Command leave = incarnation > 0 && random.nextBoolean()
                ? new Command.Leave(group, memberId, OptionalLong.of(incarnation))
                : new Command.Withdraw(group, memberId, instance);
        request(leave, result -> {});
        world.timer(this, world.now() + World.SECOND, () -> request(leave, result -> {}));
    }

    // ---- heartbeats

    /** The fields that all datagrams of one watch share. */
    record Address(Node monitor, long incarnation, int seat, int epoch) {}

    /** What a heartbeat says about the state. */
    record StateHint(long view, long ownPosition, long fingerprint) {}

    /** An old agent drops the datagrams of seats 1 to 3 as malformed. */
    private boolean drops(Address from) {
        return isOld && from.seat() != SeatHeartbeats.ONLY_SEAT;
    }

    private MemberHeartbeat seatOf(Address from) {
        return heartbeat.seat(simulation.parts.countedSeat(from.seat(), from.monitor()));
    }

    void onPing(Address from, long sequence, long repeatNanos, StateHint hint) {
        if (drops(from)) {
            return;
        }
        if (from.incarnation() > heartbeat.incarnation()) {
            earlyPing = () -> onPing(from, sequence, repeatNanos, hint);
        }
        long ack = seatOf(from).pinged(from.incarnation(), from.epoch(), sequence, repeatNanos, clockNow());
        acknowledge(from, ack, sequence);
        if (ack != MemberHeartbeat.NONE) {
            onPingAnswered(from.incarnation(), hint, 5 * repeatNanos);
        }
        simulation.checks.checkStaysFenced(this);
    }

    /** Handles the latest ping that came before the answer to the join. */
    void replayEarlyPing() {
        world.timer(this, world.now(), earlyPing);
        earlyPing = () -> {};
    }

    private void acknowledge(Address to, long ack, long ping) {
        if (ack != MemberHeartbeat.NONE) {
            long sent = clockNow();
            Availability reported = availability();
            RunningWork work = runningWork(reported);
            simulation.toNodeByUdp(
                    this, to.monitor(), () -> to.monitor().heartbeats.onAck(to, ack, ping, sent, reported, work));
            lastAcks[to.seat()] = ack;
            resendAckLater(to, ack, ping);
        }
    }

    private void resendAckLater(Address to, long ack, long ping) {
        MemberHeartbeat seat = seatOf(to);
        if (seat.awaitsConfirmation()) {
            world.timer(this, clock.trueTimeOf(seat.repeatDueNanos()) + 1, () -> {
                if (lastAcks[to.seat()] == ack) {
                    acknowledge(to, seat.repeated(clockNow()), ping);
                }
            });
        }
    }

    Availability availability() {
        return Availability.AVAILABLE;
    }

    RunningWork runningWork(Availability availability) {
        return RunningWork.UNKNOWN;
    }

    void expectWork() {}

    void checkApi() {}

    void onProbe(Node prober, long incarnation, boolean offersWork, Consumer<Availability> answer) {
        if (heartbeat.seat(SeatHeartbeats.ONLY_SEAT).probed(incarnation) != MemberHeartbeat.NONE) {
            if (offersWork && simulation.plan.hasIdleMembers() && simulation.parts.probesOfferWork()) {
                expectWork();
            }
            if (offersWork) {
                checkApi();
            }
            Availability reported = availability();
            simulation.toNodeByUdp(this, prober, () -> answer.accept(reported));
        }
        simulation.checks.checkStaysFenced(this);
    }

    void onConfirmation(Address from, long sequence, long ackSentNanos, long leaseNanos, StateHint hint) {
        if (!drops(from)
                && seatOf(from)
                        .confirmed(from.incarnation(), from.epoch(), sequence, ackSentNanos, leaseNanos, clockNow())) {
            onLeaseGranted(from, hint, leaseNanos);
        }
        simulation.checks.checkStaysFenced(this);
    }

    /** In whose place a member is, by the address that it gave. */
    static int placeOf(Member member) {
        return Integer.parseInt(
                        member.spec().address(), 2, member.spec().address().length(), 10)
                - PORT;
    }
}
