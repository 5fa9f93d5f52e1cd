package io.groupmembership.cli.nodes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.Refusal;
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
final class ChangeRun {
    private static final Duration POLL = Duration.ofMillis(200);

    /** How a node's refusal begins while it carries out an earlier request. */
    private static final String UNDER_WAY = "another change of the configuration is in progress";

    private final AdminApi api;
    private final ChangePlan.Change change;
    private final String nodeId;
    private final NodeLocation place;
    private final Observer observer;
    private final Duration limit;
    private final Consumer<Step> tell;
    private final List<Step> steps = new ArrayList<>();
    private long sinceNanos = System.nanoTime();
    private String waitsFor = "";
    private boolean begun;

    /** One completed step, with the time it took, including waiting. */
    record Step(String step, double seconds) {}

    /** The result of the change. */
    record Outcome(
            String change, String node, String result, List<Step> steps, String leader, List<RaftState.Peer> peers) {}

    ChangeRun(
            AdminApi api,
            ChangePlan.Change change,
            String nodeId,
            NodeLocation place,
            Observer observer,
            Duration limit,
            Consumer<Step> tell) {
        this.api = api;
        this.change = change;
        this.nodeId = nodeId;
        this.place = place;
        this.observer = observer;
        this.limit = limit;
        this.tell = tell;
    }

    /** @throws CliFailure if the change was refused, or not done in time */
    Outcome run() throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (true) {
            Optional<Observer.Seen> seen = observer.look();
            if (seen.isPresent()) {
                ChangeStep next = ChangePlan.next(change, nodeId, seen.get().sight(), begun);
                if (next instanceof ChangeStep.Done done) {
                    return outcome(done, seen.get().sight().leader());
                }
                if (carryOut(next, seen.get(), Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())))) {
                    begun = true;
                }
            } else {
                waitsFor = "a leader";
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw tooLate();
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
    }

    private CliFailure tooLate() {
        String lastWord = place.lastWord(nodeId)
                .filter(_ -> waitsFor.contains(nodeId))
                .map(word -> " (last message of " + nodeId + ": " + word + ")")
                .orElse("");
        return new CliFailure(
                ExitCode.UNAVAILABLE,
                "not done after " + DurationText.of(limit.toMillis())
                        + (waitsFor.isEmpty() ? "" : ", still waiting for " + waitsFor) + lastWord
                        + observer.silence().stream().map(line -> "; " + line).collect(Collectors.joining())
                        + "; run the same command again to continue");
    }

    private Outcome outcome(ChangeStep.Done done, RaftState leader) {
        if (!waitsFor.isEmpty()) {
            told("wait for " + waitsFor);
        }
        return new Outcome(
                change.name().toLowerCase(java.util.Locale.ROOT),
                nodeId,
                done.what(),
                List.copyOf(steps),
                leader.nodeId(),
                leader.peers());
    }

    /** Whether a step was carried out; otherwise something must happen first. */
    private boolean carryOut(ChangeStep step, Observer.Seen seen, Duration left) throws IOException {
        switch (step) {
            case ChangeStep.WriteHere write -> {
                place.write(write.node());
                told(write.what());
            }
            case ChangeStep.SetAside(String node) -> {
                Path to = place.setAside(node);
                told("keep the data of " + node + " in " + to);
            }
            case ChangeStep.ForgetHere(String node) -> {
                place.forget(node);
                told("gm up no longer runs " + node);
            }
            case ChangeStep.Form(RaftState node) -> {
                return form(node, seen);
            }
            case ChangeStep.Configure configure -> {
                Optional<Answer> answer = api.configure(seen.leaderAt(), configure.request(), left);
                return accepted(configure.what(), answer, unanswered(configure, seen), seen);
            }
            case ChangeStep.MoveLeadership(String to) -> {
                return accepted(
                        "move leadership from " + seen.sight().leader().nodeId() + " to " + to,
                        api.moveLeadership(seen.leaderAt(), to),
                        noAnswer(seen.leaderAt()),
                        seen);
            }
            case ChangeStep.Wait(String what) -> {
                waitsFor = what;
                begun |= what.startsWith(nodeId);
                return false;
            }
            case ChangeStep.Refuse refuse -> throw new CliFailure(refuse.exitCode(), refuse.why());
            case ChangeStep.Done _ -> {}
        }
        return true;
    }

    private boolean form(RaftState node, Observer.Seen seen) throws IOException {
        RaftState leader = seen.sight().leader();
        URI at = seen.candidateAt().orElseThrow();
        FormRequest request = new FormRequest(
                node.peerId(),
                leader.clusterId(),
                Optional.ofNullable(leader.clusterName())
                        .orElseThrow(() -> new CliFailure(
                                ExitCode.ERROR,
                                leader.nodeId() + " does not report the cluster's name: is it an older version?")),
                leader.recoveryEpoch(),
                false,
                1);
        return accepted(
                "tell " + node.peerId() + " which cluster it belongs to", api.form(at, request), noAnswer(at), seen);
    }

    private static String noAnswer(URI node) {
        return "no answer from " + node.getAuthority();
    }

    /** The leader answers once a new peer has caught up, so its silence is usually that peer's. */
    private static String unanswered(ChangeStep.Configure configure, Observer.Seen seen) {
        return Objects.requireNonNull(configure.request().peers()).stream()
                .filter(peer -> !seen.sight().peers().contains(peer))
                .map(Objects::requireNonNull)
                .findFirst()
                .map(peer -> seen.sight().leader().nodeId() + " waits for it at " + peer.address() + " and "
                        + peer.clientAddress())
                .orElse(noAnswer(seen.leaderAt()));
    }

    /** @param unanswered the reason to give if there is no answer */
    private boolean accepted(String what, Optional<Answer> answer, String unanswered, Observer.Seen seen)
            throws IOException {
        if (answer.isPresent() && answer.get().status() < 300) {
            told(what);
            return true;
        }
        Optional<String> refusal = answer.map(refused -> Refusal.of(refused).line());
        // this may be the same change, from a run that has timed out
        boolean underWay = refusal.filter(line -> line.startsWith(UNDER_WAY)).isPresent();
        boolean temporary = answer.isEmpty() || answer.get().status() >= 500 || underWay;
        if (!temporary && !isOvertaken(seen)) {
            throw Refusal.of(answer.get());
        }
        begun |= underWay;
        String step = "this step to succeed: " + what;
        // the time limit cuts the last attempt short, so an earlier answer says more
        if (refusal.isPresent() || !waitsFor.startsWith(step)) {
            waitsFor = step + " (" + refusal.orElse(unanswered) + ")";
        }
        return false;
    }

    /** Whether the cluster has changed since it was observed, so that a refusal is not final. */
    private boolean isOvertaken(Observer.Seen before) throws IOException {
        return observer.look()
                .map(now -> {
                    RaftState then = before.sight().leader();
                    RaftState leader = now.sight().leader();
                    return !leader.peers().equals(then.peers())
                            || !leader.oldPeers().isEmpty()
                            || !leader.peerId().equals(then.peerId());
                })
                .orElse(true);
    }

    private void told(String what) {
        long now = System.nanoTime();
        Step step = new Step(what, Math.round((now - sinceNanos) / 1e8) / 10.0);
        sinceNanos = now;
        waitsFor = "";
        steps.add(step);
        tell.accept(step);
    }
}
