package io.groupmembership.operator.injection.annotations;

import static io.groupmembership.operator.injection.annotations.MemberPod.CHECK_ANNOTATION;
import static io.groupmembership.operator.injection.annotations.MemberPod.STANDBY_CHECK_ANNOTATION;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The checks of the leader's application and of a standby, which the sidecar runs. The limits are those of the sidecar, which would not
 * start with another value.
 *
 * @param settings the sidecar's environment variables; empty without a check
 * @param ca gives the sidecar the volume with the CAs
 */
public record CheckAnnotations(SequencedMap<String, String> settings, Optional<VolumeMount> ca) {
    static final String EXAMPLE = "http://127.0.0.1:8080/healthz";

    private static final String CA = CHECK_ANNOTATION + "-ca";
    private static final String FAILURES = CHECK_ANNOTATION + "-failures";
    private static final String HOST = CHECK_ANNOTATION + "-host";
    private static final String INTERVAL = CHECK_ANNOTATION + "-interval";
    private static final String START = CHECK_ANNOTATION + "-start";
    private static final String TIMEOUT = CHECK_ANNOTATION + "-timeout";
    public static final List<String> KEYS =
            List.of(CHECK_ANNOTATION, CA, FAILURES, HOST, INTERVAL, START, TIMEOUT, STANDBY_CHECK_ANNOTATION);

    private static final Path CA_MOUNT = Path.of("/var/run/groupmembership-check");

    public static CheckAnnotations read(Pod pod) throws AdmissionDeniedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        List<String> schemes = new ArrayList<>();
        if (annotations.containsKey(CHECK_ANNOTATION)) {
            settings.put(
                    MemberPod.CHECK_VARIABLE, target(CHECK_ANNOTATION, annotations.get(CHECK_ANNOTATION), schemes));
        } else {
            refuseWithoutCheck(
                    annotations, annotations.containsKey(STANDBY_CHECK_ANNOTATION) ? List.of(FAILURES, START) : KEYS);
        }
        if (annotations.containsKey(STANDBY_CHECK_ANNOTATION)) {
            settings.put(
                    MemberPod.STANDBY_CHECK_VARIABLE,
                    target(STANDBY_CHECK_ANNOTATION, annotations.get(STANDBY_CHECK_ANNOTATION), schemes));
        }
        DurationAnnotation.read(annotations, INTERVAL)
                .ifPresent(time -> settings.put("GM_CHECK_INTERVAL", DurationAnnotation.text(time)));
        DurationAnnotation.read(annotations, TIMEOUT)
                .ifPresent(time -> settings.put("GM_CHECK_TIMEOUT", DurationAnnotation.text(time)));
        DurationAnnotation.read(annotations, START)
                .ifPresent(time -> settings.put("GM_CHECK_START", DurationAnnotation.text(time)));
        matching(annotations, FAILURES, "[1-9][0-9]?|100", "a number from 1 to 100")
                .ifPresent(failures -> settings.put("GM_CHECK_FAILURES", failures));
        if (annotations.containsKey(HOST) && schemes.stream().allMatch("tcp"::equals)) {
            throw refused(HOST, "requires an http:// or https:// URL in the annotation " + CHECK_ANNOTATION);
        }
        if (annotations.containsKey(CA) && !schemes.contains("https")) {
            throw refused(CA, "requires an https:// URL in the annotation " + CHECK_ANNOTATION);
        }
        matching(annotations, HOST, "[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?", "a host name")
                .ifPresent(host -> settings.put("GM_CHECK_HOST", host));
        Optional<String> file = matching(annotations, CA, "/\\p{Graph}{1,1000}", "an absolute path");
        if (file.isEmpty()) {
            return new CheckAnnotations(settings, Optional.empty());
        }
        Path path = Path.of(file.get()).normalize();
        VolumeMount mount = mountWith(path, pod);
        settings.put(
                "GM_CHECK_CA",
                CA_MOUNT.resolve(Path.of(mount.getMountPath()).relativize(path)).toString());
        return new CheckAnnotations(
                settings,
                Optional.of(new VolumeMountBuilder()
                        .withName(mount.getName())
                        .withSubPath(mount.getSubPath())
                        .withMountPath(CA_MOUNT.toString())
                        .withReadOnly(true)
                        .build()));
    }

    /** Returns how long the command may take to pass its first check, or zero if the pod does not say. */
    public static Duration startTime(Map<String, String> annotations) throws AdmissionDeniedException {
        return DurationAnnotation.read(annotations, START).orElse(Duration.ZERO);
    }

    private static void refuseWithoutCheck(Map<String, String> annotations, List<String> keys)
            throws AdmissionDeniedException {
        for (String key : keys) {
            if (annotations.containsKey(key)) {
                throw refused(key, "requires the annotation " + CHECK_ANNOTATION);
            }
        }
    }

    /**
     * Returns the value of a check's variable, and adds the scheme of a URL to the list. The sidecar does not read a
     * command: the launcher gets its words.
     */
    private static String target(String key, String text, List<String> schemes) throws AdmissionDeniedException {
        if (CommandAnnotation.isList(text)) {
            return text.strip();
        }
        URI url = url(key, text);
        schemes.add(url.getScheme());
        return url.toString();
    }

    private static URI url(String key, String text) throws AdmissionDeniedException {
        try {
            URI url = new URI(text.strip());
            boolean fits = switch (String.valueOf(url.getScheme())) {
                case "http", "https" -> true;
                case "tcp" -> url.getPort() > 0 && url.getRawPath().isEmpty() && url.getRawQuery() == null;
                default -> false;
            };
            boolean hasAddress = url.getHost() != null && url.getPort() != 0 && url.getPort() <= 65_535;
            if (fits
                    && hasAddress
                    && url.toString().matches("\\p{Graph}{1,2000}")
                    && url.getRawUserInfo() == null
                    && url.getRawFragment() == null) {
                return url;
            }
        } catch (URISyntaxException e) {
            // refused below
        }
        throw refused(
                key,
                "must be an http://, https:// or tcp:// URL, as in " + EXAMPLE
                        + " or tcp://127.0.0.1:5432, or a command as a JSON list, not " + AdmissionDenial.quoted(text));
    }

    /** The innermost mount of a member container that contains the file. */
    private static VolumeMount mountWith(Path file, Pod pod) throws AdmissionDeniedException {
        return MemberPod.members(pod).stream()
                .flatMap(container -> MemberPod.orEmpty(container.getVolumeMounts()).stream())
                .filter(mount -> mount.getMountPath() != null && file.startsWith(mount.getMountPath()))
                .max(Comparator.comparingInt(mount -> mount.getMountPath().length()))
                .filter(mount -> mount.getSubPathExpr() == null)
                .orElseThrow(() -> refused(
                        CA,
                        "must be a file in a volume that the application's container mounts without subPathExpr, not "
                                + AdmissionDenial.quoted(file.toString())
                                + ": the sidecar can't read the application's image"));
    }

    private static Optional<String> matching(Map<String, String> annotations, String key, String pattern, String rule)
            throws AdmissionDeniedException {
        Optional<String> text = Optional.ofNullable(annotations.get(key)).map(String::strip);
        if (text.isPresent() && !text.get().matches(pattern)) {
            throw refused(key, "must be " + rule + ", not " + AdmissionDenial.quoted(text.get()));
        }
        return text;
    }

    private static AdmissionDeniedException refused(String key, String phrase) {
        return new AdmissionDeniedException(Reason.INVALID_ANNOTATION, "annotation " + key + " " + phrase);
    }
}
