package io.groupmembership.sidecar;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.MemberHash;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.check.ApplicationHeartbeats;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.check.Probe;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.command.Child;
import io.groupmembership.sidecar.command.Launch;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.heartbeat.HttpProbes;
import io.groupmembership.sidecar.heartbeat.MemberAnswers;
import io.groupmembership.sidecar.localapi.ForwardedProbes;
import io.groupmembership.sidecar.localapi.LocalApi;
import io.groupmembership.sidecar.localapi.ProbeApi;
import io.groupmembership.sidecar.member.AddressChoice;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.GroupPath;
import io.groupmembership.sidecar.member.Heartbeats;
import io.groupmembership.sidecar.member.LateGoodbyeCall;
import io.groupmembership.sidecar.member.Membership;
import io.groupmembership.sidecar.member.PodRecord;
import io.groupmembership.sidecar.member.PromiseFile;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.Worker;
import io.groupmembership.sidecar.rules.Check;
import io.groupmembership.sidecar.rules.Errand;
import io.groupmembership.sidecar.rules.ExitCode;
import io.groupmembership.sidecar.rules.LateGoodbyes.Promised;
import io.groupmembership.sidecar.rules.Life;
import io.groupmembership.sidecar.rules.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the parts of a member's agent, according to its options. */
record AgentFactory(AgentOptions options, ErrorLines errors, NodeList nodes, StatusBoard board) {
    private static final Duration POLICY_LIMIT = Duration.ofSeconds(2);
    private static final Duration TRIAL_FILE_EVERY = Duration.ofMillis(500);

    int joinOnce(PrintStream out) throws InterruptedException {
        Errand.End end = live();
        Optional<Life.Admission> admission = board.apply(agent -> agent.life().admission());
        if (admission.isEmpty()) {
            errors.say(end.message());
            return end.exitCode();
        }
        JoinResponse membership = admission.get().membership();
        out.println("member " + options.memberName() + " incarnation " + membership.incarnation() + " view "
                + membership.view() + " monitor " + membership.monitor());
        out.flush();
        JoinResponse.Lease lease = membership.lease();
        errors.say("no agent keeps running: if " + admission.get().addresses().heartbeatAddress() + " misses "
                + lease.misses() + " heartbeats in a row (" + lease.misses() * lease.intervalMillis() / 1000.0 + " s), "
                + options.memberName()
                + (options.keep()
                        ? " is removed until it answers again"
                        : " is removed and must be joined again; with --keep, it joins again when it answers"));
        return ExitCode.LEFT;
    }

    /** Why the command must not run, if that is known before the join. */
    Optional<String> refusal() {
        boolean startsProcesses = options.hasCommand()
                || options.check()
                        .filter(check -> check.target() instanceof CheckOptions.Target.Command)
                        .isPresent();
        Optional<String> unable = startsProcesses ? Child.prepare() : Optional.empty();
        if (unable.isPresent()) {
            return unable;
        }
        if (options.hasCommand() && options.hasDeadlines() && !Child.isAlwaysFound()) {
            return Optional.of((options.perShard().isPresent() ? "--per-shard" : "--while-leader")
                    + ": requires Linux with /proc, to find all processes of the command");
        }
        if (board.apply(agent -> agent.application().dependsOnPolicy())) {
            policy().ifPresent(policy -> board.tell(agent -> agent.application().policy(policy)));
        }
        return board.apply(agent -> agent.application().refusal());
    }

    /** Empty if no node tells. The answer to the join has it too, but a join may replace a running member. */
    private Optional<JoinResponse.Lease> policy() {
        for (ServerUrl node : nodes.inTurn()) {
            try (HttpCall call = nodes.call(node)) {
                call.send(NodeRequest.get(path().policy()), POLICY_LIMIT, POLICY_LIMIT);
                return call.status() == 200 ? Optional.of(ClusterJson.policy(call.body())) : Optional.empty();
            } catch (IOException e) {
                nodes.failed(node);
            }
        }
        return Optional.empty();
    }

    /** Sets where the agent records its promises. Returns the supervisor, if it has one. */
    Optional<Supervisor> recordPromises(List<String> arguments) {
        if (options.isPod() && !options.hasCommand()) {
            PodRecord record = new PodRecord(options.metadata().get(PodRun.POD_UID) + path().membership(0), errors);
            Optional<Promised> predecessor = record.ofPredecessor();
            board.tell(agent -> agent.goodbyes().begin(predecessor, record));
        }
        if (!options.hasSupervisor() || !Child.isAlwaysFound()) {
            return Optional.empty();
        }
        try {
            Supervisor supervisor = Supervisor.start(arguments, PromiseFile.BYTES);
            PromiseFile file = new PromiseFile(supervisor.record());
            board.tell(agent -> agent.goodbyes().begin(Optional.empty(), promised -> {
                try {
                    file.write(promised);
                } catch (IOException e) {
                    supervisor.dismiss();
                }
            }));
            return Optional.of(supervisor);
        } catch (IOException e) {
            errors.say("if the agent is killed, the next member waits for its lease: " + ErrorLines.describe(e));
            return Optional.empty();
        }
    }

