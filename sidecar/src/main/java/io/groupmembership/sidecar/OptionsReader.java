package io.groupmembership.sidecar;

import io.groupmembership.protocol.ControlCharacters;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.files.InheritedConnection;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.AgentOptions.Addresses;
import io.groupmembership.sidecar.AgentOptions.Api;
import io.groupmembership.sidecar.AgentOptions.Identity;
import io.groupmembership.sidecar.AgentOptions.Nodes;
import io.groupmembership.sidecar.AgentOptions.Shards;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.rules.settings.FenceAction;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads arguments and environment. Arguments override environment variables, which override defaults. Every value is
 * checked against the limits of the protocol, so that mistakes are reported before a node is called.
 */
final class OptionsReader {
    /** The webhook sets it. It lacks the prefix GM_, because older agents would warn about an unknown variable. */
    private static final String INJECTED_VARIABLE = "GROUPMEMBERSHIP_INJECTED";

    private static final String DEFAULT_SERVERS = "127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703";
    private static final int MAX_SERVERS = 32;

    /** Environment variables that Kubernetes sets for a sidecar, and the metadata keys for them. */
    private static final Map<String, String> POD_METADATA =
            Map.of("GM_POD_UID", "kubernetes.io/pod-uid", "GM_K8S_NODE", "kubernetes.io/node");

    private Map<String, String> environment;
    private final Map<String, String> given = new LinkedHashMap<>();
    private final Map<String, String> metadata = new LinkedHashMap<>();
    private List<String> command = List.of();

