package io.groupmembership.node.monitor;

import java.net.InetAddress;

/** A CIDR block: the IP addresses that share their leading {@code bits} with {@code first}. */
public record IpNetwork(InetAddress first, int bits) {
    public IpNetwork {
        if (bits < 0 || bits > first.getAddress().length * 8) {
            throw new IllegalArgumentException("too many bits");
        }
    }

    /**
     * @param text as in "10.0.0.0/8" and "fd00::/8"
     * @throws IllegalArgumentException if it is invalid
     */
    public static IpNetwork parse(String text) {
        int slash = text.indexOf('/');
        return new IpNetwork(
                InetAddress.ofLiteral(text.substring(0, Math.max(0, slash))),
                Integer.parseInt(text.substring(slash + 1)));
    }

    /** The network that has only this address. */
    public static IpNetwork of(InetAddress address) {
        return new IpNetwork(address, address.getAddress().length * 8);
    }

    public boolean contains(InetAddress address) {
        byte[] bytes = address.getAddress();
        byte[] prefix = first.getAddress();
        if (bytes.length != prefix.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit += 8) {
            int mask = 0xff << Math.max(0, 8 - (bits - bit)) & 0xff;
            if (((bytes[bit / 8] ^ prefix[bit / 8]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
