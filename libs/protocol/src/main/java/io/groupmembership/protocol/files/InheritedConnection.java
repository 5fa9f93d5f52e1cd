package io.groupmembership.protocol.files;

import io.groupmembership.protocol.ServerUrls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * How an agent reaches its cluster, as it tells its command. Only {@code gm} reads these variables, so a library in the
 * command keeps asking the agent. They name files, and never hold a secret.
 */
public final class InheritedConnection {
    private static final String OWN = "GM_";
    private static final String INHERITED = "GM_AGENT_";
    private static final List<String> SERVER_SETTINGS = List.of("SERVER", "CA", "SERVER_NAME");
    private static final List<String> CREDENTIALS = List.of("CERTIFICATE", "KEY", "TOKEN_FILE");

    /** In another process, these paths lead to other files, such as the input of gm. */
    private static final List<String> DESCRIPTORS = List.of("/dev/stdin", "/dev/fd", "/proc/self");

    /** The settings that a command either inherits or sets as a whole. */
    private static final List<List<String>> UNITS =
            List.of(List.of("SERVER"), List.of("CA"), List.of("SERVER_NAME"), CREDENTIALS);

    /** Has the fingerprints of these units in the agent's own environment. */
    private static final String GIVEN = "GM_AGENT_GIVEN";

    private InheritedConnection() {}

    /**
     * Returns the variables for a command. Unused ones are empty, so that they hide those of an outer agent.
     *
     * @param environment that of the agent, which the command inherits
     */
    public static Map<String, String> variables(
            Map<String, String> environment,
            List<ServerUrls.ServerUrl> servers,
            Optional<String> serverName,
            Optional<Path> ca,
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<Path> tokenFile) {
        StringJoiner urls = new StringJoiner(",");
        for (ServerUrls.ServerUrl server : servers) {
            urls.add(server.toString());
        }
        StringJoiner fingerprints = new StringJoiner(",");
        for (List<String> names : UNITS) {
            fingerprints.add(fingerprint(environment, names));
        }
        return Map.of(
                GIVEN,
                fingerprints.toString(),
                "GM_AGENT_SERVER",
                urls.toString(),
                "GM_AGENT_SERVER_NAME",
                serverName.orElse(""),
                "GM_AGENT_CA",
                absolute(ca),
                "GM_AGENT_CERTIFICATE",
                absolute(certificate),
                "GM_AGENT_KEY",
                absolute(key),
                "GM_AGENT_TOKEN_FILE",
                absolute(tokenFile));
    }

    private static String fingerprint(Map<String, String> environment, List<String> names) {
        List<String> values = new ArrayList<>();
        for (String name : names) {
            values.add(environment.getOrDefault(OWN + name, ""));
        }
        return names.get(0) + "=" + Integer.toHexString(values.hashCode());
    }

    /** The command may change its directory. Links stay, because a renewal may point them to other files. */
    private static String absolute(Optional<Path> file) {
        if (file.isEmpty()) {
            return "";
        }
        Path path = file.get().toAbsolutePath();
        for (String descriptor : DESCRIPTORS) {
            if (path.startsWith(descriptor)) {
                return "";
            }
        }
        return path.toString();
    }

    /**
     * Returns the environment with the agent's connection in {@code GM_SERVER}, {@code GM_CA} and so on, unless it names a
     * server itself. Call this only if no option names one. The caller's own settings stay, and its own credentials
     * replace all of the agent's.
     *
     * @param hasCredentials whether an option names a certificate, a key or a token
     */
    public static Map<String, String> inherit(Map<String, String> all, boolean hasCredentials) {
        Map<String, String> environment = withoutAgentsOwn(all);
        if (isSet(environment, "GM_SERVER") || !isSet(environment, "GM_AGENT_SERVER")) {
            return all;
        }
        List<String> settings = new ArrayList<>(SERVER_SETTINGS);
        if (!hasCredentials && CREDENTIALS.stream().noneMatch(name -> isSet(environment, OWN + name))) {
            settings.addAll(CREDENTIALS);
        }
        Map<String, String> merged = new HashMap<>(environment);
        for (String name : settings) {
            if (!isSet(environment, OWN + name)) {
                merged.put(OWN + name, environment.getOrDefault(INHERITED + name, ""));
            }
        }
        return merged;
    }

    /** Drops the settings that the command has merely inherited: the agent's options may have overridden them. */
    private static Map<String, String> withoutAgentsOwn(Map<String, String> environment) {
        List<String> given = List.of(environment.getOrDefault(GIVEN, "").split(",", -1));
        Map<String, String> own = new HashMap<>(environment);
        for (List<String> names : UNITS) {
            if (given.contains(fingerprint(environment, names))) {
                names.forEach(name -> own.remove(OWN + name));
            }
        }
        return own;
    }

    private static boolean isSet(Map<String, String> environment, String name) {
        return !environment.getOrDefault(name, "").isBlank();
    }
}
