package io.groupmembership.sidecar;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.files.InheritedConnection;
import io.groupmembership.protocol.heartbeat.MemberHash;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.check.ApplicationHeartbeats;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.check.LauncherCheck;
import io.groupmembership.sidecar.check.Probe;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.command.ChildProcesses;
import io.groupmembership.sidecar.command.CommandSpec;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.heartbeat.DatagramHandler;
import io.groupmembership.sidecar.heartbeat.HttpProbes;
import io.groupmembership.sidecar.localapi.ForwardedProbes;
import io.groupmembership.sidecar.localapi.LocalApi;
import io.groupmembership.sidecar.localapi.ProbeApi;
import io.groupmembership.sidecar.member.AddressSelector;
import io.groupmembership.sidecar.member.CertificateWarning;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.member.HeartbeatTarget;
import io.groupmembership.sidecar.member.LeaseReleaseCall;
import io.groupmembership.sidecar.member.LifecycleLoop;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.PodPromiseStore;
import io.groupmembership.sidecar.member.PromiseFile;
import io.groupmembership.sidecar.member.WorkerThread;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.health.ScheduledCheck;
import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.pod.RolloutTrial;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Creates the parts of a member's agent, according to its options. */
record AgentFactory(AgentOptions options, ErrorLog errors, NodeList nodes, LockedAgentState state) {
    private static final Duration POLICY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRIAL_POLL_INTERVAL = Duration.ofMillis(500);

    int joinOnce(PrintStream out) throws InterruptedException {
        LifecycleAction.End end = runMembership();
        Optional<MemberLifecycle.Admission> admission =
                state.apply(agent -> agent.lifecycle().admission());
        if (admission.isEmpty()) {
            errors.warn(end.message());
            return end.exitCode();
        }
        JoinResponse membership = admission.get().membership();
        out.println("member " + options.memberName() + " incarnation " + membership.incarnation() + " view "
                + membership.view() + " monitor " + membership.monitor());
        out.flush();
        JoinResponse.Lease lease = membership.lease();
        errors.warn("no agent keeps running: if " + admission.get().addresses().heartbeatAddress() + " misses "
                + lease.misses() + " heartbeats in a row (" + lease.misses() * lease.intervalMillis() / 1000.0 + " s), "
                + options.memberName()
                + (options.keep()
                        ? " is removed until it answers again"
                        : " is removed and must be joined again; with --keep, it joins again when it answers"));
        return ExitCode.LEFT;
    }

    /**
     * Prepares to start processes, and fetches the policy if it matters. Returns why the command must not run, if that
     * is known before the join.
     */
    Optional<String> prepare() {
        boolean startsProcesses = options.hasCommand()
                || Stream.concat(options.check().stream(), options.standbyCheck().stream())
                        .anyMatch(check -> check.target() instanceof CheckOptions.Target.Command);
        Optional<String> unable = startsProcesses ? ChildProcesses.prepare() : Optional.empty();
        if (unable.isPresent()) {
            return unable;
        }
        if (options.hasCommand() && options.hasDeadlines() && !ChildProcesses.tracksAllProcesses()) {
            return Optional.of((options.perShard().isPresent() ? "--per-shard" : "--while-leader")
                    + ": requires Linux with /proc, to find all processes of the command");
        }
        if (state.apply(agent -> agent.application().dependsOnPolicy())) {
            fetchPolicy()
                    .ifPresent(
                            policy -> state.update(agent -> agent.application().onPolicy(policy)));
        }
        return state.apply(agent -> agent.application().refusal());
    }

    /**
     * Fetches the group's policy; empty if no node returns it. The response to the join has it too, but a join may
     * replace a running member.
     */
    private Optional<JoinResponse.Lease> fetchPolicy() {
        for (ServerUrl node : nodes.currentFirst()) {
            try (HttpCall call = nodes.call(node)) {
                call.send(NodeRequest.get(path().policy()), POLICY_TIMEOUT, POLICY_TIMEOUT);
                return call.status() == 200 ? Optional.of(ClusterJson.policy(call.body())) : Optional.empty();
            } catch (IOException e) {
                nodes.onFailure(node);
            }
        }
        return Optional.empty();
    }

    /** Makes a sidecar record its promises for the next one. */
    Optional<PodPromiseStore> recordPodPromises() {
        if (!options.isSidecar()) {
            return Optional.empty();
        }
        PodPromiseStore record =
                new PodPromiseStore(options.identity().metadata().get(PodRun.POD_UID) + path().membership(0), errors);
        Optional<PromiseRecord> predecessor = record.ofPredecessor();
        state.update(agent -> agent.leaseRelease().begin(predecessor, record));
        return Optional.of(record);
    }

