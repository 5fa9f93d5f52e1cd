package io.groupmembership.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependencies between the packages of a node. */
@Tag("slow")
class ArchitectureTest {
    private static final String NODE = "io.groupmembership.node";

    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(NODE);

    @Test
    void packagesHaveNoCycles() {
        slices().matching(NODE + ".(**)").should().beFreeOfCycles().check(classes);
    }

    /** It knows the rules that it carries out, in {@code membership.detection}, and nobody who hears of it. */
    @Test
    void theFailureDetectorKnowsNothingOfTheNode() {
        noClasses()
                .that()
                .resideInAPackage(NODE + ".monitor..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        NODE,
                        NODE + ".api..",
                        NODE + ".raft..",
                        NODE + ".watch..",
                        NODE + ".admin..",
                        NODE + ".detection..",
                        NODE + ".http..",
                        NODE + ".identity..")
                .check(classes);
    }

    @Test
    void theLeadersLoopKnowsNeitherTheMonitorNorItsCallers() {
        noClasses()
                .that()
                .haveNameMatching(".*\\.(LeaderLoop|KeptMemberRejoiner)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(NODE + ".monitor..", NODE + ".api..", NODE + ".http..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(MonitorAssignmentListener|PeerMessenger)")
                .check(classes);
    }

    @Test
    void replicationKnowsNothingOfTheApi() {
        noClasses()
                .that()
                .resideInAPackage(NODE + ".raft..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        NODE + ".api..", NODE + ".http..", NODE + ".watch..", NODE + ".admin..", "jakarta.ws.rs..")
                .check(classes);
    }

    @Test
    void theHttpLayerKnowsNoEndpoints() {
        noClasses()
                .that()
                .resideInAPackage(NODE + ".http..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(NODE + ".api..", NODE + ".watch..", NODE + ".admin..", NODE + ".page..")
                .check(classes);
    }

    @Test
    void noPeriodicJobCanEndSilently() {
        noClasses()
                .that()
                .resideOutsideOfPackage(NODE + ".schedule")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "schedules a periodic job", call -> call.getName().matches("schedule(At|With)Fixed.*")))
                .check(classes);
    }

    @Test
    void onlyReplicationKnowsRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage(NODE + ".raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(classes);
    }
}
