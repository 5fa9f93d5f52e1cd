package io.groupmembership.membership.availability;

import static io.groupmembership.protocol.api.GroupProblems.GroupProblem.CRITICAL;
import static io.groupmembership.protocol.api.GroupProblems.GroupProblem.INFO;
import static io.groupmembership.protocol.api.GroupProblems.GroupProblem.LEAD;
import static io.groupmembership.protocol.api.GroupProblems.GroupProblem.SHARDS;
import static io.groupmembership.protocol.api.GroupProblems.GroupProblem.WARNING;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.availability.UnavailableMembers.Report;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the work of a group is being done, and if not, why. Every group has a leader, but many don't use it.
 * So a problem with the lead is critical only if the group shows that it uses its leader.
 *
 * <p>The state does not record when a problem began, so each problem reports its latest possible start.
 *
 * @param reports the silent and the disconnected members, by incarnation
 * @param formatTime turns seconds since 1970 into a time of the API
 */
public record GroupDiagnosis(
        MembershipState state,
        GroupKey group,
        Map<Long, Report> reports,
        long nowNanos,
        long nowMillis,
        LongFunction<String> formatTime) {

    /** The metadata key under which a member reports the last token with which its work as the leader failed. */
    public static final String FAILED_TOKEN = "groupmembership.io/failed-token";

    /** How long such a failure is reported after its term has ended. */
    private static final long FAILURE_SHOWN_MILLIS = 300_000;

    /**
     * The cause of a problem.
     *
     * @param stops whether it stops the work
     */
    private record Cause(String reason, String detail, boolean stops, long sinceMillis) {}

    /** Returns the group's problems: first that of the leader, then that of the shards. */
    public List<GroupProblem> problems() {
        Optional<ShardSummary> shards = state.shardSummary(group).filter(ShardSummary::hasShards);
        Optional<GroupProblem> lead = state.leader(group)
                .map(leader -> leaderProblem(leader, shards.isPresent()))
                .orElseGet(() -> noLeaderProblem(shards.isPresent()))
                .or(this::failedWorkProblem);
        return Stream.concat(lead.stream(), shards.flatMap(this::shardProblem).stream())
                .toList();
    }

    private Optional<GroupProblem> leaderProblem(Member leader, boolean hasShards) {
        Optional<Cause> noCommand = blockedStandby(leader).map(this::noCommandCause);
        return Optional.of(leader)
                .filter(Member::hasLease)
                .flatMap(_ -> memberCause(leader)
                        .filter(cause -> cause.stops || noCommand.isEmpty())
                        .or(() -> eligibilityCause(leader)))
                .or(() -> noCommand)
                .map(cause -> problem(
                        LEAD,
                        cause.stops && (noCommand.isPresent() || usesLead(leader, hasShards)) ? CRITICAL : WARNING,
                        "Leader" + cause.reason,
                        "the leader " + leader.memberId() + " " + cause.detail,
                        leader.incarnation(),
                        Math.max(cause.sinceMillis, termBeganMillis())));
    }

    /** Finds the first member in line that could run its command, if the leader has no such command. */
    private Optional<Member> blockedStandby(Member leader) {
        if (leader.spec().hasLeaderCommand() || !state.hasLeaderCommands(group)) {
            return Optional.empty();
        }
        return members()
                .filter(one -> one.spec().hasLeaderCommand() && one.leadOrder() > leader.leadOrder())
                .filter(one -> memberCause(one).isEmpty())
                .min(Comparator.comparingLong(Member::leadOrder));
    }

    /** Names the remedy. The nodes don't move the lead themselves, because the leader's application may be using it. */
    private Cause noCommandCause(Member standby) {
        String detail = "has no while-leader command, so the command of " + standby.memberId()
                + " does not run. Put the two workloads into separate groups. Until then, move the lead: gm lead "
                + group.name() + " " + standby.memberId() + " --namespace " + group.namespace();
        return new Cause("HasNoCommand", detail, true, changedAtMillis());
    }

    /**
     * Reports a recent failure of a leader's work. This is only a warning, because the member may do other work, and
     * the lead may have moved on.
     */
    private Optional<GroupProblem> failedWorkProblem() {
        return state.terms(group).reversed().stream()
                .takeWhile(term -> term.end() == null || nowMillis - term.end().atMillis() < FAILURE_SHOWN_MILLIS)
                .filter(term -> state.member(group, term.memberId())
                        .flatMap(member -> member.spec().metadata(FAILED_TOKEN))
                        .equals(Optional.of(Long.toString(term.token()))))
                .findFirst()
                .map(term -> problem(
                        LEAD,
                        WARNING,
                        "LeaderWorkFailed",
                        "the leader's work has failed in the application of " + term.memberId() + ", with token "
                                + term.token(),
                        term.incarnation(),
                        term.end() == null ? changedAtMillis() : term.end().atMillis()));
    }

    private long termBeganMillis() {
        List<LeaderTerm> terms = state.terms(group);
        return terms.isEmpty() ? 0 : terms.getLast().sinceMillis();
    }

    private Optional<GroupProblem> noLeaderProblem(boolean hasShards) {
        List<Member> agents = members().filter(Member::hasLease).toList();
        if (agents.isEmpty()) {
            return Optional.empty();
        }
        String severity = agents.stream().anyMatch(one -> usesLead(one, hasShards)) ? CRITICAL : WARNING;
        // the nodes can't tell a failed standby check from the pause after a failed run
        String detail = agents.stream()
                .filter(Member::isUnfit)
                .findFirst()
                .map(one -> "no member may lead, because no standby is fit, or those that are fit have given up the"
                        + " lead: the log of " + one.memberId() + " says why")
                .orElse("no member may lead: each is drained, is not ready, has no lease, or has given up the lead");
        return Optional.of(problem(LEAD, severity, "NoCandidate", detail, null, changedAtMillis()));
    }

    private boolean usesLead(Member member, boolean hasShards) {
        GroupPolicy policy = state.policy(group);
        Report report = reports.get(member.incarnation());
        return member.spec().hasLeaderCommand()
                || member.priority() != 0
                || policy.preempts()
                || (policy.outlasts() && !hasShards)
                || (report != null && report.availability() == Availability.WAITS_FOR_LEAD);
    }

    private Optional<Cause> memberCause(Member member) {
        Report report = reports.get(member.incarnation());
        Member.Revocation revoked = member.revocation();
        if (report == null && revoked == null) {
            return Optional.empty();
        }
        long since = report == null ? nowMillis : sinceMillis(report);
        String waits = ", and nobody takes over until its lease of " + Math.ceilDiv(member.longestLeaseMillis(), 1_000)
                + " s has expired";
        if (revoked != null && revoked.successor().isPresent()) {
            return Optional.of(new Cause("Replaced", "is being replaced by a new agent" + waits, true, since));
        }
        if (revoked != null && (report == null || revoked.reason() != LeaveReason.CRASHED)) {
            return Optional.of(new Cause("Revoked", "is being removed" + waits, true, since));
        }
        return Optional.ofNullable(report).map(one -> switch (one.availability()) {
            case WAITS_FOR_LEAD, WAITS_FOR_SHARDS ->
                new Cause("Stalled", "does not do that work, because its agent can't use the nodes' API", true, since);
            case DISCONNECTED ->
                new Cause("Disconnected", "can't use the nodes' API, so it can't take or hand over work", false, since);
            case SILENT, AVAILABLE, RESPONSIVE, CONNECTING, STOPPING ->
                new Cause("Silent", "does not answer heartbeats" + waits, true, since);
        });
    }

    private Optional<Cause> eligibilityCause(Member leader) {
        if (leader.eligibility().yields() || leader.eligibility().drained()) {
            String transferee = members()
                    .filter(one -> one.leadOrder() > leader.leadOrder())
                    .min(Comparator.comparingLong(Member::leadOrder))
                    .map(one -> one.memberId() + " is next")
                    .orElse("no other member may lead");
            return Optional.of(
                    new Cause("HandingOver", "was asked to stop, and " + transferee, false, changedAtMillis()));
        }
        return leader.eligibility().unready()
                ? Optional.of(new Cause("NotReady", "is not ready", true, changedAtMillis()))
                : Optional.empty();
    }

    private Optional<GroupProblem> shardProblem(ShardSummary shards) {
        Stream<GroupProblem> ofOwners = shards.takers().stream()
                .filter(taker -> taker.held() > 0)
                .flatMap(owner -> memberCause(owner.member()).stream()
                        .map(cause -> problem(
                                SHARDS,
                                cause.stops ? CRITICAL : WARNING,
                                "Owner" + cause.reason,
                                owner.member().memberId() + ", the owner of " + share(owner.held(), shards) + ", "
                                        + cause.detail,
                                owner.member().incarnation(),
                                cause.sinceMillis)));
        return Stream.of(ofOwners, shardTableProblem(shards).stream(), rebalancingProblem(shards).stream())
                .flatMap(some -> some)
                .min(Comparator.comparing(one -> !one.severity().equals(CRITICAL)));
    }

    /** Reports the shards that were recalled for balance from disconnected owners, which can't release them. */
    private Optional<GroupProblem> rebalancingProblem(ShardSummary shards) {
        if (shards.recalled() == 0 || reports.isEmpty()) {
            return Optional.empty();
        }
        Map<Long, Integer> recalled = state.shards(group).orElse(ShardMap.NONE).recalledForBalance();
        List<Report> owners = recalled.keySet().stream()
                .sorted()
                .flatMap(owner -> Stream.ofNullable(reports.get(owner)))
                .filter(report -> report.availability().isDisconnected())
                .toList();
        if (owners.isEmpty()) {
            return Optional.empty();
        }
        int blocked = owners.stream()
                .mapToInt(owner -> recalled.getOrDefault(owner.member().incarnation(), 0))
                .sum();
        Report first = owners.getFirst();
        String detail = "a move of " + share(blocked, shards) + " is blocked, because "
                + (owners.size() == 1 ? "the owner " : owners.size() + " owners, such as ")
                + first.member().memberId() + (owners.size() == 1 ? "" : ",")
                + " can't use the nodes' API. Rebalancing is paused. If most owners are disconnected, none is removed"
                + " for this: repair their connections";
        return Optional.of(problem(
                SHARDS, CRITICAL, "RebalancingBlocked", detail, first.member().incarnation(), sinceMillis(first)));
    }

    private long sinceMillis(Report report) {
        return nowMillis - (nowNanos - report.sinceNanos()) / 1_000_000;
    }

    private Optional<GroupProblem> shardTableProblem(ShardSummary shards) {
        int free = shards.count() - shards.owned();
        if (free == 0 && shards.recalled() == 0) {
            return Optional.empty();
        }
        ShardTable.ShardProblem known = shards.describe(nowMillis, null).problem();
        String explanation = known == null ? "" : ": " + known.detail();
        long since = shards.movedAtMillis() == 0 ? nowMillis : shards.movedAtMillis();
        return Optional.of(
                free > 0
                        ? problem(
                                SHARDS,
                                CRITICAL,
                                "ShardsUnowned",
                                "nobody owns " + share(free, shards) + explanation,
                                null,
                                since)
                        : problem(
                                SHARDS,
                                known == null ? INFO : WARNING,
                                "ShardsMoving",
                                "a move of " + share(shards.recalled(), shards) + " is pending" + explanation,
                                null,
                                since));
    }

    private static String share(int some, ShardSummary shards) {
        return some + " of " + shards.count() + " shards";
    }

    private Stream<Member> members() {
        return state.view(group).stream().flatMap(view -> view.members().stream());
    }

    private long changedAtMillis() {
        return state.changedAtMillis(group).orElse(nowMillis);
    }

    private GroupProblem problem(
            String work, String severity, String reason, String detail, @Nullable Long incarnation, long sinceMillis) {
        String since = formatTime.apply(Math.min(sinceMillis, nowMillis) / 1_000);
        return new GroupProblem(group.namespace(), group.name(), work, severity, reason, detail, incarnation, since);
    }
}
