package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.processes.ProbeProcess.Kind;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.testing.Needs;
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
}
