package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.processes.ProbeProcess.Kind;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.e2e.processes.ProbeProcess.Manner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The libraries for Java, Python and Go hand work over alike. {@link LanguageCasesIT} has the other scenarios. */
class LanguagesIT extends Scenarios {
    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void theNextMemberStartsAsSoonAsTheWorkHasStopped(Language language, Kind kind) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", language, kind, Manner.HELD).probe();
        long first = a.awaitStart(1);
        assertThat(a.token()).isEqualTo(first);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        drain("a", true);

        a.awaitLine("stopping", 1);
        assertThat(a.token()).isZero();
        assertStandsBy(b);
        a.tell("release");
        long second = b.awaitStart(1);
        assertThat(second).isGreaterThan(first).isEqualTo(b.token());

        drain("a", false);
        drain("b", true);

        assertThat(a.awaitStart(2)).isGreaterThan(second);
        assertThat(b.lines("stopped")).hasSize(1);
    }
}
