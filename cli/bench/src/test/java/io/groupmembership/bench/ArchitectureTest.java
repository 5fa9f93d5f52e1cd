package io.groupmembership.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final JavaClasses BENCH = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.groupmembership.bench");

    @Test
    void theLoadToolDependsOnlyOnTheCliTheAgentAndTheirLibraries() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.groupmembership.bench..",
                        "io.groupmembership.certificates",
                        "io.groupmembership.cli..",
                        "io.groupmembership.client.http",
                        "io.groupmembership.protocol..",
                        "io.groupmembership.sidecar..",
                        "java..",
                        "javax.net.ssl",
                        "com.sun.net.httpserver..",
                        "picocli..",
                        "org.HdrHistogram..",
                        "org.jspecify..")
                .check(BENCH);
    }

    @Test
    void onlyTheProgramItselfEndsTheProcess() {
        noClasses()
                .that()
                .doNotHaveSimpleName("Main")
                .should()
                .callMethod(System.class, "exit", int.class)
                .check(BENCH);
    }
}
