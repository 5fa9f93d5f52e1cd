package io.groupmembership.operator.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.ClusterRef;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.GroupSpecs;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import io.groupmembership.operator.group.status.GroupStatusDecision.Claim;
import io.groupmembership.operator.group.status.GroupStatusDecision.Create;
import io.groupmembership.operator.group.status.GroupStatusDecision.Delete;
import io.groupmembership.operator.group.status.GroupStatusDecision.NotMirrored;
import io.groupmembership.operator.group.status.GroupStatusDecision.NotMirrored.Reason;
import io.groupmembership.operator.group.status.GroupStatusDecision.Nothing;
import io.groupmembership.operator.group.status.GroupStatusDecision.PatchStatus;
import io.groupmembership.operator.group.sync.PolicyState;
import io.groupmembership.operator.group.traffic.ServiceBoundCondition;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.protocol.api.MemberState;
import io.groupmembership.protocol.api.Policy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class GroupStatusDecisionTest {
    static final ClusterKey CLUSTER = new ClusterKey("platform", "gm");
    private static final ClusterKey OTHER = new ClusterKey("other", "gm");
    private static final GroupKey KEY = new GroupKey("shop", "orders");
    static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final GroupSummary TWO = new GroupSummary(7, 2, List.of("a", "b"));
    private static final GroupSummary EMPTIED = new GroupSummary(8, 0, List.of());
    private static final PolicyState IN_FORCE =
            new PolicyState.InForce(new Policy(5_000L, 3, 100_000, null, null, null, null));

    /** A group with two members in a namespace that is allowed, with no object. */
    private final Facts facts = new Facts();

    static final class Facts {
        Optional<GroupSummary> group = Optional.of(TWO);
        MemberPodSummary roster = MemberPodSummary.EMPTY;
        List<WorkloadProblem> problems = List.of();
        boolean awaited;
        Reachability reach = Reachability.CONNECTED;
        Optional<GroupObject> object = Optional.empty();
        NamespaceVerdict namespace = NamespaceVerdict.ALLOWED;
        PolicyState policy = IN_FORCE;
        Optional<ServiceBoundCondition> binding = Optional.empty();
        Optional<ServiceBoundCondition> leaderBinding = Optional.empty();
        List<ClusterKey> alsoIn = List.of();
        Instant createAt = NOW;
        Instant now = NOW;

        GroupStatusDecision decide() {
            return GroupStatusDecision.of(new GroupObservation(
                    CLUSTER,
                    KEY,
                    group,
                    group.flatMap(GroupSummary::leader).map(_ -> 17L),
                    roster,
                    problems,
                    awaited,
                    reach,
                    object,
                    namespace,
                    policy,
                    binding,
                    leaderBinding,
                    Optional.empty(),
                    Optional.empty(),
                    alsoIn,
                    createAt,
                    now));
        }

        GroupStatus patched() {
            return ((PatchStatus) decide()).status();
        }

        /** What is decided is done, and seen. */
        void settle() {
            Group group =
                    object(object.orElseThrow().spec(), object.orElseThrow().autoCreated());
            group.getMetadata().setGeneration(object.orElseThrow().generation());
            group.setStatus(patched());
            object = Optional.of(GroupObject.of(group));
        }
    }

    private static Group object(GroupSpec spec, boolean autoCreated) {
        Group group = new Group();
        group.setMetadata(new ObjectMetaBuilder()
                .withNamespace(KEY.namespace())
                .withName(KEY.name())
                .withUid("u-1")
                .withResourceVersion("100")
                .withGeneration(1L)
                .withCreationTimestamp("2026-11-22T09:00:00Z")
                .withAnnotations(autoCreated ? Map.of(ApiGroup.AUTO_CREATED_ANNOTATION, "true") : Map.of())
                .build());
        group.setSpec(spec);
        return group;
    }

    static Optional<GroupObject> of(ClusterKey cluster, boolean autoCreated) {
        GroupSpec spec = GroupSpec.EMPTY.withClusterRef(new ClusterRef(cluster.name(), cluster.namespace()));
        return Optional.of(GroupObject.of(object(spec, autoCreated)));
    }

    private static String reason(GroupStatus status, String type) {
        Condition condition = Conditions.find(status.conditions(), type).orElseThrow();
        return condition.getStatus() + " " + condition.getReason();
    }

    private static MemberPodSummary roster(
            List<CurrentGroup.MemberStatus> listed, Map<MemberState, Integer> states, int pods, int out) {
        Optional<String> fault = out > 0 ? Optional.of("Crashing") : Optional.empty();
        return new MemberPodSummary(listed, states, Optional.empty(), pods, out, List.of(), 0, fault, Optional.empty());
    }

    // ---- the state

    private String state() {
        GroupStatus status = facts.patched();
        return status.pods() + " " + status.state() + ": " + status.message();
    }

    @Test
    void theStateNamesWhatIsWrong() {
        facts.object = of(CLUSTER, false);
        facts.roster = roster(List.of(), Map.of(MemberState.LEADING, 1), 2, 0);
        assertThat(state()).isEqualTo("2/2 Healthy: members: 1 leading");
        facts.roster = roster(List.of(), Map.of(MemberState.DRAINED, 1), 3, 1);
        assertThat(state()).isEqualTo("2/3 Degraded: 1 pod is out; members: 1 drained");
        facts.group = Optional.of(new GroupSummary(7, 2, List.of("a", "b"), Optional.empty()));
        assertThat(state()).startsWith("2/3 NoLeader: no member may lead");
        facts.group = Optional.of(EMPTIED);
        facts.roster = roster(List.of(), Map.of(), 3, 3);
        assertThat(state()).isEqualTo("0/3 Down: the group has no members; 3 pods are out");
        facts.roster = MemberPodSummary.EMPTY;
        assertThat(state()).isEqualTo("0/0 Empty: the group has no members");
        facts.policy = new PolicyState.Refused(new Policy(100L, 2, 1, null, null, null, null), "too many heartbeats");
        assertThat(state()).isEqualTo("0/0 Refused: too many heartbeats");
    }

    @Test
    void aProblemOfTheLeaderDecidesTheStateAndKeepsItsTime() {
        facts.object = of(CLUSTER, false);
        facts.problems =
                List.of(new WorkloadProblem("LeaderPodGone", "the pod is gone", "Unavailable", Optional.empty()));
        assertThat(state()).contains("Unavailable: the pod is gone");
        assertThat(facts.patched().current()).extracting("reason", "since").containsExactly("LeaderPodGone", NOW);

        facts.settle();
        facts.now = NOW.plusSeconds(9);
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);

        facts.problems = List.of();
        assertThat(facts.patched().current()).extracting("reason", "since").containsOnlyNulls();
    }

    @Test
    void inAnOutageNothingIsClaimedButTheOldFieldsStay() {
        facts.object = of(CLUSTER, false);
        facts.roster = roster(List.of(), Map.of(), 2, 0);
        facts.settle();

        facts.reach = Reachability.LOST;

        GroupStatus status = facts.patched();
        assertThat(state()).startsWith("?/2 NodesUnreachable: no node of cluster platform/gm can be read");
        assertThat(status.current()).isNull();
        assertThat(status.members() + " " + status.leader() + " " + status.leaderToken())
                .isEqualTo("2 a 17");
    }

    @Test
    void aChangeInTheRosterAloneIsWrittenOnce() {
        facts.object = of(CLUSTER, false);
        facts.settle();

        var moved = new CurrentGroup.MemberStatus("a", "leading", null, null, null, 3, 17L);
        facts.roster = roster(List.of(moved, moved), Map.of(), 0, 0);

        facts.settle();
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    // ---- whether there is an object

    @Test
    void podsThatCannotJoinGetAnObjectThatStays() {
        facts.group = Optional.of(GroupSummary.NONE);
        facts.awaited = true;
        assertThat(facts.decide()).isEqualTo(new Create());
        facts.object = Optional.of(GroupObject.of(object(GroupSpec.EMPTY, true)));
        assertThat(facts.decide()).isInstanceOf(Claim.class);
        facts.object = of(CLUSTER, true);
        facts.settle();

        facts.now = NOW.plus(GroupStatusDecision.EXPIRY);

        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
        facts.awaited = false;
        assertThat(facts.decide()).isInstanceOf(Delete.class);
    }

    @Test
    void theFirstMemberMakesTheObjectAppear() {
        assertThat(facts.decide()).isEqualTo(new Create());
    }

    @Test
    void aGroupWithoutMembersOrThatIsNotKnownMakesNone() {
        for (Optional<GroupSummary> nobody :
                List.of(Optional.<GroupSummary>empty(), Optional.of(GroupSummary.NONE), Optional.of(EMPTIED))) {
            facts.group = nobody;
            assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
        }
    }

    @Test
    void noObjectIsCreatedInAForbiddenOrMissingNamespace() {
        facts.namespace = NamespaceVerdict.NOT_ALLOWED;
        assertThat(facts.decide()).isEqualTo(new NotMirrored(Reason.NAMESPACE_NOT_ALLOWED));
        facts.namespace = NamespaceVerdict.MISSING;
        assertThat(facts.decide()).isEqualTo(new NotMirrored(Reason.NAMESPACE_MISSING));
    }

    @Test
    void anObjectThatNamesNoClusterIsClaimedByTheFirstThatHasMembers() {
        facts.object = Optional.of(GroupObject.of(object(GroupSpec.EMPTY, false)));
        assertThat(facts.decide()).isInstanceOf(Claim.class);

        facts.group = Optional.of(GroupSummary.NONE);
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
        facts.group = Optional.of(TWO);
        facts.namespace = NamespaceVerdict.NOT_ALLOWED;
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void noObjectIsCreatedWhileTheUsersOwnMayCome() {
        facts.createAt = NOW.plusSeconds(30);

        assertThat(facts.decide()).isEqualTo(new Nothing(Optional.of(facts.createAt)));
    }

    @Test
    void aClaimPassesToTheOnlyClusterWithMembersUnlessTheSpecNamesOne() {
        Group claimed = object(GroupSpec.EMPTY, false);
        claimed.setStatus(GroupStatus.builder().cluster(CLUSTER.toString()).build());
        facts.object = Optional.of(GroupObject.of(claimed));
        facts.alsoIn = List.of(OTHER);
        assertThat(facts.patched().cluster()).isEqualTo("platform/gm");

        facts.group = Optional.of(EMPTIED);
        assertThat(facts.decide()).isEqualTo(new Claim(GroupObject.of(claimed), OTHER));

        facts.object = of(CLUSTER, false);
        assertThat(facts.decide()).isInstanceOf(PatchStatus.class);
    }

    @Test
    void anObjectOfAnOlderOperatorLosesItsLabelAndGoesIfItWasCopiedToAForbiddenNamespace() {
        Group old = object(of(CLUSTER, true).orElseThrow().spec(), true);
        old.getMetadata().setLabels(Map.of(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR));
        facts.object = Optional.of(GroupObject.of(old));
        assertThat(facts.decide()).isInstanceOf(GroupStatusDecision.DropOldLabel.class);

        facts.object = of(CLUSTER, true);
        facts.namespace = NamespaceVerdict.NOT_ALLOWED;
        assertThat(facts.decide()).isInstanceOf(Delete.class);
    }

    @Test
    void anObjectThatHelmHasAdoptedOrThatWasRestoredWithChangesIsSomebodys() {
        Group group = object(GroupSpec.EMPTY, true);
        group.getMetadata().setLabels(Map.of("velero.io/restore-name", "a"));
        assertThat(GroupObject.of(group).isAutoCreatedAndUnchanged()).isTrue();

        group.getMetadata().setLabels(Map.of(ApiGroup.MANAGED_BY_LABEL, "Helm"));
        assertThat(GroupObject.of(group).isAutoCreatedAndUnchanged()).isFalse();
        assertThat(GroupObject.of(object(GroupSpecs.withServices(GroupSpec.EMPTY, "a", null), true))
                        .isAutoCreatedAndUnchanged())
                .isFalse();
    }

    @Test
    void theObjectOfAnotherClusterIsLeftAlone() {
        facts.object = of(OTHER, false);
        assertThat(facts.decide()).isEqualTo(new NotMirrored(Reason.OTHER_CLUSTER));

        facts.group = Optional.of(EMPTIED);
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void aReferenceWithoutNamespaceMeansTheGroupsOwn() {
        GroupSpec spec = GroupSpec.EMPTY.withClusterRef(new ClusterRef("gm", null));

        assertThat(GroupObject.of(object(spec, false)).cluster()).contains(new ClusterKey("shop", "gm"));
    }

    // ---- what its status is

    @Test
    void theStatusIsWhatTheNodesSay() {
        facts.object = of(CLUSTER, true);

        GroupStatus status = facts.patched();

        assertThat(status.view()).isEqualTo(7);
        assertThat(status.members()).isEqualTo(2);
        assertThat(status.leader()).isEqualTo("a");
        assertThat(status.memberIds()).containsExactly("a", "b");
        assertThat(status.changedAt()).isEqualTo(NOW);
        assertThat(status.observedGeneration()).isEqualTo(1);
        assertThat(reason(status, GroupStatus.READY)).isEqualTo("True Kept");
        assertThat(reason(status, GroupStatus.SYNCED)).isEqualTo("True UpToDate");
        assertThat(Conditions.find(status.conditions(), GroupStatus.SERVICE_BOUND))
                .isEmpty();
    }

    @Test
    void anUnchangedStatusIsNotWrittenAgain() {
        facts.object = of(CLUSTER, true);
        facts.settle();
        facts.now = NOW.plusSeconds(3_600);

        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void otherIdsWithTheSameCountAreAChange() {
        facts.object = of(CLUSTER, true);
        facts.settle();
        facts.group = Optional.of(new GroupSummary(7, 2, List.of("a", "c")));

        assertThat(facts.decide()).isInstanceOf(PatchStatus.class);
    }

    @Test
    void aNewViewChangesTheTimeAndAConditionAloneDoesNot() {
        facts.object = of(CLUSTER, true);
        facts.settle();
        facts.now = NOW.plusSeconds(60);
        facts.policy = new PolicyState.Refused(new Policy(1L, 1, 1, null, null, null, null), "misses must be 2 to 10");
        assertThat(facts.patched().changedAt()).isEqualTo(NOW);
        assertThat(reason(facts.patched(), GroupStatus.READY)).isEqualTo("False PolicyRefused");
        assertThat(reason(facts.patched(), GroupStatus.SYNCED)).isEqualTo("False PolicyRefused");

        facts.group = Optional.of(EMPTIED);
        assertThat(facts.patched().changedAt()).isEqualTo(NOW.plusSeconds(60));
        assertThat(facts.patched().leader()).isNull();
    }

    @Test
    void aGroupThatNobodyJoinedYetHasNoTimeOfChange() {
        facts.object = of(CLUSTER, false);
        facts.group = Optional.of(GroupSummary.NONE);

        assertThat(facts.patched().changedAt()).isNull();
        assertThat(facts.patched().members()).isZero();
        facts.settle();
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void aNewObjectGetsNoStatusBeforeItsPolicyIsKnown() {
        facts.object = of(CLUSTER, false);
        for (PolicyState pending : List.of(new PolicyState.Unknown(), new PolicyState.Unreachable())) {
            facts.policy = pending;
            assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
        }
    }

    @Test
    void thePolicyStatusStaysWhileTheOperatorAsksAgain() {
        facts.object = of(CLUSTER, false);
        facts.policy = new PolicyState.Refused(new Policy(1L, 1, 1, null, null, null, null), "no");
        facts.settle();
        facts.policy = new PolicyState.Unknown();
        facts.group = Optional.of(EMPTIED);

        assertThat(facts.patched().view()).isEqualTo(8);
        assertThat(reason(facts.patched(), GroupStatus.READY)).isEqualTo("False PolicyRefused");
        assertThat(reason(facts.patched(), GroupStatus.SYNCED)).isEqualTo("False PolicyRefused");
    }

    @Test
    void aLostConnectionIsReportedAndABriefInterruptionIsNot() {
        facts.object = of(CLUSTER, false);
        facts.settle();
        facts.reach = Reachability.INTERRUPTED;
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);

        facts.reach = Reachability.LOST;
        GroupStatus status = facts.patched();
        assertThat(reason(status, GroupStatus.SYNCED)).isEqualTo("False NodesUnreachable");
        assertThat(reason(status, GroupStatus.READY)).isEqualTo("Unknown NodesUnreachable");
        assertThat(status.members()).as("what was last known stays").isEqualTo(2);
        facts.settle();

        facts.reach = Reachability.CONNECTED;
        assertThat(reason(facts.patched(), GroupStatus.READY)).isEqualTo("True Kept");
        assertThat(reason(facts.patched(), GroupStatus.SYNCED)).isEqualTo("True UpToDate");
    }

    @Test
    void anOperatorThatHasNeverReadTheNodesKeepsTheViewThatIsThere() {
        facts.object = of(CLUSTER, false);
        facts.settle();
        facts.group = Optional.empty();
        facts.policy = new PolicyState.Unknown();
        facts.reach = Reachability.INTERRUPTED;
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);

        facts.reach = Reachability.LOST;
        PatchStatus patch = (PatchStatus) facts.decide();
        assertThat(patch.idsAreKnown()).isFalse();
        assertThat(patch.status().view()).isEqualTo(7);
        assertThat(reason(patch.status(), GroupStatus.SYNCED)).isEqualTo("False NodesUnreachable");
    }

    @Test
    void aNamespaceThatIsNoLongerAllowedIsReported() {
        facts.object = of(CLUSTER, false);
        facts.namespace = NamespaceVerdict.NOT_ALLOWED;
        facts.policy = new PolicyState.Unknown();

        assertThat(reason(facts.patched(), GroupStatus.READY)).isEqualTo("False NamespaceNotAllowed");
    }

    @Test
    void anAutomaticObjectStaysToTellItsPodsThatTheirNamespaceIsNoLongerAllowed() {
        facts.object = of(CLUSTER, true);
        facts.namespace = NamespaceVerdict.NOT_ALLOWED;
        facts.awaited = true;

        assertThat(facts.patched().reason()).isEqualTo("NamespaceNotAllowed");
    }

    @Test
    void eachServiceHasAConditionWhileTheGroupNamesIt() {
        facts.object = of(CLUSTER, false);
        facts.binding = Optional.of(ServiceBoundCondition.refused("ServiceHasSelector", "it has"));
        facts.leaderBinding = Optional.of(ServiceBoundCondition.refused("ServiceNotFound", "there is none"));
        assertThat(reason(facts.patched(), GroupStatus.SERVICE_BOUND)).isEqualTo("False ServiceHasSelector");
        assertThat(reason(facts.patched(), GroupStatus.LEADER_SERVICE_BOUND)).isEqualTo("False ServiceNotFound");
        facts.settle();

        facts.binding = Optional.empty();
        assertThat(Conditions.find(facts.patched().conditions(), GroupStatus.SERVICE_BOUND))
                .isEmpty();
        assertThat(reason(facts.patched(), GroupStatus.LEADER_SERVICE_BOUND)).isEqualTo("False ServiceNotFound");
    }

    @Test
    void aGroupOfTheSameNameInAnotherClusterIsAConflictWhileItIsThere() {
        facts.object = of(CLUSTER, false);
        facts.alsoIn = List.of(OTHER);
        assertThat(reason(facts.patched(), GroupStatusDecision.CONFLICT)).isEqualTo("True AlsoInOtherCluster");
        facts.settle();

        facts.alsoIn = List.of();
        assertThat(Conditions.find(facts.patched().conditions(), GroupStatusDecision.CONFLICT))
                .isEmpty();
    }

    // ---- when it goes

    private void givenAnEmptyGroup(boolean autoCreated) {
        facts.object = of(CLUSTER, autoCreated);
        facts.group = Optional.of(EMPTIED);
        facts.settle();
    }

    @Test
    void aGeneratedObjectIsDeletedAfterBeingEmptyForTenMinutes() {
        givenAnEmptyGroup(true);
        facts.now = NOW.plus(Duration.ofMinutes(10)).minusSeconds(1);
        assertThat(facts.decide()).isEqualTo(new Nothing(Optional.of(NOW.plus(Duration.ofMinutes(10)))));

        facts.now = NOW.plus(Duration.ofMinutes(10));
        assertThat(facts.decide()).isInstanceOf(Delete.class);
    }

    @Test
    void oneThatAPersonWroteStays() {
        givenAnEmptyGroup(false);
        facts.now = NOW.plus(Duration.ofDays(1));

        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void oneWhoseSpecWasWrittenSinceStays() {
        Group edited = object(
                GroupSpecs.withMaxMembers(
                        GroupSpec.EMPTY.withClusterRef(new ClusterRef(CLUSTER.name(), CLUSTER.namespace())), 5),
                true);
        edited.getMetadata().setGeneration(2L);
        facts.object = Optional.of(GroupObject.of(edited));
        facts.group = Optional.of(EMPTIED);
        facts.settle();
        facts.now = NOW.plus(Duration.ofDays(1));

        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void noneGoesWhileTheNodesCantBeRead() {
        givenAnEmptyGroup(true);
        facts.now = NOW.plus(Duration.ofDays(1));

        facts.reach = Reachability.INTERRUPTED;
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
        facts.reach = Reachability.LOST;
        assertThat(facts.decide()).isInstanceOf(PatchStatus.class);
        facts.settle();
        assertThat(facts.decide()).isEqualTo(Nothing.NO_RECHECK);
    }

    @Test
    void aGroupThatTheNodesHaveForgottenIsEmptyAndGoesInTime() {
        facts.object = of(CLUSTER, true);
        facts.settle();
        facts.group = Optional.of(GroupSummary.NONE);
        assertThat(facts.patched().members()).isZero();
        facts.settle();

        facts.now = NOW.plus(GroupStatusDecision.EXPIRY);
        assertThat(facts.decide()).isInstanceOf(Delete.class);
    }
}
