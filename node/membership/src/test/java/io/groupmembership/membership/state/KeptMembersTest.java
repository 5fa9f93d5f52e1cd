package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.KeptMembers.KeptMember;
import io.groupmembership.membership.state.KeptMembers.Status;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptMembersTest {
    private static final Map<String, String> CHANGED = Map.of("zone", "eu-2");

    private final TestCluster cluster = TestCluster.withNodes(1);
    private final MemberSpec spec = spec("a", "10.0.0.1:80");

    private static MemberSpec spec(String memberId, String address) {
        return MemberSpec.of(memberId, address, HeartbeatMode.TCP, address, Optional.empty(), Map.of("zone", "eu-1"));
    }

    private void join(MemberSpec joiner) {
        cluster.apply(new Command.Join(PAYMENTS, List.of(new Joiner(joiner, OptionalLong.empty()))));
    }

    private void crash() {
        Member member = cluster.state().member(PAYMENTS, "a").orElseThrow();
        cluster.apply(new Command.Remove(List.of(new Command.Removal(
                PAYMENTS,
                "a",
                member.incarnation(),
                member.assignmentEpoch(),
                LeaveReason.CRASHED,
                TestCluster.SILENCE))));
    }

    private KeptMember kept() {
        List<KeptMember> all = KeptMembers.list(cluster.state(), "", 10);
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    private Status standing() {
        return KeptMembers.status(cluster.state(), kept());
    }

    @Test
    void aKeptMemberThatCrashedIsRemovedAndComesBackUnchanged() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        assertThat(standing()).isEqualTo(Status.PRESENT);

        crash();
        assertThat(standing()).isEqualTo(Status.AWAITED);
        assertThat(kept().group()).isEqualTo(PAYMENTS);

        join(kept().spec());
        assertThat(standing()).isEqualTo(Status.PRESENT);
        assertThat(cluster.state().member(PAYMENTS, "a").orElseThrow().spec()).isEqualTo(spec);
    }

    @Test
    void aKeptMemberIsNotCountedAsAKey() {
        cluster.apply(new Command.KvPut("default/colour", new byte[] {1}, new KvCondition.Always()));
        join(spec);

        cluster.apply(keepInOldForm(PAYMENTS, spec));
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        assertThat(cluster.state().keyCount()).isOne();

        cluster.apply(new Command.KvDelete(KeptMemberTable.key(PAYMENTS, "a"), new KvCondition.Always()));
        assertThat(cluster.state().keyCount()).isOne();
    }

    @Test
    void aMemberThatLeavesIsNoLongerKept() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));

        cluster.apply(new Command.Leave(PAYMENTS, "a", OptionalLong.empty()));

        assertThat(standing()).isEqualTo(Status.ENDED);
    }

    @Test
    void aMemberIsNoLongerKeptOnceAnotherTakesItsId() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));

        join(spec("a", "10.0.0.2:80"));

        assertThat(standing()).isEqualTo(Status.ENDED);
    }

    @Test
    void aForgottenMemberIsNoLongerListed() {
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        assertThat(KeptMembers.isKept(cluster.state(), PAYMENTS, "a")).isTrue();

        cluster.apply(new Command.KvDelete(KeptMemberTable.key(PAYMENTS, "a"), new KvCondition.Always()));

        assertThat(KeptMembers.isKept(cluster.state(), PAYMENTS, "a")).isFalse();
        assertThat(KeptMembers.list(cluster.state(), "", 10)).isEmpty();
    }

    @Test
    void aListingContinuesAfterTheGivenKey() {
        for (String id : List.of("a", "b", "c")) {
            cluster.apply(keepInOldForm(PAYMENTS, spec(id, "h:1")));
        }

        List<KeptMember> first = KeptMembers.list(cluster.state(), "", 2);
        List<KeptMember> rest =
                KeptMembers.list(cluster.state(), first.getLast().key(), 2);

        assertThat(first).extracting(one -> one.spec().memberId()).containsExactly("a", "b");
        assertThat(rest).extracting(one -> one.spec().memberId()).containsExactly("c");
    }

    @Test
    void noClientCanNameTheKeys() {
        cluster.apply(keepInOldForm(PAYMENTS, spec));

        String namespace = kept().key().split("/", 2)[0];

        assertThat(Names.namespaceProblem(namespace)).isPresent();
    }

    private static Command keeping(MemberSpec joiner) {
        return new Command.Join(PAYMENTS, List.of(new Joiner(joiner, OptionalLong.empty(), true)));
    }

    private void change() {
        cluster.apply(new Command.Amend(
                PAYMENTS,
                "a",
                OptionalLong.empty(),
                List.of(new Command.Amendment.Described(CHANGED), new Command.Amendment.Drained(true))));
    }

    private static Member rejoin(TestCluster in) {

        in.apply(KeptMembers.rejoin(
                        in.state(), KeptMembers.list(in.state(), "", 1).getFirst())
                .orElseThrow());
        return in.member(PAYMENTS, "a");
    }

    private static void assertChanged(Member member) {
        assertThat(member.spec().metadata()).isEqualTo(CHANGED);
        assertThat(member.eligibility()).isEqualTo(new LeadEligibility(true, false, LeadEligibility.NEVER));
    }

    private TestCluster restored() {
        return new TestCluster(BackupRestore.of(cluster.state(), new UUID(9, 9), 1, 0));
    }

    @Test
    void aMemberRejoinsWithItsChangesAndCanBeUndrained() {
        cluster.apply(keeping(spec));
        change();
        crash();
        cluster.restart();

        assertChanged(rejoin(cluster));
        assertThat(cluster.state().leader(PAYMENTS)).isEmpty();

        cluster.apply(
                new Command.Amend(PAYMENTS, "a", OptionalLong.empty(), List.of(new Command.Amendment.Drained(false))));
        crash();
        assertThat(rejoin(cluster).isHeldBack()).isFalse();
    }

    @Test
    void aMemberRejoinsWithItsChangesAfterARestore() {
        cluster.apply(keeping(spec));
        change();

        assertChanged(rejoin(restored()));
    }

    @Test
    void aMemberRejoinsWithItsChangesAfterARecoveryThatRemovedIt() {
        cluster.apply(keeping(spec));
        change();
        cluster.apply(new Command.Recover(1, 0, true));
        cluster.restart();

        assertThat(cluster.ids(PAYMENTS)).isEmpty();
        assertChanged(rejoin(cluster));
    }

    @Test
    void anEntryOfAnOlderReleaseSurvivesARestoreAndStaysReadableForIt() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        change();
        TestCluster restored = restored();

        assertThat(restored.state().level()).isEqualTo(FormatLevel.LEVEL_2);
        assertThat(restored.state().kv("_kept/default/payments/a").orElseThrow().value())
                .isEqualTo(spec.withMetadata(CHANGED).packed());
        assertThat(rejoin(restored).spec().metadata()).isEqualTo(CHANGED);
    }

    @Test
    void anEntryOfAnOlderReleaseSurvivesARecovery() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        cluster.apply(new Command.Recover(1, 0, false));

        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_1);
        assertThat(rejoin(cluster).spec()).isEqualTo(spec);
    }

    @Test
    void belowTheLevelNoRuleTouchesAnEntry() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        KeptMember before = kept();

        change();
        crash();
        cluster.apply(TestCluster.leave(PAYMENTS, "a"));
        join(spec("a", "10.0.0.2:80"));

        assertThat(kept()).isEqualTo(before);
    }

    @Test
    void anEvictionByARequestEndsTheKeeping() {
        cluster.apply(keeping(spec));

        cluster.apply(TestCluster.revoke(PAYMENTS, "a"));

        assertThat(KeptMembers.isKept(cluster.state(), PAYMENTS, "a")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateRejoinReplacesNobody(boolean olderForm) {
        join(spec);
        cluster.apply(olderForm ? keepInOldForm(PAYMENTS, spec) : keeping(spec));
        crash();
        Command late = KeptMembers.rejoin(cluster.state(), kept()).orElseThrow();

        for (MemberSpec other : List.of(spec.withMetadata(CHANGED), spec("a", "10.0.0.2:80"))) {
            join(other);
            cluster.apply(late);
            assertThat(cluster.member(PAYMENTS, "a").spec()).isEqualTo(other);
        }
    }

    @Test
    void aLateRejoinDoesNotUndoALeave() {
        cluster.apply(keeping(spec));
        crash();
        Command late = KeptMembers.rejoin(cluster.state(), kept()).orElseThrow();

        assertThat(cluster.apply(TestCluster.leave(PAYMENTS, "a"))).isEqualTo(new Result.Done());
        cluster.apply(late);

        assertThat(cluster.ids(PAYMENTS)).isEmpty();
    }

    @Test
    void aLateCleanUpSparesTheEntryOfALaterJoin() {
        join(spec);
        cluster.apply(keepInOldForm(PAYMENTS, spec));
        cluster.apply(TestCluster.leave(PAYMENTS, "a"));
        Command late = KeptMembers.forget(kept());

        cluster.apply(keeping(spec));
        cluster.apply(late);

        assertThat(standing()).isEqualTo(Status.PRESENT);
    }

    @Test
    void aMemberThatCannotBeKeptDoesNotJoin() {
        byte[] value = new byte[Limits.VALUE_BYTES];
        KvStore store = cluster.state().store();
        for (int i = 0; store.bytes() < Limits.STORE_BYTES; i++) {
            store.write("default/" + i, value);
        }

        assertThat(cluster.apply(keeping(spec)))
                .isEqualTo(
                        new Result.Joins(List.of(new Result.Refused(Result.Refusal.STORE_FULL, Limits.STORE_BYTES))));
        assertThat(cluster.state().view(PAYMENTS)).isEmpty();
    }

    /** As logs below format level 4 have it. */
    private static Command keepInOldForm(GroupKey group, MemberSpec spec) {
        return new Command.KvPut(KeptMemberTable.key(group, spec.memberId()), spec.packed(), new KvCondition.Always());
    }
}
