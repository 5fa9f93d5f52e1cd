package io.groupmembership.operator.cluster.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.cluster.plan.ClusterStep.Configure;
import io.groupmembership.operator.cluster.plan.ClusterStep.DeleteVolume;
import io.groupmembership.operator.cluster.plan.ClusterStep.Done;
import io.groupmembership.operator.cluster.plan.ClusterStep.DrawHeartbeatSecret;
import io.groupmembership.operator.cluster.plan.ClusterStep.DropClaim;
import io.groupmembership.operator.cluster.plan.ClusterStep.DropStatefulSet;
import io.groupmembership.operator.cluster.plan.ClusterStep.ForgetRecovery;
import io.groupmembership.operator.cluster.plan.ClusterStep.Form;
import io.groupmembership.operator.cluster.plan.ClusterStep.GrowVolume;
import io.groupmembership.operator.cluster.plan.ClusterStep.LowerReplicas;
import io.groupmembership.operator.cluster.plan.ClusterStep.MoveLeadership;
import io.groupmembership.operator.cluster.plan.ClusterStep.RaiseReplicas;
import io.groupmembership.operator.cluster.plan.ClusterStep.RecordIdentity;
import io.groupmembership.operator.cluster.plan.ClusterStep.RecordRecovery;
import io.groupmembership.operator.cluster.plan.ClusterStep.Recover;
import io.groupmembership.operator.cluster.plan.ClusterStep.Refuse;
import io.groupmembership.operator.cluster.plan.ClusterStep.RestartPod;
import io.groupmembership.operator.cluster.plan.ClusterStep.Wait;
import io.groupmembership.protocol.api.RaftState;
import java.util.Arrays;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClusterPlanTest {
    /** Three nodes that run as the spec asks. */
    private static ObservationBuilder three(int wanted) {
        return ObservationBuilder.wanting(wanted)
                .replicas(3)
                .foundedOn("0a")
                .configuration("1b", "0a", "1b", "2c")
                .running("0a", "1b", "2c");
    }

    private static ObservationBuilder five(int wanted) {
        return ObservationBuilder.wanting(wanted)
                .replicas(5)
                .foundedOn("0a")
                .configuration("4e", "0a", "1b", "2c", "3d", "4e")
                .running("0a", "1b", "2c", "3d", "4e");
    }

    private static void isChangeTo(ClusterStep step, String... peers) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Configure.class,
                        change -> assertThat(change.peers().stream().map(RaftState.Peer::peerId))
                                .containsExactlyInAnyOrderElementsOf(Arrays.stream(peers)
                                        .map(ObservationBuilder::peerId)
                                        .toList()));
    }

    private static void refuses(ClusterStep step, String reason, String... words) {
        assertThat(step).isInstanceOfSatisfying(Refuse.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo(reason);
            assertThat(refusal.message()).contains(words);
        });
    }

    private static void waits(ClusterStep step, String reason, String... words) {
        assertThat(step).isInstanceOfSatisfying(Wait.class, wait -> {
            assertThat(wait.reason()).isEqualTo(reason);
            assertThat(words).allSatisfy(word -> assertThat(wait.message()).contains(word));
        });
    }

    @Nested
    class Bootstrap {
        @Test
        void noNodeIsMadeBeforeTheSecretOfTheHeartbeats() {
            assertThat(ObservationBuilder.wanting(3).withoutHeartbeatSecret().next())
                    .isEqualTo(new DrawHeartbeatSecret());
        }

        @Test
        void theSecretOfTheHeartbeatsIsDrawnForAClusterThatRunsWithoutOne() {
            assertThat(three(3).withoutHeartbeatSecret().next()).isEqualTo(new DrawHeartbeatSecret());
        }

        @Test
        void theStatefulSetComesFirst() {
            assertThat(ObservationBuilder.wanting(3).next()).isEqualTo(new RaiseReplicas(3));
        }

        @Test
        void aStatefulSetThatSomebodyDeletedComesBackWithEveryNodeThatMayVote() {
            assertThat(ObservationBuilder.wanting(1)
                            .foundedOn("0a")
                            .pvcs(0, 1, 2, 3, 4)
                            .next())
                    .isEqualTo(new RaiseReplicas(5));
        }

        @Test
        void claimsWithoutAnIdentitySecretDoNotRaiseTheReplicas() {
            assertThat(ObservationBuilder.wanting(3).pvcs(0, 1, 2, 3, 4).next()).isEqualTo(new RaiseReplicas(3));
        }

        @Test
        void aPodThatCannotStartIsMadeAnewFromABetterTemplate() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .silent(0)
                            .stuck("ErrImagePull", 0)
                            .outdated(0)
                            .next())
                    .isEqualTo(new RestartPod("demo-0", "ErrImagePull"));
        }

        @Test
        void changedVolumeSettingsReplaceTheStatefulSetAndItsUnboundClaims() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .silent(0)
                            .unbound(0, 1)
                            .wantingOtherVolumes()
                            .next())
                    .isEqualTo(new DropStatefulSet());
            assertThat(ObservationBuilder.wanting(3).unbound(1, 0).next()).isEqualTo(new DropClaim(0));
        }

        @Test
        void volumesOfAClusterThatWasFormedStay() {
            assertThat(three(3).wantingOtherVolumes().next()).isEqualTo(new Done());
            refuses(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .configuration("0a", "0a")
                            .running("0a")
                            .wantingOtherVolumes()
                            .next(),
                    "FoundVolumes",
                    "demo-0");
        }

        @Test
        void aClusterThatStartsFromABackupIsFoundedOnceItsFirstNodeHasOne() {
            ObservationBuilder observed =
                    ObservationBuilder.wanting(3).replicas(3).startingFromBackup();

            waits(observed.unformed("0a").next(), "WaitingForBackup", "gm restore FILE --kubernetes default/demo");
            assertThat(observed.atEpoch(4).unformed("0a").next())
                    .isEqualTo(new RecordIdentity(ObservationBuilder.peerId("0a"), 4));
            assertThat(three(3).startingFromBackup().next()).isEqualTo(new Done());
        }

        @Test
        void aFounderThatIsNotElectedYetHasLostNoQuorum() {
            ObservationBuilder observed = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("", "0a")
                    .running("0a");

            waits(observed.forming().next(), "NodesStarting", "0 of 1 nodes are active");
        }

        @Test
        void theFirstNodeIsAwaited() {
            waits(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .silent(0)
                            .unformed("1b")
                            .next(),
                    "NodesStarting",
                    "demo-0");
        }

        @Test
        void itsVolumeIsWrittenDownBeforeAnythingIsFormed() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .unformed("0a")
                            .unformed("1b")
                            .next())
                    .isEqualTo(new RecordIdentity(ObservationBuilder.peerId("0a"), 0));
        }

        @Test
        void theOthersAreFormedBeforeTheFounderSoThatAllStartTogether() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .unformed("0a")
                            .unformed("1b")
                            .next())
                    .isEqualTo(new Form("demo-1", ObservationBuilder.peerId("1b"), false, 3));
        }

        @Test
        void theFounderIsFormedAndServesNobodyUntilAllAreIn() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .silent(1)
                            .admissible("2c")
                            .unformed("0a")
                            .next())
                    .isEqualTo(new Form("demo-0", ObservationBuilder.peerId("0a"), true, 3));
        }

        @Test
        void theOthersAreToldOnceTheFounderIsThere() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .configuration("0a", "0a")
                            .running("0a")
                            .unformed("1b")
                            .next())
                    .isEqualTo(new Form("demo-1", ObservationBuilder.peerId("1b"), false, 3));
        }

        @Test
        void theyAreAdmittedOneAfterTheOther() {
            ObservationBuilder one = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("0a", "0a")
                    .running("0a")
                    .admissible("1b")
                    .admissible("2c");
            isChangeTo(one.next(), "0a", "1b");
            ObservationBuilder two = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("0a", "0a", "1b")
                    .running("0a", "1b")
                    .admissible("2c");
            isChangeTo(two.next(), "0a", "1b", "2c");
        }

        @Test
        void aChangeNamesTheOldAndTheNewConfiguration() {
            ClusterStep step = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("0a", "0a")
                    .running("0a")
                    .admissible("1b")
                    .next();
            assertThat(step)
                    .isEqualTo(new Configure(
                            "admit demo-1",
                            java.util.List.of(ObservationBuilder.peerId("0a")),
                            java.util.List.of(ObservationBuilder.peer("0a"), ObservationBuilder.peer("1b"))));
        }

        @Test
        void whenAllAreInThereIsNothingToDo() {
            assertThat(three(3).next()).isEqualTo(new Done());
        }

        @Test
        void aStatefulSetThatSomebodyScaledToNothingComesBackAndNoDataIsCalledLost() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(0)
                            .foundedOn("0a")
                            .pvcs(0, 1, 2)
                            .next())
                    .isEqualTo(new RaiseReplicas(3));
        }

        @Test
        void aVolumeOfAClusterIsNotTakenOverByAnother() {
            refuses(
                    ObservationBuilder.wanting(3).replicas(3).foreign("0a").next(),
                    "FoundVolumes",
                    "demo-0",
                    "restore the Secret");
        }
    }

    @Nested
    class LostVolumes {
        @Test
        void aClusterThatLostEveryVolumeIsNeverFoundedAgain() {
            refuses(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .unformed("0x")
                            .unformed("1x")
                            .unformed("2x")
                            .next(),
                    "DataLost",
                    "all volumes of the cluster are empty");
        }

        @Test
        void aFounderThatIsWipedBeforeItHasAdmittedAnybodyHasLostTheData() {
            refuses(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .unformed("0x")
                            .admissible("1b")
                            .admissible("2c")
                            .forming()
                            .next(),
                    "DataLost",
                    "and the nodes' PVCs and pods to start again");
        }

        @Test
        void aNewNodeThatHasReceivedTheLogIsNotCalledEmpty() {
            refuses(
                    ObservationBuilder.wanting(3)
                            .replicas(2)
                            .foundedOn("0a")
                            .configuration("", "0a")
                            .unformed("0x")
                            .outsider("1b", "follower", "0a")
                            .next(),
                    "MajorityLost",
                    "(demo-0): first back up the volume of a remaining node");
        }

        @Test
        void aSilentNodeIsAwaitedBecauseItsVolumeMayStillExist() {
            waits(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .unformed("0x")
                            .unformed("1x")
                            .silent(2)
                            .next(),
                    "NodesStarting");
        }

        @Test
        void aWipedNodeIsToldTheClusterAndItsOldPeerLeavesBeforeTheNewOneJoins() {
            ObservationBuilder wiped = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("1b", "0a", "1b", "2c")
                    .running("0a", "1b");
            assertThat(wiped.unformed("2x").next())
                    .isEqualTo(new Form("demo-2", ObservationBuilder.peerId("2x"), false, 1));
            isChangeTo(wiped.admissible("2x").next(), "0a", "1b");
            ObservationBuilder rest = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("1b", "0a", "1b")
                    .running("0a", "1b")
                    .admissible("2x");
            isChangeTo(rest.next(), "0a", "1b", "2x");
        }

        @Test
        void aWipedFounderLeavesLikeAnyOther() {
            ObservationBuilder wiped = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("1b", "0a", "1b", "2c")
                    .running("1b", "2c")
                    .admissible("0x");
            isChangeTo(wiped.next(), "1b", "2c");
        }

        @Test
        void twoOfThreeWipedIsRefused() {
            refuses(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .configuration("", "0a", "1b", "2c")
                            .running("0a")
                            .admissible("1x")
                            .admissible("2x")
                            .next(),
                    "MajorityLost",
                    "demo-1, demo-2",
                    "gm recover --kubernetes default/demo",
                    "Forced recovery");
        }

        @Test
        void wipedNodesAreToldNothingWhileNobodyCanAdmitThem() {
            refuses(lostMajority().next(), "MajorityLost", "demo-1, demo-2");
        }

        @Test
        void aVolumeOfAnotherClusterIsRefused() {
            refuses(three(3).foreign("2f").next(), "StaleVolume", "demo-2", "data-demo-2");
        }
    }

    /** Two of three volumes are gone, and their nodes are back with empty ones. */
    private static ObservationBuilder lostMajority() {
        return ObservationBuilder.wanting(3)
                .replicas(3)
                .foundedOn("0a")
                .configuration("", "0a", "1b", "2c")
                .running("0a")
                .unformed("1x")
                .unformed("2x");
    }

    @Nested
    class ForcedRecovery {
        @Test
        void isWrittenDownForTheSurvivorThatAPersonNames() {
            assertThat(lostMajority().requestRecoveryFrom("demo-0").next())
                    .isEqualTo(new RecordRecovery(ObservationBuilder.peerId("0a"), 1));
        }

        @Test
        void countsAVolumeThatWasDeletedAsGone() {
            ObservationBuilder observed = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("", "0a", "1b", "2c")
                    .running("0a")
                    .withoutVolume(1)
                    .withoutVolume(2);
            assertThat(observed.requestRecoveryFrom("demo-0").next())
                    .isEqualTo(new RecordRecovery(ObservationBuilder.peerId("0a"), 1));
        }

        @Test
        void isRefusedWhileAnotherPeerMayBeThere() {
            ObservationBuilder observed = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("", "0a", "1b", "2c")
                    .running("0a")
                    .silent(1)
                    .unformed("2x");
            refuses(observed.requestRecoveryFrom("demo-0").next(), "RecoveryRefused", "volumes of demo-1 may");
        }

        @Test
        void isRefusedWhileAClaimThatIsDeletedMayBeInUse() {
            ObservationBuilder observed = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("", "0a", "1b", "2c")
                    .running("0a")
                    .silentAndPvcDeleted(1)
                    .silentAndPvcDeleted(2);
            refuses(
                    observed.requestRecoveryFrom("demo-0").next(),
                    "RecoveryRefused",
                    "volumes of demo-1, demo-2 may",
                    "kubectl delete -n default --wait=false pvc/data-demo-1 pvc/data-demo-2 pod/demo-1 pod/demo-2");
        }

        @Test
        void isCancelledIfTheOthersComeBackBeforeTheSurvivorIsTold() {
            refuses(three(3).recoveredFrom("0a", 1).next(), "RecoveryRefused", "demo-identity-1", "demo-1, demo-2");
            ObservationBuilder leaderless = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .recoveredFrom("0a", 1)
                    .configuration("", "0a", "1b", "2c")
                    .running("0a", "1b", "2c");
            refuses(leaderless.next(), "RecoveryRefused", "demo-1, demo-2");
        }

        @Test
        void aSecretThatIsMissingIsToldAndNoVolumeIsBlamed() {
            ObservationBuilder later = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .atEpoch(1)
                    .configuration("0a", "0a", "1b", "2c")
                    .running("0a", "1b", "2c");
            refuses(later.next(), "SecretMissing", "restore demo-identity-1");
        }

        @Test
        void isRefusedFromANodeThatHasNothing() {
            refuses(
                    lostMajority().requestRecoveryFrom("demo-1").next(),
                    "RecoveryRefused",
                    "demo-1",
                    "does not answer");
            refuses(lostMajority().requestRecoveryFrom("demo-9").next(), "RecoveryRefused", "demo-9");
        }

        @Test
        void theSurvivorIsToldOnceItIsWrittenDown() {
            assertThat(lostMajority()
                            .requestRecoveryFrom("demo-0")
                            .recoveredFrom("0a", 1)
                            .next())
                    .isEqualTo(new Recover("demo-0", ObservationBuilder.peerId("0a"), 1));
        }

        @Test
        void aRecordedRecoveryIsCarriedOutEvenIfTheRequestIsGone() {
            assertThat(lostMajority().recoveredFrom("0a", 1).next())
                    .isEqualTo(new Recover("demo-0", ObservationBuilder.peerId("0a"), 1));
        }

        @Test
        void isNotBegunAgainWhileTheSurvivorStarts() {
            waits(
                    ObservationBuilder.wanting(3)
                            .replicas(3)
                            .recoveredFrom("0a", 1)
                            .requestRecoveryFrom("demo-0")
                            .atEpoch(1)
                            .configuration("", "0a")
                            .running("0a")
                            .unformed("1x")
                            .unformed("2x")
                            .next(),
                    "QuorumLost",
                    "0 of 1");
        }

        @Test
        void afterwardsTheRequestIsClearedAndTheOthersAreAdmitted() {
            ObservationBuilder recovered = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .recoveredFrom("0a", 1)
                    .atEpoch(1)
                    .configuration("0a", "0a")
                    .running("0a")
                    .unformed("1x")
                    .unformed("2x");
            assertThat(recovered.next()).isEqualTo(new Form("demo-1", ObservationBuilder.peerId("1x"), false, 3));
            assertThat(recovered.admissible("1x").admissible("2x").next()).isInstanceOf(Configure.class);
            assertThat(recovered.requestRecoveryFrom("demo-0").next()).isEqualTo(new ForgetRecovery());
        }

        @Test
        void aPeerFromBeforeThatComesBackIsRefused() {
            ObservationBuilder recovered = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .recoveredFrom("0a", 1)
                    .configuration("", "0a", "1b", "2c")
                    .running("1b")
                    .atEpoch(1)
                    .configuration("0a", "0a")
                    .running("0a");
            refuses(recovered.next(), "StaleVolume", "demo-1", "recovery epoch 0");
        }

        @Test
        void aForeignVolumePreventsItOnlyInThePlaceOfAPeer() {
            ObservationBuilder requested = lostMajority().requestRecoveryFrom("demo-0");
            assertThat(requested.foreign("3f").next()).isInstanceOf(RecordRecovery.class);
            refuses(requested.foreign("2f").next(), "StaleVolume", "demo-2");
        }

        @Test
        void aClusterWithAMajorityIsNotRecovered() {
            assertThat(three(3).requestRecoveryFrom("demo-0").next()).isEqualTo(new ForgetRecovery());
        }
    }

    @Nested
    class WithoutMajority {
        @Test
        void aSecondNodeStartsIfTheOnlyOneKnowsNoVoters() {
            ObservationBuilder observed =
                    ObservationBuilder.wanting(3).replicas(1).foundedOn("0a").pvcs(1, 2);

            assertThat(observed.silent(0).next()).isEqualTo(new RaiseReplicas(2));
            assertThat(observed.unformed("0x").next()).isEqualTo(new RaiseReplicas(2));
        }

        @Test
        void votersThatSomebodyHasScaledAwayStartAgainButNoOtherVolumeDoes() {
            assertThat(ObservationBuilder.wanting(5)
                            .replicas(1)
                            .foundedOn("0a")
                            .configuration("", "0a", "1b", "2c")
                            .running("0a")
                            .pvcs(1, 2, 3, 4)
                            .next())
                    .isEqualTo(new RaiseReplicas(3));
        }

        @Test
        void nothingIsDoneAndTheMissingAreNamed() {
            waits(
                    ObservationBuilder.wanting(5)
                            .replicas(3)
                            .foundedOn("0a")
                            .configuration("", "0a", "1b", "2c")
                            .running("0a")
                            .silent(1)
                            .silent(2)
                            .next(),
                    "QuorumLost",
                    "missing: demo-1, demo-2; running without a leader: demo-0");
        }

        @Test
        void aChangeThatIsInProgressIsAwaited() {
            waits(
                    ObservationBuilder.wanting(5)
                            .replicas(5)
                            .foundedOn("0a")
                            .configuration("0a", "0a", "1b", "2c", "3d", "4e")
                            .changingFrom("0a", "1b", "2c")
                            .running("0a", "1b", "2c", "3d", "4e")
                            .next(),
                    "ConfigurationChanging");
        }
    }

    @Nested
    class ScalingUp {
        @Test
        void thePodsComeFirst() {
            assertThat(three(5).next()).isEqualTo(new RaiseReplicas(5));
        }

        @Test
        void retainedVolumesStartOneAtATimeAndNotBesideAForeignOne() {
            assertThat(three(5).pvcs(3).next()).isEqualTo(new RaiseReplicas(5));
            assertThat(three(5).pvcs(3, 4).next()).isEqualTo(new RaiseReplicas(4));
            ObservationBuilder four = three(5).pvcs(3, 4).replicas(4);
            waits(four.silent(3).next(), "NodesStarting", "demo-3");
            refuses(four.foreign("3f").next(), "StaleVolume", "data-demo-3");
            assertThat(four.outsider("3d", "removed", "0a").next()).isEqualTo(new RaiseReplicas(5));
        }

        @Test
        void aRemovedPeerIsResetHoweverMuchItKnowsOfItsRemoval() {
            ObservationBuilder observed = three(5).replicas(5).admissible("4e");
            ClusterStep reset = new ClusterStep.Reset("demo-3", ObservationBuilder.peerId("3d"));
            assertThat(observed.outsider("3d", "candidate", "0a", "3d").next()).isEqualTo(reset);
            assertThat(observed.outsider("3d", "removed", "0a").next()).isEqualTo(reset);
            assertThat(observed.changingFrom("0a", "3d")
                            .outsider("3d", "follower", "0a")
                            .next())
                    .isEqualTo(reset);
            assertThat(observed.small(3).next()).isEqualTo(new GrowVolume(3));
            assertThat(observed.outdated(3).next())
                    .isEqualTo(new RestartPod("demo-3", "it is older than its template or its ServiceAccount"));
            waits(observed.terminating(3).next(), "NodesStarting", "demo-3");
        }

        @Test
        void aNodeThatHasNotReadItsLogIsAwaitedAndOneThatWasCatchingUpIsAdmitted() {
            ObservationBuilder observed = three(5).replicas(5).admissible("4e");
            waits(observed.outsider("3d", "starting").next(), "NodesStarting", "demo-3");
            isChangeTo(observed.outsider("3d", "follower", "0a", "1b", "2c").next(), "0a", "1b", "2c", "3d");
        }

        @Test
        void aHandMadeClaimIsUsedUnlessItsNodeHasOldData() {
            assertThat(three(5).userCreatedPvcs(3, 4).next()).isEqualTo(new RaiseReplicas(5));

            ObservationBuilder old = three(5).replicas(5)
                    .userCreatedPvcs(3, 4)
                    .admissible("4e")
                    .configuration("", "0a", "1b", "2c", "3d")
                    .running("3d");
            refuses(old.next(), "StaleVolume", "your PVC data-demo-3");
        }

        @Test
        void nodesThatWereFormedForFiveAreToldThatThreeAreEnough() {
            assertThat(three(5).awaiting(5).running("1b").next()).isEqualTo(new RaiseReplicas(5));
            assertThat(three(3).awaiting(5).running("1b").next())
                    .isEqualTo(new Form("demo-1", ObservationBuilder.peerId("1b"), false, 3));
        }

        @Test
        void anEvenConfigurationTakesTheFirstNodeThatIsReady() {
            ObservationBuilder four = five(7).replicas(7)
                    .configuration("0a", "0a", "1b", "2c", "3d")
                    .running("0a", "1b", "2c", "3d");
            isChangeTo(four.admissible("4e").next(), "0a", "1b", "2c", "3d", "4e");
        }

        @Test
        void aRefusedNodeNeitherBlocksARepairNorLeavesTwoPeers() {
            ObservationBuilder wiped = three(5).foreign("3f").unformed("2x");
            assertThat(wiped.next()).isEqualTo(new Form("demo-2", ObservationBuilder.peerId("2x"), false, 1));
            assertThat(wiped.forming().next()).isEqualTo(new Form("demo-2", ObservationBuilder.peerId("2x"), false, 5));

            ObservationBuilder gap =
                    five(5).configuration("0a", "0a", "2c", "3d").running("0a", "2c", "3d");
            isChangeTo(gap.admissible("1x").foreign("4f").next(), "0a", "1x", "2c", "3d");

            ObservationBuilder one =
                    three(3).configuration("0a", "0a").running("0a").admissible("2x");
            refuses(one.foreign("1f").next(), "StaleVolume", "demo-1");
            refuses(one.userCreatedPvcs(1).outsider("1b", "removed", "0a").next(), "StaleVolume", "demo-1");
        }

        @Test
        void bothNewNodesAreAwaited() {
            waits(three(5).replicas(5).admissible("3d").silent(4).next(), "NodesStarting", "demo-4");
        }

        @Test
        void theyAreAdmittedOneAfterTheOther() {
            isChangeTo(three(5).replicas(5).admissible("3d").admissible("4e").next(), "0a", "1b", "2c", "3d");
            ObservationBuilder four = ObservationBuilder.wanting(5)
                    .replicas(5)
                    .foundedOn("0a")
                    .configuration("0a", "0a", "1b", "2c", "3d")
                    .running("0a", "1b", "2c", "3d")
                    .admissible("4e");
            isChangeTo(four.next(), "0a", "1b", "2c", "3d", "4e");
        }
    }

    @Nested
    class ScalingDown {
        @Test
        void noNodeIsRemovedIfTheMajorityNeedsOneThatADrainHasEvicted() {
            refuses(
                    three(1).configuration("0a", "0a", "1b", "2c")
                            .running("0a", "1b", "2c")
                            .terminating(1)
                            .next(),
                    "UnsafeScaleDown",
                    "only 1 of 2");
        }

        @Test
        void leadershipIsMovedToANodeThatStays() {
            assertThat(five(3).next()).isEqualTo(new MoveLeadership("demo-4", "demo-0"));
        }

        @Test
        void theFirstSurplusNodeGivesUpLeadershipToo() {
            ObservationBuilder led =
                    five(3).configuration("3d", "0a", "1b", "2c", "3d", "4e").running("0a", "1b", "2c", "3d", "4e");
            assertThat(led.silent(0).next()).isEqualTo(new MoveLeadership("demo-3", "demo-1"));
            ObservationBuilder onlySurplus = five(1).silent(0);
            waits(onlySurplus.next(), "NoSuccessor");
        }

        @Test
        void exactlyAMajorityIsEnoughForARemoval() {
            ObservationBuilder led =
                    five(3).configuration("0a", "0a", "1b", "2c", "3d", "4e").running("0a", "1b", "2c", "3d", "4e");
            isChangeTo(led.silent(1).next(), "0a", "1b", "2c", "3d");
            refuses(led.silent(2).next(), "UnsafeScaleDown", "only 2 of 4");
        }

        @Test
        void onlySurplusVolumesOfTheOperatorAreDeleted() {
            assertThat(three(3).pvcs(3).deletingVolumes().next()).isEqualTo(new DeleteVolume(3));
            assertThat(three(3).gone(2).deletingVolumes().next()).isEqualTo(new Done());
            assertThat(three(3).userCreatedPvcs(3).deletingVolumes().next()).isEqualTo(new Done());
        }

        @Test
        void theHighestOrdinalGoesFirst() {
            ObservationBuilder led =
                    five(3).configuration("0a", "0a", "1b", "2c", "3d", "4e").running("0a", "1b", "2c", "3d", "4e");
            isChangeTo(led.next(), "0a", "1b", "2c", "3d");
        }

        @Test
        void thenTheNextWhilePodsAreLeftAlone() {
            ObservationBuilder led = ObservationBuilder.wanting(3)
                    .replicas(5)
                    .foundedOn("0a")
                    .configuration("0a", "0a", "1b", "2c", "3d")
                    .running("0a", "1b", "2c", "3d")
                    .admissible("4e");
            isChangeTo(led.next(), "0a", "1b", "2c");
        }

        @Test
        void podsGoOnceTheirNodesAreOut() {
            assertThat(three(3).replicas(5).admissible("3d").admissible("4e").next())
                    .isEqualTo(new LowerReplicas(3));
        }

        @Test
        void aRemovalThatWouldLeaveNoMajorityIsRefused() {
            ObservationBuilder led = ObservationBuilder.wanting(1)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("0a", "0a", "1b", "2c")
                    .running("0a", "2c")
                    .silent(1);
            refuses(led.next(), "UnsafeScaleDown", "without demo-2 only 1 of 2");
        }

        @Test
        void volumesStayUnlessTheirDeletionIsAskedFor() {
            assertThat(three(3).pvcs(3, 4).next()).isEqualTo(new Done());
            assertThat(three(3).pvcs(3, 4).deletingVolumes().next()).isEqualTo(new DeleteVolume(4));
        }

        @Test
        void smallVolumesGrowOnceNothingElseIsToBeDone() {
            assertThat(three(3).small(1, 2).next()).isEqualTo(new GrowVolume(1));
            assertThat(three(5).small(1, 2).next()).isEqualTo(new RaiseReplicas(5));
            assertThat(three(3).pvcs(3).small(3).next()).isEqualTo(new Done());
        }

        @Test
        void aVolumeStaysWhileItsPodIsThere() {
            assertThat(three(3).silent(3).deletingVolumes().next()).isEqualTo(new Done());
        }
    }

    @Nested
    class Rolling {
        @Test
        void followersComeFirst() {
            assertThat(three(3).outdated(0, 1, 2).next())
                    .isEqualTo(new RestartPod("demo-0", "it is older than its template or its ServiceAccount"));
            assertThat(three(3).outdated(1, 2).next())
                    .isInstanceOf(RestartPod.class)
                    .asString()
                    .contains("demo-2");
        }

        @Test
        void theLeaderMovesAwayAndComesLast() {
            assertThat(three(3).outdated(1).next()).isEqualTo(new MoveLeadership("demo-1", "demo-0"));
        }

        @Test
        void aPodThatIsEndingAndASpecThatIsNotAppliedAreAwaited() {
            waits(three(3).outdated(0).terminating(0).next(), "NodesStarting", "demo-0");
            waits(three(3).withChangedSpec().next(), "Applying");
        }

        @Test
        void aSingleNodeIsRestarted() {
            assertThat(ObservationBuilder.wanting(1)
                            .replicas(1)
                            .foundedOn("0a")
                            .configuration("0a", "0a")
                            .running("0a")
                            .outdated(0)
                            .next())
                    .isInstanceOf(RestartPod.class);
        }

        @Test
        void noneIsRestartedWhileAnotherIsAway() {
            waits(three(3).outdated(0, 1).unready(2).next(), "NodesStarting", "demo-2");
            waits(three(3).outdated(0, 1).terminating(2).next(), "NodesStarting", "demo-2");
        }

        @Test
        void noneIsRestartedWhileTheLeaderHasNotReachedAnother() {
            ObservationBuilder observed = ObservationBuilder.wanting(3)
                    .replicas(3)
                    .foundedOn("0a")
                    .configuration("1b", "0a", "1b", "2c")
                    .silentPeers("2c")
                    .running("0a", "1b", "2c");
            waits(observed.outdated(0).next(), "NodesStarting", "demo-2");
            assertThat(observed.outdated(2).unready(2).next()).asString().contains("demo-2");
            assertThat(observed.silent(2).outdated(2).next()).isInstanceOf(RestartPod.class);
        }

        @Test
        void noneGoesWhileTheSeatsOfAnotherMove() {
            ObservationBuilder three = three(3).settling("demo-2").running("1b");
            waits(three.outdated(0).next(), "SeatsMoving", "demo-2");
            assertThat(three.running("0a").outdated(2).next()).isInstanceOf(RestartPod.class);

            ObservationBuilder four =
                    five(3).configuration("1b", "0a", "1b", "2c", "3d").settling("demo-4");
            waits(four.running("0a", "1b", "2c", "3d").admissible("4e").next(), "SeatsMoving", "demo-4");
            isChangeTo(four.settling().running("1b").next(), "0a", "1b", "2c");
        }

        @Test
        void aNodeThatIsUnreadyAnywayIsTheNext() {
            assertThat(three(3).outdated(0, 2).unready(2).next()).asString().contains("demo-2");
        }

        @Test
        void aPodThatCannotStartIsMadeAnewFromABetterTemplateEvenWithoutAMajority() {
            assertThat(ObservationBuilder.wanting(3)
                            .replicas(3)
                            .foundedOn("0a")
                            .configuration("", "0a", "1b", "2c")
                            .running("0a")
                            .silent(1)
                            .silent(2)
                            .stuck("ImagePullBackOff", 1, 2)
                            .outdated(1, 2)
                            .next())
                    .isEqualTo(new RestartPod("demo-1", "ImagePullBackOff"));
        }

        @Test
        void aPodThatCannotStartFromTheNewestTemplateIsLeftAlone() {
            assertThat(three(3).stuck("CrashLoopBackOff", 2).next()).isEqualTo(new Done());
        }
    }
}
