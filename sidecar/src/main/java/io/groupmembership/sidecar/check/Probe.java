package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.check.CheckOptions.Target;
import io.groupmembership.sidecar.cluster.HostNames;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.command.ChildProcesses;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.rules.output.ExitCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Checks the application once, within a timeout. */
@FunctionalInterface
public interface Probe {
    /** @throws IOException if the application fails, with the reason */
    void run(Duration timeout) throws IOException, InterruptedException;

    /** Why the application fails; empty if it passes. */
    default Optional<String> failure(Duration timeout) throws InterruptedException {
        try {
            run(timeout);
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(ErrorLog.describe(e));
        }
    }

    /** @param environment for a command, in addition to that of the agent */
    static Probe of(Target target, Map<String, String> environment, ErrorLog errors) throws TlsException {
        return switch (target) {
            case Target.Tcp tcp -> tcp(tcp.place());
            case Target.Command command -> timeout -> command(command.script(), environment, timeout);
            case Target.InLauncher _ -> new LauncherCheck();
            case Target.Http http -> {
                NodeTransport transport = http.tls()
                        ? NodeTransport.toApplication(http.ca(), e -> errors.warnThrottled(ErrorLog.describe(e)))
                        : NodeTransport.PLAIN;
                // a redirect does not show that the application behind it works
                yield http(http, transport, status -> status < 300);
            }
        };
    }

    static Probe tcp(HostPort place) {
        return timeout -> {
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(
                                HostNames.addressesOf(place.host()).getFirst(), place.port()),
                        (int) timeout.toMillis());
            }
        };
    }

    static Probe http(Target.Http target, NodeTransport transport, IntPredicate passes) {
        HostPort place = target.place();
        HostPort named = new HostPort(target.hostName().orElse(place.host()), place.port());
        NodeRequest get = NodeRequest.get(target.path()).with("User-Agent", "gm-join");
        NodeRequest request =
                target.hostName().map(name -> get.with("Host", name)).orElse(get);
        return timeout -> {
            try (HttpCall call = HttpCall.through(place.host(), named, transport)) {
                call.send(request, timeout, timeout);
                if (!passes.test(call.status())) {
                    throw new IOException("HTTP status " + call.status());
                }
                readSome(call);
            }
        };
    }

    /** Reads the start of the body, because servers log an error if the client closes the connection early. */
    private static void readSome(HttpCall call) {
        try {
            byte[] _ = call.bodyOfAtMost(16 * 1024);
        } catch (IOException e) {
            // only the status counts
        }
    }

    private static void command(String script, Map<String, String> environment, Duration timeout)
            throws IOException, InterruptedException {
        int exitCode = ChildProcesses.runScript(
                        "exec </dev/null >/dev/null 2>&1\n" + script, environment, timeout, Duration.ZERO)
                .orElseThrow(() -> new IOException(
                        "the check's command has not ended within " + Durations.text(timeout.toMillis())));
        if (exitCode != 0) {
            throw new IOException("the check's command exited with " + exitCode
                    + (exitCode == ExitCode.CANNOT_START
                            ? ": not found. A URL begins with http://, https:// or tcp://"
                            : ""));
        }
    }
}
