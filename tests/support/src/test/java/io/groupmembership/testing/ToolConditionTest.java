package io.groupmembership.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;

class ToolConditionTest {
    private static final Map<String, String> CHECKS = Map.of("shell", "command -v sh", "absent", "command -v absent");

    @Test
    void aClassRunsIfItHasItsTools() {
        assertThat(ToolCondition.evaluate(List.of("shell"), CHECKS, true).isDisabled())
                .isFalse();
    }

    @Test
    void aMissingToolSkipsTheClassButFailsItInCi() {
        List<String> tools = List.of("shell", "absent");

        ConditionEvaluationResult result = ToolCondition.evaluate(tools, CHECKS, false);

        assertThat(result.isDisabled()).isTrue();
        assertThat(result.getReason()).contains("this class needs absent");
        assertThatThrownBy(() -> ToolCondition.evaluate(tools, CHECKS, true)).hasMessage("this class needs absent");
    }
}
