package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.ORDERS;
import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.Result.Refused;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.api.Namespaces;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NamespaceDeletionTest {
    private final TestCluster cluster = TestCluster.withNodes(3);

    private Result delete(boolean evicts) {
        return cluster.apply(new Command.DeleteNamespace("default", evicts));
    }

    private long put(String key) {
        return ((Result.Written) cluster.apply(new Command.KvPut(key, new byte[1], new KvCondition.Always())))
                .version();
    }

    private List<String> namespaces() {
        return new NamespaceUsageReader(cluster.state())
                .page("").namespaces().stream().map(Namespaces.Usage::namespace).toList();
    }

    @Test
    void groupsKeptMembersAndKeysGoAndThoseOfNeighboursStay() {
        cluster.apply(new Command.PutShards(ORDERS, 8));
        cluster.apply(new Command.Join(
                PAYMENTS, List.of(new Command.Joiner(plain("db", "10.0.0.1:1"), OptionalLong.empty(), true))));
        cluster.apply(TestCluster.remove(TestCluster.target(PAYMENTS, cluster.member(PAYMENTS, "db"))));
        put("default/a");
        put("default2/a");
        cluster.in(new GroupKey("default-x", "payments"), agent("a", 1));
        KeyPosition before = cluster.state().keyPosition();

        assertThat(delete(false)).isEqualTo(new Result.Done());

        assertThat(namespaces()).containsExactly("default-x", "default2");
        assertThat(KeptMembers.list(cluster.state(), "", 1)).isEmpty();
        assertThat(cluster.forgotten).containsExactly(ORDERS, PAYMENTS);
        assertThat(cluster.state().keyChangesAfter(before).orElseThrow())
                .singleElement()
                .matches(change ->
                        change.key().equals("default/a") && change.entry().isEmpty());
        assertThat(delete(false)).isEqualTo(new Refused(Refusal.UNKNOWN_NAMESPACE, 0));
    }

    @Test
    void aMemberPreventsIt() {
        cluster.in(PAYMENTS, plain("db", "10.0.0.1:1"));

        assertThat(delete(false)).isEqualTo(new Refused(Refusal.NAMESPACE_NOT_EMPTY, 1));
        assertThat(cluster.ids(PAYMENTS)).containsExactly("db");
    }

    @Test
    void nothingIsDeletedUntilTheLastLeaseHasExpired() {
        cluster.in(ORDERS, plain("db", "10.0.0.1:1"));
        cluster.replace(PAYMENTS, agent("a", 2), cluster.in(PAYMENTS, agent("a", 1)));
        cluster.in(PAYMENTS, agent("b", 3));
        put("default/a");

        delete(true);
        delete(true);
        assertThat(cluster.ids(ORDERS)).isEmpty();
        assertThat(cluster.ids(PAYMENTS)).containsExactly("a", "b");
        assertThat(cluster.state().kv("default/a")).isPresent();

        cluster.apply(cluster.ended(PAYMENTS, "a"));
        cluster.apply(cluster.ended(PAYMENTS, "b"));
        assertThat(cluster.ids(PAYMENTS)).as("no successor").isEmpty();
        delete(true);
        assertThat(namespaces()).isEmpty();
    }

    @Test
    void noNumberGoesBackIfTheNameIsUsedAgain() {
        long token = cluster.in(PAYMENTS, agent("a", 1));
        long version = put("default/a");
        cluster.apply(cluster.leaving(PAYMENTS, "a"));
        long view = cluster.view(PAYMENTS);
        delete(false);
        cluster.restart();

        assertThat(cluster.join(PAYMENTS, agent("a", 1))).isEqualTo(new Refused(Refusal.MEMBERSHIP_ENDED, token));
        assertThat(cluster.in(PAYMENTS, agent("a", 2))).isGreaterThan(token);
        assertThat(cluster.view(PAYMENTS)).isGreaterThan(view);
        assertThat(put("default/a")).isGreaterThan(version);
    }

    @Test
    void oneCommandDeletesOnlySoManyKeys() {
        IntStream.rangeClosed(0, NamespaceDeletion.MAX_PER_COMMAND).forEach(i -> put("default/" + i));

        delete(false);
        assertThat(cluster.state().keyCount()).isEqualTo(1);
        delete(false);
        assertThat(namespaces()).isEmpty();
    }

    @Test
    void namespacesAreListedInPages() {
        IntStream.rangeClosed(1_000, 2_000).forEach(i -> put("n" + i + "/a"));
        NamespaceUsageReader meter = new NamespaceUsageReader(cluster.state());

        assertThat(meter.page("").next()).isEqualTo("n1999");
        assertThat(meter.page("n1999")).isEqualTo(new Namespaces(List.of(meter.describe("n2000")), null));
    }
}
