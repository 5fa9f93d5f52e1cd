package io.groupmembership.cli;

import io.groupmembership.cli.backup.BackupCommand;
import io.groupmembership.cli.backup.RestoreCommand;
import io.groupmembership.cli.certs.CertsCommand;
import io.groupmembership.cli.check.CheckCommand;
import io.groupmembership.cli.dns.DnsCommand;
import io.groupmembership.cli.groups.DeclareDeadCommand;
import io.groupmembership.cli.groups.DrainCommand;
import io.groupmembership.cli.groups.ExplainCommand;
import io.groupmembership.cli.groups.GroupsCommand;
import io.groupmembership.cli.groups.HistoryCommand;
import io.groupmembership.cli.groups.LeadCommand;
import io.groupmembership.cli.groups.LeaveCommand;
import io.groupmembership.cli.groups.MembersCommand;
import io.groupmembership.cli.groups.NodesCommand;
import io.groupmembership.cli.groups.PolicyCommand;
import io.groupmembership.cli.groups.ShardsCommand;
import io.groupmembership.cli.groups.WatchCommand;
import io.groupmembership.cli.kubernetes.RecoverCommand;
import io.groupmembership.cli.kubernetes.TeamRoleCommand;
import io.groupmembership.cli.kv.KvCommand;
import io.groupmembership.cli.namespaces.LimitsCommand;
import io.groupmembership.cli.namespaces.NamespacesCommand;
import io.groupmembership.cli.nodes.NodesSubcommands;
import io.groupmembership.cli.ui.UiCommand;
import io.groupmembership.cli.up.DownCommand;
import io.groupmembership.cli.up.StatusCommand;
import io.groupmembership.cli.up.UpCommand;
import io.groupmembership.cli.upgrade.CompleteUpgradeCommand;
import io.groupmembership.protocol.ControlCharacters;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command with all its subcommands. Turns their failures into one line and an exit status. */
@Command(
        name = "gm",
        description = "Group membership: live groups, the same view from every node.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExit status:%n",
        footer = {
            "  0 done   1 refused or failed   2 wrong usage   3 not found   4 conflict",
            "  5 no node reachable, no majority, or overloaded",
            "  6 the token of --if-leader or --if-owner is not valid"
        })
