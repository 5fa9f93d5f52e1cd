package io.groupmembership.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final JavaClasses CLI = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.groupmembership.cli");

    @Test
    void theCliDependsOnlyOnTheLibraries() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.groupmembership.cli..",
                        "io.groupmembership.client.http",
                        "io.groupmembership.protocol..",
                        "io.groupmembership.certificates..",
                        "java..",
                        "javax.net.ssl..",
                        "com.sun.net.httpserver..",
                        "com.fasterxml.jackson..",
                        "picocli..",
                        "org.xbill.DNS",
                        "org.jspecify..")
                .check(CLI);
    }

    @Test
    void onlyTheProgramItselfEndsTheProcess() {
        noClasses()
                .that()
                .doNotHaveSimpleName("Main")
                .should()
                .callMethod(System.class, "exit", int.class)
                .check(CLI);
    }

    /** The top package has both the list of all commands and what they share, so the next test leaves it out. */
    @Test
    void noCommandUsesTheListOfAllCommands() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.groupmembership.cli")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(GmCommand.class)
                .check(CLI);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.groupmembership.cli.(*)..")
                .should()
                .beFreeOfCycles()
                .check(CLI);
    }
}
