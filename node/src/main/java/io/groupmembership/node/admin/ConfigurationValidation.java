package io.groupmembership.node.admin;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.RaftState.Peer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Validates a request to change the configuration; the node decides whether the change is safe. A peerId is a nodeId, a
 * dot and the UUID of a volume.
 */
final class ConfigurationValidation {
    /** This is more than any change needs: 7 nodes, and 7 that replace them. */
    static final int MAX_PEERS = 16;

    private static final int UUID_CHARACTERS = 36;

    private ConfigurationValidation() {}

    /** A validated configuration. */
    record Change(Optional<List<String>> expectedPeerIds, List<Peer> peers) {}

    static Change validate(ConfigurationRequest request) {
        return new Change(expected(request.expected()), peers(request.peers()));
    }

    private static Optional<List<String>> expected(@Nullable List<@Nullable String> expected) {
        if (expected == null) {
            return Optional.empty();
        }
        checkSize("expected", expected.size());
        List<String> peerIds = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            peerIds.add(checkPeerId("expected[" + i + "]", expected.get(i)));
        }
        return Optional.of(List.copyOf(peerIds));
    }

    static List<Peer> peers(@Nullable List<@Nullable Peer> peers) {
        if (peers == null) {
            throw Problems.invalidField("peers", "is required");
        }
        checkSize("peers", peers.size());
        List<Peer> checked = new ArrayList<>();
        Set<String> peerIds = new HashSet<>();
        for (int i = 0; i < peers.size(); i++) {
            String field = "peers[" + i + "]";
            Peer peer = peers.get(i);
            if (peer == null) {
                throw Problems.invalidField(field, "must not be null");
            }
            if (!peerIds.add(checkPeerId(field + ".peerId", peer.peerId()))) {
                throw Problems.invalidField(field + ".peerId", "is a duplicate");
            }
            checkAddress(field + ".address", peer.address());
            checkAddress(field + ".clientAddress", peer.clientAddress());
            checkAddress(field + ".adminAddress", peer.adminAddress());
            checked.add(peer);
        }
        return List.copyOf(checked);
    }

    private static void checkSize(String field, int size) {
        if (size < 1 || size > MAX_PEERS) {
            throw Problems.invalidField(field, "must have 1 to " + MAX_PEERS + " peers, not " + size);
        }
    }

    static String checkPeerId(String field, @Nullable String peerId) {
        if (peerId == null) {
            throw Problems.invalidField(field, "is required");
        }
        int dot = peerId.length() - UUID_CHARACTERS - 1;
        if (dot < 1
                || peerId.charAt(dot) != '.'
                || Names.memberIdProblem(peerId.substring(0, dot)).isPresent()
                || !isUuid(peerId.substring(dot + 1))) {
            throw Problems.invalidField(field, "must be a nodeId, a dot and the UUID of a volume");
        }
        return peerId;
    }

    private static boolean isUuid(String text) {
        try {
            return UUID.fromString(text).toString().equalsIgnoreCase(text);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void checkAddress(String field, @Nullable String address) {
        if (address == null) {
            throw Problems.invalidField(field, "is required");
        }
        try {
            HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw Problems.invalidField(field, String.valueOf(e.getMessage()));
        }
    }
}