    /** What the supervisor runs after the agent has been killed, or has exited without a goodbye. */
    int sayGoodbye(InputStream record, Worker.Step closeOutput) throws InterruptedException {
        Promised promised;
        try {
            promised = PromiseFile.read(record).orElseThrow(() -> new IOException("it is not for people"));
        } catch (IOException e) {
            errors.say(Supervisor.GOODBYE + ": " + ErrorLines.describe(e));
            return ExitCode.REFUSED;
        }
        LateGoodbyeCall call = new LateGoodbyeCall(nodes, path());
        Optional<String> failure = call.sendAfter(promised, BootClock.system());
        errors.say(failure.map(why -> why + ". Retrying in the background until the lease ends")
                .orElse("the agent of " + options.memberName()
                        + " was killed, or could not leave. Its commands have ended, so the member is removed"));
        // a program that reads the agent's output must not have to wait for the nodes
        closeOutput.run();
        return failure.isEmpty() || call.sendThroughOutage(promised, BootClock.system())
                ? ExitCode.LEFT
                : ExitCode.REFUSED;
    }

    Launch launch() {
        Launch launch = new Launch(options.command(), environment(), options.stop());
        if (options.hasDeadlines() && launch.leavesAContainer()) {
            errors.say("warning: a container runs on if its client is killed, so two copies can run. End it with"
                    + " --stop-command, such as 'docker rm -f NAME'");
        }
        return launch;
    }

    /** Starts the check, if there is one, on a thread of its own, so that heartbeats never wait for it. */
    Optional<Worker> checker() throws TlsException {
        if (options.check().isEmpty()) {
            return Optional.empty();
        }
        CheckOptions check = options.check().get();
        Probe probe = Probe.of(check.target(), environment(), errors);
        return Optional.of(new Worker("check", () -> {
            Check due = board.await(agent -> Optional.of(agent.check()).filter(Check::isDue));
            Optional<String> failure = probe.failure(check.timeout());
            board.tell(_ -> due.checked(failure));
        }));
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "GM_GROUP", options.group(), "GM_MEMBER_ID", options.memberId(), "GM_NAMESPACE", options.namespace()));
        options.listen()
                .ifPresentOrElse(
                        api -> environment.put("GM_AGENT", "http://" + api),
                        // otherwise a library would ask the default port, and take the lead of another member
                        () -> environment.put("GM_NO_LISTEN", "true"));
        return environment;
    }

    Optional<LocalApi> localApi() throws IOException {
        if (options.listen().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(serving(
                "--listen",
                options.listen().get(),
                at -> new LocalApi(at, board, path(), nodes, options.passesThrough())));
    }

    /** Empty if it is not requested, or if heartbeats use the same port, which then serves both. */
    Optional<ProbeApi> probeApi() throws IOException {
        if (options.probeListen().isEmpty() || probesComeWithHeartbeats()) {
            return Optional.empty();
        }
        return Optional.of(serving("--probe-listen", options.probeListen().get(), at -> new ProbeApi(at, board)));
    }

    Optional<ForwardedProbes> forwardedProbes() throws IOException {
        Optional<HostPort> place = options.pod().forwardAt();
        return place.isEmpty()
                ? Optional.empty()
                : Optional.of(serving("GM_FORWARD_PORT", place.get(), at -> new ForwardedProbes(at, board, errors)));
    }

    /** Follows the trial until it is passed. */
    Optional<Worker> trialWatcher() {
        return options.pod()
                .trial()
                .map(trial -> new Worker("trial", () -> {
                    if (trial.isPassedElsewhere()) {
                        board.tell(agent -> agent.trial().passedElsewhere());
                    }
                    if (board.await(agent -> Optional.of(agent.trial()).filter(Trial::isPassed), TRIAL_FILE_EVERY)
                            .isPresent()) {
                        errors.say("this release has passed its trial");
                        Thread.currentThread().interrupt();
                    }
                }));
    }

    private boolean probesComeWithHeartbeats() {
        return options.heartbeat() == HeartbeatMode.UDP
                && options.probeListen().isPresent()
                && options.heartbeatListen()
                        .or(() -> options.heartbeatAddress().map(HostPort::parse))
                        .equals(options.probeListen());
    }

    private interface Opening<T> {
        T at(InetSocketAddress address) throws IOException;
    }

    /** If this fails, the message names the option. */
    private static <T> T serving(String option, HostPort place, Opening<T> opening) throws IOException {
        try {
            return opening.at(new InetSocketAddress(InetAddress.getByName(place.host()), place.port()));
        } catch (IOException e) {
            throw new IOException(option + ": " + place + ": " + ErrorLines.describe(e), e);
        }
    }

    Errand.End live() throws InterruptedException {
        OwnAddresses addresses = new OwnAddresses(options, nodes);
        if (!options.isLeased()) {
            return live(
                    addresses.ofApplication(),
                    new ApplicationHeartbeats(options.heartbeat(), addresses.ofApplicationHeartbeats()));
        }
        MemberAnswers answers = new MemberAnswers(
                MemberHash.of(options.namespace(), options.group(), options.memberId()), BootClock.system(), board);
        HttpProbes probes = probesComeWithHeartbeats() ? head -> ProbeApi.answer(head, board) : HttpProbes.ELSEWHERE;
        try (OwnAddresses.OfAgent place = addresses.new OfAgent(answers, probes, errors);
                Worker _ = board.leaseTimer()) {
            return live(place, answers);
        }
    }

    private Errand.End live(AddressChoice place, Heartbeats heartbeats) throws InterruptedException {
        return new Membership(nodes, path(), board, options.metadata(), place, heartbeats).live();
    }

    private GroupPath path() {
        return new GroupPath(options.namespace(), options.group(), options.memberId());
    }
}
