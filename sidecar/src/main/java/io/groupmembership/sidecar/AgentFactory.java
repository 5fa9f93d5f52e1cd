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
import io.groupmembership.sidecar.check.Checker;
import io.groupmembership.sidecar.check.Probe;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.command.Child;
import io.groupmembership.sidecar.command.Launch;
import io.groupmembership.sidecar.command.PerShard;
import io.groupmembership.sidecar.command.Supervision;
import io.groupmembership.sidecar.command.WhileLeader;
import io.groupmembership.sidecar.command.WhileMember;
import io.groupmembership.sidecar.heartbeat.HttpProbes;
import io.groupmembership.sidecar.heartbeat.LeaseTimer;
import io.groupmembership.sidecar.heartbeat.MemberAnswers;
import io.groupmembership.sidecar.localapi.LocalApi;
import io.groupmembership.sidecar.localapi.ProbeApi;
import io.groupmembership.sidecar.member.AddressChoice;
import io.groupmembership.sidecar.member.ApplicationState;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.ExitCode;
import io.groupmembership.sidecar.member.GroupPath;
import io.groupmembership.sidecar.member.Heartbeats;
import io.groupmembership.sidecar.member.JoinLoop;
import io.groupmembership.sidecar.member.Membership;
import io.groupmembership.sidecar.member.OutputLines;
import io.groupmembership.sidecar.member.Readers;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StopRequest;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Creates the parts of a member's agent, according to its options. */
record AgentFactory(AgentOptions options, StopRequest stop, ErrorLines errors, NodeList nodes, StatusBoard board) {
    private static final Duration PATIENCE_OF_ONE_JOIN = Duration.ofSeconds(30);
    private static final Duration POLICY_LIMIT = Duration.ofSeconds(2);

    /** Shorter than most leases: a predecessor that has crashed is replaced when its lease has expired. */
    private static final Duration NOTICE = Duration.ofSeconds(10);

    int joinOnce(PrintStream out) {
        JoinLoop joinLoop = joinLoop(new OwnAddresses(options, nodes).ofApplication());
        return switch (joinLoop.joinWithoutAgent(PATIENCE_OF_ONE_JOIN)) {
            case JoinLoop.Outcome.Joined in -> {
                out.println("member " + options.memberName() + " incarnation "
                        + in.membership().incarnation() + " view "
                        + in.membership().view() + " monitor "
                        + in.membership().monitor());
                out.flush();
                JoinResponse.Lease lease = in.membership().lease();
                errors.say(
                        "no agent keeps running: if " + in.addresses().heartbeatAddress() + " misses " + lease.misses()
                                + " heartbeats in a row (" + lease.misses() * lease.intervalMillis() / 1000.0 + " s), "
                                + options.memberName()
                                + (options.keep()
                                        ? " is removed until it answers again"
                                        : " is removed and must be joined again; with --keep, it joins again when it answers"));
                yield ExitCode.LEFT;
            }
            case JoinLoop.Outcome.Refused refused -> refused(refused.message());
            case JoinLoop.Outcome.InstanceEnded _,
                    JoinLoop.Outcome.Postponed _,
                    JoinLoop.Outcome.Succeeded _,
                    JoinLoop.Outcome.Taken _,
                    JoinLoop.Outcome.Stopped _ -> refused("another instance is the member " + options.memberName());
        };
    }

    private int refused(String message) {
        errors.say(message);
        return ExitCode.REFUSED;
    }

