package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The manual's applications for Spring Boot and Quarkus, built outside the checkout from the libraries of a release. They
 * use Java 17 if {@code gm test} has found one.
 */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs("java17")
class FrameworksIT {
    private static final Path SPRING = BuildHome.PATH.resolve("docs/spring.md");
    private static final String REPORT = "src/main/java/example/Report.java";
    private static final String JAVA_HOME =
            Objects.requireNonNullElse(System.getenv("GM_JAVA17_HOME"), System.getProperty("java.home"));
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** Not the user's own, because Maven would keep our libraries of this version for good. */
    private static final Path REPOSITORY = Path.of(
            Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache"),
            "groupmembership/frameworks-repository");

    private static final String WITHOUT_CLOUD = """
            package example;

            @org.springframework.boot.autoconfigure.SpringBootApplication
            public class Shop {
                public static void main(String[] arguments) {
                    org.springframework.boot.SpringApplication.run(Shop.class, arguments);
                }
            }
            """;

    private static final String QUARKUS_POM = """
            <project xmlns="http://maven.apache.org/POM/4.0.0">
              <modelVersion>4.0.0</modelVersion>
              <groupId>example</groupId><artifactId>shop</artifactId><version>1</version>
              <properties><maven.compiler.release>17</maven.compiler.release></properties>
              <repositories>
                <repository><id>groupmembership</id><url>file://${project.basedir}/libraries</url></repository>
              </repositories>
              <dependencyManagement><dependencies>
                <dependency><groupId>io.quarkus.platform</groupId><artifactId>quarkus-bom</artifactId><version>QUARKUS</version><type>pom</type><scope>import</scope></dependency>
              </dependencies></dependencyManagement>
              <dependencies>
                <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client</artifactId><version>VERSION</version></dependency>
                <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-scheduler</artifactId></dependency>
              </dependencies>
              <build><plugins>
                <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.14.1</version></plugin>
                <plugin>
                  <groupId>io.quarkus.platform</groupId><artifactId>quarkus-maven-plugin</artifactId><version>QUARKUS</version>
                  <executions><execution><goals><goal>build</goal></goals></execution></executions>
                </plugin>
              </plugins></build>
            </project>
            """;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        String pack = BuildHome.PATH.resolve("deploy/packages/libraries").toString();
        Program.run(directory, pack, ourProperty("revision"), directory + "/libraries.tar.gz");
        Program.run(directory, "rm", "-rf", REPOSITORY + "/io/groupmembership");
        cluster = ProcessCluster.create(directory).startAll();
    }

    @ParameterizedTest(name = "Boot {0}, Cloud {1}")
    @CsvSource({"3.5.16, none", "3.5.16, 2025.0.0", "4.2.0, none", "4.2.0, 2026.0.0"})
    void aSpringApplicationStartsAndRunsItsMethodOnlyOnTheLeader(String boot, String cloud, @TempDir Path project)
            throws Exception {
        assertThat(Files.readString(SPRING)).contains("Spring Boot 3.5 to 4.2");
        String pom = replace(DocsExampleFile.read(SPRING, "pom.xml"), ">4.2.0<", ">" + boot + "<");
        Path shop = DocsExampleFile.save(SPRING, "src/main/java/example/Shop.java", project);
        if (cloud.equals("none")) {
            pom = pom.replaceAll(".*org\\.springframework\\.cloud.*\n", "");
            Files.writeString(shop, WITHOUT_CLOUD);
        } else {
            pom = replace(pom, ">2026.0.0<", ">" + cloud + "<");
        }
        build(project, pom, SPRING);
        Handover group = Handover.prepare(cluster, directory, "boot-" + boot + "-" + cloud);
        int port = FreePorts.next();

        Program application =
                start(project, group, "target/shop-1.jar", "--server.address=127.0.0.1", "--server.port=" + port);

        application.awaitOutput("Started Shop");
        NodeApi web = new NodeApi(URI.create("http://127.0.0.1:" + port));
        assertThat(web.get("/actuator/health").text()).contains("\"status\":\"UP\"");
        if (!cloud.equals("none")) {
            application.awaitOutput("leading with token " + group.token());
            Group payments = new Group(cluster, "payments").withPolicy(Group.SLOW_HEARTBEATS);
            payments.join(group.node(), "shop-" + boot, "127.0.0.1:" + port, "tcp");
            await().atMost(ProcessCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(web.get("/order").text()).startsWith("paid at"));
            group.node().post(payments.member("shop-" + boot), Map.of("drained", true));
        }
        aHandoverWaitsForTheRunningCall(group, application);
    }

    @Test
    void aQuarkusApplicationRunsItsMethodOnlyOnTheLeader(@TempDir Path project) throws Exception {
        String pom = QUARKUS_POM.replace("QUARKUS", ourProperty("quarkus.platform.version"));
        build(project, pom, BuildHome.PATH.resolve("docs/clients.md"));
        Handover group = Handover.prepare(cluster, directory, "quarkus");

        aHandoverWaitsForTheRunningCall(group, start(project, group, "target/quarkus-app/quarkus-run.jar"));
    }

    private static void aHandoverWaitsForTheRunningCall(Handover group, Program application) throws Exception {
        application.awaitOutput("sending the report");

        group.drainLeader();

        group.assertLeadStays();
        application.process().getOutputStream().close();
        group.awaitNextLeader();
        await("no further call")
                .during(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(application.output().linesWith("sending the report"))
                        .hasSize(1));
        application.end();
    }

    /** The page's scheduled method is due every second here, and returns only when the standard input ends. */
    private static void build(Path project, String pom, Path page) throws IOException, InterruptedException {
        Files.writeString(project.resolve("pom.xml"), replace(pom, ">VERSION<", ">" + ourProperty("revision") + "<"));
        Path report = DocsExampleFile.save(page, REPORT, project);
        String often = replace(Files.readString(report), "\"1m\"", "\"1s\"");
        Files.writeString(report, replace(often, "// the work", "new java.util.Scanner(System.in).hasNext();"));
        Files.createDirectory(project.resolve("libraries"));
        Program.run(project, "tar", "-C", "libraries", "-xf", directory + "/libraries.tar.gz");
        String maven = Objects.requireNonNullElse(System.getenv("GM_MAVEN"), "mvn");
        Program.run(project, maven, "-B", "-q", "-Dmaven.repo.local=" + REPOSITORY, "package");
    }

    private static Program start(Path project, Handover group, String... jarAndArguments) throws IOException {
        Stream<String> java = Stream.of(JAVA_HOME + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar");
        return Program.start(
                project,
                Map.of("GM_AGENT", group.agent()),
                Stream.concat(java, Stream.of(jarAndArguments)).toList());
    }

    private static String replace(String text, String old, String replacement) {
        assertThat(text).contains(old);
        return text.replace(old, replacement);
    }

    private static String ourProperty(String name) throws IOException {
        Matcher value =
                Pattern.compile("<" + name + ">(.*?)<").matcher(Files.readString(BuildHome.PATH.resolve("pom.xml")));
        assertThat(value.find()).as(name).isTrue();
        return value.group(1);
    }

    private record Program(Process process, Path log) implements StartedResources.Part {
        static Program start(Path in, Map<String, String> variables, List<String> command) throws IOException {
            Path log = Files.createTempFile(directory, "program-", ".log");
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(in.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
            builder.environment().putAll(variables);
            return StartedResources.add(new Program(builder.start(), log));
        }

        static void run(Path in, String... command) throws IOException, InterruptedException {
            Program program = start(
                    in,
                    Map.of("JAVA_HOME", JAVA_HOME, "MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"),
                    List.of(command));
            boolean ended = program.process.waitFor(BUILD_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended && program.process.exitValue() == 0)
                    .as(program::lastWords)
                    .isTrue();
        }

        ProcessOutput output() {
            return new ProcessOutput(process, log, START_TIMEOUT);
        }

        void awaitOutput(String text) {
            output().await(text);
        }

        @Override
        public void end() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }

        @Override
        public String lastWords() {
            return FileTail.of(log);
        }
    }
}
