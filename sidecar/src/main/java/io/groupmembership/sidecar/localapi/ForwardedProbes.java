package io.groupmembership.sidecar.localapi;

import io.groupmembership.sidecar.check.KubeletProbe;
import io.groupmembership.sidecar.check.LauncherCheck;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.WorkerThread;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.pod.PodProbes;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.io.Closeable;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the probes that the webhook has pointed at the sidecar, as {@code /probes/CONTAINER/liveness} or
 * {@code …/readiness}. It has a port of its own, because it waits for the application, which the heartbeat port must
 * never do.
 *
 * <p>The kubelet calls the pod's address. The launcher calls loopback, and only there may results of commands be
 * reported. It also asks there which commands to try at a {@code start}, and whether to run the {@code prestop} hook.
 * At {@code /checks/NAME}, it waits until it should run the command of a check.
 */
public final class ForwardedProbes implements Closeable {
    private static final Pattern PATH = Pattern.compile("/probes/([a-z0-9-]+)/(liveness|readiness|start|prestop)");
    private static final Pattern RESULT =
            Pattern.compile("([0-9]{1,18})\\.(STARTUP|LIVENESS|READINESS|PRESTOP)&([0-9]{1,3})");
    private static final int MAX_CONNECTIONS = 32;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern CHECK_RESULT = Pattern.compile("([0-9]{1,18})&([0-9]{1,3})");

    private final LockedAgentState state;
    private final ErrorLog errors;
    private final Map<String, LauncherCheck> checks;
    private final List<HttpListener> listeners = new ArrayList<>();
    private final WorkerThread eager;

    /** @param checks those that the launcher runs, by their paths */
    public ForwardedProbes(
            InetSocketAddress address, LockedAgentState state, Map<String, LauncherCheck> checks, ErrorLog errors)
            throws IOException {
        this.state = state;
        this.errors = errors;
        this.checks = Map.copyOf(checks);
        InetSocketAddress own = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), address.getPort());
        listeners.add(new HttpListener(
                address, MAX_CONNECTIONS, RESPONSE_TIMEOUT, (request, response) -> serve(request, response, false)));
        listeners.add(new HttpListener(
                own, MAX_CONNECTIONS, RESPONSE_TIMEOUT, (request, response) -> serve(request, response, true)));
        eager = new WorkerThread(
                "probes", () -> attempt(state.await(agent -> agent.probes().nextAttempt())));
    }

    private void serve(HttpListener.Request request, ResponseWriter response, boolean isLauncher) throws IOException {
        Matcher path = PATH.matcher(request.path());
        Optional<PodProbes.Step> step = Optional.empty();
        boolean isTrusted = isLauncher && !request.isFromWebPage();
        LauncherCheck check = checks.get(request.path());
        if (check != null && isTrusted) {
            serveCheck(check, request, response);
            return;
        }
        if (path.matches() && request.method().equals("GET")) {
            step = state.apply(agent -> onRequest(agent, path.group(1), path.group(2), isTrusted));
        } else if (path.matches() && isTrusted) {
            step = onCommandResult(path.group(1), request.query())
                    .map(verdict -> path.group(2).equals("start") ? new PodProbes.Pending() : verdict);
        }
        if (step.isEmpty()) {
            response.refuse(404, "not-found", "the pod declares no such probe");
            return;
        }
        switch (step.get()) {
            case PodProbes.Pending _ -> response.send(425, "text/plain", "ask again\n");
            case PodProbes.Verdict verdict -> send(verdict, request, response);
            case PodProbes.Attempt(DeclaredProbe probe, long token)
            when probe.target().isEmpty() ->
                response.send(
                        202,
                        "text/plain",
                        "run " + token + "." + probe.kind()
                                + (probe.kind() == DeclaredProbe.Kind.STARTUP ? " 1 " : " 0 ")
                                + probe.timeout().toSeconds() + "\n");
            case PodProbes.Attempt attempt -> {
                response.setTimeout(attempt.probe().timeout().plus(RESPONSE_TIMEOUT));
                try {
                    send(attempt(attempt), request, response);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static void serveCheck(LauncherCheck check, HttpListener.Request request, ResponseWriter response)
            throws IOException {
        Matcher result = CHECK_RESULT.matcher(request.query());
        if (request.method().equals("POST") && result.matches()) {
            check.onResult(Long.parseLong(result.group(1)), Integer.parseInt(result.group(2)));
            response.send(200, "text/plain", "ok\n");
            return;
        }
        response.setTimeout(ORDER_TIMEOUT.plus(RESPONSE_TIMEOUT));
        try {
            Optional<LauncherCheck.Order> order = check.awaitOrder(ORDER_TIMEOUT);
            response.send(
                    order.isPresent() ? 202 : 425,
                    "text/plain",
                    order.map(one -> "run " + one.ticket() + " 0 "
                                    + BigDecimal.valueOf(one.timeout().toMillis(), 3)
                                            .toPlainString() + "\n")
                            .orElse("ask again\n"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<PodProbes.Step> onRequest(
            AgentState agent, String container, String what, boolean isTrusted) {
        return switch (what) {
            case "start" -> Optional.of(container).filter(_ -> isTrusted).map(agent.probes()::nextCommand);
            case "prestop" ->
                agent.hooks().find(container).filter(_ -> isTrusted).map(agent.hooks()::onRequest);
            default -> agent.probes().onRequest(container, DeclaredProbe.Kind.valueOf(what.toUpperCase(Locale.ROOT)));
        };
    }

    private PodProbes.Verdict onResult(PodProbes.Attempt attempt, Optional<String> failure) {
        return state.apply(agent -> attempt.probe().kind() == DeclaredProbe.Kind.PRESTOP
                ? agent.hooks().onResult(attempt, failure)
                : agent.probes().onResult(attempt, failure));
    }

    private Optional<PodProbes.Step> onCommandResult(String container, String query) {
        Matcher result = RESULT.matcher(query);
        if (!result.matches()) {
            return Optional.empty();
        }
        int code = Integer.parseInt(result.group(3));
        DeclaredProbe.Kind kind = DeclaredProbe.Kind.valueOf(result.group(2));
        boolean isHook = kind == DeclaredProbe.Kind.PRESTOP;
        Optional<String> failure = Optional.of((isHook ? "the hook's" : "the probe's") + " command "
                        + (code == LauncherCheck.TIMED_OUT ? "has timed out" : "exited with " + code))
                .filter(_ -> code != 0);
        return state.apply(agent ->
                        isHook ? agent.hooks().find(container) : agent.probes().find(container, kind))
                .filter(probe -> probe.target().isEmpty())
                .map(probe -> onResult(new PodProbes.Attempt(probe, Long.parseLong(result.group(1))), failure));
    }

    private PodProbes.Verdict attempt(PodProbes.Attempt attempt) throws InterruptedException {
        Optional<String> failure = new KubeletProbe(attempt.probe().target().orElseThrow(), errors::warnThrottled)
                .failure(attempt.probe().timeout());
        return onResult(attempt, failure);
    }

    /** Sends the verdict. The kubelet's event has only the status, so the reason goes into the log. */
    private void send(PodProbes.Verdict verdict, HttpListener.Request request, ResponseWriter response)
            throws IOException {
        verdict.failure().ifPresent(reason -> errors.warnThrottled(request.path() + " fails: " + reason));
        response.send(
                verdict.failure().isEmpty() ? 200 : 503,
                "text/plain",
                verdict.failure().map(reason -> "failed: " + reason).orElse("ok") + "\n");
    }

    @Override
    public void close() {
        eager.close();
        listeners.forEach(HttpListener::close);
    }
}
