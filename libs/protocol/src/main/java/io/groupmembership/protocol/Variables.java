package io.groupmembership.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds environment variables that begin with {@code GM_}, but that no program of the product reads. */
public final class Variables {
    private static final String PREFIX = "GM_";

    public static final List<String> OF_NODES = names("""
            ACCESS ADDRESS_RATE ALLOWED_NAMESPACES BASE_PORT BIND CALLER_RATE CLUSTER_FILE DATA_DIR ELECTION_TIMEOUT
            HEALTH_PORT HOST INSECURE KUBERNETES_CREDENTIALS KUBERNETES_URL LOG_JSON MACHINE MAX_FORMAT_LEVEL MAX_WATCHERS
            NODE_ID NODE_JAVA_OPTIONS NODE_LEASE NODE_TIMEOUT POLICY_FILE PROBE_NETWORKS QUEUE_CAPACITY REQUEST_TIMEOUT
            SECRETS_FILE SECRETS_GRACE SNAPSHOT_ENTRIES TICK TLS_DIR TRACES TRUSTED_PROXIES""");

    public static final List<String> OF_AGENTS = names("""
            ADDRESS CA CERTIFICATE CHECK CHECK_CA CHECK_FAILURES CHECK_HOST CHECK_INTERVAL CHECK_START CHECK_TIMEOUT GROUP
            HEARTBEAT HEARTBEAT_ADDRESS HEARTBEAT_LISTEN K8S_NODE KEY LISTEN MACHINE MEMBER_ID METADATA NAMESPACE ON_FENCE
            PASS_THROUGH POD_IP POD_UID PROBE_LISTEN SERVER SERVER_NAME STANDBY_CHECK STOP_GRACE STOP_SIGNAL STOP_TARGET
            STOP_TIME TOKEN_FILE WHEN_REPLACED WHILE_LEADER AGENT_JAVA_OPTIONS CPU_LIMITED MAX_SHARDS PRIORITY
            FORWARD_HOOKS FORWARD_PORT FORWARD_PROBES LAUNCHERS TRIAL TRIAL_FILE""");

    /**
     * The variables of gm, of the build and its tests, and those that an agent gives its command. A process may inherit
     * them.
     */
    private static final List<String> OTHER_KNOWN_NAMES = names("""
            AGENT APPLICATION_IMAGE COMMAND_MARK DEBIAN_MIRROR DEBUG DNS_OPTIONS FENCING_TOKEN HELM HOME INCARNATION
            GIVEN_JAVA_TOOL_OPTIONS GIVEN_JDK_JAVA_OPTIONS GIVEN_LC_ALL GIVEN_LD_LIBRARY_PATH GIVEN_SHELLOPTS GIVEN__JAVA_OPTIONS
            JAVA17_HOME JAVA_HOME JDK_DIRS JDK_URL KEEPER KUBECTL KUBERNETES KUBERNETES_IMAGE KUBE_NAME KUBE_REPLICAS MAVEN
            MUSL_LICENCE NO_BUILD NO_LISTEN PYTHON_TOOLS RELEASE_URL SERVICE_ACCOUNT SHARD SHARD_COUNT TEST_KUBECONFIG YES
            DEBIAN_KEYRING DUAL_STACK FLAT_NAMES KUBERNETES_VERSION KUBE_ROUTER LICENSE MAINTAINER PINS_ONLY REGISTRY REPOSITORY
            AGENT_CA AGENT_CERTIFICATE AGENT_GIVEN AGENT_KEY AGENT_SERVER AGENT_SERVER_NAME AGENT_TOKEN_FILE""");

    private static final String OF_A_SERVICE = "_SERVICE_HOST";
    private static final int MAX_WARNINGS = 20;
    private static final int MAX_NAME_LENGTH = 64;

    private Variables() {}

    private static List<String> names(String words) {
        // without streams and patterns, which would slow down the start of an agent
        List<String> names = new ArrayList<>();
        for (StringTokenizer all = new StringTokenizer(words); all.hasMoreTokens(); ) {
            names.add(PREFIX.concat(all.nextToken()));
        }
        return List.copyOf(names);
    }

    /**
     * A warning for each unknown variable. It never has the value.
     *
     * @param own the variables that this program reads, of which the nearest is suggested
     */
    public static List<String> unknown(Set<String> set, List<String> own) {
        List<String> warnings = new ArrayList<>();
        for (String name : new TreeSet<>(set)) {
            if (name.startsWith(PREFIX)
                    && !OF_NODES.contains(name)
                    && !OF_AGENTS.contains(name)
                    && !OTHER_KNOWN_NAMES.contains(name)
                    && !isOfAService(name, set)
                    && warnings.size() < MAX_WARNINGS) {
                String shown = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH))
                        .replaceAll("[^!-~]", "?");
                String nearest = Collections.min(own, Comparator.comparingInt(known -> editDistance(shown, known)));
                warnings.add("the variable " + shown + " is unknown, and has no effect; the nearest known one is "
                        + nearest);
            }
        }
        return warnings;
    }

    /** For a Service named gm-x, Kubernetes sets GM_X_SERVICE_HOST, GM_X_SERVICE_PORT… and GM_X_PORT…. */
    private static boolean isOfAService(String name, Set<String> set) {
        for (String other : set) {
            if (other.endsWith(OF_A_SERVICE)) {
                String service = other.substring(0, other.length() - OF_A_SERVICE.length());
                if (name.startsWith(service + "_SERVICE_") || name.startsWith(service + "_PORT")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** How many characters must be inserted, deleted or replaced to turn one text into the other. */
    private static int editDistance(String one, String other) {
        int[] above = IntStream.rangeClosed(0, other.length()).toArray();
        for (int i = 1; i <= one.length(); i++) {
            int[] row = new int[above.length];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = above[j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
            }
            above = row;
        }
        return above[other.length()];
    }
}
