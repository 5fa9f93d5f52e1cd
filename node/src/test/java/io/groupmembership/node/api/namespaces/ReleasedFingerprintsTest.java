package io.groupmembership.node.api.namespaces;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** These texts are hashed into idempotency keys. If one changed, a retry at a node of another release would get 422. */
class ReleasedFingerprintsTest {
    @Test
    void aChangeOfLimitsHasItsReleasedText() {
        Command.PutLimits put = new Command.PutLimits(
                true,
                List.of(
                        new NamespaceLimitSetting("a", NamespaceLimit.GROUPS, 1),
                        new NamespaceLimitSetting("b", NamespaceLimit.MEMBERS, 2)));

        assertThat(LimitsResource.fingerprintText(put))
                .isEqualTo("PutLimits[whole=true, settings=[LimitSetting[namespace=a, limit=GROUPS, max=1],"
                        + " LimitSetting[namespace=b, limit=MEMBERS, max=2]]]");
    }

    @Test
    void theDeletionOfANamespaceHasItsReleasedText() {
        assertThat(new Command.DeleteNamespace("a", true)).hasToString("DeleteNamespace[namespace=a, evicts=true]");
    }

    @Test
    void amendmentsHaveTheirReleasedTexts() {
        assertThat(List.of(
                        new Amendment.Drained(true),
                        new Amendment.Ready(true),
                        new Amendment.Leads(true),
                        new Amendment.Described(Map.of("a", "b")),
                        new Amendment.KeepsDrain()))
                .hasToString("[Drained[drained=true], Ready[ready=true], Leads[willing=true],"
                        + " Described[metadata={a=b}], KeepsDrain[]]");
    }

    @Test
    void theConditionsOfWritesHaveTheirReleasedTexts() {
        assertThat(List.of(
                        new KvCondition.Always(),
                        new KvCondition.Absent(),
                        new KvCondition.Present(),
                        new KvCondition.VersionIs(1),
                        new KvCondition.VersionIsNot(2)))
                .hasToString("[Always[], Absent[], Present[], VersionIs[version=1], VersionIsNot[version=2]]");
    }

    @Test
    void aShardReportHasItsReleasedText() {
        List<ShardFailure> failures = List.of(new ShardFailure(5, 6, true));

        assertThat(new Command.ReportShards(
                        new GroupKey("a", "b"), "c", 1, 2, List.of(new Grant(3, 4)), Optional.of(failures)))
                .hasToString("ReportShards[group=a/b, memberId=c, incarnation=1, capacity=2,"
                        + " released=[Grant[shard=3, token=4]],"
                        + " failures=Optional[[ShardFailure[shard=5, exitCode=6, avoided=true]]]]");
    }
}
