package io.groupmembership.membership.availability;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Ensures that work goes to an available member when its holder stops or can't do it. Every node runs one.
 *
 * <ol>
 *   <li>Before a leader hands over, the next in line is probed. If it is unavailable, it is passed over for the
 *       available standby with the highest priority, and among equals for the first in line.
 *   <li>The same happens as soon as the next in line is disconnected, or is silent in a group that outlasts outages. In
 *       other groups a silent member is soon removed, and members that crash together must cause only one view.
 *   <li>If no standby is available at a handover in a group that outlasts outages, they lose their tokens until they
 *       ask again. Otherwise a leader that restarts would wait behind a dead one for its long lease.
 *   <li>A stalled member is replaceable if it holds the lead or shards, and a member that could get them is available.
 *   <li>A disconnected member that runs some work is replaceable if it leaves other work idle, the others have room for
 *       all its work, and one of them is {@link Availability#RESPONSIVE}. So an overloaded API stops no work.
 *   <li>If its only idle work is shards that were recalled for balance, the {@link OwnerConnectivityCheck} must pass
 *       too. So a fault that most owners share does not get them all removed.
 * </ol>
 *
 * <p>Passing over needs format level 8, which a fault must not raise. Not thread-safe.
 */
public class FailoverCoordinator {

    /**
     * The maximum number of members that are probed at once. Half are the best candidates, and the other half rotates
     * with each search.
     */
    private static final int MAX_PROBES = 16;

    /** This node's access to the replicated state and the log. */
    public interface Log {
        <T> T read(Function<MembershipState, T> reader);

        /**
         * Proposes a command.
         *
         * @param done runs on the caller's thread when the command is committed or has failed
         */
        void propose(Command command, Runnable done);
    }

    private final Log log;
    private final AvailabilityProber prober;
    private long searches;

    public FailoverCoordinator(Log log, AvailabilityProber prober) {
        this.log = log;
        this.prober = prober;
    }

    /**
     * Returns whether a request in which this member gives up the lead or leaves must wait for {@link #beforeHandover}.
     */
    public static boolean needsHandoverCheck(MembershipState state, GroupKey group, long incarnation) {
        return state.leader(group)
                        .filter(leader -> leader.incarnation() == incarnation && leader.hasLease())
                        .isPresent()
                && state.standbys(group, 2).size() >= (state.policy(group).outlasts() ? 1 : 2);
    }

    /**
     * Makes an available standby next in line, if there is one, and then runs the callback.
     *
     * @param mayRevokeTokens false while agents can't ask for new ones, because Kubernetes' API server is down
     */
    public void beforeHandover(GroupKey group, boolean mayRevokeTokens, Runnable done) {
        List<Member> probed = log.read(state ->
                state.standbys(group, mayRevokeTokens && state.policy(group).outlasts() ? MAX_PROBES / 2 : 0));
        promoteAvailableStandby(group, found -> revokeTokens(group, found ? List.of() : probed, done));
    }

    /**
     * Takes the tokens of these standbys away, by marking each as not ready and then as ready in one command. A member
     * that has become the leader by then keeps its token.
     *
     * <p>A drain would also work for members that stand by while not ready, but undoing it could undo somebody else's
     * drain. Overwriting readiness is harmless, because it is reported again until the view shows it.
     */
    private void revokeTokens(GroupKey group, List<Member> standbys, Runnable done) {
        if (standbys.isEmpty()) {
            done.run();
            return;
        }
        Set<Member> left = new HashSet<>(standbys);
        for (Member member : standbys) {
            Runnable taken = () -> {
                if (left.remove(member) && left.isEmpty()) {
                    done.run();
                }
            };
            boolean isUnchanged = log.read(state -> state.member(group, member.memberId())
                    .filter(now -> now.eligibility().equals(member.eligibility()))
                    .isPresent());
            if (isUnchanged && member.spec().supportsSeats() && !member.spec().standsBy()) {
                log.propose(
                        amend(group, member, new Command.Amendment.Ready(false), new Command.Amendment.Ready(true)),
                        taken);
            } else {
                taken.run();
            }
        }
    }

    private static Command amend(GroupKey group, Member member, Command.Amendment... amendments) {
        return new Command.Amend(group, member.memberId(), OptionalLong.of(member.incarnation()), List.of(amendments));
    }

    /**
     * Makes an available member next in line.
     *
     * @param done gets whether any standby is available
     */
    private void promoteAvailableStandby(GroupKey group, Consumer<Boolean> done) {
        Optional<Member> leader = log.read(state -> state.leader(group));
        List<Member> next = log.read(state -> state.standbys(group, 1));
        findAvailable(group, next, first -> {
            if (first.isPresent() || leader.isEmpty()) {
                done.accept(first.isPresent());
                return;
            }
            List<Member> others = log.read(state -> state.standbys(group, Command.MoveLead.MAX_PASSED)).stream()
                    .filter(member -> !next.contains(member))
                    .sorted(Comparator.comparingInt(Member::priority).reversed())
                    .toList();
            findAvailable(
                    group,
                    others,
                    transferee -> transferee
                            .flatMap(one -> log.read(
                                    state -> passOver(state, group, leader.get().leadOrder(), one)))
                            .ifPresentOrElse(
                                    move -> log.propose(move, () -> done.accept(true)),
                                    () -> done.accept(transferee.isPresent())));
        });
    }

    private static Optional<Command> passOver(MembershipState state, GroupKey group, long token, Member transferee) {
        // an agent without seats may never ask for a new token, and would then not lead again
        if (state.standbys(group, Command.MoveLead.MAX_PASSED).stream()
                .anyMatch(one -> one.leadOrder() < transferee.leadOrder()
                        && one.hasLease()
                        && !one.spec().supportsSeats())) {
            return Optional.empty();
        }
        // while the leader yields, only another request to yield changes the line
        return state.leader(group)
                .filter(leader -> leader.leadOrder() == token)
                .map(leader -> new Command.MoveLead(
                        group,
                        token,
                        transferee.memberId(),
                        transferee.incarnation(),
                        leader.eligibility().yields()));
    }

    /** Handles members that have missed a round of this node's pings. */
    public void onSilent(List<PeerMessage.ProbeRequest> members) {
        byGroup(members).forEach((group, silent) -> {
            if (log.read(state -> state.policy(group).outlasts() && silent.containsKey(state.nextInLine(group)))) {
                promoteAvailableStandby(group, _ -> {});
            }
        });
    }

    /**
     * Handles members that have told this node's monitor that they are disconnected.
     *
     * @param replaceable gets the incarnations that should lose their lease
     * @return those that the other nodes should know of, because they have work or may get some next
     */
    public List<PeerMessage.ProbeRequest> onDisconnected(
            Map<PeerMessage.ProbeRequest, Disconnection> members, LongConsumer replaceable) {
        Map<Long, Availability> reported = new HashMap<>();
        members.forEach((member, said) -> reported.put(member.incarnation(), said.availability()));
        List<PeerMessage.ProbeRequest> relevant = new ArrayList<>();
        byGroup(members.keySet()).forEach((group, requests) -> {
            Set<Long> involved = new HashSet<>(checkLead(group, reported, replaceable));
            involved.addAll(checkShards(group, reported, replaceable));
            requests.keySet().retainAll(involved);
            Map<Long, RunningWork> running = new TreeMap<>();
            requests.forEach((incarnation, request) -> running.put(
                    incarnation, Objects.requireNonNull(members.get(request)).work()));
            running.values().removeIf(RunningWork.UNKNOWN::equals);
            if (!running.isEmpty()) {
                checkIdleWork(group, running, replaceable);
            }
            relevant.addAll(requests.values());
        });
        return relevant;
    }

    /** Reacts to a stalled leader or a disconnected next in line, and returns the incarnations of both. */
    private List<Long> checkLead(GroupKey group, Map<Long, Availability> reported, LongConsumer replaceable) {
        long leader =
                log.read(state -> state.leader(group).map(Member::incarnation).orElse(0L));
        long next = log.read(state -> state.nextInLine(group));
        boolean isStalled = reported.get(leader) == Availability.WAITS_FOR_LEAD;
        if (isStalled || reported.containsKey(next)) {
            promoteAvailableStandby(group, found -> {
                if (found && isStalled) {
                    replaceable.accept(leader);
                }
            });
        }
        return List.of(leader, next);
    }

    /**
     * Reports stalled owners as replaceable if an available member has room. Returns the incarnations of all members
     * that own or accept shards.
     */
    private List<Long> checkShards(GroupKey group, Map<Long, Availability> reported, LongConsumer replaceable) {
        List<ShardSummary.Taker> takers = log.read(
                        state -> state.shardSummary(group).orElse(ShardSummary.NONE))
                .takers();
        List<Long> stalled = takers.stream()
                .filter(taker -> taker.held() > 0)
                .map(taker -> taker.member().incarnation())
                .filter(owner ->
                        reported.getOrDefault(owner, Availability.AVAILABLE).isStalled())
                .toList();
        if (!stalled.isEmpty()) {
            List<Member> withRoom = takers.stream()
                    .filter(taker -> taker.held() < taker.capacity())
                    .map(ShardSummary.Taker::member)
                    .toList();
            findAvailable(
                    group, withRoom, transferee -> transferee.ifPresent(_ -> stalled.forEach(replaceable::accept)));
        }
        return takers.stream().map(taker -> taker.member().incarnation()).toList();
    }

    /**
     * Reports members that run only some of their work as replaceable, as far as the others can take all of it. Other
     * monitors decide about other members, so all give the room to unavailable owners in the order of their joins.
     */
    private void checkIdleWork(GroupKey group, Map<Long, RunningWork> running, LongConsumer replaceable) {
        ShardMap map = log.read(state -> state.shards(group).orElse(ShardMap.NONE));
        ShardSummary shards = map.summary();
        long leader =
                log.read(state -> state.leader(group).map(Member::incarnation).orElse(0L));
        Map<Long, Integer> heldByIncarnation = new TreeMap<>();
        running.keySet().forEach(incarnation -> heldByIncarnation.put(incarnation, 0));
        long room = 0;
        List<Member> withRoom = new ArrayList<>();
        for (ShardSummary.Taker taker : shards.takers()) {
            if (running.containsKey(taker.member().incarnation()) || prober.isReported(taker.member())) {
                heldByIncarnation.put(taker.member().incarnation(), taker.held());
            } else if (taker.held() < taker.capacity()) {
                room += taker.capacity() - taker.held();
                withRoom.add(taker.member());
            }
        }
        Map<Long, Integer> recalledForBalance = map.recalledForBalance();
        OwnerConnectivityCheck connectivity = new OwnerConnectivityCheck(group, shards, prober);
        List<Runnable> replacements = new ArrayList<>();
        for (Map.Entry<Long, Integer> member : heldByIncarnation.entrySet()) {
            RunningWork work = running.get(member.getKey());
            int held = member.getValue();
            if (work == null) {
                room -= held <= room ? held : 0;
                continue;
            }
            boolean holdsLead = member.getKey() == leader && work.lead() != RunningWork.Lead.UNUSED;
            // during a change of the count, one shard that is not released keeps all others idle
            int idleShards = held - (shards.nextCount() == shards.count() ? work.shards() : 0);
            boolean leavesLeadIdle = holdsLead && work.lead() == RunningWork.Lead.AWAITED;
            if ((idleShards <= 0 && !leavesLeadIdle) || room < held) {
                continue;
            }
            room -= held;
            Runnable replace = () -> replaceable.accept(member.getKey());
            Runnable replacement = leavesLeadIdle || idleShards > recalledForBalance.getOrDefault(member.getKey(), 0)
                    ? replace
                    : connectivity.guard(replace);
            if (holdsLead) {
                List<Member> transferees =
                        held > 0 ? withRoom : log.read(state -> state.standbys(group, Command.MoveLead.MAX_PASSED));
                promoteAvailableStandby(group, found -> {
                    if (found) {
                        ifAnyIsResponsive(group, transferees, replacement);
                    }
                });
            } else {
                replacements.add(replacement);
            }
        }
        if (!replacements.isEmpty()) {
            ifAnyIsResponsive(group, withRoom, () -> replacements.forEach(Runnable::run));
        }
    }

    private void ifAnyIsResponsive(GroupKey group, List<Member> members, Runnable action) {
        find(group, members, Availability.RESPONSIVE::equals, found -> found.ifPresent(_ -> action.run()));
    }

    private void findAvailable(GroupKey group, List<Member> members, Consumer<Optional<Member>> found) {
        find(group, members, Availability::isAvailable, found);
    }

    /** Probes the members, and calls back once: with the first in the list that gives a wanted answer, or with none. */
    private void find(
            GroupKey group, List<Member> members, Predicate<Availability> isWanted, Consumer<Optional<Member>> found) {
        List<Member> candidates = new ArrayList<>(members);
        candidates.removeIf(member -> member.revocation() != null || prober.isReported(member));
        if (candidates.isEmpty()) {
            found.accept(Optional.empty());
            return;
        }
        if (candidates.size() > MAX_PROBES) {
            List<Member> rest = candidates.subList(MAX_PROBES / 2, candidates.size());
            Collections.rotate(rest, (int) (-searches++ * MAX_PROBES / 2 % rest.size()));
            candidates.subList(MAX_PROBES, candidates.size()).clear();
        }
        List<Member> left = new ArrayList<>(candidates);
        List<Member> available = new ArrayList<>();
        candidates.forEach(member -> prober.check(group, member, answer -> {
            if (left.isEmpty()) {
                return;
            }
            if (isWanted.test(answer)) {
                available.add(member);
            } else {
                left.remove(member);
            }
            Optional<Member> best = left.stream().findFirst();
            if (best.map(available::contains).orElse(true)) {
                left.clear();
                found.accept(best);
            }
        }));
    }

    /**
     * Returns the commands that put the members which this change has passed over at the end of the line. Their agents
     * ask for that too, but may not while Kubernetes' API server is down. An agent without seats may not expect a token
     * that it has not asked for.
     */
    public static List<Command> newTokenCommands(ViewChange change) {
        return change.amended().stream()
                .filter(member -> member.spec().supportsSeats()
                        && change.details().amendments().get(member.incarnation()) == MemberChangeType.PASSED_OVER)
                .map(member -> amend(change.group(), member, new Command.Amendment.Leads(true)))
                .toList();
    }

    private static Map<GroupKey, Map<Long, PeerMessage.ProbeRequest>> byGroup(
            Collection<PeerMessage.ProbeRequest> members) {
        Map<GroupKey, Map<Long, PeerMessage.ProbeRequest>> groups = new TreeMap<>();
        members.forEach(member ->
                groups.computeIfAbsent(member.group(), _ -> new TreeMap<>()).put(member.incarnation(), member));
        return groups;
    }
}
