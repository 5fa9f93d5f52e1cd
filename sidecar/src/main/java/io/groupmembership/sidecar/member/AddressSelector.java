package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import java.io.IOException;
import java.util.List;

/**
 * Chooses the addresses that a join announces. It is asked before each join, because a machine's address may change.
 */
public interface AddressSelector {
    /**
     * @param remoteNodes the nodes that a node has named when it refused loopback; empty if none has
     * @throws IOException if there is no address now, but there may be one later
     */
    AnnouncedAddresses choose(List<HostPort> remoteNodes) throws IOException, UnusableException;

    /** The options allow no address that works. The message names the option. */
    final class UnusableException extends Exception {
        private static final long serialVersionUID = 1L;

        public UnusableException(String message) {
            super(message);
        }
    }
}
