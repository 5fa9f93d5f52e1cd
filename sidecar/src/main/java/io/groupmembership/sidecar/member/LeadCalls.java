package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.membership.SkipCheck;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends the requests about the lead: those of the {@link Candidacy} and the {@link SkipCheck}, and lease releases. */
final class LeadCalls {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private final NodeList nodes;
    private final MemberPaths paths;
    private final LockedAgentState state;
    private long reports;

    LeadCalls(NodeList nodes, MemberPaths paths, LockedAgentState state) {
        this.nodes = nodes;
        this.paths = paths;
        this.state = state;
    }

    void sendNext() throws InterruptedException {
        state.await(agent -> agent.lifecycle()
                        .leadRequests()
                        .next()
                        .<Runnable>map(request -> () -> send(request))
                        .or(() -> agent.lifecycle().nextRelease().map(promise -> () -> releaseLease(promise)))
                        .or(() -> agent.lifecycle()
                                .skipCheck()
                                .reads()
                                .next()
                                .map(read -> () -> readTerms(read.content()))))
                .run();
    }

    private void readTerms(long token) {
        Duration timeout =
                state.apply(agent -> agent.lifecycle().skipCheck().reads().timeout());
        HttpCall call = nodes.idempotentCall(nodes.current());
        try (call) {
            call.send(NodeRequest.get(paths.leaders()), CONNECT_TIMEOUT, timeout);
            List<SkipCheck.Term> terms = call.status() == 403
                    ? List.of()
                    : ClusterJson.terms(call.requireSuccess().body());
            if (SkipCheck.areRecorded(terms)) {
                state.update(agent -> agent.lifecycle().skipCheck().onTerms(token, terms));
            } else {
                replayViews(token, timeout);
            }
        } catch (IOException e) {
            nodes.onFailure(call.node());
            state.update(agent -> agent.lifecycle().skipCheck().onReadFailed(ErrorLog.describe(call, e)));
        }
    }

    /** Nodes of 0.6.0 record no terms below format level 8, and show them only to those who may list removals. */
    private void replayViews(long token, Duration timeout) throws IOException {
        SkipCheck.Span span = state.apply(agent -> agent.lifecycle().skipCheck().span());
        List<SkipCheck.ViewLeader> views = new ArrayList<>();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try (HttpCall call = nodes.call(nodes.current())) {
            // the stream's comments must not prolong the wait
            Runnable closeIfLate = () -> {
                if (System.nanoTime() - deadlineNanos > 0) {
                    Closeables.closeQuietly(call);
                }
            };
            call.send(NodeRequest.watch(paths.watch(), Long.toString(span.first() - 1)), CONNECT_TIMEOUT, timeout);
            call.requireSuccess()
                    .readEvents(
                            timeout,
                            closeIfLate,
                            (_, event) -> ClusterJson.viewLeader(event),
                            view -> views.add(view) && view.view() < span.last());
        }
        state.update(agent -> agent.lifecycle().skipCheck().onViews(token, span, views));
    }

    private void releaseLease(LeaseRelease.PromiseRecord promise) {
        Optional<String> failure = new LeaseReleaseCall(nodes, paths).send(promise);
        state.update(agent -> agent.lifecycle().onReleaseResponse(failure));
    }

    private void send(RequestRetrier.Request<Step> request) {
        // with a number, a pod's report needs no valid token; nodes of 0.6.0 ignore it
        String member = paths.membership(request.incarnation()) + "&report=" + ++reports;
        Optional<String> failure = send(nodes.current(), member, request.content());
        state.update(agent -> agent.lifecycle().leadRequests().onResponse(failure));
    }

    private Optional<String> send(ServerUrl node, String member, Step step) {
        try {
            int status = switch (step) {
                case Step.GiveUp up -> amend(node, member, "{\"lead\":false,\"token\":" + up.token() + "}");
                case Step.Report report -> amend(node, member, "{\"ready\":" + report.ready() + "}");
                default -> amend(node, member, "{\"lead\":true}");
            };
            // 404 and 409: the incarnation has left
            if (status != 200 && status != 404 && status != 409) {
                throw new IOException("HTTP status " + status);
            }
            return Optional.empty();
        } catch (IOException e) {
            nodes.onFailure(node);
            String what = switch (step) {
                case Step.GiveUp _ -> "give up the lead";
                case Step.Report _ -> "report the check";
                default -> "ask for the lead";
            };
            return Optional.of("can't " + what + ": " + node + ": " + ErrorLog.describe(e));
        }
    }

    private int amend(ServerUrl node, String member, String change) throws IOException {
        try (HttpCall call = nodes.idempotentCall(node)) {
            call.send(
                    new NodeRequest("POST", member, List.of(), change),
                    CONNECT_TIMEOUT,
                    state.apply(agent -> agent.lifecycle().leadRequests().timeout()));
            if (call.status() >= 500 || call.status() == 401 || call.status() == 403 || call.status() == 429) {
                throw new IOException(call.problem().detail());
            }
            call.skipBody();
            return call.status();
        }
    }
}
