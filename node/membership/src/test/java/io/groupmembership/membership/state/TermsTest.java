package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.ChangeSummary;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.MemberSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The record of who led, and the words for each change. */
class TermsTest {
    private final TestCluster cluster = TestCluster.withNodes(3);

    private void atLevel8() {
        cluster.apply(FormatLevel.LEVEL_8.raisingCommand());
    }

    private void amend(String memberId, Amendment amendment) {
        cluster.apply(new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendment)));
    }

    private static List<String> terms(MembershipState state) {
        return state.terms(PAYMENTS).stream()
                .map(term -> term.memberId() + " " + term.sinceMillis()
                        + (term.end() == null
                                ? ""
                                : "-" + term.end().atMillis() + " "
                                        + term.end().reason().word()))
                .toList();
    }

    private void threeLeaders() {
        atLevel8();
        cluster.at(100).joins(PAYMENTS, agent("a", 1), agent("b", 1));
        amend("a", new Amendment.Drained(true));
        cluster.at(200);
        amend("a", new Amendment.Leads(false));
        cluster.at(300).apply(TestCluster.remove(TestCluster.target(PAYMENTS, cluster.member(PAYMENTS, "b"))));
        cluster.at(400);
        amend("a", new Amendment.Drained(false));
        amend("a", new Amendment.Leads(true));
    }

    @Test
    void eachTermHasItsTimesAndWhyItEnded() {
        threeLeaders();

        assertThat(terms(cluster.state())).containsExactly("a 100-200 drained", "b 200-300 crashed", "a 400");
        assertThat(cluster.state().terms(PAYMENTS))
                .map(LeaderTerm::token)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void eachChangeSaysWhatHappened() {
        threeLeaders();
        cluster.joins(
                PAYMENTS,
                IntStream.range(0, 5)
                        .mapToObj(i -> plain("m" + i, "10.0.0.1:80"))
                        .toArray(MemberSpec[]::new));
        amend("m0", new Amendment.Ready(false));
        amend("m1", new Amendment.Described(Map.of("zone", "b")));

        assertThat(cluster.changes)
                .map(ChangeSummary::of)
                .containsExactly(
                        "a and b joined; a leads",
                        "a was drained",
                        "a gave up the lead; b leads",
                        "b crashed; nobody leads",
                        "a is no longer drained",
                        "a got a new token; a leads",
                        "m0, m1, m2 and 2 more joined",
                        "m0 became not ready",
                        "m1 changed its metadata");
    }

    @Test
    void theRecordBeginsAtLevel8AndNeverRaisesTheLevel() {
        cluster.at(100).in(PAYMENTS, agent("a", 1));
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_1);
        assertThat(terms(cluster.state())).isEmpty();

        cluster.at(500);
        atLevel8();

        assertThat(terms(cluster.state())).containsExactly("a 500");
        assertThat(cluster.state().terms(PAYMENTS).getFirst().view()).isEqualTo(LeaderTerm.EARLIER);
    }

    @Test
    void termsDoNotOverlapIfAClockGoesBack() {
        atLevel8();
        cluster.at(500).joins(PAYMENTS, plain("a", "10.0.0.1:80"), plain("b", "10.0.0.1:80"));

        cluster.at(100).apply(TestCluster.leave(PAYMENTS, "a"));

        assertThat(terms(cluster.state())).containsExactly("a 500-500 left", "b 500");
    }

    @Test
    void theRecordSurvivesASnapshotAndARestore() throws IOException {
        threeLeaders();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(cluster.state(), bytes);

        MembershipState read =
                SnapshotCodec.read(new ByteArrayInputStream(bytes.toByteArray()), bytes.size(), TestCluster.ID);

        assertThat(read.terms(PAYMENTS)).isEqualTo(cluster.state().terms(PAYMENTS));
        assertThat(read.latestChanges(10)).isEqualTo(cluster.changes);
        assertThat(terms(BackupRestore.of(read, new UUID(3, 4), 1, 900)))
                .endsWith("b 200-300 crashed", "a 400-900 restored");
    }

    @Test
    void aForcedRecoveryEndsTheTermOfALeaderThatStays() {
        atLevel8();
        long incarnation = cluster.at(100).in(PAYMENTS, plain("a", "10.0.0.1:80"));

        cluster.at(200).apply(new Command.Recover(1, incarnation, true));

        assertThat(terms(cluster.state())).containsExactly("a 100-200 recovered", "a 200");
    }

    @Test
    void theRecordEndsWithItsGroup() {
        atLevel8();
        leadOnce(PAYMENTS);

        cluster.apply(new Command.DeleteGroup(PAYMENTS));

        assertThat(terms(cluster.state())).isEmpty();
    }

    @Test
    void groupsThatChangeLeadersAllTheTimePushOutOnlyTheirOwnTerms() {
        atLevel8();
        leadOnce(ORDERS);
        List<GroupKey> busy = IntStream.range(0, 25)
                .mapToObj(i -> new GroupKey("default", "g" + i))
                .toList();
        IntStream.range(0, 1_100).forEach(_ -> leadOnce(busy.getFirst()));
        assertThat(cluster.state().terms(busy.getFirst())).hasSize(TermTable.MAX_PER_GROUP);

        IntStream.range(0, 900).forEach(_ -> busy.forEach(this::leadOnce));

        assertThat(cluster.state().terms(ORDERS)).hasSize(1);
        assertThat(busy.stream()
                        .mapToInt(group -> cluster.state().terms(group).size())
                        .sum())
                .isEqualTo(TermTable.MAX_TERMS - 1);
        assertThat(cluster.state().terms(busy.getLast()).getLast().token())
                .isEqualTo(cluster.state().lastIncarnation());
    }

    private void leadOnce(GroupKey group) {
        cluster.in(group, plain("a", "10.0.0.1:80"));
        cluster.apply(TestCluster.leave(group, "a"));
    }
}
