package io.groupmembership.cli.dns;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.Names;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.xbill.DNS.Address;
import org.xbill.DNS.Name;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Answers DNS queries for the members of groups, with the rights of its caller. */
@Command(
        name = "dns",
        description = "Answer DNS queries for the members of groups, until Ctrl-C.",
        footer = {
            "",
            "It answers A, AAAA and SRV for these names, and never recurses:",
            "  GROUP.NAMESPACE.members.DOMAIN   the members that are leading or serving",
            "  GROUP.NAMESPACE.leader.DOMAIN    the leader: a hint, which fences nothing"
        })
public final class DnsCommand implements Callable<Integer> {
    private static final Pattern HOST_PORT = Pattern.compile("(?:\\[(.+)]|([^:]+)):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;
    private static final long MAX_TTL_SECONDS = 86_400;

    /** How long a query waits for the nodes. It is under a second, after which common clients retry. */
    private static final Duration READ_TIMEOUT = Duration.ofMillis(800);

    private final Invocation invocation;

    @Mixin
    private final ServerOptions servers = new ServerOptions();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Where to listen, by UDP and TCP (default: 127.0.0.1:8053).")
    private String listen = "127.0.0.1:8053";

    @Option(
            names = "--allow",
            paramLabel = "NETWORK",
            split = ",",
            description = "Clients that get answers, such as 10.0.0.0/8. Required unless HOST is loopback.")
    private List<String> networks = List.of();

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            split = ",",
            description = "The namespaces to serve. Default: $GM_NAMESPACE, else default.")
    private List<String> namespaces = List.of("default");

    @Option(names = "--domain", paramLabel = "DOMAIN", description = "The end of all names (default: gm.internal).")
    private String domain = "gm.internal";

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "How long clients may keep an answer (default: 1).")
    private long ttlSeconds = 1;

    @Option(
            names = "--stale",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "If no node answers, serve the last members for this long, but no leader (default: 5m).")
    private Duration maxStaleness = Duration.ofMinutes(5);

    public DnsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        // the library logs through SLF4J, which would warn that there is no logger
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        InetSocketAddress address = address();
        Predicate<InetAddress> allowed = allowed(address.getAddress());
        Name origin = origin();
        for (String namespace : namespaces) {
            Names.namespaceProblem(namespace).ifPresent(phrase -> {
                throw usage("--namespace", phrase);
            });
        }
        if (ttlSeconds < 0 || ttlSeconds > MAX_TTL_SECONDS) {
            throw usage("--ttl", "must be 0 to " + MAX_TTL_SECONDS + " seconds");
        }
        ViewFetcher nodes = new ViewFetcher(servers.target(invocation), invocation.err()::println);
        GroupCache groups =
                new GroupCache(nodes, READ_TIMEOUT, maxStaleness, System::nanoTime, Thread.ofVirtual()::start);
        DnsResponder responder = new DnsResponder(new Zone(origin, Set.copyOf(namespaces), ttlSeconds, groups));
        try (DnsServer server = new DnsServer(address, responder, allowed)) {
            invocation.printErr("answering at " + listen + " for GROUP."
                    + (namespaces.size() == 1 ? namespaces.getFirst() : "NAMESPACE") + ".members."
                    + origin.toString(true));
            server.serve();
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, "--listen: can't listen at " + listen + ": " + e.getMessage());
        }
        return ExitCode.OK;
    }

    private InetSocketAddress address() {
        Matcher hostPort = HOST_PORT.matcher(listen);
        int port = hostPort.matches() ? Integer.parseInt(hostPort.group(3)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw usage("--listen", "must be HOST:PORT, with a port from 1 to " + MAX_PORT);
        }
        InetSocketAddress address =
                new InetSocketAddress(hostPort.group(1) == null ? hostPort.group(2) : hostPort.group(1), port);
        if (address.isUnresolved()) {
            throw usage("--listen", "has an unknown host");
        }
        return address;
    }

    /** Returns the test for clients that get answers. Loopback clients always do. */
    private Predicate<InetAddress> allowed(InetAddress listening) {
        if (networks.isEmpty() && !listening.isLoopbackAddress()) {
            throw usage(
                    "--allow",
                    "is required unless --listen is loopback, because DNS has no authentication."
                            + " List the networks of the clients, as in --allow 10.0.0.0/8");
        }
        return networks.stream().map(DnsCommand::network).reduce(InetAddress::isLoopbackAddress, Predicate::or);
    }

    static Predicate<InetAddress> network(String text) {
        String[] parts = text.strip().split("/", 2);
        try {
            InetAddress address = Address.getByAddress(parts[0]);
            int bits = parts.length == 1 ? 8 * address.getAddress().length : Integer.parseInt(parts[1]);
            InetAddress first = Address.truncate(address, bits);
            return client -> Address.familyOf(client) == Address.familyOf(first)
                    && Address.truncate(client, bits).equals(first);
        } catch (IOException | IllegalArgumentException e) {
            throw usage(
                    "--allow",
                    "must list networks such as 10.0.0.0/8 or fd00::/8, not '" + text.replaceAll("\\p{Cc}", "?") + "'");
        }
    }

    private Name origin() {
        String text = domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (text.length() > Zone.MAX_DOMAIN_LENGTH || Names.groupProblem(text).isPresent()) {
            throw usage("--domain", "must be a domain name of at most " + Zone.MAX_DOMAIN_LENGTH + " characters");
        }
        return Name.fromConstantString(text + ".");
    }

    private static CliFailure usage(String option, String phrase) {
        return new CliFailure(ExitCode.USAGE, option + ": " + phrase);
    }
}
