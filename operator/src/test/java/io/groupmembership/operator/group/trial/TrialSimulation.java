package io.groupmembership.operator.group.trial;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.trial.TrialDecision.Step;
import io.groupmembership.operator.injection.whileleader.PodRevision;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A group of pods, its stored revisions, and an operator that carries out the {@link TrialDecision}. */
class TrialSimulation {
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** A pod, with what the kubelet, the nodes and the operator say of it. Its revision is the first letter of its name. */
    static final class Model {
        final String name;
        final Map<String, String> annotations = new HashMap<>();
        boolean hasTrial = true;
        boolean ready;
        boolean terminating;
        boolean answers = true;
        int restarts;
        int priority;
        int sidecarRestarts;
        boolean isPreview;
        boolean works = true;
        boolean isFit = true;
        boolean hasToken = true;
        boolean isDrainedByUser;
        boolean isMember = true;
        boolean handsOver;
        boolean hasHook;
        long token = 1;
        long incarnation = 1;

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

    final Map<String, Model> pods = new LinkedHashMap<>();
    final List<String> reports = new ArrayList<>();
    String leader = "a1";
    boolean preempts;
    List<RevisionStatus> stored = List.of();
    LeaderReadinessHistory history = LeaderReadinessHistory.from(START);
    final Set<String> deleted = new HashSet<>();
    private long tokens = 1;

    /** The lead moves, and all others get in line behind the new leader. */
    void lead(String name) {
        leader = name;
        add(name).token = ++tokens;
        pods.values().stream().filter(one -> !one.name.equals(name)).forEach(one -> one.token = ++tokens);
    }

    void delete(String name) {
        deleted.add(contender(add(name)).pod().uid().toString());
        pods.remove(name);
    }

    String phase(String revision) {
        return stored.stream()
                .filter(one -> one.id().equals(revision))
                .map(RevisionStatus::phase)
                .findFirst()
                .orElse("");
    }

    Model add(String name) {
        return pods.computeIfAbsent(name, Model::new);
    }

    Model passed(String name) {
        add(name).annotations.put(PodTrial.STATE_ANNOTATION, "passed");
        return add(name);
    }

    LeaderCandidate contender(Model model) {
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
                Optional.of(new PodTrial(Duration.ofSeconds(10), Duration.ofSeconds(70)))
                        .filter(_ -> !model.isPreview),
                new PodRevision(
                        model.name.substring(0, 1),
                        model.name.startsWith("z") ? "spare" : "web",
                        model.name.substring(0, 1)),
                model.state(),
                model.ready,
                false);
        PodInfo pod = new PodInfo(
                "shop",
                model.name,
                uid,
                "1",
                "web",
                Map.of(),
                Optional.empty(),
                new JoinMethod.Sidecar("web", true, true),
                new PodInfo.Location(List.of(), "", "", "", ""),
                new PodInfo.Status(
                        "Running",
                        true,
                        model.terminating,
                        model.isHeld(),
                        Optional.empty(),
                        START.plusSeconds(List.copyOf(pods.keySet()).indexOf(model.name)),
                        Optional.empty()),
                new PodInfo.Containers(
                        List.of("app"),
                        List.of(
                                app,
                                new ContainerInfo(
                                        "groupmembership",
                                        "containerd://2",
                                        new ContainerState.Running(),
                                        Optional.empty(),
                                        model.sidecarRestarts,
                                        true,
                                        List.of())),
                        Optional.empty()),
                false,
                new PodInfo.LeadInfo(
                        true,
                        true,
                        Optional.empty(),
                        Optional.of(trial).filter(_ -> model.hasTrial),
                        trial.revision().id(),
                        model.isHeld(),
                        model.priority,
                        List.of(),
                        Duration.ofSeconds(70),
                        model.handsOver,
                        model.hasHook,
                        false,
                        false,
                        ""));
        // as at the nodes: a drained standby is out of line, and nobody can tell whether it is fit
        boolean drained = model.isHeld() || model.isDrainedByUser;
        boolean isInLine = leader.equals(model.name) || (model.isFit && model.hasToken && !drained);
        var status = new MirroredMember.LeadStatus(
                drained, model.works, isInLine ? model.token : 0, true, model.isFit || drained);
        return new LeaderCandidate(
                pod,
                Optional.of(new MirroredMember(model.name, model.incarnation, Optional.of(uid), 0, "", status))
                        .filter(_ -> model.isMember),
                leader.equals(model.name),
                model.answers);
    }

    /** Carries out the annotations that are due. Returns the pod that should get the lead, if there is one. */
    String at(int second) {
        for (int steps = 0; steps < 40; steps++) {
            List<LeaderCandidate> all =
                    pods.values().stream().map(this::contender).toList();
            history = history.next(all, START.plusSeconds(second));
            switch (new TrialDecision(
                            new RevisionStateMachine(stored, all, deleted, history, START.plusSeconds(second)),
                            preempts)
                    .next()) {
                case Step.Store step -> {
                    stored = step.revisions();
                    step.reports().forEach(report -> reports.add(report.reason() + ": " + report.message()));
                }
                case Step.Annotate step -> {
                    add(step.pod().name())
                            .annotations
                            .compute(step.key(), (_, _) -> step.value().isEmpty() ? null : step.value());
                }
                case Step.MoveLead move -> {
                    return move.pod().name();
                }
                case Step.Nothing _ -> {
                    return "";
                }
            }
        }
        throw new AssertionError("it does not settle");
    }

    List<String> held() {
        return pods.values().stream()
                .filter(Model::isHeld)
                .map(model -> model.name)
                .toList();
    }
}
