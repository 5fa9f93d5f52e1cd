package io.groupmembership.sidecar.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The rules stand alone: no I/O, no thread, no lock, no clock, and no chance but the one that they are given. */
class ArchitectureTest {
    private static final JavaClasses RULES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.groupmembership.sidecar.rules");

    @Test
    void theRulesNeedOnlyValuesOfTheProtocolAndTheJdk() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.groupmembership.sidecar.rules",
                        "io.groupmembership.protocol",
                        "io.groupmembership.protocol.api",
                        "io.groupmembership.protocol.heartbeat",
                        "io.groupmembership.protocol.lease",
                        "java.lang",
                        "java.lang.invoke",
                        "java.lang.runtime",
                        "java.time",
                        "java.util",
                        "java.util.function",
                        "java.util.random",
                        "java.util.stream",
                        "org.jspecify.annotations")
                .check(RULES);
    }

    @Test
    void theRulesUseNoClockNoThreadAndNoLock() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.(System|Thread.*|Runtime|Process.*)|java\\.time\\.(?!Duration).*"
                        + "|java\\.util\\.(.*Random|Timer)")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .callMethod(Math.class, "random")
                .check(RULES);
        noMethods().should().haveModifier(JavaModifier.SYNCHRONIZED).check(RULES);
    }
}
