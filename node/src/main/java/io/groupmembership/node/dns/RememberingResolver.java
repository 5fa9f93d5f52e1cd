package io.groupmembership.node.dns;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.dns.RememberedName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Java's resolver, so that Ratis and the HTTP client reach the other nodes and the API server while DNS is
 * down. Only the names that are passed to {@link #remember} differ from Java's own behaviour.
 */
public final class RememberingResolver extends InetAddressResolverProvider implements InetAddressResolver {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);
    private static final Duration FIRST_LOOKUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Map<String, RememberedName> NAMES = new ConcurrentHashMap<>();

    private static volatile @Nullable InetAddressResolver system;

    /** Java passes the same policy with every lookup. Null if Java does not use this resolver. */
    private static volatile @Nullable LookupPolicy policy;

    /**
     * Makes Java load this resolver, which it does at its first lookup, with the class loader of that thread. Also
     * keeps the caches short, because a restarted peer may have a new address under its old name.
     */
    public static void install() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        // gRPC has a cache of its own, and reads the system property
        System.setProperty("networkaddress.cache.ttl", "1");
        var _ = new InetSocketAddress("localhost", 0);
        if (policy == null) {
            System.out.println("gm-node: this node can't remember addresses while DNS is down, because a Java agent or"
                    + " option has chosen the resolver before its start");
        }
    }

    /** Remembers the addresses of a host from now on. Call this regularly, to keep them up to date. Returns at once. */
    public static void remember(String host) {
        InetAddressResolver resolver = system;
        LookupPolicy used = policy;
        if (resolver != null && used != null && isName(host)) {
            NAMES.computeIfAbsent(
                            host,
                            _ -> new RememberedName(
                                    host,
                                    () -> resolver.lookupByName(host, used).toList()))
                    .refresh(REFRESH_INTERVAL);
        }
    }

    /** Whether a host is a name. In a URL, an IPv6 address has brackets. */
    public static boolean isName(String host) {
        return !HostPort.isAddress(host) && !host.startsWith("[");
    }

    /** Forgets a host that is no longer needed. */
    public static void forget(String host) {
        NAMES.remove(host);
    }

    /** Names the hosts whose lookups fail, followed by a colon and what to do. */
    public static Optional<String> warning() {
        return NAMES.entrySet().stream()
                .filter(name -> name.getValue().isFailing())
                .map(Map.Entry::getKey)
                .sorted()
                .reduce((one, other) -> one + ", " + other)
                .map(hosts ->
                        "DNS lookups of " + hosts + " fail or are slow: if these hosts run, check the name servers."
                                + " Known addresses stay in use, but a node or agent that restarts needs DNS");
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        system = configuration.builtinResolver();
        return this;
    }

    @Override
    public String name() {
        return "groupmembership";
    }

    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy lookupPolicy) throws UnknownHostException {
        policy = lookupPolicy;
        RememberedName name = NAMES.get(host);
        return name == null
                ? Objects.requireNonNull(system).lookupByName(host, lookupPolicy)
                : name.resolve(FIRST_LOOKUP_TIMEOUT, false).addresses().stream();
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
        return Objects.requireNonNull(system).lookupByAddress(address);
    }
}
