package io.groupmembership.operator.group.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.Leaders;
import io.groupmembership.protocol.api.Leaders.Term;
import io.groupmembership.protocol.api.Leaders.TermEnd;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderChangeTest {
    private static final Leaders LEADERS = new Leaders(
            true,
            List.of(
                    new Term("c", 30, 900L, "", null),
                    new Term("b", 20, 500L, "", new TermEnd(700, "", "crashed", "crashed: no answer to gm-0")),
                    new Term("a", 10, null, "", new TermEnd(500, "", "drained", "was drained"))));

    @Test
    void eachChangeSaysFromWhomToWhomAndWhy() {
        assertThat(LeaderChange.between(1, 900, LEADERS))
                .map(change -> change.isAlarming() + " " + change.text())
                .containsExactly(
                        "false The lead went from a to b (token 20) in view 500: a was drained",
                        "true The lead went from b to nobody in view 700: b crashed: no answer to gm-0",
                        "false The lead went from nobody to c (token 30) in view 900");
    }

    @Test
    void changesOfOtherStatusesAreLeftOut() {
        assertThat(LeaderChange.between(500, 899, LEADERS))
                .map(LeaderChange::view)
                .containsExactly(700L);
    }
}
