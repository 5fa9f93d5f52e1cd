package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code gm test}, {@code gm soak} and {@code gm simulate} select what to run, and report the result. */
final class TestCommandTest extends FakeRepository {
    @BeforeEach
    void addAUnitTest() throws IOException {
        testClass("cli", "UnitTest", "");
    }

    @Test
    void theTestsThatRanAreCounted() throws Exception {
        program(bin.resolve("mvn"), maven("3.9.9", reports("Tests run: 5, Failures: 0, Errors: 0, Skipped: 1")));
        Run good = gm("test", "--fast", "cli");
        assertThat(good.exitCode()).isZero();
        assertThat(good.out().lines())
                .contains("4 passed, 0 failed, 1 skipped")
                .anyMatch(s -> s.startsWith("total time"));
        assertThat(Files.readString(home.resolve("mvn.log")))
                .contains(" test -pl cli -am -Dtest=io/UnitTest ", "-DskipITs");
        assertThat(good.out()).contains("the slowest classes", "io.groupmembership.cli.SlowTest");
    }

    @Test
    void testsThatFailOrDoNotRunAtAllAreAFailure() throws Exception {
        program(
                bin.resolve("mvn"),
                maven("3.9.9", reports("Tests run: 5, Failures: 2, Errors: 1, Skipped: 0") + "exit 1"));
        Run failed = gm("test");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out().lines()).contains("2 passed, 3 failed, 0 skipped");