    /** Tells the board about the application. Returns why its command must not run, if that is known before the join. */
    Optional<String> describeApplication() {
        ApplicationState application = board.application();
        application.hasRole(options.role());
        application.stopsWith(options.stop());
        options.perShard().ifPresent(application::runsPerShard);
        boolean startsProcesses = !options.command().isEmpty()
                || options.check()
                        .filter(check -> check.target() instanceof CheckOptions.Target.Command)
                        .isPresent();
        Optional<String> unable = startsProcesses ? Child.prepare() : Optional.empty();
        if (unable.isPresent()) {
            return unable;
        }
        if (options.perShard().isPresent() && !Child.isAlwaysFound()) {
            return Optional.of("--per-shard: requires Linux with /proc, to find all processes of the command");
        }
        if (options.whileLeader().isEmpty()) {
            return Optional.empty();
        }
        WhileLeader.Options whileLeader = options.whileLeader().get();
        boolean hasCommand = !options.command().isEmpty();
        if (hasCommand && !Child.isAlwaysFound()) {
            return Optional.of("--while-leader: requires Linux with /proc, to find all processes of the command");
        }
        // a sidecar that exits would only be started again
        boolean isBinding = hasCommand && whileLeader.isStopTimeGiven();
        application.runsWhileLeader(whileLeader.stopTime(), isBinding);
        if (isBinding) {
            policy().ifPresent(policy -> application.policy(policy.intervalMillis(), policy.misses()));
        }
        return application.refusal();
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

    /** @param ended gets the exit code of the command */
    Supervision supervision(OutputLines lines, IntConsumer ended) {
        if (options.command().isEmpty()) {
            return Supervision.WITHOUT_COMMAND;
        }
        Launch launch =
                new Launch(options.memberName(), options.command(), environment(), options.stop(), lines, errors);
        if ((options.perShard().isPresent() || options.whileLeader().isPresent()) && launch.leavesAContainer()) {
            errors.say("warning: a container runs on if its client is killed, so two copies can run. End it with"
                    + " --stop-command, such as 'docker rm -f NAME'");
        }
        if (options.perShard().isPresent()) {
            return new PerShard(launch, options.perShard().get(), board, stop, ended);
        }
        return options.whileLeader().isPresent()
                ? new WhileLeader(launch, options.whileLeader().get(), board, stop, ended)
                : new WhileMember(launch, options.onFence(), stop, ended);
    }

    /** Starts the check, if there is one. */
    Optional<Checker> checker() throws TlsException {
        if (options.check().isEmpty()) {
            return Optional.empty();
        }
        CheckOptions check = options.check().get();
        return Optional.of(new Checker(check, Probe.of(check.target(), environment(), errors), board, errors));
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "GM_GROUP", options.group(), "GM_MEMBER_ID", options.memberId(), "GM_NAMESPACE", options.namespace()));
        options.listen().ifPresent(api -> environment.put("GM_AGENT", "http://" + api));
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

    Membership.Ending live() {
        OwnAddresses addresses = new OwnAddresses(options, nodes);
        if (options.heartbeat() != HeartbeatMode.UDP) {
            return membership(
                            addresses.ofApplication(),
                            new ApplicationHeartbeats(options.heartbeat(), addresses.ofApplicationHeartbeats()))
                    .live();
        }
        AtomicReference<@Nullable Membership> membership = new AtomicReference<>();
        MemberAnswers answers = new MemberAnswers(
                MemberHash.of(options.namespace(), options.group(), options.memberId()),
                BootClock.system(),
                board,
                () -> askForKey(membership.get()));
        HttpProbes probes = probesComeWithHeartbeats() ? head -> ProbeApi.answer(head, board) : HttpProbes.ELSEWHERE;
        try (OwnAddresses.OfAgent place = addresses.new OfAgent(answers, probes, errors);
                LeaseTimer _ = new LeaseTimer(board, BootClock.system())) {
            Membership life = membership(place, answers);
            membership.set(life);
            if (options.command().isEmpty() && options.metadata().containsKey(PodRun.POD_UID)) {
                board.readers().whenLaterProcessAsks(new Readers.LaterProcess(life::joinAnew, life::askAboutRun));
            }
            return life.live();
        }
    }

    private static void askForKey(@Nullable Membership membership) {
        if (membership != null) {
            membership.askForKey();
        }
    }

    private Membership membership(AddressChoice place, Heartbeats heartbeats) {
        return new Membership(
                nodes,
                path(),
                joinLoop(place),
                board,
                stop,
                errors,
                new Random(),
                heartbeats,
                options.waitsWhenReplaced());
    }

    private JoinLoop joinLoop(AddressChoice place) {
        boolean skips =
                options.whileLeader().filter(WhileLeader.Options::orSkip).isPresent();
        JoinLoop.Manner manner =
                new JoinLoop.Manner(options.role(), options.whileLeader().isPresent(), !skips, replacesAfter());
        return new JoinLoop(nodes, path(), place, manner, options.metadata(), stop, errors, new Random());
    }

    /**
     * A member with the name that the user has set is this process's predecessor, which usually ends soon. If it does
     * not, it may be another process by mistake, so there is time to notice that. Two processes that are both named
     * after their host are more likely different members. The nodes themselves know which pod replaces another.
     */
    private Optional<Duration> replacesAfter() {
        if (!options.isNamed()) {
            return Optional.empty();
        }
        return Optional.of(options.metadata().containsKey(PodRun.POD_UID) ? Duration.ZERO : NOTICE);
    }

    private GroupPath path() {
        return new GroupPath(options.namespace(), options.group(), options.memberId());
    }
}
