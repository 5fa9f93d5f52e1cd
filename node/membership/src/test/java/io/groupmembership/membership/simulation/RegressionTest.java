package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.simulation.Fault.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Plans that once broke something, as the simulator shrank and printed them. That the rule itself is still looked at,
 * when delays fall otherwise than they did then, is what {@link MutationTest} sees to.
 */
class RegressionTest {
    /** A node that could propose, but applied nothing, registered itself again, and its members moved to and fro. */
    @Test
    void aNodeThatWasDeclaredDownComesBackByABeatAlone() {
        assertHolds(new Plan(
                1336L,
                3,
                true,
                new GroupPolicy(2000, 3, 1000),
                Plan.Ending.ONE_NODE_COMES_BACK_EMPTY,
                List.of(
                        new Fault(Kind.NEW_MEMBER, 4535L, -1622995139680030663L),
                        new Fault(Kind.NEW_MEMBER, 3648L, 6229181386670312860L),
                        new Fault(Kind.WEATHER, 4000L, 6773085898729800879L),
                        new Fault(Kind.SLOW_LOG, 54268L, 8830156114837401372L),
                        new Fault(Kind.RESTART_MEMBER, 55733L, 4055940860268756044L),
                        new Fault(Kind.SLOW_LOG, 52197L, 7958014755492517950L),
                        new Fault(Kind.RESTART_MEMBER, 5499L, 3101033571709908619L),
                        new Fault(Kind.RESTART_MEMBER, 23295L, -4321154588372981868L),
                        new Fault(Kind.RESTART_MEMBER, 54485L, 1697447496595080195L))));
    }

    /** Each new leader gave members back to a node that kept restarting, so no monitor had time to remove one. */
    @Test
    void aNewLeaderKnowsWhichNodeKeepsRestarting() {
        assertHolds(new Plan(
                332248L,
                3,
                true,
                new GroupPolicy(1000, 3, 1000),
                Plan.Ending.ONE_NODE_KEEPS_RESTARTING,
                List.of(
                        new Fault(Kind.NEW_MEMBER, 2349L, 2005783398354048040L),
                        new Fault(Kind.NEW_MEMBER, 5452L, 6713794041785421495L),
                        new Fault(Kind.NEW_MEMBER, 2105L, 7177076226090162098L),
                        new Fault(Kind.WEATHER, 4000L, -2427021653027010364L),
                        new Fault(Kind.POLICY, 8317L, -798675285541497725L),
                        new Fault(Kind.STRAND_NODE, 30596L, -4534271821292491437L),
                        new Fault(Kind.STRAND_NODE, 25342L, -6828318404900812667L),
                        new Fault(Kind.STRAND_NODE, 23574L, -5045011579939019322L),
                        new Fault(Kind.STRAND_NODE, 17318L, -2732368006078995080L),
                        new Fault(Kind.STRAND_NODE, 13111L, 2438495308172229716L),
                        new Fault(Kind.POLICY, 14410L, 8627577490333121240L),
                        new Fault(Kind.STRAND_NODE, 19979L, 4705026673672088691L),
                        new Fault(Kind.POLICY, 10485L, 4454625038766438855L),
                        new Fault(Kind.STUTTER_NODE, 16428L, -1266962506435823315L),
                        new Fault(Kind.STRAND_NODE, 13914L, -7344533320046499317L),
                        new Fault(Kind.STRAND_NODE, 13786L, 975889005563828679L),
                        new Fault(Kind.STRAND_NODE, 36631L, 698838468862032425L),
                        new Fault(Kind.STRAND_NODE, 41480L, 2970949384395837397L),
                        new Fault(Kind.STRAND_NODE, 36186L, -7396367631858038652L),
                        new Fault(Kind.STRAND_NODE, 12597L, -1594968030534730564L),
                        new Fault(Kind.STRAND_NODE, 39391L, -5064971136327430968L),
                        new Fault(Kind.STRAND_NODE, 53558L, 8474138705797712649L),
                        new Fault(Kind.STUTTER_NODE, 52525L, 6344240759830940759L),
                        new Fault(Kind.POLICY, 38960L, -8069978445011622600L),
                        new Fault(Kind.STRAND_NODE, 45581L, 700399310443405861L),
                        new Fault(Kind.STRAND_NODE, 19852L, 195908338330505062L),
                        new Fault(Kind.STUTTER_NODE, 58290L, -2671879467546488385L),
                        new Fault(Kind.STRAND_NODE, 13740L, -4419969561498451800L),
                        new Fault(Kind.STRAND_NODE, 21233L, 5638566213724798038L),
                        new Fault(Kind.STRAND_NODE, 8179L, 935162492160419270L),
                        new Fault(Kind.STUTTER_NODE, 28790L, -1563774466431856732L),
                        new Fault(Kind.STUTTER_NODE, 38797L, 4237415643570507479L),
                        new Fault(Kind.POLICY, 33699L, 4080949348567499559L),
                        new Fault(Kind.STRAND_NODE, 17278L, -6422608906874558611L),
                        new Fault(Kind.STRAND_NODE, 28120L, -7914773481800069211L),
                        new Fault(Kind.STRAND_NODE, 47958L, -6930221111428212887L))));
    }

    @Test
    void aStoppingOwnerThatCannotReleaseItsShardsLosesThem() {
        assertHolds(Plan.ofLiveness(770_000_234));
        assertHolds(Plan.ofLiveness(770_005_472));
    }

    @Test
    void aSuccessorThatHasBackedOffLearnsOfItsAdmissionInTime() {
        assertHolds(Plan.ofChoices(770_002_497));
    }

    @Test
    void aMemberWithoutALeaseIsNotRemovedAsAStalledLeader() {
        assertHolds(Plan.ofOutlast(770_004_267));
    }

    private static void assertHolds(Plan plan) {
        assertThat(Simulation.run(plan, Parts.PRODUCTION).violation()).isEmpty();
    }
}
