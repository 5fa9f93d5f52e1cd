package io.groupmembership.sidecar;

import io.groupmembership.protocol.Variables;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.ThisMachine;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.check.Probe;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.command.SignalRelay;
import io.groupmembership.sidecar.command.Signals;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.localapi.ForwardedProbes;
import io.groupmembership.sidecar.localapi.LocalApi;
import io.groupmembership.sidecar.localapi.ProbeApi;
import io.groupmembership.sidecar.member.AsyncLineWriter;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.PodPromiseStore;
import io.groupmembership.sidecar.member.WorkerThread;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.output.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** {@code gm join}: reads the arguments, runs the agent, and returns its exit code. */
public final class Main {
    /** A port is free only once the thread that waited at it has noticed that it is closed. */
    private static final Duration START_OVER_DELAY = Duration.ofMillis(500);

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        // linking the clock takes longer than all else before its first use, which waits for this thread
        Thread.ofPlatform().name("clock").daemon().start(BootClock::system);
        System.exit(run(List.of(arguments), System.getenv(), System.out, System.err));
    }

    /**
     * Returns the exit code.
     *
     * @param out for requested output such as the help; otherwise it belongs to the command
     * @param err for the agent's own messages
     */
    static int run(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err)
            throws InterruptedException {
        AsyncLineWriter lines = new AsyncLineWriter(err);
        try {
            return run(arguments, environment, out, lines);
        } finally {
            lines.awaitWritten(AsyncLineWriter.FLUSH_TIMEOUT);
        }
    }

    private static int run(
            List<String> arguments, Map<String, String> environment, PrintStream out, AsyncLineWriter lines)
            throws InterruptedException {
        ErrorLog errors = new ErrorLog(lines::print);
        int end = arguments.indexOf("--");
        List<String> own = arguments.subList(0, end < 0 ? arguments.size() : end);
        if (own.contains("--help") || own.contains("-h")) {
            out.print(Flags.HELP);
            out.flush();
            return ExitCode.LEFT;
        }
        for (String warning : Variables.unknown(environment.keySet(), Variables.OF_AGENTS)) {
            errors.warn(warning);
        }
        boolean releasesLease = arguments.indexOf(Supervisor.RELEASE_OPTION) == 0;
        AgentOptions options;
        try {
            options = OptionsReader.read(
                    arguments.subList(releasesLease ? 1 : 0, arguments.size()), environment, hostName(environment));
        } catch (UsageException e) {
            errors.warn(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
        if (!releasesLease) {
            options.warnings().forEach(errors::warn);
        }
        NodeTransport transport;
        try {
            transport = NodeTransport.lazy(
                            options.nodes().tls(),
                            options.nodes().tokenFile(),
                            e -> errors.warnThrottled(ErrorLog.describe(e)))
                    .withServerName(options.nodes().serverName());
            // a pod's application waits for the sidecar's ports, so a sidecar opens those first
            if (!options.isSidecar()) {
                transport.setUpTls();
            }
        } catch (TlsException e) {
            errors.warn(ErrorLog.describe(e));
            return ExitCode.USAGE;
        }
        Supplier<AgentFactory> newAgent = () -> {
            RuleFactory rules = new RuleFactory(ThisMachine.named(environment.get("GM_MACHINE")), new SecureRandom());
            return new AgentFactory(
                    options,
                    errors,
                    new NodeList(options.nodes().servers(), transport, new Random()),
                    new LockedAgentState(options, rules, lines::print, errors, BootClock.system()));
        };
        AgentFactory factory = newAgent.get();
        if (releasesLease) {
            return factory.releaseLease(System.in, () -> {
                lines.awaitWritten(AsyncLineWriter.FLUSH_TIMEOUT);
                System.err.close();
            });
        }
        if (options.joinsOnceOnly()) {
            return factory.joinOnce(out);
        }
        Optional<String> refusal = factory.prepare();
        if (refusal.isPresent()) {
            errors.warn(refusal.get());
            return ExitCode.USAGE;
        }
        SignalRelay signals = new SignalRelay();
        Signals.listen(signals::onSignal);
        int exitCode = runAgent(factory, arguments, signals, lines);
        while (factory.state().apply(agent -> agent.lifecycle().startsOver())) {
            Thread.sleep(START_OVER_DELAY);
            factory = newAgent.get();
            exitCode = runAgent(factory, arguments, signals, lines);
        }
        return exitCode;
    }

    private static int runAgent(
            AgentFactory factory, List<String> arguments, SignalRelay signals, AsyncLineWriter lines)
            throws InterruptedException {
        LockedAgentState state = factory.state();
        ErrorLog errors = factory.errors();
        signals.relayTo(signal -> state.update(agent -> agent.commands().onSignal(signal)));
        Optional<LocalApi> localApi = Optional.empty();
        Optional<ProbeApi> probeApi = Optional.empty();
        Optional<WorkerThread> checker = Optional.empty();
        Optional<WorkerThread> standbyChecker = Optional.empty();
        Optional<ForwardedProbes> forwarded = Optional.empty();
        Optional<WorkerThread> trial = factory.startTrialPoller();
        Optional<WorkerThread> certificateWarning = factory.startCertificateWarning();
        Optional<PodPromiseStore> promises = factory.recordPodPromises();
        try {
            Map<String, Probe> checks = factory.createChecks();
            checker = factory.startHealthCheck(checks);
            standbyChecker = factory.startStandbyCheck(checks);
            localApi = factory.startLocalApi();
            probeApi = factory.startProbeApi();
            forwarded = factory.startForwardedProbes(checks);
            return new CommandLoop(state, factory.commandSpec(), factory.startSupervisor(arguments), lines, errors)
                    .run(factory::runMembership);
        } catch (TlsException e) {
            errors.warn("--check-ca: " + ErrorLog.describe(e));
            return ExitCode.USAGE;
        } catch (IOException e) {
            errors.warn(ErrorLog.describe(e));
            return ExitCode.REFUSED;
        } finally {
            checker.ifPresent(WorkerThread::closeAndWait);
            standbyChecker.ifPresent(WorkerThread::closeAndWait);
            localApi.ifPresent(LocalApi::close);
            probeApi.ifPresent(ProbeApi::close);
            forwarded.ifPresent(ForwardedProbes::close);
            trial.ifPresent(WorkerThread::close);
            certificateWarning.ifPresent(WorkerThread::close);
            if (state.apply(agent -> agent.lifecycle().startsOver())) {
                promises.ifPresent(PodPromiseStore::close);
            }
        }
    }

    private static String hostName(Map<String, String> environment) {
        String variable = environment.getOrDefault("HOSTNAME", "");
        if (!variable.isEmpty()) {
            return variable;
        }
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException unknown) {
                return "";
            }
        }
    }
}
