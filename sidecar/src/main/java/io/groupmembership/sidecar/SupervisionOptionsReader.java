package io.groupmembership.sidecar;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.sidecar.check.CheckOptions;
import io.groupmembership.sidecar.check.CheckOptions.Target;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the options that belong to {@code --while-leader}, {@code --per-shard} and {@code --check}. */
record SupervisionOptionsReader(OptionsReader given) {
    private static final Duration DEFAULT_STOP_TIME = Duration.ofSeconds(2);

    /** Longer than the clocks of most machines differ, and shorter than the shortest period of cron. */
    private static final Duration DEFAULT_HOLD = Duration.ofSeconds(30);

    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(50);
    private static final int MAX_FAILURES = 100;

    /** The maximum length of the stop command, which must fit into the first message to the launcher. */
    private static final int STOP_COMMAND_CHARACTERS = 2_000;

    private static final Set<String> CONTAINER_CLIENTS =
            Set.of("docker", "docker-compose", "podman", "podman-compose", "nerdctl");
    private static final Set<String> CONTAINER_STARTS = Set.of("run", "start", "exec", "up");

    private static final Set<String> LAUNCHER_COMMANDS = Set.of("check", "standby-check", "stop-command");
    /** The scheme, the host with its port, and the rest. */
    private static final Pattern URL = Pattern.compile("(\\w+)://([^/?#]*)(.*)", Pattern.DOTALL);

    Optional<WhileLeaderOptions> whileLeader() throws UsageException {
        boolean orSkip = given.isSet("--or-skip");
        if (!orSkip) {
            refuseWithout("--or-skip", "--hold");
        }
        if (!given.isSet("--while-leader")) {
            refuseWithout("--while-leader", "--or-skip");
            if (!given.isSet("--per-shard")) {
                refuseWithout(
                        "--while-leader or --per-shard",
                        "--stop-time",
                        "--stop-signal",
                        "--stop-target",
                        "--stop-command");
                if (given.value("--listen") == null) {
                    refuseWithout("--while-leader, --per-shard or --listen", "--stop-grace");
                }
            }
            return Optional.empty();
        }
        return Optional.of(new WhileLeaderOptions(
                duration("--stop-time", DEFAULT_STOP_TIME),
                given.value("--stop-time") != null,
                orSkip,
                orSkip ? hold() : Duration.ZERO));
    }

    private Duration hold() throws UsageException {
        return given.valueOr("--hold", "").matches("0(ms|s|m|h)") ? Duration.ZERO : duration("--hold", DEFAULT_HOLD);
    }

    /** Returns the stop time if {@code --per-shard} is set. */
    Optional<Duration> perShard() throws UsageException {
        if (!given.isSet("--per-shard")) {
            refuseWithout("--per-shard", "--move-failing");
            return Optional.empty();
        }
        if (given.isSet("--while-leader")) {
            throw new UsageException("--per-shard: can't be combined with --while-leader");
        }
        return Optional.of(duration("--stop-time", DEFAULT_STOP_TIME));
    }

    /**
     * @param words the agent's command; empty if it has none
     * @param sharesCpuLimit as the webhook says of a pod
     */
    StopMethod stopMethod(List<String> words, boolean sharesCpuLimit) throws UsageException {
        String name = given.valueOr("--stop-signal", "TERM");
        StopSignal signal = StopSignal.named(name)
                .orElseThrow(() -> new UsageException("--stop-signal: must be " + StopSignal.NAMES + ", not '"
                        + OptionsReader.printable(name) + "'"));
        String target = given.valueOr("--stop-target", "all");
        if (!target.equals("all") && !target.equals("first")) {
            throw new UsageException(
                    "--stop-target: must be all or first, not '" + OptionsReader.printable(target) + "'");
        }
        if (words.isEmpty()) {
            refuseWithout("a command after --", "--stop-command");
        }
        if (!words.isEmpty() || !given.isSet("--while-leader")) {
            refuseWithout("the sidecar of a while-leader pod", "--launcher-runs");
        }
        Optional<String> command = isRunByLauncher("--stop-command")
                ? Optional.of("the one that the launcher knows")
                : Optional.ofNullable(given.value("--stop-command"));
        if (command.filter(text -> text.isBlank() || text.length() > STOP_COMMAND_CHARACTERS)
                .isPresent()) {
            throw new UsageException("--stop-command: must have 1 to " + STOP_COMMAND_CHARACTERS + " characters");
        }
        StopMethod method = new StopMethod(
                signal, target.equals("first"), duration("--stop-grace", Duration.ZERO), command, sharesCpuLimit);
        if (words.isEmpty() || !(given.isSet("--while-leader") || given.isSet("--per-shard"))) {
            return method;
        }
        if (command.isEmpty() && startsAContainer(words)) {
            throw new UsageException("--stop-command: is required, because a container runs on if its client is"
                    + " killed. Use one such as 'docker rm -f NAME', or 'true' if the command leaves nothing running");
        }
        return method.withDefaultMoveGrace();
    }

    /** Whether the command asks an engine to run something in a container. An argument may be a shell's script. */
    private static boolean startsAContainer(List<String> command) {
        for (var parts = new StringTokenizer(String.join(" ", command).replace("\\\n", " "), "\n;&|");
                parts.hasMoreTokens(); ) {
            boolean followsClient = false;
            for (var words = new StringTokenizer(parts.nextToken(), " \t()`'\""); words.hasMoreTokens(); ) {
                String word = words.nextToken();
                if (followsClient && CONTAINER_STARTS.contains(word)) {
                    return true;
                }
                followsClient |= CONTAINER_CLIENTS.contains(word.substring(word.lastIndexOf('/') + 1));
            }
        }
        return false;
    }

