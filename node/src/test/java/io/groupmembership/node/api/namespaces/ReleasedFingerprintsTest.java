package io.groupmembership.node.api.namespaces;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;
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
}
