package io.groupmembership.sidecar;

import io.groupmembership.protocol.Variables;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.ThisMachine;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.command.Signals;
import io.groupmembership.sidecar.command.Supervisor;
import io.groupmembership.sidecar.localapi.ForwardedProbes;
import io.groupmembership.sidecar.localapi.LocalApi;
import io.groupmembership.sidecar.localapi.ProbeApi;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.OutputLines;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.Worker;
import io.groupmembership.sidecar.rules.AgentParts;
import io.groupmembership.sidecar.rules.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** {@code gm join}: reads the arguments, runs the agent, and returns its exit code. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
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
        OutputLines lines = new OutputLines(err);
        try {
            return run(arguments, environment, out, lines);
        } finally {
            lines.awaitWritten(OutputLines.LIMIT);
        }
    }

    private static int run(List<String> arguments, Map<String, String> environment, PrintStream out, OutputLines lines)
            throws InterruptedException {
        ErrorLines errors = new ErrorLines(lines::say);
        int end = arguments.indexOf("--");
        List<String> own = arguments.subList(0, end < 0 ? arguments.size() : end);
        if (own.contains("--help") || own.contains("-h")) {
            out.print(Flags.HELP);
            out.flush();
            return ExitCode.LEFT;
        }
        for (String warning : Variables.unknown(environment.keySet(), Variables.OF_AGENTS)) {
            errors.say(warning);
        }
        boolean saysGoodbye = arguments.indexOf(Supervisor.GOODBYE) == 0;
        AgentOptions options;
        try {
            options = OptionsReader.read(
                    arguments.subList(saysGoodbye ? 1 : 0, arguments.size()), environment, hostName(environment));
        } catch (UsageException e) {
            errors.say(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
        NodeTransport transport;
        try {
            transport = NodeTransport.of(
                            options.tls(), options.tokenFile(), e -> errors.sayAtTimes(ErrorLines.describe(e)))
                    .withServerName(options.serverName());
        } catch (TlsException e) {
            errors.say(ErrorLines.describe(e));
            return ExitCode.USAGE;
        }
        NodeList nodes = new NodeList(options.servers(), transport, new Random());
        AgentParts parts = new AgentParts(ThisMachine.named(environment.get("GM_MACHINE")), new SecureRandom());
        StatusBoard board = new StatusBoard(options, parts, lines::say, errors, BootClock.system());
        AgentFactory member = new AgentFactory(options, errors, nodes, board);
        if (saysGoodbye) {
            return member.sayGoodbye(System.in, () -> {
                lines.awaitWritten(OutputLines.LIMIT);
                System.err.close();
            });
        }
        if (options.joinsOnceOnly()) {
            return member.joinOnce(out);
        }
        Optional<String> refusal = member.refusal();
        if (refusal.isPresent()) {
            errors.say(refusal.get());
            return ExitCode.USAGE;
        }
        Signals.listen(signal -> board.tell(agent -> agent.commands().signalled(signal)));
        Optional<LocalApi> localApi = Optional.empty();
        Optional<ProbeApi> probeApi = Optional.empty();
        Optional<Worker> checker = Optional.empty();
        Optional<ForwardedProbes> forwarded = Optional.empty();
        Optional<Worker> trial = member.trialWatcher();
        try {
            checker = member.checker();
            localApi = member.localApi();
            probeApi = member.probeApi();
            forwarded = member.forwardedProbes();
            return new Agent(board, member.launch(), member.recordPromises(arguments), lines, errors).run(member::live);
        } catch (TlsException e) {
            errors.say("--check-ca: " + ErrorLines.describe(e));
            return ExitCode.USAGE;
        } catch (IOException e) {
            errors.say(ErrorLines.describe(e));
            return ExitCode.REFUSED;
        } finally {
            checker.ifPresent(Worker::closeAndWait);
            localApi.ifPresent(LocalApi::close);
            probeApi.ifPresent(ProbeApi::close);
            forwarded.ifPresent(ForwardedProbes::close);
            trial.ifPresent(Worker::close);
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
