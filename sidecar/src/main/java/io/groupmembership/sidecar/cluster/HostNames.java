package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.dns.RememberedName;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Resolves the few names that an agent uses, and remembers their addresses for the time when DNS is down. */
public final class HostNames {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Java caches an answer for as long. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    private static final Map<String, RememberedName> NAMES = new ConcurrentHashMap<>();

    private HostNames() {}

    public static List<InetAddress> addressesOf(String host) throws UnknownHostException {
        return resolve(host, TIMEOUT, false).addresses();
    }

    static RememberedName.Answer resolve(String host, Duration timeout, boolean needsFresh)
            throws UnknownHostException {
        return HostPort.isAddress(host)
                ? new RememberedName.Answer(List.of(InetAddress.getByName(host)), false)
                : name(host).resolve(timeout, needsFresh);
    }

    /** Resolves a name in the background, because it may be needed only once DNS is down. */
    static void prefetch(String host) {
        if (!HostPort.isAddress(host)) {
            name(host).refresh(REFRESH_INTERVAL);
        }
    }

    private static RememberedName name(String host) {
        return NAMES.computeIfAbsent(
                host, _ -> new RememberedName(host, () -> List.of(InetAddress.getAllByName(host))));
    }
}
