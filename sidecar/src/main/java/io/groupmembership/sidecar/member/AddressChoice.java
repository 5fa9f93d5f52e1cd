package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.rules.Addresses;
import java.io.IOException;
import java.util.List;

/** Chooses the addresses that a join announces. It is asked before each join, because a machine's address may change. */
public interface AddressChoice {
    /**
     * @param remoteNodes the nodes that a node has named when it refused loopback; empty if none has
     * @throws IOException if there is no address now, but there may be one later
     */
    Addresses choose(List<HostPort> remoteNodes) throws IOException, Unusable;

    /** The options allow no address that works. The message names the option. */
    final class Unusable extends Exception {
        private static final long serialVersionUID = 1L;

        public Unusable(String message) {
            super(message);
        }
    }
}
