package io.groupmembership.operator.injection.whileleader;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Points the probes of containers that stand by at the sidecar, which knows whether the command runs. The kubelet still
 * counts the failures. A startup probe takes the place of the liveness probe at the start of each run, because the
 * kubelet would run it only once.
 *
 * <p>The pod's other containers may depend on the command, so their probes are forwarded too, if possible. With a
 * standby check, they are left alone, because those containers then work in a standby too.
 *
 * @param declared the original probes, for the sidecar
 * @param rewritten the new probes of each container, by their field
 * @param atStart the arguments with which a container's launcher tries its command probes at each start
 */
public record ProbeRewrite(
        List<OriginalProbe> declared, Map<String, Map<String, Probe>> rewritten, Map<String, List<String>> atStart) {

    static final String PORT_VARIABLE = "GM_FORWARD_PORT";

    private static final JsonMapper JSON = JsonMapper.builder()
            .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    /**
     * This is added to the kubelet's timeout for the detour through the sidecar, which enforces the original timeout.
     */
    private static final int EXTRA_SECONDS = 2;

    private static final int DEFAULT_FAILURES = 3;
    private static final Set<String> MESH_PROXIES = Set.of("istio-proxy", "linkerd-proxy");
    private static final Set<String> KNOWN_FIELDS = Set.of("host", "httpHeaders", "path", "port", "scheme");

    /**
     * A probe as the pod declared it, which the sidecar reads as JSON. Times are in seconds. An exec probe has no
     * scheme. The member's readiness does not wait for an optional probe.
     */
    record OriginalProbe(
            String container,
            String kind,
            @Nullable String scheme,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String path,
            @Nullable String headers,
            int delay,
            int period,
            int timeout,
            int successes,
            int failures,
            @Nullable Boolean optional) {}

    /**
     * @param isForwardPortFree false if the pod uses that port itself; only the probes of member containers are then forwarded
     * @param problems gets a phrase for each probe of a member container that can't be forwarded
     */
    static ProbeRewrite of(Pod pod, boolean isForwardPortFree, Consumer<String> problems) {
        List<OriginalProbe> declared = new ArrayList<>();
        Map<String, Map<String, Probe>> rewritten = new TreeMap<>();
        Map<String, List<String>> atStart = new TreeMap<>();
        boolean hasStandbyCheck = MemberPod.annotations(pod).containsKey(MemberPod.STANDBY_CHECK_ANNOTATION);
        for (Container container : hasStandbyCheck ? MemberPod.members(pod) : MemberPod.containers(pod)) {
            String name = container.getName();
            boolean isMember = MemberPod.memberContainers(pod).contains(name);
            List<String> found = new ArrayList<>();
            List<OriginalProbe> own = probes(container).entrySet().stream()
                    .map(probe -> declared(
                            container,
                            probe.getKey(),
                            probe.getValue(),
                            isMember,
                            phrase -> found.add("the " + probe.getKey() + "Probe of container "
                                    + AdmissionDenial.quoted(name) + " " + phrase)))
                    .toList();
            if (isMember || (isForwardPortFree && !own.isEmpty() && found.isEmpty() && !MESH_PROXIES.contains(name))) {
                found.forEach(problems);
                declared.addAll(own);
                rewritten.put(name, rewritten(container));
            }
            List<String> startup = command(container.getStartupProbe());
            List<String> readiness = command(container.getReadinessProbe());
            if (isForwardPortFree && !(startup.isEmpty() && readiness.isEmpty())) {
                atStart.put(name, LauncherInjection.probe("/probes/" + name + "/start", startup, readiness));
            }
        }
        return new ProbeRewrite(List.copyOf(declared), rewritten, atStart);
    }

    private static SequencedMap<String, Probe> probes(Container container) {
        SequencedMap<String, Probe> probes = new LinkedHashMap<>();
        Optional.ofNullable(container.getStartupProbe()).ifPresent(probe -> probes.put("startup", probe));
        Optional.ofNullable(container.getLivenessProbe()).ifPresent(probe -> probes.put("liveness", probe));
        Optional.ofNullable(container.getReadinessProbe()).ifPresent(probe -> probes.put("readiness", probe));
        return probes;
    }

    /**
     * Finds a probe that was added after the injection. Its target may differ from ours: Istio points it at its proxy.
     */
    static Optional<String> notForwarded(Pod pod, Container container) {
        String known = MemberPod.sidecarSetting(pod, MemberPod.PROBES_VARIABLE).orElse("");
        Predicate<String> isKnown =
                kind -> known.contains("{\"container\":\"" + container.getName() + "\",\"kind\":\"" + kind + '"');
        return probes(container).keySet().stream()
                .filter(kind -> kind.equals("startup")
                        || !(isKnown.test(kind) || (kind.equals("liveness") && isKnown.test("startup"))))
                .findFirst()
                .map(kind -> kind + "Probe");
    }

    static OriginalProbe declared(
            Container container, String kind, Probe probe, boolean isMember, Consumer<String> problems) {
        String scheme = null;
        String host = null;
        Integer port = null;
        String path = null;
        String headers = null;
        HTTPGetAction get = probe.getHttpGet();
        if (get != null) {
            scheme = "HTTPS".equals(get.getScheme()) ? "https" : "http";
            host = host(get.getHost(), problems);
            port = port(get.getPort(), container, problems);
            path = path(Objects.requireNonNullElse(get.getPath(), ""));
            headers = headers(get, problems);
        } else if (probe.getTcpSocket() != null) {
            scheme = "tcp";
            host = host(probe.getTcpSocket().getHost(), problems);
            port = port(probe.getTcpSocket().getPort(), container, problems);
        } else if (command(probe).isEmpty()) {
            problems.accept("must use httpGet, tcpSocket or exec");
        }
        Stream.of(get, probe.getTcpSocket())
                .filter(Objects::nonNull)
                .flatMap(action -> JSON.<JsonNode>valueToTree(action).propertyStream())
                .filter(field -> !KNOWN_FIELDS.contains(field.getKey()))
                .forEach(field -> problems.accept("has the field " + AdmissionDenial.quoted(field.getKey())
                        + ", which the sidecar does not support"));
        // another container has usually run for long, so it must not delay a failover or a trial
        boolean isOptional = !isMember
                && (scheme == null
                        || !kind.equals("readiness")
                        || !command(container.getStartupProbe()).isEmpty());
        return new OriginalProbe(
                container.getName(),
                kind,
                scheme,
                host,
                port,
                path,
                headers,
                isMember || kind.equals("liveness") ? orDefault(probe.getInitialDelaySeconds(), 0) : 0,
                orDefault(probe.getPeriodSeconds(), 10),
                timeout(probe),
                orDefault(probe.getSuccessThreshold(), 1),
                orDefault(probe.getFailureThreshold(), DEFAULT_FAILURES)
                        + (isMember || !kind.equals("startup")
                                ? 0
                                : Math.ceilDiv(
                                        orDefault(probe.getInitialDelaySeconds(), 0),
                                        orDefault(probe.getPeriodSeconds(), 10))),
                isOptional ? true : null);
    }

    private static @Nullable String host(@Nullable String host, Consumer<String> problems) {
        if (host == null || host.isEmpty()) {
            return null;
        }
        try {
            return new URI("http", host, null, null).getHost();
        } catch (URISyntaxException e) {
            problems.accept("must have a name or an address as its host, not " + AdmissionDenial.quoted(host));
            return null;
        }
    }

    /** Resolves the probe's port to a number. A port name is looked up only in the probe's own container. */
    private static @Nullable Integer port(@Nullable IntOrString port, Container container, Consumer<String> problems) {
        String text = port == null ? "" : String.valueOf(port.getValue());
        Optional<Integer> number = MemberPod.orEmpty(container.getPorts()).stream()
                .filter(declared -> text.equals(declared.getName()))
                .findFirst()
                .map(ContainerPort::getContainerPort)
                .or(() -> Optional.of(text)
                        .filter(digits -> digits.matches("[0-9]{1,5}"))
                        .map(Integer::valueOf));
        if (number.isEmpty()) {
            problems.accept(
                    "names the port " + AdmissionDenial.quoted(text) + ", which the container does not declare");
        }
        if (number.equals(Optional.of(MemberPod.FORWARD_PORT))) {
            problems.accept("must not use port " + MemberPod.FORWARD_PORT + ", which the sidecar needs");
        }
        return number.orElse(null);
    }

    /** Returns the path with its query, escaped as in an HTTP request. */
    private static String path(String text) {
        StringBuilder path = new StringBuilder(text.startsWith("/") ? "" : "/");
        String plain = text.replaceFirst("(?s)#.*", "").replaceAll("%(?!\\p{XDigit}{2})", "%25");
        for (byte b : plain.getBytes(StandardCharsets.UTF_8)) {
            boolean isSafe = b > ' ' && b < 0x7f && "\"<>\\^`{|}[]".indexOf(b) < 0;
            path.append(isSafe ? Character.toString(b) : "%%%02X".formatted(b));
        }
        return path.toString();
    }

    private static @Nullable String headers(HTTPGetAction get, Consumer<String> problems) {
        List<String> lines = MemberPod.orEmpty(get.getHttpHeaders()).stream()
                .map(header -> header.getName() + ": " + Objects.requireNonNullElse(header.getValue(), ""))
                .toList();
        if (lines.stream().anyMatch(line -> line.contains("\n") || line.contains("\r"))) {
            problems.accept("must have no line break in a header");
        }
        return lines.isEmpty() ? null : String.join("\n", lines);
    }

    private static Map<String, Probe> rewritten(Container container) {
        Map<String, Probe> probes = new TreeMap<>();
        Optional<Probe> startup = Optional.ofNullable(container.getStartupProbe());
        Optional.ofNullable(container.getLivenessProbe())
                .or(() -> startup.map(probe -> new ProbeBuilder(probe)
                        .withExec(null)
                        .withFailureThreshold(DEFAULT_FAILURES)
                        .build()))
                .ifPresent(probe -> probes.put("livenessProbe", forwarded(container, "liveness", probe, startup)));
        Optional.ofNullable(container.getReadinessProbe())
                .ifPresent(probe ->
                        probes.put("readinessProbe", forwarded(container, "readiness", probe, Optional.empty())));
        return probes;
    }

    private static Probe forwarded(Container container, String kind, Probe probe, Optional<Probe> startup) {
        String path = "/probes/" + container.getName() + "/" + kind;
        ProbeBuilder forwarded = new ProbeBuilder(probe)
                .withHttpGet(null)
                .withTcpSocket(null)
                .withExec(null)
                .withInitialDelaySeconds(null)
                .withTimeoutSeconds(Math.max(
                                timeout(probe),
                                startup.map(ProbeRewrite::timeout).orElse(0))
                        + EXTRA_SECONDS);
        List<String> ofStartup = startup.map(ProbeRewrite::command).orElse(List.of());
        return ofStartup.isEmpty() && command(probe).isEmpty()
                ? forwarded
                        .withNewHttpGet()
                        .withPath(path)
                        .withPort(new IntOrString(MemberPod.FORWARD_PORT))
                        .endHttpGet()
                        .build()
                : forwarded
                        .withNewExec()
                        .withCommand(
                                LauncherInjection.command(LauncherInjection.probe(path, ofStartup, command(probe))))
                        .endExec()
                        .build();
    }

    static List<String> command(@Nullable Probe probe) {
        return probe == null || probe.getExec() == null
                ? List.of()
                : MemberPod.orEmpty(probe.getExec().getCommand());
    }

    private static int timeout(Probe probe) {
        return Math.min(orDefault(probe.getTimeoutSeconds(), 1), Integer.MAX_VALUE - EXTRA_SECONDS);
    }

    private static int orDefault(@Nullable Integer value, int defaultValue) {
        return value == null || value == 0 ? defaultValue : value;
    }

    /** Returns the environment variables that pass these probes to the sidecar. */
    static SequencedMap<String, String> settings(String variable, List<OriginalProbe> declared) {
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        if (!declared.isEmpty()) {
            try {
                settings.put(variable, JSON.writeValueAsString(declared));
            } catch (JsonProcessingException e) {
                throw new IllegalStateException(e);
            }
            settings.put(PORT_VARIABLE, Integer.toString(MemberPod.FORWARD_PORT));
        }
        return settings;
    }

    Duration maxInitialDelay() {
        return Duration.ofSeconds(declared.stream()
                .filter(probe -> probe.optional == null)
                .mapToInt(OriginalProbe::delay)
                .max()
                .orElse(0));
    }

    /** How long the probes allow a good start to take. */
    Duration startTime() {
        return maxTime(true).plus(maxTime(false));
    }

    private Duration maxTime(boolean ofStartup) {
        return Duration.ofSeconds(declared.stream()
                .filter(probe -> probe.kind().equals("startup") == ofStartup)
                .mapToLong(probe -> probe.delay()
                        + (ofStartup
                                ? (long) Math.max(probe.period(), probe.timeout()) * probe.failures()
                                : (long) probe.period() * probe.successes()))
                .max()
                .orElse(0));
    }
}
