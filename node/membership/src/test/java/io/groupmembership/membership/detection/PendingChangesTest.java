package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.detection.PendingChanges.Changes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingChangesTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    private final PendingChanges pending = new PendingChanges();

    private void allKindsOfChanges() {
        pending.monitor(MonitorTranscript.member(7));
        pending.onViewChanged(GROUP, 3);
        pending.onPolicyChanged(GROUP, GroupPolicy.DEFAULT);
        pending.onBeatApplied(11);
    }

    @Test
    void eachChangeIsTakenOnce() {
        pending.setLiveNodes(LiveNodes.named("node-1"));
        allKindsOfChanges();

        Changes first = pending.take();
        assertThat(first.updates()).containsOnlyKeys(7L);
        assertThat(first.views()).hasSize(1);
        assertThat(first.policies()).containsEntry(GROUP, GroupPolicy.DEFAULT);
        assertThat(first.nonces()).containsExactly(11L);
        assertThat(pending.take())
                .isEqualTo(new Changes(
                        false, Map.of(), Map.of(), Map.of(), Map.of(), List.of(), LiveNodes.named("node-1")));
    }

    /**
     * A beat that got into what was taken before it would begin the node's lease ahead of the wishes before the beat.
     */
    @Test
    void laterChangesDoNotAffectThoseAlreadyTaken() {
        Changes none = pending.take();
        allKindsOfChanges();
        assertThat(none).isEqualTo(Changes.NONE);

        Changes some = pending.take();
        pending.forget(8);
        pending.onBeatApplied(12);
        assertThat(some.updates()).containsOnlyKeys(7L);
        assertThat(some.nonces()).containsExactly(11L);
    }

    @Test
    void aPendingAssignmentDoesNotUndoALaterFingerprint() {
        allKindsOfChanges();
        pending.onFingerprintChanged(7, 257);

        Changes taken = pending.take();

        assertThat(taken.fingerprints()).containsEntry(7L, 257L);
        assertThat(taken.updates().values())
                .extracting(wish -> wish.orElseThrow().fingerprint())
                .containsExactly(257L);
    }

    @Test
    void aSnapshotDiscardsEarlierPendingChanges() {
        allKindsOfChanges();
        pending.retainOnly(List.of());

        Changes taken = pending.take();

        assertThat(taken.replacesAll()).isTrue();
        assertThat(taken.updates()).isEmpty();
        assertThat(pending.take().replacesAll()).isFalse();
    }
}
