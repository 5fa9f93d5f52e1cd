package io.groupmembership.cli;

import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.cli.server.ServerOptions;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lays out the help. {@code gm --help} lists the commands by task. A command's help has an example first, then its own
 * options and notes, and last the options that many commands share.
 */
final class CommandHelp {
    /** Each line has a heading, and the commands that are listed below it. */
    private static final String TASKS = """
        Run a cluster on this machine: up down status
        Join and inspect groups: join groups members watch dns ui
        Manage groups and members: policy shards lead drain leave declare-dead
        Store keys and values: kv
        Troubleshoot: check explain history
        Administer a cluster: nodes certs namespaces limits team-role bench
        Back up and recover: backup restore recover
        Build and test from source: build test simulate soak kube docs package push
        About gm: help version completion
        """;

    /** Each line has a command, and the arguments of an example. Tests check that all of them parse. */
    private static final String EXAMPLES = """
        up: --detach
        down:
        status:
        check: --server 10.0.0.1:7700
        check kubernetes:
        drain: payments worker-1
        drain: payments worker-1 --undo
        lead: payments worker-2
        leave: payments worker-1
        declare-dead: payments worker-1
        groups: -n shop
        groups delete: payments
        members: payments -o wide
        watch: payments
        dns: --listen 127.0.0.1:8053
        ui: --kubernetes demo --service-account gm
        nodes: --server 10.0.0.1:7700
        nodes form: node-1 --at 10.0.0.1:7740
        nodes add: node-2 --at 10.0.0.2:7740 --admin 10.0.0.1:7740
        nodes remove: node-2 --admin 10.0.0.1:7740
        nodes transfer: node-2 --admin 10.0.0.1:7740
        nodes replace: node-2 --at 10.0.0.2:7740 --admin 10.0.0.1:7740
        nodes complete-upgrade: --kubernetes demo
        explain: payments worker-1
        shards: crawlers --count 256
        policy: payments --interval 2s --misses 4
        namespaces:
        namespaces delete: preview-17
        limits: shop --key-bytes 8Mi --members 500
        kv put: greeting hello
        kv get: greeting
        kv list: config/
        kv watch: --prefix config/
        kv delete: greeting
        kv cas: greeting --version 17 goodbye
        certs init: --nodes 3 --host 10.0.0.1
        certs issue: worker --group readers
        certs renew: --life 90d
        backup: monday.gmb
        restore: monday.gmb --data ./restored
        history: payments --at 03:00
        team-role: platform/main
        recover: demo-0 --kubernetes demo
        completion: bash
        version:
        bench joins: --clients 16 --seconds 10
        bench reads: --clients 1,16
        bench watch: --watchers 1000
        bench agents: --members 1000 --hold 60
        bench fill: --members 10000
        bench churn: --changes 100000
        """;

    private CommandHelp() {}

    /**
     * Adds --help to a command and its subcommands. There is no standard --version: gm's version has its own command,
     * and the option means the version of a key.
     *
     * @param program what the user types to run gm
     */
    static void addTo(CommandLine command, String program) {
        OptionSpec.Builder option = OptionSpec.builder("-h", "--help").description("Show this help.");
        command.getCommandSpec().addOption(option.usageHelp(true).build());
        command.getCommandSpec().usageMessage().abbreviateSynopsis(true).sortOptions(false);
        command.setHelpSectionKeys(List.of("all"));
        command.setHelpSectionMap(Map.of("all", help -> render(help, program)));
        command.getSubcommands().values().forEach(child -> addTo(child, program));
    }

    private static String render(Help help, String program) {
        String head = help.synopsisHeading() + synopsis(help) + help.description();
        if (help.commandSpec().parent() == null) {
            return head + commandsByTask(help) + help.footerHeading() + help.footer();
        }
        Map<Boolean, List<OptionSpec>> byShared = help.commandSpec().options().stream()
                .filter(option -> option.group() == null || option.group().heading() == null)
                .filter(option -> !option.hidden())
                .collect(Collectors.partitioningBy(CommandHelp::isShared));
        return head
                + section("Examples", examples(help, program))
                + section("Commands", help.commandList())
                + section("Arguments", help.parameterList())
                + section("Options", help.optionListExcludingGroups(byShared.get(false)))
                + help.footer()
                + section("Common options", help.optionListExcludingGroups(byShared.get(true)))
                + help.optionListGroupSections();
    }

    /** Spells out the required options, which picocli's short synopsis would hide among the others. */
    private static String synopsis(Help help) {
        String required = help.commandSpec().options().stream()
                .filter(option -> option.required() && option.group() == null)
                .map(option -> option.longestName() + "=" + option.paramLabel() + " ")
                .collect(Collectors.joining());
        return help.synopsis(help.synopsisHeadingLength()).replace("[OPTIONS]", required + "[OPTIONS]");
    }

    private static String commandsByTask(Help help) {
        StringBuilder text = new StringBuilder();
        for (String[] task : TASKS.lines().map(line -> line.split(": ", 2)).toList()) {
            TextTable table = TextTable.forColumnWidths(help.colorScheme(), 16, 64);
            // an installed gm lacks the commands that need the sources
            Stream.of(task[1].split(" ", -1))
                    .flatMap(name -> Stream.ofNullable(help.subcommands().get(name)))
                    .map(Help::commandSpec)
                    .forEach(spec -> table.addRowValues(
                            "  " + spec.name(), spec.usageMessage().description()[0]));
            text.append(section(task[0], table.toString()));
        }
        return text.toString();
    }

    /** Returns the examples of a command and of its subcommands. */
    private static String examples(Help help, String program) {
        String name = help.commandSpec().qualifiedName().substring("gm ".length());
        return EXAMPLES.lines()
                .filter(line -> line.matches(name + "[: ].*"))
                .map(line -> "  " + program + " " + line.replaceFirst(":", "") + "\n")
                .collect(Collectors.joining());
    }

    /** The name alone does not decide: some commands have a --timeout, --server or --namespace of their own. */
    private static boolean isShared(OptionSpec option) {
        return Set.of("--help", "--output", "--idempotency-key").contains(option.longestName())
                || (option.userObject() instanceof Field field
                        && Set.of(ServerOptions.class, NamespaceOption.class).contains(field.getDeclaringClass()));
    }

    private static String section(String heading, String body) {
        return body.isEmpty() ? "" : "\n" + heading + ":\n" + body;
    }
}