public final class GmCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    private GmCommand() {}

    /** Without a subcommand, prints the help. */
    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getOut());
        return ExitCode.USAGE;
    }

    /** Runs one command line; returns its {@link ExitCode}. */
    public static int run(Invocation invocation, String... arguments) {
        return run(invocation, commands(invocation), arguments);
    }

    /** Runs one command line of a program that has its own set of commands, keyed by name. */
    public static int run(Invocation invocation, Map<String, Supplier<Object>> commands, String... arguments) {
        Map<String, Supplier<Object>> needed = new LinkedHashMap<>(commands);
        // creating all commands takes longer than running one: if one is named, create only that
        String named = arguments.length == 0 ? "" : arguments[0];
        if (needed.containsKey(named)) {
            needed.keySet().retainAll(Set.of(named));
        }
        CommandLine gm = commandLine(invocation, needed);
        int exitCode = gm.execute(arguments);
        gm.getOut().flush();
        gm.getErr().flush();
        return exitCode == ExitCode.OK && invocation.out() instanceof StandardOutput output
                ? checkOutput(invocation, output)
                : exitCode;
    }

    /** Fails if output could not be written, for example because the disk is full. */
    private static int checkOutput(Invocation invocation, StandardOutput output) {
        Optional<String> failure = output.errorUnlessPipeClosed();
        failure.ifPresent(reason -> invocation.printErr("error: can't write to standard output: " + reason));
        return failure.isPresent() ? ExitCode.ERROR : ExitCode.OK;
    }

    /** The command with all its subcommands. */
    static CommandLine commandLine(Invocation invocation) {
        return commandLine(invocation, commands(invocation));
    }

    private static Map<String, Supplier<Object>> commands(Invocation invocation) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        BiConsumer<String, String> delegate =
                (name, description) -> commands.put(name, () -> delegated(invocation, name, description));
        commands.put("up", () -> new UpCommand(invocation));
        commands.put("down", () -> new DownCommand(invocation));
        commands.put("status", () -> new StatusCommand(invocation));
        commands.put("check", () -> CheckCommand.commandLine(invocation));
        delegate.accept("join", "Join a group for as long as this command runs.");
        commands.put("drain", () -> new DrainCommand(invocation));
        commands.put("lead", () -> new LeadCommand(invocation));
        commands.put("leave", () -> new LeaveCommand(invocation));
        commands.put("declare-dead", () -> new DeclareDeadCommand(invocation));
        commands.put("groups", () -> GroupsCommand.commandLine(invocation));
        commands.put("members", () -> new MembersCommand(invocation));
        commands.put("watch", () -> new WatchCommand(invocation));
        commands.put("dns", () -> new DnsCommand(invocation));
        commands.put("ui", () -> new UiCommand(invocation));
        commands.put(
                "nodes",
                () -> NodesSubcommands.addTo(new NodesCommand(invocation), invocation)
                        .addSubcommand(new CompleteUpgradeCommand(invocation)));
        commands.put("explain", () -> new ExplainCommand(invocation));
        commands.put("history", () -> new HistoryCommand(invocation));
        commands.put("policy", () -> new PolicyCommand(invocation));
        commands.put("shards", () -> new ShardsCommand(invocation));
        commands.put("kv", () -> KvCommand.commandLine(invocation));
        commands.put("namespaces", () -> NamespacesCommand.commandLine(invocation));
        commands.put("limits", () -> new LimitsCommand(invocation));
        commands.put("certs", () -> CertsCommand.commandLine(invocation));
        commands.put("backup", () -> new BackupCommand(invocation));
        commands.put("restore", () -> new RestoreCommand(invocation));
        commands.put("recover", () -> new RecoverCommand(invocation));
        commands.put("team-role", () -> new TeamRoleCommand(invocation));
        delegate.accept("bench", "Measure a cluster: joins, reads, fan-out, agents, many members, disk use.");
        commands.put("completion", () -> new CompletionCommand(invocation));
        delegate.accept("help", "Show the help of a command: gm help kv put.");
        commands.put("version", () -> new VersionCommand(invocation));
        if (!invocation.isInstalled()) {
            addCheckoutCommands(delegate);
        }
        commands.put("rehearse", () -> new RehearseCommand(invocation));
        return commands;
    }

    /** Adds the commands that need the sources, each by its name and description. */
    private static void addCheckoutCommands(BiConsumer<String, String> delegate) {
        delegate.accept("build", "Build now, even if nothing has changed.");
        delegate.accept("docs", "Build the manual as a site with search.");
        delegate.accept("test", "Run the tests: gm test [--fast | --rest | --all] [suite].");
        delegate.accept(
                "simulate",
                "Test the protocol in a simulator with faults: gm simulate [--seeds N] [--from S]"
                        + " [--minutes M] [--only KIND] [--seed S].");
        delegate.accept("soak", "Run long tests with faults: gm soak [--minutes M] [fleet] [chaos] [simulator].");
        delegate.accept(
                "kube",
                "Install into a local Kubernetes cluster, or start or stop one in a container: gm kube install|up|down.");
        delegate.accept("push", "Build the images and charts, and push them to your registry: gm push REGISTRY.");
        delegate.accept("package", "Build the release files: archives, images and charts.");
    }

    private static CommandLine commandLine(Invocation invocation, Map<String, Supplier<Object>> commands) {
        CommandLine gm = new CommandLine(new GmCommand());
        commands.forEach((name, command) -> gm.addSubcommand(name, command.get()));
        gm.setOut(new PrintWriter(invocation.out(), false, StandardCharsets.UTF_8));
        gm.setErr(new PrintWriter(invocation.err(), false, StandardCharsets.UTF_8));
        CommandHelp.addTo(gm, invocation.command());
        CommandLineRules.apply(gm, invocation);
        gm.setExecutionExceptionHandler((e, command, _) -> reportFailure(invocation, command, e));
        gm.setParameterExceptionHandler((e, arguments) -> reportUsageError(invocation, e, List.of(arguments)));
        return gm;
    }

    private static CommandLine delegated(Invocation invocation, String name, String description) {
        CommandLine command = new CommandLine(new DelegatedCommand(invocation, name));
        command.getCommandSpec().name(name);
        command.getCommandSpec().usageMessage().description(description);
        return command;
    }

    private static int reportFailure(Invocation invocation, CommandLine command, Exception e) {
        if (e instanceof CliFailure failure) {
            String advice = failure.idempotencyKey()
                    .filter(_ -> command.getCommandSpec().findOption("--idempotency-key") != null)
                    .map(key -> ": to repeat it safely, add --idempotency-key " + key)
                    .orElse("");
            invocation.printErr("error: " + ControlCharacters.escapeAll(failure.line()) + advice);
            return failure.exitCode();
        }
        invocation.printErr("error: " + CliFailure.describe(e));
        if (invocation.environment().containsKey("GM_DEBUG")) {
            e.printStackTrace(invocation.err());
        }
        return ExitCode.ERROR;
    }

    private static int reportUsageError(Invocation invocation, ParameterException e, List<String> arguments) {
        invocation.printErr("error: " + CommandLineRules.problem(e, arguments) + ": see "
                + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }
}
