package io.groupmembership.membership.state;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.kv.KeyChange;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The replicated state: groups and their views, nodes, policies, removals, key-value entries, and the results that make
 * retries harmless.
 *
 * <p>Only {@link #apply} changes it, one log entry after the other. The effect of an entry depends only on the state
 * and the entry, so all nodes that have applied the same entries have the same state: agreement on the log is uniform
 * agreement on views. View numbers grow by one with each command that changes a group, and incarnations with each join;
 * neither is ever reused.
 *
 * <p>Not thread-safe: its owner runs readers between two entries. The objects that readers get are immutable.
 */
public final class MembershipState {

    private final UUID clusterId;
    private final Tables tables;
    private final MemberRules members;
    private final NodeRules nodes;
    private final KeyRules keys;
    private final ShardRules shards;
    private final LeadRules leads;
    private final RecoveryRule recovery;
    private final BatchResultCache batchResults = new BatchResultCache();
    private final RequestResultCache requestResults = new RequestResultCache();
    private long appliedIndex;
    private FormatLevel level = FormatLevel.LEVEL_1;

    /** Creates the initial state of a cluster. */
    public MembershipState(UUID clusterId) {
        this(clusterId, Rules.DEFAULT);
    }

    MembershipState(UUID clusterId, Rules rules) {
        this(clusterId, 0, 0, 0, -1, new NodeTable(), new ChangeHistory(-1), new KvStore(0), rules);
    }

    /** The factories of a state's rules. The simulator replaces them with broken ones. */
    record Rules(
            Function<Tables, MemberRules> members,
            Function<Tables, NodeRules> nodes,
            Function<Tables, KeyRules> keys,
            Function<Tables, ShardRules> shards,
            Function<Tables, LeadRules> lead) {
        static final Rules DEFAULT = new Rules(MemberRules::new, NodeRules::new);

        Rules(Function<Tables, MemberRules> members, Function<Tables, NodeRules> nodes) {
            this(members, nodes, KeyRules::new, ShardRules::new, LeadRules::new);
        }
    }

    MembershipState(
            UUID clusterId,
            long recoveryEpoch,
            long joinCounter,
            long viewFloor,
            long appliedIndex,
            NodeTable nodeTable,
            ChangeHistory history,
            KvStore store,
            Rules rules) {
        this.clusterId = clusterId;
        this.appliedIndex = appliedIndex;
        this.tables = new Tables(
                new EpochSequence(recoveryEpoch, joinCounter),
                new GroupTable(viewFloor, store.namespaces()),
                nodeTable,
                history,
                new RemovalRecords(),
                store,
                new KeptMemberTable(store),
                new KeyHistory(),
                store.namespaces());
        tables.keyHistory().forgetUpTo(position());
        this.members = rules.members().apply(tables);
        this.nodes = rules.nodes().apply(tables);
        this.keys = rules.keys().apply(tables);
        this.shards = rules.shards().apply(tables);
        this.leads = rules.lead().apply(tables);
        this.recovery = new RecoveryRule(tables, batchResults, requestResults);
    }

    /**
     * Applies one log entry.
     *
     * @param logIndex larger than that of the previous entry
     * @return one result for each request of the batch, in order
     */
    public List<Result> apply(LogEntry entry, long logIndex, EventSink events) {
        appliedIndex = logIndex;
        Batch batch = entry.batch();
        if (batch.requests().isEmpty()) {
            return List.of();
        }
        Optional<List<Result>> earlier = batchResults.find(batch);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        ApplyContext context = new ApplyContext(entry, logIndex, events);
        List<Result> results = new ArrayList<>(batch.requests().size());
        for (CommandRequest request : batch.requests()) {
            results.add(applyOnce(request, context));
        }
        results = List.copyOf(results);
        batchResults.put(batch, results);
        return results;
    }

    private Result applyOnce(CommandRequest request, ApplyContext context) {
        if (request.idempotencyKey().isEmpty()) {
            return apply(request.command(), context);
        }
        CommandRequest.IdempotencyKey key = request.idempotencyKey().get();
        Optional<Result> earlier = requestResults.find(key);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        Result result = apply(request.command(), context);
        if (!isPending(result)) {
            requestResults.put(key, result);
        }
        return result;
    }

    /**
     * Returns whether a joiner has to wait, or a namespace is at its limit. This result is not kept: the caller asks
     * again, perhaps with the same key, and must get the latest answer.
     */
    private static boolean isPending(Result result) {
        if (result instanceof Result.Joins(List<Result> joins) && joins.size() == 1) {
            return joins.getFirst() instanceof Result.Revoked || isAtLimit(joins.getFirst());
        }
        return isAtLimit(result);
    }

    private static boolean isAtLimit(Result result) {
        return result instanceof Result.Refused refused
                && refused.reason().limit().isPresent();
    }

    private Result apply(Command command, ApplyContext context) {
        TermTable terms = tables.groups().terms();
        boolean wasEnabled = terms.isEnabled();
        boolean preferredLeases = tables.groups().prefersLeases();
        raiseLevel(FormatLevel.of(command));
        if (terms.isEnabled() && !wasEnabled) {
            tables.groups()
                    .all()
                    .forEach(group -> terms.begin(group, context.entry().leaderMillis()));
        }
        if (tables.groups().prefersLeases() && !preferredLeases) {
            tables.groups().all().forEach(group -> {
                ViewBuilder next = new ViewBuilder(tables, group, context);
                next.requireLeaseIfAnyHasOne(group.members().inOrder());
                next.install();
            });
        }
        return switch (command) {
            case Command.Join join -> members.join(join, context);
            case Command.Leave leave -> members.leave(leave, context);
            case Command.Withdraw withdraw -> members.withdraw(withdraw, context);
            case Command.Remove remove -> members.remove(remove, context);
            case Command.RevokeSuspected revoke -> members.revokeSuspected(revoke, context);
            case Command.PutPolicy put -> new PolicyRule(tables).put(put, context);
            case Command.KvWrite write -> keys.write(write, context);
            case Command.IfLeader write -> keys.writeIfLeader(write, context);
            case Command.IfOwner write -> keys.writeIfOwner(write, context);
            case Command.PutShards put -> shards.put(put, context);
            case Command.MoveShards move -> shards.move(move, context);
            case Command.ReportShards report -> shards.report(report, context);
            case Command.NodeUp up -> nodes.nodeUp(up, context);
            case Command.NodeDown down -> nodes.nodeDown(down, context);
            case Command.Tick tick -> nodes.tick(tick, context);
            case Command.Assign assign -> nodes.assign(assign, context);
            case Command.MoveSeats move -> nodes.moveSeats(move, context);
            case Command.Revoke revoke -> members.revoke(revoke, context);
            case Command.Recover recover -> recovery.recover(recover, context);
            case Command.Amend amend -> members.amend(amend, context);
            case Command.MoveLead move -> leads.move(move, context);
            case Command.Rejoin rejoin -> members.rejoin(rejoin, context);
            case Command.DeleteGroup delete -> members.deleteGroup(delete, context);
            case Command.RaiseLevel _ -> new Result.Done();
            case Command.PutLimits put -> tables.namespaces().limits().put(put);
            case Command.DeleteNamespace delete -> new NamespaceDeletion(tables, members, keys).delete(delete, context);
        };
    }

    // ---- reading

    /**
     * Returns the result that a request would get now, if it is a retry under its key, or if {@link DryRun} finds that
     * it would change nothing. Empty for all other requests.
     */
    public Optional<Result> resultIfUnchanged(CommandRequest request) {
        return request.idempotencyKey()
                .flatMap(requestResults::find)
                .or(() -> new DryRun(tables).resultIfUnchanged(request.command()));
    }

    public UUID clusterId() {
        return clusterId;
    }

    /** Returns the number of forced recoveries of the cluster. */
    public long recoveryEpoch() {
        return tables.sequence().recoveryEpoch();
    }

    /** Returns the latest incarnation, which is also the largest. */
    public long lastIncarnation() {
        return tables.sequence().lastIncarnation();
    }

    /** Returns the index of the last entry that was applied, -1 before the first. */
    public long appliedIndex() {
        return appliedIndex;
    }

    public int memberCount() {
        return tables.groups().memberCount();
    }

    /** Returns whether any member has three seats. */
    public boolean hasSeats() {
        return !tables.groups().seatLoad().isEmpty();
    }

    public int groupCount() {
        return tables.groups().size();
    }

    /** Returns the number of keys with a value, without the entries that the nodes keep for themselves. */
    public int keyCount() {
        return tables.store().clientKeyCount();
    }

    /** Returns the current view; empty if the group does not exist. */
    public Optional<GroupView> view(GroupKey key) {
        return tables.groups()
                .find(key)
                .map(group -> new GroupView(
                        key,
                        group.view(),
                        Collections.unmodifiableList(
                                Arrays.asList(group.members().toArray())),
                        group.policy(),
                        group.changedAtMillis()));
    }

    /**
     * Returns when a group last changed, by the clock of the Raft leader at that time; empty if the group does not
     * exist.
     */
    public OptionalLong changedAtMillis(GroupKey key) {
        return tables.groups()
                .find(key)
                .map(group -> OptionalLong.of(group.changedAtMillis()))
                .orElse(OptionalLong.empty());
    }

    /**
     * Returns the number of the current view. A group that does not exist counts as empty, with a number that is below
     * all its future views, and not below any that it had before it was deleted or dropped.
     */
    public long viewNumber(GroupKey key) {
        return tables.groups().find(key).map(GroupState::view).orElseGet(this::viewFloor);
    }

    public GroupPolicy policy(GroupKey key) {
        return tables.groups().find(key).map(GroupState::policy).orElse(GroupPolicy.DEFAULT);
    }

    /** Returns the owners of a group's shards; empty unless it has shards, or a member asks for some. */
    public Optional<ShardMap> shards(GroupKey key) {
        return tables.groups()
                .find(key)
                .flatMap(group -> Optional.ofNullable(group.shards()).map(all -> all.map(group)));
    }

    /** Returns only the counts of {@link #shards}, which avoids copying the table. */
    public Optional<ShardSummary> shardSummary(GroupKey key) {
        return tables.groups()
                .find(key)
                .flatMap(group -> Optional.ofNullable(group.shards()).map(all -> all.summary(group)));
    }

    /** Returns the groups for which {@link #shards} has a value. */
    public List<GroupKey> shardedGroups() {
        return tables.groups().all().stream()
                .filter(group -> group.shards() != null)
                .map(GroupState::key)
                .toList();
    }

    /** Returns the shards of a member; empty if the group has no such member. */
    public Optional<ShardList> shardsOf(GroupKey key, String memberId, long incarnation) {
        return member(key, memberId)
                .filter(member -> member.incarnation() == incarnation)
                .flatMap(_ -> tables.groups().find(key))
                .map(group -> Objects.requireNonNullElseGet(group.shards(), ShardState::new)
                        .listOf(incarnation, position()));
    }

    /** Returns what the agent with this instance needs to know about its member. */
    public OwnState ownState(GroupKey key, String memberId, long incarnation, UUID instance) {
        Optional<Member> listed = member(key, memberId);
        Optional<Member> own = listed.filter(member ->
                member.incarnation() == incarnation && member.spec().instance().equals(Optional.of(instance)));
        if (own.isPresent()) {
            LeadEligibility lead = own.get().eligibility();
            boolean outlasts = policy(key).outlasts();
            boolean leads =
                    leader(key).filter(one -> one.incarnation() == incarnation).isPresent();
            ShardList shards = shardsOf(key, memberId, incarnation).orElseThrow();
            return new OwnState(
                    viewNumber(key),
                    incarnation,
                    null,
                    leads,
                    lead.drained(),
                    !lead.unready(),
                    lead.order(),
                    lead.yields(),
                    own.get().spec().metadata(PodRun.METADATA).isPresent(),
                    outlasts,
                    outlasts && own.get().revocation() != null,
                    null,
                    shards,
                    !leads && shards.capacity() == 0 && shards.recalled().isEmpty() && nextInLine(key) != incarnation,
                    own.get().isTerminating());
        }
        long successor = listed.map(Member::incarnation)
                .filter(other -> other > incarnation)
                .orElse(0L);
        return tables.removals()
                .find(key, memberId, Optional.of(instance))
                .filter(removal -> removal.incarnation() == incarnation)
                .map(removal -> OwnState.absent(
                        removal.view(),
                        successor,
                        removal.reason().word(),
                        lastVersion(removal)
                                .map(last -> last.eligibility().drained())
                                .orElse(null)))
                .orElseGet(() -> OwnState.absent(viewNumber(key), successor, null, null));
    }

    /** Returns the {@link OwnState#fingerprint} for the pings of this incarnation. */
    public long fingerprint(GroupKey key, Member member) {
        return member.spec()
                .instance()
                .filter(_ -> member.hasLease())
                .map(instance -> ownState(key, member.memberId(), member.incarnation(), instance)
                        .fingerprint())
                .orElse(OwnState.NEEDS_STREAM);
    }

    /**
     * Returns the fingerprints that may have changed with {@link EventSink#onOwnStateChanged}, by incarnation. They
     * include that of the next in line, which may have moved up without a change of its own.
     *
     * @param slot the slot of the node whose members are wanted
     */
    public Map<Long, Long> fingerprintsAfter(GroupKey key, Set<Long> changed, int slot) {
        Map<Long, Long> fingerprints = new TreeMap<>();
        Stream.concat(changed.stream(), Stream.of(nextInLine(key)))
                .flatMap(incarnation -> memberByIncarnation(key, incarnation).stream())
                .filter(member -> member.seatsAt(slot) > 0)
                .forEach(member -> fingerprints.put(member.incarnation(), fingerprint(key, member)));
        return fingerprints;
    }

    /**
     * Returns the metadata with which this instance's agent should join again: that of its member, or the last one if the
     * member has left and the history still has it. Empty for a pod, whose metadata can't be changed.
     */
    public Optional<Map<String, String>> metadataForRejoin(GroupKey key, String memberId, UUID instance) {
        return member(key, memberId)
                .filter(member -> member.spec().instance().equals(Optional.of(instance)))
                .or(() -> tables.removals()
                        .find(key, memberId, Optional.of(instance))
                        .flatMap(this::lastVersion))
                .map(member -> member.spec().metadata())
                .filter(metadata -> !metadata.containsKey(PodRun.POD_UID));
    }

    private Optional<Member> lastVersion(RemovalRecord removal) {
        return tables.history().find(removal.group(), removal.view()).stream()
                .flatMap(change -> change.left().stream())
                .map(ViewChange.Left::member)
                .filter(member -> member.incarnation() == removal.incarnation())
                .findFirst();
    }

    /** Returns up to {@code max} of the member ids that join this group drained. */
    public List<String> keptDrains(GroupKey key, int max) {
        return tables.drains().of(key, max);
    }

    /** Returns the longest lease that any group grants its members now. */
    public long longestLeaseMillis() {
        return tables.groups().longestLeaseMillis();
    }

    /**
     * Returns the longest lease that a member may hold, which may be from a policy that was shortened since, or from
     * the cluster before a restore. Takes time proportional to the number of members.
     */
    public long longestHeldLeaseMillis() {
        long longest = Math.max(longestLeaseMillis(), RestoreLeaseWait.recordedMillis(this));
        for (GroupState group : tables.groups().all()) {
            for (Member member : group.members().inOrder()) {
                if (member.hasLease()) {
                    longest = Math.max(longest, member.longestLeaseMillis());
                }
            }
        }
        return longest;
    }

    boolean hasMemberWithLease() {
        for (GroupState group : tables.groups().all()) {
            for (Member member : group.members().inOrder()) {
                if (member.hasLease()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns all groups, by namespace and name. */
    public List<GroupView.Summary> groups() {
        return tables.groups().all().stream().map(GroupState::summary).toList();
    }

    /** Returns the changes that lead from a view to the current one; empty if the watcher must start over. */
    public Optional<List<ViewChange>> changesSince(GroupKey key, long view) {
        GroupState group = tables.groups().get(key);
        return group == null ? Optional.empty() : tables.history().since(key, view, group.view());
    }

    /**
     * Returns the position of the newest possible change of all groups, in the terms of {@link ViewChange#position}.
     */
    public long position() {
        return tables.sequence().of(appliedIndex);
    }

    /** Returns the changes of all groups after a position; empty if the watcher must start over. */
    public Optional<List<ViewChange>> changesSincePosition(long position) {
        return tables.history().sincePosition(position, position());
    }

    /** Returns the newest changes of all groups, in log order. */
    public List<ViewChange> latestChanges(int max) {
        return tables.history().latest(max);
    }

    public Optional<RemovalRecord> removal(GroupKey key, String memberId) {
        return tables.removals().find(key, memberId);
    }

    /**
     * Returns the latest removal of each instance of an agent, and of each member without an agent; newest first.
     *
     * @param group empty for all groups
     * @param sinceMillis the earliest time of removal, by the clock of the Raft leader
     */
    public List<RemovalRecord> removals(Optional<GroupKey> group, long sinceMillis) {
        return tables.removals().all().stream()
                .filter(removal -> removal.removedAtMillis() >= sinceMillis
                        && group.filter(only -> !only.equals(removal.group())).isEmpty())
                .sorted(Comparator.comparingLong(RemovalRecord::removedAtMillis)
                        .thenComparingLong(RemovalRecord::incarnation)
                        .reversed())
                .toList();
    }

    /** Returns the terms of a group's leaders, oldest first. There are none below format level 8. */
    public List<LeaderTerm> terms(GroupKey key) {
        return tables.groups().terms().of(key);
    }

    public Optional<KvEntry> kv(String key) {
        return tables.store().get(key);
    }

    /**
     * Returns entries of the key-value store, in the order of their keys.
     *
     * @param after the last key to skip; empty for all keys with the prefix
     */
    public List<Map.Entry<String, KvEntry>> keys(String prefix, String after, int max) {
        return tables.store().list(prefix, after, max);
    }

    /** Returns the point after all changes of keys so far. */
    public KeyPosition keyPosition() {
        return KeyPosition.endOf(position());
    }

    /**
     * Returns the later changes of keys, in order; empty if a watcher must start over. Valid only until the next entry.
     */
    public Optional<Collection<KeyChange>> keyChangesAfter(KeyPosition seen) {
        return seen.isAfter(keyPosition())
                ? Optional.empty()
                : tables.keyHistory().after(seen);
    }

    public List<NodeRecord> nodes() {
        return tables.nodes().all();
    }

    public Optional<NodeRecord> node(String nodeId) {
        return tables.nodes().find(nodeId);
    }

    /** Returns the nodeId of the node in a slot, empty for {@code NodeTable.NO_NODE}. */
    public String nodeIdOf(int monitorSlot) {
        return tables.nodes().nodeId(monitorSlot);
    }

    /** Returns a number that grows whenever members get other monitors, which can make cached views out of date. */
    public long assignmentGeneration() {
        return tables.nodes().movedIndex();
    }

    /** Visits all members that the node in this slot monitors, by group and join order. */
    public void forEachMonitoredBy(int slot, BiConsumer<GroupView.Summary, Member> visitor) {
        for (GroupState group : tables.groups().all()) {
            GroupView.Summary summary = group.summary();
            group.members().forEach(member -> {
                if (member.seatsAt(slot) > 0) {
                    visitor.accept(summary, member);
                }
            });
        }
    }

    public void forEachMember(Consumer<Member> visitor) {
        tables.groups().all().forEach(group -> group.members().forEach(visitor));
    }

    /** Returns the level of the formats in this cluster's log, which proves that all its nodes know that level. */
    public FormatLevel level() {
        return level;
    }

    // ---- for the snapshot

    void raiseLevel(FormatLevel needed) {
        if (!level.includes(needed)) {
            level = needed;
        }
        if (needed.includes(FormatLevel.LEVEL_4)) {
            tables.kept().enableTracking();
        }
        if (needed.includes(FormatLevel.LEVEL_10)) {
            tables.groups().preferLeases();
        }
        // older nodes keep no reserve, and must arrive at the same state
        if (needed.includes(FormatLevel.LEVEL_8)) {
            tables.groups().seatLoad().keepReserve();
            tables.groups().terms().enable();
        }
    }

    Tables tables() {
        return tables;
    }

    /** Returns whether members are written with their {@code LeadEligibility}. */
    boolean writesEligibility() {
        return level.includes(FormatLevel.LEVEL_2);
    }

    long joinCounter() {
        return tables.sequence().joins();
    }

    long viewFloor() {
        return tables.groups().viewFloor();
    }

    Iterable<GroupState> groupStates() {
        return tables.groups().all();
    }

    void restore(GroupState group) {
        tables.groups().restore(group);
        group.members().forEach(member -> tables.nodes().addLoad(member.monitorSlot(), 1));
    }

    /** Returns the member that leads the group now. */
    public Optional<Member> leader(GroupKey key) {
        return tables.groups().find(key).flatMap(GroupState::leader);
    }

    /** Returns the first members that would lead after the current leader, in that order. */
    public List<Member> standbys(GroupKey key, int max) {
        return tables.groups().find(key).map(group -> group.standbys(max)).orElse(List.of());
    }

    /** Returns whether any member has a command that runs only while it leads, without visiting the members. */
    public boolean hasLeaderCommands(GroupKey key) {
        return tables.groups()
                .find(key)
                .filter(group -> group.members().hasLeaderCommands())
                .isPresent();
    }

    /** Returns the incarnation of the first standby, or 0. */
    public long nextInLine(GroupKey key) {
        return tables.groups().find(key).map(GroupState::nextInLine).orElse(0L);
    }

    /** Returns the member that has this memberId in the group now. */
    public Optional<Member> member(GroupKey key, String memberId) {
        GroupState group = tables.groups().get(key);
        return group == null ? Optional.empty() : group.members().find(memberId);
    }

    Optional<Member> memberByIncarnation(GroupKey key, long incarnation) {
        return tables.groups().find(key).flatMap(group -> group.members().byIncarnation(incarnation));
    }

    NodeTable nodeTable() {
        return tables.nodes();
    }

    ChangeHistory history() {
        return tables.history();
    }

    RemovalRecords removalRecords() {
        return tables.removals();
    }

    BatchResultCache batchResults() {
        return batchResults;
    }

    RequestResultCache requestResults() {
        return requestResults;
    }

    KvStore store() {
        return tables.store();
    }

    /** The context in which a command is applied. */
    record ApplyContext(LogEntry entry, long logIndex, EventSink events) {}

    /** The tables that the rules read and write. */
    record Tables(
            EpochSequence sequence,
            GroupTable groups,
            NodeTable nodes,
            ChangeHistory history,
            RemovalRecords removals,
            KvStore store,
            KeptMemberTable kept,
            KeyHistory keyHistory,
            NamespaceTable namespaces) {
        DrainTable drains() {
            return new DrainTable(store);
        }
    }
}
