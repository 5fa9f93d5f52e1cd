package io.groupmembership.sidecar.rules.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupEventDecisionTest {
    private static final long OWN = 17;
    private static final long KNOWN = 5;

    private static GroupEventDecision fullView(long view, long listed) {
        return GroupEventDecision.of(new GroupEvent(true, view, "b", listed, null, null, false), OWN, KNOWN);
    }

    private static GroupEventDecision change(long view, @Nullable String leftReason) {
        return GroupEventDecision.of(new GroupEvent(false, view, "b", 0, leftReason, null, false), OWN, KNOWN);
    }

    @Test
    void theNextChangeAboutOtherMembersIsApplied() {
        assertThat(change(6, null)).isEqualTo(new GroupEventDecision.Present(6, "b"));
    }

    @Test
    void aChangeThatWasSeenBeforeIsIgnored() {
        assertThat(change(5, null)).isEqualTo(new GroupEventDecision.Known());
    }

    @Test
    void aMissingChangeCallsForAFullView() {
        assertThat(change(7, null)).isEqualTo(new GroupEventDecision.Gap());
    }

    @Test
    void theOwnIncarnationIsGoneWheneverAChangeSaysSo() {
        assertThat(change(6, "crashed")).isEqualTo(new GroupEventDecision.Gone(6, "crashed"));
        assertThat(change(9, "replaced")).isEqualTo(new GroupEventDecision.Gone(9, "replaced"));
        assertThat(change(2, "evicted")).isEqualTo(new GroupEventDecision.Gone(2, "evicted"));
    }

    @Test
    void aFullViewThatListsTheMemberIsApplied() {
        assertThat(fullView(5, OWN)).isEqualTo(new GroupEventDecision.Present(5, "b"));
        assertThat(fullView(90, OWN)).isEqualTo(new GroupEventDecision.Present(90, "b"));
    }

    @Test
    void aNewerFullViewWithoutTheMemberRemovesIt() {
        assertThat(fullView(6, 0)).isEqualTo(new GroupEventDecision.Gone(6, GroupEventDecision.MISSING));
        assertThat(fullView(6, 3)).isEqualTo(new GroupEventDecision.Gone(6, GroupEventDecision.MISSING));
    }

    @Test
    void aNodeThatLagsBehindProvesNothing() {
        assertThat(fullView(5, 0)).isEqualTo(new GroupEventDecision.Outdated());
        assertThat(fullView(4, OWN)).isEqualTo(new GroupEventDecision.Outdated());
        assertThat(fullView(4, 3)).isEqualTo(new GroupEventDecision.Outdated());
    }

    @Test
    void aGreaterIncarnationUnderTheSameNameHasReplacedTheMember() {
        assertThat(fullView(6, 18)).isEqualTo(new GroupEventDecision.Gone(6, "replaced"));
    }
}