        program(bin.resolve("mvn"), maven("3.9.9", "rm -rf cli/target/surefire-reports"));
        testClass("cli", "EmptyTest", "");
        Run none = gm("test", "EmptyTest");
        assertThat(none.exitCode()).isEqualTo(1);
        assertThat(none.out().lines()).contains("0 passed, 0 failed, 0 skipped");
        Run unknown = gm("test", "EmptyTest,NoSuchTest");
        assertThat(unknown.exitCode()).isEqualTo(1);
        assertThat(unknown.err()).contains("error: no test ran: is there a module or test class named NoSuchTest?");
    }

    @Test
    void aFailureOfAnEarlierRunDoesNotCount() throws Exception {
        String summary = "cli/target/failsafe-reports/failsafe-summary.xml";
        Files.createDirectories(home.resolve(summary).getParent());
        Files.writeString(home.resolve(summary), "a failure");
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS) + "test ! -e " + summary));

        assertThat(gm("test").exitCode()).isZero();
    }

    @Test
    void aFailureOfMavenCountsEvenIfAllTestsPassed() throws Exception {
        assertThat(lastBuild("test")).doesNotContain("failure.ignore");
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS) + "exit 7"));

        Run run = gm("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("Maven exited with status 7");
    }

    @Test
    void aSkippedTestIsAFailureInCi() throws Exception {
        environment.put("CI", "true");
        program(bin.resolve("mvn"), maven("3.9.9", reports("Tests run: 5, Failures: 0, Errors: 0, Skipped: 1")));

        Run run = gm("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("tests were skipped");
    }

    /** Surefire writes these totals if the failed test is in a nested class. This Maven ignores failures. */
    @Test
    void aFailureCountsEvenIfTheReportsTotalsLeaveItOut() throws Exception {
        String report =
                "echo '<testsuite tests=\"1\" failures=\"0\">' >cli/target/surefire-reports/TEST-io.UnitTest.xml";
        program(
                bin.resolve("mvn"),
                maven("3.9.9", reports("Tests run: 2, Failures: 1, Errors: 0, Skipped: 0") + report));

        Run run = gm("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out().lines()).contains("1 passed, 1 failed, 0 skipped");
    }

    private String lastBuild(String... arguments) throws IOException, InterruptedException {
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS)));
        Run run = gm(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Files.readAllLines(home.resolve("mvn.log")).getLast();
    }

    @Test
    void aUnitTestBuildsOnlyItsModuleAndNoPackage() throws Exception {
        testClass("cli", "TableTest", "");
        testClass("node", "KvStoreTest", "");

        assertThat(lastBuild("test", "TableTest")).contains(" test -pl cli -am -Dtest=io/TableTest ");
        assertThat(lastBuild("test", "Kv*,TableTest#one"))
                .contains(" -pl node,cli -am -Dtest=io/KvStoreTest,io/TableTest#one ");
    }

    /** Returns the simple names of the classes that Maven was asked to run. */
    private List<String> classesOf(String... arguments) throws IOException, InterruptedException {
        return Pattern.compile("io/(\\w+)")
                .matcher(lastBuild(arguments))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private void oneClassOfEachTier() throws IOException {
        testClass("node", "ServerTest", tag("slow"));
        testClass("node", "GuaranteeIT", tag("essential"));
        testClass("node", "ProcessIT", "");
        testClass("node", "HourIT", tag("long"));
        testClass("node", "DaySoak", "");
    }

    private static String tag(String name) {
        return "@Tag(\"" + name + "\")\n";
    }

    @Test
    void aWholeTierIsLeftToMavensProfile() throws Exception {
        oneClassOfEachTier();
        testClass("node", "StyleIT", tag("lint"));

        assertThat(lastBuild("test")).startsWith("-B -ntp verify -T ");
        for (String tier : List.of("fast", "lint", "slow", "all")) {
            assertThat(lastBuild("test", "--" + tier))
                    .contains(" -P" + tier + " ")
                    .doesNotContain("test=");
        }
        assertThat(classesOf("test", "--rest")).containsExactly("ServerTest", "ProcessIT", "StyleIT");
    }

    @Test
    void allToolsAreInstalledEvenIfNoClassNamesThem() throws Exception {
        Files.writeString(
                home.resolve(TOOLS_TABLE), "# tools\nabsent a,b false\npresent c true\ndocker engine false\n");
        aptGet("echo \"$@\" >" + home + "/installed");

        Run run = gm("test", "--tools", "--yes");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(home.resolve("installed")).content().contains(" a b").doesNotContain(" c");
        assertThat(run.err()).doesNotContain("start a Docker engine");
    }

    @Test
    void theTiersCombineWithPartsModulesAndNames() throws Exception {
        oneClassOfEachTier();

        assertThat(classesOf("test", "--rest")).containsExactly("ServerTest", "ProcessIT");
        assertThat(classesOf("test", "--rest", "--long", "1/1")).containsExactly("ServerTest", "HourIT", "ProcessIT");
        assertThat(classesOf("test", "--fast", "*Test")).containsExactly("UnitTest");
        assertThat(classesOf("test", "node")).containsExactly("ServerTest", "GuaranteeIT", "ProcessIT");
        assertThat(classesOf("test", "--all", "node")).hasSize(4).doesNotContain("DaySoak");
        assertThat(classesOf("test", "--all", "DaySoak")).containsExactly("DaySoak");
    }

    @Test
    void theDefaultLeavesOutLintersAndImagesAndSaysHowToRunTheRest() throws Exception {
        oneClassOfEachTier();

        assertThat(lastBuild("test"))
                .contains("-Dspotless.check.skip", "-Dcompiler.checks=")
                .doesNotContain("-Pimages");
        assertThat(gm("test").out()).containsSubsequence("passed", "left out", "--rest", "2 classes", "--long 1/1");
        assertThat(lastBuild("test", "--rest")).doesNotContain("-Dspotless", "-Dcompiler", "-Djapicmp");
    }

    @Test
    void thePartsCoverAllLongClassesAndANewClassMovesNoOther() throws Exception {
        for (String name : List.of("BTest", "CIT", "DIT")) {
            testClass("node", name, tag("long"));
        }

        List<String> first = classesOf("test", "--long", "1/2");
        List<String> second = classesOf("test", "--long", "2/2");

        assertThat(Stream.concat(first.stream(), second.stream())).containsExactlyInAnyOrder("BTest", "CIT", "DIT");
        assertThat(gm("test", "--long", "2/2").out()).contains("to repeat it: ./gm test " + String.join(",", second));
        testClass("cli", "AIT", tag("long"));
        assertThat(classesOf("test", "--long", "1/2")).containsAll(first).doesNotContainAnyElementsOf(second);
        assertThat(gm("test", "--long", "3/2").exitCode()).isEqualTo(2);
    }

    @Test
    void aSelectedClassThatDidNotRunIsAFailure() throws Exception {
        testClass("cli", "ForgottenTest", "");
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS) + "rm cli/target/*/TEST-io.Forgotten*"));

        Run run = gm("test");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("io.ForgottenTest did not run");
    }

    @Test
    void aMissingToolSkipsOnlyItsClassesByNameButFailsInCi() throws Exception {
        testClass("cli", "BrowserTest", "@Needs({\n    \"cc\",\n    \"chromium\"\n})\n");
        testClass("cli", "CompilerTest", "@Needs(\"cc\")\n");

        assertThat(classesOf("test")).containsExactly("CompilerTest", "UnitTest");
        assertThat(gm("test").out()).containsSubsequence("passed", "skipped for lack of chromium: BrowserTest\n");
        assertThat(gm("test", "BrowserTest").exitCode()).isEqualTo(1);

        environment.put("CI", "true");
        aptGet("exit 0");
        Run inCi = gm("test");
        assertThat(inCi.exitCode()).isEqualTo(1);
        assertThat(inCi.err()).contains("this needs chromium");
        assertThat(classesOf("test", "CompilerTest")).containsExactly("CompilerTest");
    }

    @Test
    void aToolIsInstalledOnlyWithConsentAndAFailedInstallationStopsNoOtherTest() throws Exception {
        testClass("cli", "BrowserTest", "@Needs(\"chromium\")\n");
        aptGet("exit 100");
        assertThat(classesOf("test", "--yes")).containsExactly("UnitTest");

        aptGet("echo >" + bin + "/chromium; chmod +x " + bin + "/chromium");
        assertThat(classesOf("test")).containsExactly("UnitTest");
        assertThat(classesOf("test", "--yes", "cli")).containsExactly("BrowserTest", "UnitTest");
    }

    @Test
    void anExistingKubernetesIsUsedOnlyIfGmMadeItOrAnOptionNamesIt() throws Exception {
        testClass("tests/kubernetes", "PodsIT", "");
        program(home.resolve("tests/kubernetes/cluster"), "[ \"$*\" = 'owns /ours' ]");
        Path seen = home.resolve("seen");
        program(
                bin.resolve("mvn"),
                maven("3.9.9", reports(ALL_PASS) + "echo \"$KUBECONFIG|$GM_TEST_KUBECONFIG\" >seen"));

        environment.put("KUBECONFIG", "/production");
        assertThat(gm("test", "PodsIT").out()).contains("start their own cluster, and ignore KUBECONFIG");
        assertThat(seen).hasContent("|");

        Path named = Files.createFile(home.resolve("named"));
        gm("test", "PodsIT", "--kubeconfig", "named");
        assertThat(seen).hasContent("|" + named.toRealPath());
        assertThat(gm("test", "--kubeconfig", "named").err()).contains("none of these tests runs on Kubernetes");
        assertThat(gm("test", "PodsIT", "--kubeconfig", "missing").exitCode()).isEqualTo(2);

        environment.put("KUBECONFIG", "/ours");
        assertThat(gm("test", "PodsIT").out()).contains("use the cluster of /ours");
        assertThat(seen).hasContent("|/ours");
    }

    @Test
    void theSimulatorIsBuiltOnceAndGivenItsOptions() throws Exception {
        Files.createDirectories(home.resolve("node/membership/src/test"));

        Run first = gm("simulate", "--seeds", "5");

        assertThat(first.err()).contains("building the simulator");
        assertThat(first.out())
                .contains("membership/target/test-classes")
                .contains("io.groupmembership.membership.simulation.Simulate --seeds 5");
        assertThat(gm("simulate").err()).doesNotContain("building");
    }

    @Test
    void aSoakIsTheLongTestsAndThenTheSimulator() throws Exception {
        Files.createDirectories(home.resolve("node/membership/src/test"));
        program(bin.resolve("mvn"), maven("3.9.9", reports(ALL_PASS)));

        for (String name : List.of("FleetFaultsIT", "LongChaosIT", "GapIT", "ShardsIT", "ShardsSoak")) {
            testClass("node", name, "");
        }

        Run soak = gm("soak", "--minutes", "7");

        assertThat(soak.exitCode()).as(soak.err()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log")))
                .contains("-Dgm.soak=true", "-Dit.test=io/FleetFaultsIT", "-Dit.test=io/LongChaosIT", "-Dgm.minutes=7");
        assertThat(soak.out()).contains("3 passed, 0 failed, 0 skipped").contains("--minutes 7");
        assertThat(gm("soak", "simulator").out()).doesNotContain("passed").contains("--minutes 60");
        assertThat(gm("soak", "gaps").exitCode()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log"))).contains("-Dit.test=io/GapIT");
        assertThat(gm("soak", "shards").exitCode()).isZero();
        assertThat(Files.readString(home.resolve("mvn.log")))
                .contains("-Dit.test=io/ShardsIT", "-Dit.test=io/ShardsSoak");
        assertThat(gm("soak", "chaoss").exitCode()).isEqualTo(2);
        assertThat(gm("soak", "--minutes", "x").err()).contains("--minutes: must be a number of minutes");
    }

    @Test
    void ciLeavesTheLintersToTheirOwnStage() throws Exception {
        environment.put("CI", "true");
        testClass("node", "StyleIT", tag("lint"));

        assertThat(lastBuild("test")).contains("-Dspotless.check.skip", "-Dcompiler.checks=", "-Djapicmp.skip");
        assertThat(lastBuild("test", "--lint")).doesNotContain("-Dspotless", "-Dcompiler", "-Djapicmp");
    }

    @Test
    void anUnknownOptionOfTestIsWrongUsage() throws Exception {
        assertThat(gm("test", "--quick").exitCode()).isEqualTo(2);
        assertThat(gm("test", "--rest", "--fast").exitCode()).isEqualTo(2);
    }
}