    private OptionsReader(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * @param arguments the arguments after {@code gm join}
     * @param hostName the default memberId of a member with a lease
     * @throws UsageException if an argument is unknown, incomplete or invalid
     */
    static AgentOptions read(List<String> arguments, Map<String, String> environment, String hostName)
            throws UsageException {
        OptionsReader reader = new OptionsReader(environment);
        try {
            reader.scan(arguments);
            reader.inheritConnection();
            reader.scanEnvironment();
            return reader.options(hostName);
        } catch (UsageException e) {
            throw reader.named(e);
        }
    }

    /** If the invalid value comes from the environment, names the variable instead of the option. */
    private UsageException named(UsageException e) {
        String message = String.valueOf(e.getMessage());
        String flag = message.substring(0, Math.max(0, message.indexOf(':')));
        String variable = Flags.variableOf(flag);
        return given.containsKey(flag) || environment.getOrDefault(variable, "").isEmpty()
                ? e
                : new UsageException(variable + message.substring(flag.length()));
    }

    private void scan(List<String> arguments) throws UsageException {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.equals("--")) {
                command = List.copyOf(arguments.subList(i + 1, arguments.size()));
                if (command.isEmpty()) {
                    throw new UsageException("--: must be followed by a command");
                }
                return;
            }
            if (!argument.startsWith("-")) {
                takeGroup(argument);
                continue;
            }
            int equals = argument.indexOf('=');
            boolean joined = argument.startsWith("--") && equals > 0;
            String flag = joined ? argument.substring(0, equals) : argument;
            Flags.Flag declared = Flags.named(flag)
                    .orElseThrow(
                            () -> new UsageException(printable(argument) + ": no such option, see gm join --help"));
            if (!joined && !declared.takesValue()) {
                given.put(flag, "true");
                continue;
            }
            if (!joined && (i + 1 == arguments.size() || arguments.get(i + 1).equals("--"))) {
                throw new UsageException(flag + ": requires a value");
            }
            String value = joined ? argument.substring(equals + 1) : arguments.get(++i);
            if (flag.equals("--metadata")) {
                given.put(flag, value);
                addMetadata(flag, value);
            } else if (given.put(flag, value) != null) {
                throw new UsageException(flag + ": is given twice");
            }
        }
    }

    private void takeGroup(String argument) throws UsageException {
        if (given.putIfAbsent("--group", argument) != null) {
            throw new UsageException(printable(argument) + ": the group is already " + given.get("--group")
                    + "; put a command after --");
        }
    }

    /** Inside the command of another agent, this one joins that agent's cluster, unless a server is given. */
    private void inheritConnection() {
        if (!given.containsKey("--server")) {
            environment = InheritedConnection.inherit(
                    environment,
                    given.containsKey("--certificate")
                            || given.containsKey("--key")
                            || given.containsKey("--token-file"));
        }
    }

    /** Reads the metadata: the user's, and that of the pod. */
    private void scanEnvironment() throws UsageException {
        String entries = environment.getOrDefault("GM_METADATA", "");
        for (String entry : entries.isEmpty() ? new String[0] : entries.split(",", -1)) {
            addMetadata("GM_METADATA", entry.strip());
        }
        String priority = value("--priority");
        if (priority != null) {
            check("--priority", LeadPriority.problem(priority));
            addMetadata("--priority", LeadPriority.KEY + "=" + priority);
        }
        for (Map.Entry<String, String> variable : POD_METADATA.entrySet()) {
            String value = environment.getOrDefault(variable.getKey(), "");
            if (!value.isEmpty()) {
                addMetadata(variable.getKey(), variable.getValue() + "=" + value);
            }
        }
    }

    private void addMetadata(String source, String entry) throws UsageException {
        int equals = entry.indexOf('=');
        if (equals <= 0) {
            throw new UsageException(source + ": must be key=value, not '" + printable(entry) + "'");
        }
        check(source, ControlCharacters.problem(entry.substring(0, equals)));
        if (metadata.put(entry.substring(0, equals), entry.substring(equals + 1)) != null) {
            throw new UsageException(source + ": has '" + printable(entry.substring(0, equals)) + "' twice");
        }
        if (metadata.size() > Limits.METADATA_ENTRIES) {
            throw new UsageException(source + ": must have at most " + Limits.METADATA_ENTRIES + " entries");
        }
        int bytes = 0;
        for (Map.Entry<String, String> one : metadata.entrySet()) {
            bytes += one.getKey().getBytes(StandardCharsets.UTF_8).length
                    + one.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > Limits.METADATA_BYTES) {
            throw new UsageException(source + ": must have at most " + Limits.METADATA_BYTES + " bytes in total");
        }
    }

    private AgentOptions options(String hostName) throws UsageException {
        String group = value("--group");
        if (group == null) {
            throw new UsageException("a group is required: gm join GROUP");
        }
        check("--group", Names.groupProblem(group));
        String namespace = valueOr("--namespace", "default");
        check("--namespace", Names.namespaceProblem(namespace));
        check("GM_MACHINE", ControlCharacters.problem(environment.getOrDefault("GM_MACHINE", "")));
        String word = valueOr("--heartbeat", "udp");
        Optional<HeartbeatMode> mode = HeartbeatMode.ofWord(word);
        if (mode.isEmpty()) {
            throw new UsageException("--heartbeat: must be udp, tcp or http, not '" + printable(word) + "'"
                    + (word.equals("https") ? ". For HTTPS, use --check https://HOST:PORT/PATH" : ""));
        }
        ServerUrls servers = servers();
        Optional<HostPort> address = hostPort("--address");
        Optional<String> heartbeatAddress = heartbeatAddress(mode.get());
        if (mode.get() != HeartbeatMode.UDP && address.isEmpty() && heartbeatAddress.isEmpty()) {
            throw new UsageException("--address: is required with --heartbeat " + word);
        }
        boolean isNamedAfterHost = mode.get() == HeartbeatMode.UDP || metadata.containsKey(PodRun.POD_UID);
        String memberId = valueOr("--id", isNamedAfterHost ? hostName : idOf(address, heartbeatAddress));
        check("--id", Names.memberIdProblem(memberId));
        return new AgentOptions(
                new Identity(namespace, group, memberId, value("--id") != null, Collections.unmodifiableMap(metadata)),
                new Nodes(servers.urls(), tls(servers.tls()), serverName(servers.tls()), file("--token-file")),
                new Addresses(address, mode.get(), heartbeatAddress, heartbeatListen(mode.get())),
                new Api(
                        isSet("--no-listen") ? Optional.empty() : localApi(),
                        passesThrough(),
                        listenAddress("--probe-listen")),
                onFence(mode.get()),
                command.isEmpty() && "true".equals(environment.get(INJECTED_VARIABLE)),
                waitsWhenReplaced(),
                keep(mode.get()),
                whileLeader(mode.get()),
                new Shards(perShard(mode.get()), isSet("--move-failing"), maxShards()),
                applicationCheck(mode.get()),
                new SupervisionOptionsReader(this).standbyCheck(),
                new SupervisionOptionsReader(this)
                        .stopMethod(command, "true".equals(environment.get("GM_CPU_LIMITED"))),
                command.isEmpty() && isSet("--while-leader") ? PodOptions.read(environment) : PodOptions.NONE,
                command);
    }

    /**
     * The default id of a member without a lease. One machine may register many of them, and each would replace the last
     * if they were named after that machine.
     */
    private static String idOf(Optional<HostPort> address, Optional<String> heartbeatAddress) {
        HostPort place = address.orElseGet(
                () -> HostPort.parse(heartbeatAddress.orElseThrow().split("/", 2)[0]));
        String id = place.host() + "-" + place.port();
        // an IPv6 address has colons, and a host name may be too long
        return Names.memberIdProblem(id).isEmpty()
                ? id
                : "address-" + UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
    }

    private Optional<WhileLeaderOptions> whileLeader(HeartbeatMode mode) throws UsageException {
        Optional<WhileLeaderOptions> options = new SupervisionOptionsReader(this).whileLeader();
        if (options.isEmpty()) {
            return options;
        }
        if (command.isEmpty()
                && (!metadata.containsKey(PodRun.POD_UID) || options.get().orSkip())) {
            throw new UsageException("--while-leader: requires a command after --");
        }
        requireLease("--while-leader", mode);
        return options;
    }

    private Optional<Duration> perShard(HeartbeatMode mode) throws UsageException {
        Optional<Duration> stopTime = new SupervisionOptionsReader(this).perShard();
        if (stopTime.isPresent()) {
            if (command.isEmpty()) {
                throw new UsageException("--per-shard: requires a command after --");
            }
            requireLease("--per-shard", mode);
        }
        return stopTime;
    }

    private int maxShards() throws UsageException {
        String text = valueOr("--max-shards", Integer.toString(Limits.SHARDS));
        int max = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (max < 1 || max > Limits.SHARDS) {
            throw new UsageException("--max-shards: must be a number from 1 to " + Limits.SHARDS);
        }
        return max;
    }

    private void requireLease(String flag, HeartbeatMode mode) throws UsageException {
        if (mode != HeartbeatMode.UDP) {
            throw new UsageException(flag + ": requires --heartbeat udp, because others have no lease");
        }
        if (onFence(mode) != FenceAction.NOTIFY) {
            throw new UsageException("--on-fence: has no effect with " + flag + ", which stops the command earlier");
        }
    }

    private Optional<CheckOptions> applicationCheck(HeartbeatMode mode) throws UsageException {
        Optional<CheckOptions> options = new SupervisionOptionsReader(this).check();
        if (options.isPresent() && mode != HeartbeatMode.UDP) {
            throw new UsageException(
                    "--check: requires --heartbeat udp, because otherwise the nodes check the application");
        }
        return options;
    }

    /** Whether an option without a value is given, or its variable is true. */
    boolean isSet(String flag) throws UsageException {
        String word = valueOr(flag, "false");
        if (!word.equalsIgnoreCase("true") && !word.equalsIgnoreCase("false")) {
            throw new UsageException(flag + ": must be true or false, not '" + printable(word) + "'");
        }
        return word.equalsIgnoreCase("true");
    }

    private boolean passesThrough() throws UsageException {
        boolean wanted = isSet("--pass-through") && !isSet("--no-listen");
        if (wanted && localApi().filter(HostPort::isLoopback).isEmpty()) {
            throw new UsageException(
                    "--pass-through: requires --listen with a loopback address, because callers get this agent's rights");
        }
        return wanted;
    }

    private boolean keep(HeartbeatMode mode) throws UsageException {
        boolean keep = isSet("--keep");
        if (keep && (mode == HeartbeatMode.UDP || !command.isEmpty())) {
            throw new UsageException(
                    "--keep: requires --heartbeat tcp or http, and no command, because an agent joins again by itself");
        }
        return keep;
    }

    private FenceAction onFence(HeartbeatMode mode) throws UsageException {
        String word = valueOr("--on-fence", "notify");
        Optional<FenceAction> chosen = FenceAction.ofWord(word);
        if (chosen.isEmpty()) {
            throw new UsageException("--on-fence: must be notify, signal or stop, not '" + printable(word) + "'");
        }
        if (chosen.get() != FenceAction.NOTIFY && command.isEmpty()) {
            throw new UsageException("--on-fence: " + word + " requires a command after --");
        }
        if (chosen.get() != FenceAction.NOTIFY && mode != HeartbeatMode.UDP) {
            throw new UsageException("--on-fence: " + word + " requires --heartbeat udp, because others have no lease");
        }
        return chosen.get();
    }

    private boolean waitsWhenReplaced() throws UsageException {
        String word = valueOr("--when-replaced", "exit");
        if (!word.equals("exit") && !word.equals("wait")) {
            throw new UsageException("--when-replaced: must be exit or wait, not '" + printable(word) + "'");
        }
        return word.equals("wait");
    }

    private ServerUrls servers() throws UsageException {
        try {
            String text = value("--server");
            boolean hasCa = value("--ca") != null;
            // the default nodes are those of gm up, which accept a token without TLS
            ServerUrls servers = text == null
                    ? ServerUrls.parse(DEFAULT_SERVERS, hasCa)
                    : ServerUrls.uniform(ServerUrls.parseEach(text, hasCa, value("--token-file") != null));
            if (servers.urls().size() <= MAX_SERVERS) {
                return servers;
            }
        } catch (IllegalArgumentException e) {
            throw new UsageException("--server: " + printable(String.valueOf(e.getMessage())));
        }
        throw new UsageException("--server: must list at most " + MAX_SERVERS + " nodes");
    }

    private Optional<String> serverName(boolean tls) throws UsageException {
        String name = value("--server-name");
        if (name == null) {
            return Optional.empty();
        }
        if (!tls) {
            throw new UsageException("--server-name: requires --server with https://");
        }
        if (!name.matches("[A-Za-z0-9][-A-Za-z0-9.]{0,252}")) {
            throw new UsageException("--server-name: must be a host name, not '" + printable(name) + "'");
        }
        return Optional.of(name);
    }

    private Optional<TlsFiles> tls(boolean wanted) throws UsageException {
        Optional<Path> certificate = file("--certificate");
        Optional<Path> key = file("--key");
        if (certificate.isPresent() != key.isPresent()) {
            throw new UsageException(
                    certificate.isPresent()
                            ? "--key: is required with --certificate"
                            : "--certificate: is required with --key");
        }
        if (!wanted) {
            return Optional.empty();
        }
        String noCa = value("--token-file") == null
                ? "--ca: is required if --server has https://"
                : ServerUrls.TOKEN_NEEDS_CA;
        Path ca = file("--ca").orElseThrow(() -> new UsageException(noCa));
        return Optional.of(new TlsFiles(ca, certificate, key));
    }

    Optional<Path> file(String flag) throws UsageException {
        String text = value(flag);
        check(flag, ControlCharacters.problem(valueOr(flag, "")));
        try {
            return Optional.ofNullable(text).map(Path::of);
        } catch (InvalidPathException e) {
            throw new UsageException(flag + ": is not a path: '" + printable(String.valueOf(text)) + "'");
        }
    }

    private Optional<String> heartbeatAddress(HeartbeatMode mode) throws UsageException {
        String text = place("--heartbeat-address");
        if (text == null) {
            return Optional.empty();
        }
        check("--heartbeat-address", ControlCharacters.problem(text));
        if (text.matches("\\w+://.*")) {
            throw new UsageException("--heartbeat-address: must be HOST:PORT[/PATH], without a scheme."
                    + " For HTTPS or a host name, use --check");
        }
        if (wildcard(text).isPresent()) {
            throw new UsageException("--heartbeat-address: must be an address that the nodes can reach."
                    + " To listen on all addresses, use --heartbeat-listen");
        }
        int slash = text.indexOf('/');
        if (slash >= 0 && mode != HeartbeatMode.HTTP) {
            throw new UsageException("--heartbeat-address: may only have a path with --heartbeat http");
        }
        if (text.length() > Limits.ADDRESS_CHARACTERS) {
            throw new UsageException(
                    "--heartbeat-address: must have at most " + Limits.ADDRESS_CHARACTERS + " characters");
        }
        HostPort place = parse("--heartbeat-address", slash < 0 ? text : text.substring(0, slash));
        return Optional.of(place + (slash < 0 ? "" : text.substring(slash)));
    }

    private Optional<HostPort> heartbeatListen(HeartbeatMode mode) throws UsageException {
        String flag = "--heartbeat-listen";
        if (value(flag) != null && mode != HeartbeatMode.UDP) {
            throw new UsageException(flag + ": requires --heartbeat udp, because otherwise the application listens");
        }
        return listenAddress(flag);
    }

    private Optional<HostPort> localApi() throws UsageException {
        if (wildcard(valueOr("--listen", "")).isPresent()) {
            throw new UsageException(
                    "--listen: must be one address, such as 127.0.0.1:7117, because any process that reaches it"
                            + " can lead as this member, or drain it. For balancers, use --probe-listen");
        }
        return hostPort("--listen");
    }

    /** Reads an address to listen on, whose host may be a wildcard. */
    private Optional<HostPort> listenAddress(String flag) throws UsageException {
        String text = place(flag);
        if (text == null) {
            return Optional.empty();
        }
        Optional<String> wildcard = wildcard(text);
        if (wildcard.isEmpty()) {
            return Optional.of(parse(flag, text));
        }
        // HostPort refuses a wildcard, which is no target, so it checks only the port
        int port = parse(flag, "any" + text.substring(text.lastIndexOf(':'))).port();
        return Optional.of(new HostPort(wildcard.get(), port));
    }

    /** The host, if it stands for all addresses of this machine. */
    private static Optional<String> wildcard(String place) {
        return switch (place.substring(0, Math.max(0, place.lastIndexOf(':')))) {
            case "0.0.0.0" -> Optional.of("0.0.0.0");
            case "[::]" -> Optional.of("::");
            default -> Optional.empty();
        };
    }

    private Optional<HostPort> hostPort(String flag) throws UsageException {
        String text = place(flag);
        return text == null ? Optional.empty() : Optional.of(parse(flag, text));
    }

    /** Parses an address that is a part of an option's value. */
    HostPort hostPort(String flag, String text) throws UsageException {
        return parse(flag, bracketed(text));
    }

    private @Nullable String place(String flag) {
        String text = value(flag);
        return text == null ? null : bracketed(text);
    }

    /** Adds brackets to the pod's own IPv6 address, because Kubernetes expands $(GM_POD_IP):8080 without them. */
    private String bracketed(String text) {
        String podAddress = environment.getOrDefault("GM_POD_IP", "");
        return podAddress.indexOf(':') >= 0 && text.startsWith(podAddress + ":")
                ? "[" + podAddress + "]" + text.substring(podAddress.length())
                : text;
    }

    private static HostPort parse(String flag, String text) throws UsageException {
        try {
            return HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(flag + ": " + printable(String.valueOf(e.getMessage())));
        }
    }

    private static void check(String flag, Optional<String> problem) throws UsageException {
        if (problem.isPresent()) {
            throw new UsageException(flag + ": " + problem.get());
        }
    }

    String valueOr(String flag, String otherwise) {
        String value = value(flag);
        return value == null ? otherwise : value;
    }

    @Nullable String value(String flag) {
        String argument = given.get(flag);
        if (argument != null) {
            return argument;
        }
        String variable = Flags.variableOf(flag);
        String inherited = environment.get(variable);
        return inherited == null || inherited.isBlank() ? null : inherited;
    }

    /** Keeps the message on one line, whatever was typed. */
    static String printable(String text) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < text.length() && i < 200; i++) {
            line.append(Character.isISOControl(text.charAt(i)) ? '?' : text.charAt(i));
        }
        return line.toString();
    }
}
