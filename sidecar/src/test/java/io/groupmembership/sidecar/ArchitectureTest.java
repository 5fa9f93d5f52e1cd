package io.groupmembership.sidecar;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.rules.AgentState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final JavaClasses AGENT = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.groupmembership.sidecar");

    @Test
    void anAgentDependsOnlyOnTheJdkTheProtocolAndAJsonParser() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.groupmembership.sidecar..",
                        "io.groupmembership.protocol..",
                        "com.fasterxml.jackson.core..",
                        "java..",
                        "javax.net.ssl",
                        "org.jspecify.annotations")
                .check(AGENT);
    }

    @Test
    void anAgentLoadsNoHeavyClient() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAnyPackage("java.net.http..", "java.util.logging..", "javax..")
                        .and(not(resideInAPackage("javax.net.ssl"))))
                .check(AGENT);
    }

    /** ArchUnit can't see the lock of a block, so this reads the source. */
    @Test
    void noClassTakesTheLockOfAnother() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String own = file.getFileName().toString().replace(".java", ".class");
                assertThat(Files.readString(file))
                        .as("%s", file)
                        .doesNotContainPattern("synchronized \\((?!this\\)|" + own + ")");
            }
        }
    }

    @Test
    void onlyTheOwnerOfTheLockKeepsTheState() {
        fields().that()
                .haveRawType(AgentState.class)
                .should()
                .beDeclaredIn(LockedAgentState.class)
                .check(AGENT);
    }
}
