package io.groupmembership.sidecar.rules;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.groupmembership.sidecar.rules.lease.LocalMember;
import java.util.Arrays;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The rules stand alone: no I/O, no thread, no lock, no clock, and no chance but the one that they are given. */
class ArchitectureTest {
    private static final JavaClasses RULES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.groupmembership.sidecar.rules");

    /** All packages, the lowest first. */
    private static final String[] LAYERS = {
        "..rules.promise",
        "..rules.settings",
        "..rules.output",
        "..rules.timing",
        "..rules.lease",
        "..rules.context",
        "..rules.application",
        "..rules.reader",
        "..rules.shard",
        "..rules.membership",
        "..rules.command",
        "..rules.pod",
        "..rules.health",
        "..rules"
    };

    @Test
    void theRulesNeedOnlyValuesOfTheProtocolAndTheJdk() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.groupmembership.sidecar.rules..",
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
    void aPackageDependsOnlyOnThoseBeforeIt() {
        classes().should().resideInAnyPackage(LAYERS).check(RULES);
        for (int i = 0; i < LAYERS.length - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(LAYERS[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOfRange(LAYERS, i + 1, LAYERS.length))
                    .check(RULES);
        }
    }

    @Test
    void noPartKnowsTheWholeAgent() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(AgentState.class)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(AgentState.class)
                .check(RULES);
    }

    @Test
    void onlyTheRootAndTheMembershipChangeTheMembersState() {
        methods()
                .that()
                .areDeclaredIn(LocalMember.class)
                .and()
                .haveNameStartingWith("on")
                .should()
                .onlyBeCalled()
                .byClassesThat(resideInAPackage("..rules.membership").or(belongToAnyOf(AgentState.class)))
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
