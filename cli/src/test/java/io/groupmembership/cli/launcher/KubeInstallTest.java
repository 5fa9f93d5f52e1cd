package io.groupmembership.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code gm kube install} recognizes each kind of local cluster, and changes no other. The clusters' programs only record
 * their arguments here; {@code tests/kubernetes/local-cluster} runs the real kind.
 */
final class KubeInstallTest extends FakeRepository {
    private static final String KIND = "dev-control-plane kind://docker/dev/dev-control-plane minikube= ";
    private static final String TWO_MACHINES = "p1  minikube=p1 v1.34.0\\np1-m02  minikube=p1 v1.34.0";

    @BeforeEach
    void providePrograms() throws IOException {
        for (String tool : List.of("ls", "sed")) {
            Files.createSymbolicLink(bin.resolve(tool), found(tool));
        }
        Files.writeString(directory.resolve("changes"), "");
        for (String name : List.of("k3d", "minikube")) {
            program(bin.resolve(name), "echo " + name + " \"$@\" >>\"$HOME/changes\"");
        }
        program(bin.resolve("kind"), """
                echo "$KIND_EXPERIMENTAL_PROVIDER" kind "$@" >>"$HOME/changes"
                tar -xOf "$3" manifest.json >>"$HOME/changes"
                """);
        program(bin.resolve("docker"), """
                if [[ $1 == info ]]; then echo "${ENGINE:-}"; else echo docker "$@" >>"$HOME/changes"; fi
                """);
        program(bin.resolve("kubectl"), """
                case "$*" in
                  'config current-context') echo mine ;;
                  '--context mine get nodes'*architecture*) echo arm64 ;;
                  '--context mine get nodes'*containerRuntimeVersion*) echo "${RUNTIME:-docker://28.0.4}" ;;
                  '--context mine get nodes'*) printf '%b\\n' "$NODES" ;;
                  '--context mine get deployments'*) printf %s "${INSTALLED:-}" ;;
                  '--context mine '*' create -f -') cat >>"$HOME/pods" ;;
                  '--context mine '*' get pods --selector'*)
                    awk -F '[ ,]+' -v lacking="${LACKING:-}" '
                      /nodeName/ {machine = $3}
                      /imagePullPolicy: Never/ {print $4, (machine $4 == lacking ? "ErrImageNeverPull" : "StartError")}' "$HOME/pods" ;;
                  '--context mine '*' delete pods'*) rm "$HOME/pods" ;;
                  '--context mine apply'*)
                    [[ -z ${EDITED:-} || $* == *--force-conflicts* ]] || exit 1
                    cat "${!#}/kustomization.yaml" >>"$HOME/changes" ;;
                  '--context mine '*) ;;
                  *) exit 1 ;;
                esac
                """);
        program(bin.resolve("mvn"), maven("3.9.9", """
                echo "${DOCKER_DEFAULT_PLATFORM:-}" >"$HOME/platform"
                mkdir -p deploy/target/images && cd deploy/target/images
                echo '[{"RepoTags":["old"]}]' >manifest.json
                for name in node operator sidecar cli; do tar -cf $name.tar manifest.json; done
                """));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dev-control-plane kind://docker/dev/dev-control-plane minikube= v1.34.0 | docker kind load image-archive \\S+ --name dev
            dev-control-plane kind://podman/dev/dev-control-plane minikube= v1.34.0 | podman kind load image-archive \\S+ --name dev
            k3d-a-b-agent-0 k3s://k3d-a-b-agent-0 minikube= v1.31.5+k3s1\\nk3d-a-b-server-0 k3s://k3d-a-b-server-0 minikube= v1.31.5+k3s1 | k3d image import \\S+ --cluster a-b
            p1  minikube=p1 v1.34.0 | minikube image load \\S+ --profile p1
            docker-desktop  minikube= v1.34.1 | docker load
            colima k3s://colima minikube= v1.33.4+k3s1 | docker load
            desktop-control-plane kind://docker/desktop/desktop-control-plane minikube= v1.34.0 | docker exec --interactive desktop-control-plane ctr .*
            """)
    void eachKindOfClusterGetsTheImagesFromItsOwnProgram(String nodes, String command) throws Exception {
        environment.put("ENGINE", nodes.substring(0, nodes.indexOf(' ')).toUpperCase(Locale.ROOT));

        Run run = install(nodes);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).startsWith("installing into the context mine");
        assertThat(changes().lines().filter(line -> line.matches(command))).hasSize(4);
        assertThat(changes()).contains("kustomize/base", "value: Never");
    }

    @Test
    void theImagesSuitTheClustersProcessorAndRuntime() throws Exception {
        environment.put("DOCKER_DEFAULT_PLATFORM", "linux/amd64");

        install(KIND + "v1.34.0");

        assertThat(directory.resolve("platform")).hasContent("linux/arm64");
        assertThat(changes()).contains("[\"docker.io/groupmembership/node:");
    }

    @Test
    void aMinikubeWithSeveralMachinesGetsAWarningBeforeTheBuild() throws Exception {
        assertThat(install("p1  minikube=p1 v1.34.0").err()).doesNotContain("warning");
        assertThat(install(TWO_MACHINES).err()).containsSubsequence("csi-hostpath-driver", "installing into");
    }

    @ParameterizedTest
    @CsvSource({"containerd://2.0.5, colima", "docker://28.0.4, docker-desktop"})
    void aClusterOutsideTheUsersEngineIsRefusedBeforeTheBuild(String runtime, String engine) throws Exception {
        environment.put("RUNTIME", runtime);
        environment.put("ENGINE", engine);

        Run run = install("colima k3s://colima minikube= v1.33.4+k3s1");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("docker context use").doesNotContain("building");
        assertThat(changes()).isEmpty();
    }

    @Test
    void anInstallationThatTheUserHasEditedIsUpgraded() throws Exception {
        environment.put("INSTALLED", "groupmembership-system/");
        environment.put("EDITED", "true");

        Run run = install(KIND + "v1.34.0");

        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void aKubernetesWithoutAdmissionPoliciesGetsNone() throws Exception {
        install(KIND + "v1.29.4");

        assertThat(changes()).contains("kustomize/kubernetes-1.29");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ip-10-0-0-1 aws:///eu-west-1a/i-1 minikube= v1.34.0 | ''                       | ./gm push REGISTRY
            server k3s://server minikube= v1.34.0+k3s1          | ''                       | ./gm push REGISTRY
            p1  minikube=p1 v1.28.3                             | ''                       | 1.29 or newer
            p1  minikube=p1 v1.34.0                             | groupmembership-system/x | that gm did not install
            p1  minikube=p1 v1.34.0                             | platform/                | an operator in platform
            """)
    void anyOtherClusterIsRefusedBeforeTheBuild(String nodes, String installed, String message) throws Exception {
        environment.put("INSTALLED", installed);

        Run run = install(nodes);

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("the context mine", message).doesNotContain("building");
        assertThat(changes()).isEmpty();
    }

    @Test
    void nothingIsInstalledIfAnImageCannotBeLoaded() throws Exception {
        program(bin.resolve("kind"), "echo 'no nodes found'; exit 1");

        Run run = install(KIND + "v1.34.0");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("kind could not load", "no nodes found");
        assertThat(changes()).isEmpty();
    }

    @Test
    void nothingIsInstalledIfOneMachineLacksAnImageAfterLoading() throws Exception {
        environment.put("LACKING", "\"p1-m02\"sidecar");

        Run run = install(TWO_MACHINES);

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err())
                .contains("minikube could not load", "sidecar ErrImageNeverPull", "--profile p1 --alsologtostderr");
        assertThat(changes()).doesNotContain("kustomize");
        assertThat(directory.resolve("pods")).doesNotExist();
    }

    private Run install(String nodes) throws IOException, InterruptedException {
        environment.put("NODES", nodes);
        return gm("kube", "install");
    }

    private String changes() throws IOException {
        return Files.readString(directory.resolve("changes"));
    }
}