    /** Starts the supervisor, if the agent needs one, and records the promises for it. */
    Optional<Supervisor> startSupervisor(List<String> arguments) {
        if (!options.hasSupervisor() || !ChildProcesses.tracksAllProcesses()) {
            return Optional.empty();
        }
        try {
            Supervisor supervisor = Supervisor.start(arguments, PromiseFile.BYTES);
            PromiseFile file = new PromiseFile(supervisor.promiseFile());
            state.update(agent -> agent.leaseRelease().begin(Optional.empty(), promise -> {
                try {
                    file.write(promise);
                } catch (IOException e) {
                    supervisor.dismiss();
                }
            }));
            return Optional.of(supervisor);
        } catch (IOException e) {
            errors.warn("if the agent is killed, the next member waits for its lease: " + ErrorLog.describe(e));
            return Optional.empty();
        }
    }

    /** Releases the lease of an agent that was killed, or has exited without leaving. The supervisor runs this. */
    int releaseLease(InputStream record, WorkerThread.Step closeOutput) throws InterruptedException {
        PromiseRecord promise;
        try {
            promise = PromiseFile.read(record).orElseThrow(() -> new IOException("it is not for people"));
        } catch (IOException e) {
            errors.warn(Supervisor.RELEASE_OPTION + ": " + ErrorLog.describe(e));
            return ExitCode.REFUSED;
        }
        LeaseReleaseCall call = new LeaseReleaseCall(nodes, path());
        Optional<String> failure = call.sendAfter(promise, BootClock.system());
        errors.warn(failure.map(reason -> reason + ". Retrying in the background until the lease ends")
                .orElse("the agent of " + options.memberName()
                        + " was killed, or could not leave. Its commands have ended, so the member is removed"));
        // a program that reads the agent's output must not have to wait for the nodes
        closeOutput.run();
        return failure.isEmpty() || call.sendThroughOutage(promise, BootClock.system())
                ? ExitCode.LEFT
                : ExitCode.REFUSED;
    }

    CommandSpec commandSpec() {
        return new CommandSpec(options.command(), environment(), options.stop());
    }

    /** Creates the probes of the checks that are set, by the names of their options. */
    Map<String, Probe> createChecks() throws TlsException {
        Map<String, Probe> probes = new HashMap<>();
        if (options.check().isPresent()) {
            probes.put("check", Probe.of(options.check().get().target(), environment(), errors));
        }
        if (options.standbyCheck().isPresent()) {
            probes.put("standby-check", Probe.of(options.standbyCheck().get().target(), environment(), errors));
        }
        return probes;
    }

    Optional<WorkerThread> startHealthCheck(Map<String, Probe> probes) {
        return options.check().map(check -> startCheck("check", check, probes, AgentState::healthCheck));
    }

    Optional<WorkerThread> startStandbyCheck(Map<String, Probe> probes) {
        return options.standbyCheck()
                .map(check -> startCheck("standby-check", check, probes, AgentState::standbyCheck));
    }

    /** Starts a check on a thread of its own, so that heartbeats never wait for it. */
    private WorkerThread startCheck(
            String name, CheckOptions check, Map<String, Probe> probes, Function<AgentState, ScheduledCheck> rules) {
        Probe probe = Objects.requireNonNull(probes.get(name));
        return new WorkerThread(name, () -> {
            ScheduledCheck due =
                    state.await(agent -> Optional.of(rules.apply(agent)).filter(ScheduledCheck::startIfDue));
            Optional<String> failure = probe.failure(check.timeout());
            state.update(_ -> due.onResult(failure));
        });
    }

    private Map<String, String> environment() {
        String namespace = options.identity().namespace();
        Map<String, String> environment = new HashMap<>(
                Map.of("GM_GROUP", options.group(), "GM_MEMBER_ID", options.memberId(), "GM_NAMESPACE", namespace));
        AgentOptions.Nodes cluster = options.nodes();
        environment.putAll(InheritedConnection.variables(
                System.getenv(),
                cluster.servers(),
                cluster.serverName(),
                cluster.tls().map(TlsFiles::ca),
                cluster.tls().flatMap(TlsFiles::certificate),
                cluster.tls().flatMap(TlsFiles::key),
                cluster.tokenFile()));
        options.api()
                .listen()
                .ifPresentOrElse(
                        api -> environment.put("GM_AGENT", "http://" + api),
                        // otherwise a library would ask the default port, and take the lead of another member
                        () -> environment.put("GM_NO_LISTEN", "true"));
        return environment;
    }

