package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.client.http.Answer;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Carries out a change of the nodes: observes, takes the next step, and observes again, until the change is done,
 * refused or out of time. Each step is conditional on what was observed. If a node refuses a step because the cluster
 * has changed since, the next step is planned again.
 */
final class ChangeExecutor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** How a node's refusal begins while it carries out an earlier request. */
    private static final String IN_PROGRESS = "another change of the configuration is in progress";

    private final AdminApi api;
    private final ChangePlan.Change change;
    private final String nodeId;
    private final NodeHosting hosting;
    private final ChangeObserver observer;
    private final Duration timeout;
    private final Consumer<Step> progress;
    private final List<Step> steps = new ArrayList<>();
    private long sinceNanos = System.nanoTime();
    private String waitsFor = "";
    private boolean begun;

    /** Whether an attempt at the current step may still take effect. */
    private boolean isOutcomeUnknown;

    /** One completed step, with the time it took, including waiting. */
    record Step(String step, double seconds) {}

    /** The result of the change. */
    record Outcome(
            String change, String node, String result, List<Step> steps, String leader, List<RaftState.Peer> peers) {}

    ChangeExecutor(
            AdminApi api,
            ChangePlan.Change change,
            String nodeId,
            NodeHosting hosting,
            ChangeObserver observer,
            Duration timeout,
            Consumer<Step> progress) {
        this.api = api;
        this.change = change;
        this.nodeId = nodeId;
        this.hosting = hosting;
        this.observer = observer;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** @throws CliFailure if the change was refused, or not done in time */
    Outcome run(long deadlineNanos) throws IOException, InterruptedException {
        while (true) {
            Optional<ChangeObserver.Result> seen = observer.observe();
            if (seen.isPresent()) {
                ChangeStep next = ChangePlan.next(change, nodeId, seen.get().observation(), begun);
                if (next instanceof ChangeStep.Done done) {
                    return outcome(done, seen.get().observation().leader());
                }
                if (execute(next, seen.get(), Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())))) {
                    begun = true;
                }
            } else {
                waitsFor = "a leader";
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw timeoutFailure();
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    private CliFailure timeoutFailure() {
        String lastMessage = hosting.lastMessage(nodeId)
                .filter(_ -> waitsFor.contains(nodeId))
                .map(word -> " (last message of " + nodeId + ": " + word + ")")
                .orElse("");
        return new CliFailure(
                ExitCode.UNAVAILABLE,
                "not done after " + DurationText.of(timeout.toMillis())
                        + (waitsFor.isEmpty() ? "" : ", still waiting for " + waitsFor) + lastMessage
                        + observer.silentLinks().stream()
                                .map(line -> "; " + line)
                                .collect(Collectors.joining())
                        + api.refusals()
                        + "; run the same command again to continue");
    }

    private Outcome outcome(ChangeStep.Done done, RaftState leader) {
        if (!waitsFor.isEmpty()) {
            recordStep("wait for " + waitsFor);
        }
        return new Outcome(
                change.name().toLowerCase(java.util.Locale.ROOT),
                nodeId,
                done.what(),
                List.copyOf(steps),
                leader.nodeId(),
                leader.peers());
    }

    /** Executes a step. Returns false if something else must happen first. */
    private boolean execute(ChangeStep step, ChangeObserver.Result seen, Duration left) throws IOException {
        switch (step) {
            case ChangeStep.SaveLocalNode write -> {
                hosting.write(write.node());
                recordStep(write.what());
            }
            case ChangeStep.ArchiveDirectory(String node) -> {
                Path to = hosting.archiveDirectory(node);
                recordStep("keep the data of " + node + " in " + to);
            }
            case ChangeStep.ForgetLocalNode(String node) -> {
                hosting.forget(node);
                recordStep("gm up no longer runs " + node);
            }
            case ChangeStep.Form(RaftState node) -> {
                return form(node, seen);
            }
            case ChangeStep.Configure configure -> {
                Optional<Answer> answer = api.configure(seen.leaderUrl(), configure.request(), left);
                return accepted(configure.what(), answer, unanswered(configure, seen), seen);
            }
            case ChangeStep.MoveLeadership(String to) -> {
                return accepted(
                        "move leadership from " + seen.observation().leader().nodeId() + " to " + to,
                        api.moveLeadership(seen.leaderUrl(), to),
                        noAnswer(seen.leaderUrl()),
                        seen);
            }
            case ChangeStep.Wait(String what) -> {
                waitsFor = what;
                begun |= what.startsWith(nodeId);
                return false;
            }
            case ChangeStep.Refuse refuse -> throw finalRefusal(new CliFailure(refuse.exitCode(), refuse.reason()));
            case ChangeStep.Done _ -> {}
        }
        return true;
    }

    private boolean form(RaftState node, ChangeObserver.Result seen) throws IOException {
        RaftState leader = seen.observation().leader();
        URI at = seen.candidateUrl().orElseThrow();
        FormRequest request = new FormRequest(
                node.peerId(),
                leader.clusterId(),
                Objects.requireNonNull(leader.clusterName()),
                leader.recoveryEpoch(),
                false,
                1);
        return accepted(
                "tell " + node.peerId() + " which cluster it belongs to", api.form(at, request), noAnswer(at), seen);
    }

    private static String noAnswer(URI node) {
        return "no answer from " + node.getAuthority();
    }

    /**
     * Explains a missing response. The leader responds once a new peer has caught up, so that peer is usually the
     * cause.
     */
    private static String unanswered(ChangeStep.Configure configure, ChangeObserver.Result seen) {
        return Objects.requireNonNull(configure.request().peers()).stream()
                .filter(peer -> !seen.observation().peers().contains(peer))
                .map(Objects::requireNonNull)
                .findFirst()
                .map(peer -> seen.observation().leader().nodeId() + " waits for it at " + peer.address() + " and "
                        + peer.clientAddress())
                .orElse(noAnswer(seen.leaderUrl()));
    }

    /** @param unanswered the reason to give if there is no answer */
    private boolean accepted(String what, Optional<Answer> answer, String unanswered, ChangeObserver.Result seen)
            throws IOException {
        if (answer.isPresent() && answer.get().status() < 300) {
            recordStep(what);
            isOutcomeUnknown = false;
            return true;
        }
        Optional<String> refusal = answer.map(ApiErrors::toFailure).map(ApiErrors::withoutHeaderAdvice);
        // this may be the same change, from a run that has timed out
        boolean inProgress =
                refusal.filter(line -> line.startsWith(IN_PROGRESS)).isPresent();
        boolean temporary = answer.isEmpty() || answer.get().status() >= 500 || inProgress;
        if (!temporary && !hasClusterChanged(seen)) {
            throw finalRefusal(ApiErrors.toFailure(answer.get()));
        }
        isOutcomeUnknown |= inProgress || answer.map(Answer::isOutcomeUnknown).orElse(true);
        begun |= inProgress;
        String step = "this step to succeed: " + what;
        // the timeout cuts the last attempt short, so an earlier answer says more
        if (refusal.isPresent() || !waitsFor.startsWith(step)) {
            waitsFor = step + " (" + refusal.orElse(unanswered) + ")";
        }
        return false;
    }

    private CliFailure finalRefusal(CliFailure refusal) {
        return isOutcomeUnknown
                ? new CliFailure(
                        ExitCode.UNAVAILABLE,
                        refusal.line() + "; but an earlier attempt may have been applied: check with gm nodes")
                : refusal;
    }

    /** Whether the cluster has changed since it was observed, so that a refusal is not final. */
    private boolean hasClusterChanged(ChangeObserver.Result before) throws IOException {
        return observer.observe()
                .map(now -> {
                    RaftState then = before.observation().leader();
                    RaftState leader = now.observation().leader();
                    return !leader.peers().equals(then.peers())
                            || !leader.oldPeers().isEmpty()
                            || !leader.peerId().equals(then.peerId());
                })
                .orElse(true);
    }

    private void recordStep(String what) {
        long now = System.nanoTime();
        Step step = new Step(what, Math.round((now - sinceNanos) / 1e8) / 10.0);
        sinceNanos = now;
        waitsFor = "";
        steps.add(step);
        progress.accept(step);
    }
}
