package io.groupmembership.cli;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/** Gives the name {@value #NAME} two addresses in the tests' JVM: first 127.0.0.2, and then 127.0.0.1. */
public final class TwoAddressResolver extends InetAddressResolverProvider {
    public static final String NAME = "two-addresses.test";
    public static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.2");

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                return host.equals(NAME)
                        ? Stream.of(
                                InetAddress.getByAddress(host, FIRST.getAddress()),
                                InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1}))
                        : configuration.builtinResolver().lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return configuration.builtinResolver().lookupByAddress(address);
            }
        };
    }

    @Override
    public String name() {
        return NAME;
    }
}