    Optional<LocalApi> startLocalApi() throws IOException {
        AgentOptions.Api api = options.api();
        return startServer("--listen", api.listen(), at -> new LocalApi(at, state, path(), nodes, api.passesThrough()));
    }

    /** Starts the probe API, unless it is not requested, or the heartbeat port has the same address and serves it. */
    Optional<ProbeApi> startProbeApi() throws IOException {
        Optional<HostPort> place = options.api().probeListen().filter(_ -> !probesComeWithHeartbeats());
        return startServer("--probe-listen", place, at -> new ProbeApi(at, state));
    }

    Optional<ForwardedProbes> startForwardedProbes(Map<String, Probe> probes) throws IOException {
        Map<String, LauncherCheck> checks = new HashMap<>();
        probes.forEach((name, probe) -> {
            if (probe instanceof LauncherCheck check) {
                checks.put("/checks/" + name, check);
            }
        });
        return startServer(
                "GM_FORWARD_PORT", options.pod().forwardAt(), at -> new ForwardedProbes(at, state, checks, errors));
    }

    Optional<WorkerThread> startCertificateWarning() {
        Optional<TlsFiles> files = options.nodes().tls();
        return files.isPresent() && files.get().certificate().isPresent()
                ? Optional.of(new CertificateWarning(files.get(), errors).start(state))
                : Optional.empty();
    }

    /** Follows the trial until it is passed. */
    Optional<WorkerThread> startTrialPoller() {
        return options.pod()
                .trial()
                .map(trial -> new WorkerThread("trial", () -> {
                    if (trial.isPassedElsewhere()) {
                        state.update(agent -> agent.trial().onPassedElsewhere());
                    }
                    if (state.await(
                                    agent -> Optional.of(agent.trial()).filter(RolloutTrial::pollPassed),
                                    TRIAL_POLL_INTERVAL)
                            .isPresent()) {
                        errors.warn("this release has passed its trial");
                        Thread.currentThread().interrupt();
                    }
                }));
    }

    private boolean probesComeWithHeartbeats() {
        return options.heartbeat() == HeartbeatMode.UDP
                && options.api().probeListen().isPresent()
                && options.addresses()
                        .heartbeatListen()
                        .or(() -> options.addresses().heartbeatAddress().map(HostPort::parse))
                        // as text, because the first equals of a record generates code, which delays the start
                        .map(HostPort::toString)
                        .equals(options.api().probeListen().map(HostPort::toString));
    }

    private interface ServerFactory<T> {
        T at(InetSocketAddress address) throws IOException;
    }

    /** Starts a server if its option gives an address. If this fails, the message names the option. */
    private static <T> Optional<T> startServer(String option, Optional<HostPort> given, ServerFactory<T> factory)
            throws IOException {
        if (given.isEmpty()) {
            return Optional.empty();
        }
        HostPort place = given.get();
        try {
            return Optional.of(factory.at(new InetSocketAddress(InetAddress.getByName(place.host()), place.port())));
        } catch (IOException e) {
            throw new IOException(option + ": " + place + ": " + ErrorLog.describe(e), e);
        }
    }

    LifecycleAction.End runMembership() throws InterruptedException {
        MemberAddresses addresses = new MemberAddresses(options.addresses(), options.keep(), nodes);
        if (!options.isLeased()) {
            return runMembership(
                    addresses.ofApplication(),
                    new ApplicationHeartbeats(options.heartbeat(), addresses.ofApplicationHeartbeats()));
        }
        DatagramHandler handler = new DatagramHandler(
                MemberHash.of(options.identity().namespace(), options.group(), options.memberId()),
                BootClock.system(),
                state);
        HttpProbes probes = probesComeWithHeartbeats()
                ? (head, mayWait) -> ProbeApi.answer(head, mayWait, state)
                : HttpProbes.ELSEWHERE;
        try (MemberAddresses.AgentSockets place = addresses.new AgentSockets(handler, probes, errors);
                WorkerThread _ = state.startLeaseTimer()) {
            return runMembership(place, handler);
        }
    }

    private LifecycleAction.End runMembership(AddressSelector place, HeartbeatTarget heartbeats)
            throws InterruptedException {
        return new LifecycleLoop(nodes, path(), state, options.identity().metadata(), place, heartbeats).run();
    }

    private MemberPaths path() {
        return new MemberPaths(options.identity().namespace(), options.group(), options.memberId());
    }
}
