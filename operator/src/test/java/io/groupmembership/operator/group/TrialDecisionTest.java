package io.groupmembership.operator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.group.TrialDecision.Contender;
import io.groupmembership.operator.group.TrialDecision.Step;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.PodTrial;
import io.groupmembership.operator.injection.WayIn;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TrialDecisionTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** A pod, with what the kubelet, the nodes and the operator say of it. Its revision is the first letter of its name. */
    private static final class Model {
        final String name;
        final Map<String, String> annotations = new HashMap<>();
        boolean hasTrial = true;
        boolean ready;
        boolean terminating;
        boolean answers = true;
        int restarts;
        int priority;

        Model(String name) {
            this.name = name;
        }

        boolean isHeld() {
            return annotations.containsKey(PodTrial.HOLD_ANNOTATION);
        }

        String state() {
            return annotations.getOrDefault(PodTrial.STATE_ANNOTATION, "");
        }
    }

    private final Map<String, Model> pods = new LinkedHashMap<>();
    private final List<String> reports = new ArrayList<>();
    private String leader = "a1";
    private boolean preempts;

    private Model add(String name) {
        return pods.computeIfAbsent(name, Model::new);
    }

    private Model passed(String name) {
        add(name).annotations.put(PodTrial.STATE_ANNOTATION, "passed");
        return add(name);
    }

    private Contender contender(Model model) {
        UUID uid = new UUID(0, model.name.hashCode());
        ContainerInfo app = new ContainerInfo(
                "app",
                "containerd://1",
                new ContainerState.Running(),
                Optional.of(new ContainerState.Terminated("containerd://0", "Error", 1))
                        .filter(_ -> model.restarts > 0),
                model.restarts,
                false,
                List.of());
        PodInfo.TrialInfo trial = new PodInfo.TrialInfo(
                new PodTrial(Duration.ofSeconds(10), Duration.ofSeconds(70)),
                model.name.substring(0, 1),
                model.state(),
                model.ready);
        PodInfo pod = new PodInfo(
                "shop",
                model.name,
                uid,
                "1",
                "web",
                List.of(),
                "Running",
                true,
                model.terminating,
                "",
                "",
                "",
                "",
                Optional.empty(),
                new WayIn.Sidecar("web", true, true),
                List.of("app"),
                List.of(app),
                Optional.empty(),
                false,
                model.isHeld(),
                new PodInfo.LeadInfo(
                        true,
                        true,
                        Optional.empty(),
                        Optional.of(trial).filter(_ -> model.hasTrial),
                        model.isHeld(),
                        model.priority,
                        List.of()),
                Optional.empty(),
                START.plusSeconds(List.copyOf(pods.keySet()).indexOf(model.name)),
                Optional.empty(),
                Map.of());
        return new Contender(
                pod,
                Optional.of(new MirroredMember(model.name, 1, Optional.of(uid))),
                leader.equals(model.name),
                model.answers);
    }

    /** Carries out the annotations that are due. Returns the pod that should get the lead, if there is one. */
    private String at(int second) {
        for (int steps = 0; steps < 20; steps++) {
            switch (new TrialDecision(
                            pods.values().stream().map(this::contender).toList(), preempts, START.plusSeconds(second))
                    .next()) {
                case Step.Annotate step -> {
                    add(step.pod().name())
                            .annotations
                            .compute(step.key(), (_, _) -> step.value().isEmpty() ? null : step.value());
                    step.report().ifPresent(report -> reports.add(report.reason() + ": " + report.message()));
                }
                case Step.MoveLead(PodInfo pod) -> {
                    return pod.name();
                }
                case Step.Nothing _ -> {
                    return "";
                }
            }
        }
        throw new AssertionError("it does not settle");
    }

    private List<String> held() {
        return pods.values().stream()
                .filter(Model::isHeld)
                .map(model -> model.name)
                .toList();
    }

    private void b1IsOnTrial() {
        passed("a1");
        add("b2");
        add("b1");
        assertThat(at(0)).isEqualTo("b1");
        leader = "b1";
        assertThat(at(1)).isEmpty();
    }

    @Test
    void aTrialWaitsUntilATerminatingLeaderHasEnded() {
        passed("a1").terminating = true;
        passed("a2");
        add("b1");
        assertThat(at(0)).isEmpty();

        leader = "a2";
        assertThat(at(20)).isEqualTo("b1");
    }

    @Test
    void theGroupShowsATrialAndWhyItHasFailed() {
        b1IsOnTrial();
        assertThat(problems()).singleElement().extracting("reason", "state").containsExactly("OnTrial", "Healthy");

        add("b1").restarts = 1;
        at(2);
        assertThat(problems())
                .map(WorkProblem::message)
                .containsExactly("the trial of b1 failed because container app exited with code 1 (Error)");
    }

    private List<WorkProblem> problems() {
        return WorkProblem.of(
                List.of(),
                Optional.empty(),
                pods.values().stream().map(one -> contender(one).pod()).toList());
    }

    @Test
    void aFirstInstallTriesItsLeaderAndMovesNothing() {
        add("a1");
        add("a2");
        assertThat(at(0)).isEmpty();
        assertThat(add("a2").state()).isEmpty();

        add("a1").ready = true;

        assertThat(at(11)).isEmpty();
        assertThat(add("a2").state()).isEqualTo("passed");
        assertThat(reports).hasSize(2);
    }

    @Test
    void aCrashDrainsTheWholeRevisionUntilNoOtherCanLead() {
        b1IsOnTrial();

        add("b1").restarts = 1;

        assertThat(at(2)).isEmpty();
        assertThat(reports.getLast()).contains("TrialFailed", "exited with code 1", "leads again", "--previous");
        assertThat(held()).containsExactly("b2", "b1");
        pods.remove("a1");
        assertThat(at(3)).isEmpty();
        assertThat(held()).isEmpty();
    }

    @Test
    void aLeaderThatIsNeverReadyFailsAtItsLimit() {
        b1IsOnTrial();
        at(70);
        assertThat(held()).isEmpty();

        at(71);

        assertThat(reports.getLast()).contains("trial-limit of 70s");
        assertThat(held()).contains("b1");
    }

    @Test
    void aLostLeadFailsOnceItsCauseHadTimeToArrive() {
        b1IsOnTrial();
        leader = "a1";
        assertThat(at(2)).isEmpty();
        assertThat(held()).isEmpty();

        at(5);

        assertThat(reports.getLast()).contains("lost the lead");
    }

    @Test
    void aRepairedReleaseOrADeletedPodGetsAnotherTrial() {
        b1IsOnTrial();
        add("b1").restarts = 1;
        leader = "a1";
        assertThat(at(2)).isEmpty();

        pods.remove("b1");
        assertThat(at(3)).isEqualTo("b2");
        add("b2").restarts = 1;
        add("c1");
        assertThat(at(4)).isEqualTo("c1");
    }

    @Test
    void leadersThatDoNotYieldAreDrainedUntilTheNewPodLeads() {
        add("a1").hasTrial = false;
        add("a2").hasTrial = false;
        add("b1");
        at(0);
        at(2);
        assertThat(held()).isEmpty();

        at(3);
        leader = "a2";
        at(4);
        assertThat(held()).containsExactly("a1", "a2");

        leader = "b1";
        at(5);
        assertThat(held()).isEmpty();
    }

    @Test
    void aHigherPriorityDoesNotPreemptALongTrial() {
        add("a1").priority = 5;
        b1IsOnTrial();
        at(25);
        assertThat(held()).isEmpty();

        preempts = true;
        at(25);
        assertThat(held()).containsExactly("a1");

        add("b1").ready = true;
        at(40);
        assertThat(held()).isEmpty();
    }

    @Test
    void aPodThatMissesHeartbeatsIsNotGivenTheLead() {
        passed("a1");
        add("b1").answers = false;
        assertThat(at(0)).isEmpty();

        add("b1").answers = true;
        assertThat(at(1)).isEqualTo("b1");
        add("b1").answers = false;

        assertThat(at(10)).isEmpty();
        assertThat(held()).isEmpty();
        at(31);
        assertThat(add("b1").state()).isEmpty();
    }
}
