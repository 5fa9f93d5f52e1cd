package io.groupmembership.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.deploy.Checkout.Result;
import io.groupmembership.deploy.RegistryProxy.Request;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pushes tiny images and the real charts to a registry on loopback, which has the habits of hosted registries. */
@Needs({"registry", "go-or-micromamba"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class PushIT {
    private static final String FUNCTIONS = "GM_HOME=$PWD; say() { echo \"$*\"; }; source deploy/scripts/gm-push\n";

    private final int port = FreePorts.next();
    private Checkout checkout;
    private Process registry;
    private String version;
    private RegistryProxy proxy;
    private String team;
    private String path;

    @BeforeAll
    void startRegistryAndPackImages(@TempDir Path temp) throws IOException {
        checkout = Checkout.in(temp);
        version = checkout.run(FUNCTIONS + "release_version").succeeded().strip();
        checkout.run(FUNCTIONS + """
                htpasswd -BbC 4 -c target/users user secret
                source deploy/images/common
                for name in amd64 arm64; do
                  target $name
                  for layer in debian runtime-server runtime-sidecar launcher node operator sidecar cli; do
                    mkdir -p "$images/$layer"
                    echo $name >"$images/$layer/$layer"
                  done
                  deploy/images/pack "$(release_version)" $name
                done
                """).succeeded();
        Path settings = Files.writeString(temp.resolve("target/registry.yaml"), """
                version: 0.1
                storage: {inmemory: {}}
                auth: {htpasswd: {realm: test, path: %s/target/users}}
                http: {addr: "127.0.0.1:%d", relativeurls: true}
                """.formatted(temp, port));
        Path log = temp.resolve("target/registry.log");
        registry = new ProcessBuilder("docker-registry", "serve", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        new ProcessOutput(registry, log, Duration.ofMinutes(1)).await("listening on");
    }

    @AfterAll
    void stopRegistry() {
        registry.destroyForcibly();
    }

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new RegistryProxy(port);
        team = "team-" + UUID.randomUUID();
        path = proxy.host() + "/" + team;
        logIn("secret");
    }

    @AfterEach
    void stopProxy() {
        proxy.close();
    }

    @Test
    void namesAreNestedIfTheRegistryAllowsThatEvenAfterAnOutage() throws IOException {
        proxy.refuse(once(Request::isBlobUpload), 503, "UNAVAILABLE", "try later");

        assertThat(probe(path).succeeded()).contains("retrying", "try later").endsWith("\nnested\n");
        push("nested").succeeded();

        assertThat(tagged())
                .containsExactly(
                        "groupmembership/node",
                        "groupmembership/operator",
                        "groupmembership/sidecar",
                        "groupmembership/cli",
                        "groupmembership/charts/groupmembership-crds",
                        "groupmembership/charts/groupmembership");
        assertThat(renderInstallCommand("nested")).contains(images("groupmembership/"));
    }

    @Test
    void everyLayerOfBothArchitecturesIsUploaded() throws IOException {
        push("nested").succeeded();

        checkout.run("""
                source deploy/images/common
                source deploy/images/oras
                oras 60s cp "${remote_options[@]/#--/--from-}" --to-oci-layout %s/groupmembership/node:%s "$work/pulled" || die "$error"
                grep -ohE '[0-9a-f]{64}' deploy/target/images*/node.json | (cd "$work/pulled/blobs/sha256" && xargs ls)
                """.formatted(path, version)).succeeded();
    }

    @Test
    void aRegistryWithTwoPathSegmentsGetsFlatNames() throws IOException {
        allowTwoSegments();

        assertThat(probe(path).succeeded()).contains("using flat names").endsWith("\nflat\n");
        push("flat").succeeded();

        assertThat(tagged())
                .containsExactly(
                        "groupmembership-node",
                        "groupmembership-operator",
                        "groupmembership-sidecar",
                        "groupmembership-cli",
                        "groupmembership-crds",
                        "groupmembership");
        assertThat(renderInstallCommand("flat"))
                .contains("kind: CustomResourceDefinition")
                .contains(images("groupmembership-"));
        assertThat(render("helm gm --plain-http oci://" + path + "/groupmembership --version " + version))
                .as("the chart's defaults")
                .contains(images("groupmembership-"));
    }

    @Test
    void aPathThatIsTooLongEvenForFlatNamesIsNamedAsACause() throws IOException {
        allowTwoSegments();

        assertThat(probe(path + "/project").failed()).contains("only two path segments", "push to " + path + ".");
    }

    @Test
    void onlyTheMissingRepositoriesAreListed() throws IOException {
        requireCreated(team + "/groupmembership/(node|operator|sidecar|charts/groupmembership)");

        String output = probe(path).failed();

        assertThat(output).contains("Create them").doesNotContain("login");
        assertThat(output.lines().filter(line -> line.startsWith("  ")).map(String::strip))
                .containsExactly(path + "/groupmembership/cli", path + "/groupmembership/charts/groupmembership-crds");
    }

    @Test
    void flatNamesAreListedIfNestedOnesCannotBeCreated() throws IOException {
        allowTwoSegments();
        requireCreated("nothing");

        assertThat(probe(path).failed())
                .contains("Create them", path + "/groupmembership-node")
                .doesNotContain("login", "groupmembership/node");
    }

    @Test
    void aWrongPasswordIsBlamedOnTheLogin() throws IOException {
        logIn("wrong");

        assertThat(probe(path).failed())
                .contains("helm registry login " + proxy.host())
                .doesNotContain("retrying");
    }

    @Test
    void aMissingPermissionIsNotBlamedOnTheLogin() throws IOException {
        proxy.refuse(request -> request.repository().endsWith("cli"), 403, "DENIED", "no access");

        assertThat(probe(path).failed())
                .contains("accepts your login", path + "/groupmembership/cli")
                .doesNotContain("helm registry login");
    }

    @Test
    void aRegistryWithoutTlsIsNotRetried() throws IOException {
        assertThat(probe("127.0.0.1:" + port).failed())
                .contains("does not use TLS", "--plain-http")
                .doesNotContain("retrying");
    }

    @Test
    void aRegistryWithoutTlsWorksUnderAnyNameOnRequest() throws IOException {
        String host = "127.0.0.1:" + port;
        logIn(host, "secret");
        String onRequest = FUNCTIONS + "export GM_PLAIN_HTTP=1\n";

        checkout.run(onRequest + "deploy/images/push " + host + "/" + team + " nested " + version)
                .succeeded();

        String print = "print_install_command " + host + "/" + team + " nested platform ''";
        assertThat(checkout.run(onRequest + print).succeeded()).contains("--plain-http");
        assertThat(checkout.run(FUNCTIONS + print).succeeded()).doesNotContain("--plain-http");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"credsStore\": \"keychain\"", "\"credsStore\": \"x\", \"credHelpers\": {\"%s\": \"keychain\"}"
            })
    void aLoginInAKeychainIsCopiedForTheContainer(String setting) throws IOException {
        Files.writeString(checkout.root().resolve("target/user.json"), "{\r\n" + setting.formatted(proxy.host()) + "}");

        checkout.run("""
                source deploy/scripts/gm-container
                docker-credential-keychain() { echo "{\\"ServerURL\\":\\"$(cat)\\",\\"Username\\":\\"user\\",\\"Secret\\":\\"secret\\"}"; }
                print_login target/user.json %s >$HELM_REGISTRY_CONFIG
                """.formatted(proxy.host())).succeeded();

        assertThat(probe(path).succeeded()).endsWith("nested\n");
    }

    @Test
    void aCheckoutOfGitForWindowsHasTheSameCharts() throws IOException {
        checkout.run("""
                mkdir -p target/windows/crds target/windows/deploy/packages
                cp -r "$ORIGINAL"/crds/src target/windows/crds/
                cd target/windows
                cp -rP "$ORIGINAL"/deploy/{helm,kustomize,monitoring} deploy/
                cp "$ORIGINAL"/deploy/packages/chart deploy/packages/
                for link in $(find deploy/helm -type l); do target=$(readlink $link); rm $link; printf %s $target >$link; done
                for chart in groupmembership groupmembership-crds; do
                  cmp <(deploy/packages/chart $chart) <("$ORIGINAL"/deploy/packages/chart $chart)
                done
                """).succeeded();
    }

    @Test
    void anInvalidPathIsNotRetried() throws IOException {
        assertThat(probe(path + "/a..b").failed()).contains("not a valid name").doesNotContain("retrying");
    }

    @Test
    void aFailedLayerAndALostResponseDoNotFailThePush() throws IOException {
        makeTagsImmutable();
        proxy.refuse(once(Request::isBlobUpload), 503, "UNAVAILABLE", "try later");
        proxy.loseResponses(once(Request::isTagging));

        assertThat(push("nested").succeeded()).containsOnlyOnce("retrying").contains("try later");
        assertThat(tagged()).hasSize(6);
    }

    @Test
    void aSecondRunContinuesAfterAnOutageAlthoughTagsAreImmutable() throws IOException {
        makeTagsImmutable();
        AtomicBoolean isDown = new AtomicBoolean(true);
        proxy.refuse(
                request -> isDown.get() && request.isBlobUpload() && tagged().size() == 5,
                503,
                "UNAVAILABLE",
                "try later");
        assertThat(push("nested").failed()).contains("four attempts", "try later", "again to continue");

        isDown.set(false);

        assertThat(push("nested").succeeded().lines())
                .hasSize(6)
                .filteredOn(line -> !line.startsWith("already there"))
                .containsExactly("pushed " + path + "/groupmembership/charts/groupmembership:" + version);
    }

    @Test
    void aTagWithOtherContentIsReplacedUnlessItIsImmutable() throws IOException {
        push("nested").succeeded();
        changeSidecarImage();

        assertThat(push("nested").succeeded().lines())
                .filteredOn(line -> !line.startsWith("already there"))
                .singleElement()
                .asString()
                .contains("/sidecar:" + version + ", which replaces other content");

        makeTagsImmutable();
        changeSidecarImage();

        assertThat(push("nested").failed())
                .contains("/sidecar:" + version + " already exists with other content", "push to another path");
    }

    @Test
    void theLastBuildIsReusedUntilASourceAnOptionOrAnImageChanges() throws IOException {
        String build = FUNCTIONS + "build_once echo building";
        assertThat(checkout.run(build).succeeded()).startsWith("building");
        Files.writeString(checkout.root().resolve("push.log"), "");
        assertThat(checkout.run(build).succeeded()).startsWith("reusing");

        Files.writeString(checkout.root().resolve("Source.java"), "");
        assertThat(checkout.run(build).succeeded()).startsWith("building");
        changeSidecarImage();
        assertThat(checkout.run(build).succeeded()).startsWith("building");
        assertThat(checkout.run(build + " -Dimage.cache=false").succeeded()).startsWith("building");
    }

    @Test
    void aBuildDuringWhichASourceChangedIsNotReusedAfterTheChangeIsUndone() throws IOException {
        String build = FUNCTIONS + "build_once touch Edited.java; rm -f Edited.java";
        checkout.run(build).succeeded();

        assertThat(checkout.run(build).succeeded()).doesNotContain("reusing");
    }

    /** Docker Hub responds as if the login were wrong. */
    private void allowTwoSegments() {
        proxy.refuse(request -> request.repository().matches(".*/.*/.*"), 401, "UNAUTHORIZED", "access denied");
    }

    /** Responds like ECR. */
    private void requireCreated(String repositories) {
        proxy.refuse(request -> !request.repository().matches(repositories), 404, "NAME_UNKNOWN", "does not exist");
    }

    /** Like ECR, this refuses even the same content. */
    private void makeTagsImmutable() {
        proxy.refuse(request -> request.isTagging() && proxy.accepted.contains(request), 400, "TAG_INVALID", "exists");
    }

    private static Predicate<Request> once(Predicate<Request> applies) {
        AtomicBoolean isUsed = new AtomicBoolean();
        return request -> applies.test(request) && !isUsed.getAndSet(true);
    }

    private void logIn(String password) throws IOException {
        logIn(proxy.host(), password);
    }

    private void logIn(String host, String password) throws IOException {
        checkout.run(
                        "printf '{\"auths\":{\"%s\":{\"auth\":\"%%s\"}}}' $(printf user:%s | base64) >$HELM_REGISTRY_CONFIG"
                                .formatted(host, password))
                .succeeded();
    }

    /** A space gives the manifest another digest. */
    private void changeSidecarImage() throws IOException {
        checkout.run("printf ' ' >>deploy/target/images/sidecar.json").succeeded();
    }

    private Result probe(String target) throws IOException {
        return checkout.run("deploy/images/probe-registry " + target);
    }

    private Result push(String names) throws IOException {
        return checkout.run("deploy/images/push " + path + " " + names + " " + version);
    }

    private List<String> tagged() {
        return proxy.accepted.stream()
                .filter(Request::isTagging)
                .map(request -> request.repository().substring(team.length() + 1))
                .toList();
    }

    private List<String> images(String prefix) {
        return Stream.of("operator", "node", "sidecar")
                .map(name -> path + "/" + prefix + name + ":" + version)
                .toList();
    }

    private String renderInstallCommand(String names) throws IOException {
        return render(checkout.run(FUNCTIONS + "print_install_command " + path + " " + names + " platform pull")
                .succeeded()
                .replace("upgrade --install ", "")
                .replace("--reset-then-reuse-values", ""));
    }

    /** Runs commands in which {@code helm} stands for {@code helm template}. */
    private String render(String commands) throws IOException {
        return checkout.run("""
                        program=$("$ORIGINAL/tests/kubernetes/helm/build")
                        helm() { HELM_CACHE_HOME=$PWD/target/helm "$program" template "$@"; }
                        """ + commands).succeeded();
    }
}
