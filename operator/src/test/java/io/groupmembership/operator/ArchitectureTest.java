package io.groupmembership.operator;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.groupmembership.operator.pod.PodInfo;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final JavaClasses OPERATOR = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.groupmembership.operator");

    @Test
    void classFilesOfThisReleaseAreRead() {
        assertThat(OPERATOR.get(PodInfo.class).getMethods()).isNotEmpty();
    }

    @Test
    void theOperatorDependsOnlyOnTheCrdsAndTheLibraries() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.groupmembership..")
                        .and(not(resideInAnyPackage(
                                "io.groupmembership.operator..",
                                "io.groupmembership.crds..",
                                "io.groupmembership.client.http",
                                "io.groupmembership.certificates..",
                                "io.groupmembership.protocol.."))))
                .check(OPERATOR);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.groupmembership.operator.(*)..")
                .should()
                .beFreeOfCycles()
                .check(OPERATOR);
        slices().matching("io.groupmembership.operator.(**)")
                .should()
                .beFreeOfCycles()
                .check(OPERATOR);
    }

    /** The two writers get only objects that their informers have checked, and require the version of these. */
    @Test
    void objectsAreReplacedAndDeletedOnlyThroughTheGuard() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(OwnershipGuard|ServerSideApply|GroupWriter|SliceWriter)")
                .should()
                .callMethodWhere(target(owner(resideInAPackage("io.fabric8.kubernetes.client..")))
                        .and(target(nameMatching("update|replace|createOrReplace|edit|serverSideApply|delete"))))
                .orShould()
                .dependOnClassesThat()
                .haveSimpleName("ServerSideApply")
                .check(OPERATOR);
    }

    /** The root package puts the parts together; it is not a part. */
    @Test
    void nothingNeedsTheRootPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.groupmembership.operator")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.groupmembership.operator")
                .check(OPERATOR);
    }
}
