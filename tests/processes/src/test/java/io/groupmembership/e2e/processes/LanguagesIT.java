package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.processes.ProbeProcess.Kind;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The packages for Python and Go hand work over. {@link LanguageCasesIT} has Java, and the other scenarios. */
@Needs({"go", "python"})
class LanguagesIT extends Scenarios {
    @ParameterizedTest
    @CsvSource({"PYTHON, LEAD", "PYTHON, SHARDS", "GO, LEAD", "GO, SHARDS"})
    void theNextMemberStartsAsSoonAsTheWorkHasStopped(Language language, Kind kind) throws Exception {
        handOverAndBack(language, kind);
    }

    @Test
    void pythonWorksWithForksAndEventLoops() throws Exception {
        createGroup(Map.of("intervalMillis", 1_000, "misses", 10));
        int port = FreePorts.next();
        agent("a", port, Map.of());
        Map<String, String> environment =
                Map.of("GM_AGENT", "http://127.0.0.1:" + port, "PYTHONPATH", Toolchains.PYTHON.toString());

        assertThat(Toolchains.run(Toolchains.PROBES, environment, "python3", "-B", "python_cases.py"))
                .contains("Ran 7 tests", "Create the object after the fork");
    }
}