    Optional<CheckOptions> check() throws UsageException {
        Optional<CheckOptions> check = check("--check");
        if (check.isEmpty()) {
            refuseWithout("--check", "--check-failures", "--check-start");
        }
        List<Target> targets = Stream.concat(check.stream(), standbyCheck().stream())
                .map(CheckOptions::target)
                .toList();
        if (targets.isEmpty()) {
            refuseWithout("--check", "--check-ca", "--check-host", "--check-interval", "--check-timeout");
        }
        if (targets.stream().noneMatch(target -> target instanceof Target.Http http && http.tls())) {
            refuseWithout("an https:// check", "--check-ca");
        }
        if (targets.stream().noneMatch(Target.Http.class::isInstance)) {
            refuseWithout("an http:// or https:// check", "--check-host");
        }
        return check;
    }

    Optional<CheckOptions> standbyCheck() throws UsageException {
        if (!given.isSet("--while-leader")) {
            refuseWithout("--while-leader", "--standby-check");
        }
        Optional<CheckOptions> check = check("--standby-check");
        if (check.isPresent() && given.isSet("--or-skip")) {
            throw new UsageException("--standby-check: can't be combined with --or-skip, which never stands by");
        }
        return check;
    }

    private Optional<CheckOptions> check(String flag) throws UsageException {
        String text = given.value(flag);
        if (text == null) {
            return Optional.empty();
        }
        Duration interval = duration("--check-interval", Duration.ofSeconds(1));
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            throw new UsageException("--check-interval: must be at least " + MIN_INTERVAL.toMillis() + "ms");
        }
        return Optional.of(new CheckOptions(
                isRunByLauncher(flag) ? new Target.InLauncher() : target(flag, text.strip()),
                interval,
                duration("--check-timeout", Duration.ofSeconds(2)),
                failures(),
                duration("--check-start", Duration.ofSeconds(30))));
    }

    /** Whether this option stands for a command in the application's container. */
    private boolean isRunByLauncher(String flag) throws UsageException {
        String text = given.value("--launcher-runs");
        List<String> names = text == null ? List.of() : List.of(text.split(",", -1));
        if (!LAUNCHER_COMMANDS.containsAll(names)) {
            throw new UsageException("--launcher-runs: must list check, standby-check or stop-command, not '"
                    + OptionsReader.printable(String.valueOf(text)) + "'");
        }
        return names.contains(flag.substring("--".length()));
    }

    private Target target(String flag, String text) throws UsageException {
        Matcher url = URL.matcher(text);
        String scheme = url.matches() ? url.group(1).toLowerCase(Locale.ROOT) : "";
        return switch (scheme) {
            case "http", "https" -> http(flag, scheme.equals("https"), url.group(2), url.group(3));
            case "tcp" -> {
                if (!List.of("", "/").contains(url.group(3))) {
                    throw new UsageException(flag + ": tcp:// must end after the port");
                }
                yield new Target.Tcp(given.hostPort(flag, url.group(2)));
            }
            case "" -> {
                if (text.isEmpty() || text.matches("[\\w.\\[\\]:-]*:\\d+(/\\S*)?")) {
                    throw new UsageException(flag + ": must be a command, or begin with http://, https:// or tcp://");
                }
                yield new Target.Command(text);
            }
            default ->
                throw new UsageException(flag + ": must begin with http://, https:// or tcp://, not " + scheme + "://");
        };
    }

    private Target http(String flag, boolean tls, String place, String rest) throws UsageException {
        if (!rest.matches("[!-~&&[^#]]{0,2000}")) {
            throw new UsageException(flag + ": must have a path of printable ASCII; percent-encode other characters");
        }
        boolean hasPort = place.lastIndexOf(':') > place.lastIndexOf(']');
        HostPort server = given.hostPort(flag, hasPort ? place : place + (tls ? ":443" : ":80"));
        Optional<String> hostName = Optional.ofNullable(given.value("--check-host"));
        if (!hostName.orElse("any").matches("[A-Za-z0-9][A-Za-z0-9._-]{0,252}")) {
            throw new UsageException("--check-host: must be a host name, without a port");
        }
        Optional<Path> ca = given.file("--check-ca");
        return new Target.Http(tls, server, rest.startsWith("/") ? rest : "/" + rest, hostName, ca);
    }

    private int failures() throws UsageException {
        String text = given.valueOr("--check-failures", "3");
        int failures = text.matches("[0-9]{1,3}") ? Integer.parseInt(text) : 0;
        if (failures < 1 || failures > MAX_FAILURES) {
            throw new UsageException("--check-failures: must be a number from 1 to " + MAX_FAILURES);
        }
        return failures;
    }

    private Duration duration(String flag, Duration otherwise) throws UsageException {
        String text = given.value(flag);
        try {
            Duration duration = text == null ? otherwise : Duration.ofMillis(Durations.millis(text));
            if (duration.compareTo(MAX_DURATION) > 0) {
                throw new UsageException(flag + ": must be at most 24h");
            }
            return duration;
        } catch (IllegalArgumentException e) {
            throw new UsageException(flag + ": " + OptionsReader.printable(String.valueOf(e.getMessage())));
        }
    }

    private void refuseWithout(String required, String... flags) throws UsageException {
        for (String flag : flags) {
            if (given.value(flag) != null) {
                throw new UsageException(flag + ": requires " + required);
            }
        }
    }
}
