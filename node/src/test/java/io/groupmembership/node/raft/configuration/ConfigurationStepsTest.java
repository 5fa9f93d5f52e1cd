package io.groupmembership.node.raft.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.RaftState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Peers are written as the number of the node and a letter for the volume: 2b is node-2's second volume. */
class ConfigurationStepsTest {
    private static RaftState.Peer peer(String peer) {
        String address = "10.0.0." + peer.charAt(0);
        return new RaftState.Peer(
                "node-" + peer.charAt(0) + "." + String.valueOf(peer.charAt(1)).repeat(8)
                        + "-0000-0000-0000-000000000000",
                address + ":1",
                address + ":2",
                address + ":3");
    }

    private static List<RaftState.Peer> peers(String peers) {
        return Stream.of(peers.split(" ")).map(ConfigurationStepsTest::peer).toList();
    }

    private static String text(List<RaftState.Peer> peers) {
        return peers.stream()
                .map(peer -> peer.peerId().substring(5, 6) + peer.peerId().charAt(7))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    /** Every configuration on the way, the last one included. */
    private static List<String> way(String now, String wanted, String down, String leader) {
        Set<String> healthyPeers = new HashSet<>();
        Stream.concat(peers(now).stream(), peers(wanted).stream())
                .filter(peer -> down.isEmpty() || !peers(down).contains(peer))
                .forEach(peer -> healthyPeers.add(peer.peerId()));
        List<String> way = new ArrayList<>();
        Optional<List<RaftState.Peer>> next = Optional.of(peers(now));
        while (true) {
            next = ConfigurationSteps.next(
                    next.orElseThrow(),
                    peers(wanted),
                    healthyPeers,
                    peer(leader).peerId());
            if (next.isEmpty()) {
                return way;
            }
            way.add(text(next.get()));
        }
    }

    @Test
    void threeBecomeFiveAndFiveBecomeThreeOneByOne() {
        assertThat(way("1a 2a 3a", "1a 2a 3a 4a 5a", "", "1a")).containsExactly("1a 2a 3a 4a", "1a 2a 3a 4a 5a");
        assertThat(way("1a 2a 3a 4a 5a", "1a 2a 3a", "", "1a")).containsExactly("1a 2a 3a 5a", "1a 2a 3a");
    }

    @Test
    void aWipedPeerLeavesBeforeItsSuccessorJoins() {
        assertThat(way("1a 2a 3a", "1a 2a 3b", "", "1a")).containsExactly("1a 2a", "1a 2a 3b");
    }

    @Test
    void aPeerThatTakesPartLeavesOnceAnotherHasJoined() {
        assertThat(way("1a 2a 3a", "1a 2a 4a", "", "1a")).containsExactly("1a 2a 3a 4a", "1a 2a 4a");
        assertThat(way("1a 2a 3a", "1a 2a 4a", "3a", "1a")).containsExactly("1a 2a", "1a 2a 4a");
    }

    @Test
    void theLeaderLeavesLast() {
        assertThat(way("1a 2a 3a 4a 5a", "3a 4a 5a", "", "1a")).containsExactly("1a 3a 4a 5a", "3a 4a 5a");
    }

    @Test
    void theWantedConfigurationNeedsNoStep() {
        assertThat(way("1a 2a 3a", "3a 2a 1a", "", "1a")).isEmpty();
    }

    /** If it does before the first step and after the last one. */
    @Test
    void aMajorityTakesPartAfterEachStep() {
        SplittableRandom random = new SplittableRandom(22);
        List<RaftState.Peer> all = peers("1a 2a 3a 4a 5a 6a 7a 1b 2b 3b");
        int tried = 0;
        while (tried < 2_000) {
            List<RaftState.Peer> now = some(all, random);
            List<RaftState.Peer> wanted = some(all, random);
            Set<String> healthyPeers =
                    some(all, random).stream().map(RaftState.Peer::peerId).collect(Collectors.toSet());
            wanted.stream().filter(peer -> !now.contains(peer)).forEach(peer -> healthyPeers.add(peer.peerId()));
            if (!hasMajority(now, healthyPeers) || !hasMajority(wanted, healthyPeers)) {
                continue;
            }
            tried++;
            String leader = now.stream()
                    .map(RaftState.Peer::peerId)
                    .filter(healthyPeers::contains)
                    .findFirst()
                    .orElseThrow();
            List<RaftState.Peer> here = now;
            for (Optional<List<RaftState.Peer>> next = Optional.of(now);
                    next.isPresent();
                    next = ConfigurationSteps.next(here, wanted, healthyPeers, leader)) {
                here = next.get();
                assertThat(hasMajority(here, healthyPeers))
                        .as("%s on the way from %s to %s", text(here), text(now), text(wanted))
                        .isTrue();
            }
            assertThat(here).containsExactlyInAnyOrderElementsOf(wanted);
        }
    }

    private static List<RaftState.Peer> some(List<RaftState.Peer> all, SplittableRandom random) {
        return all.stream().filter(_ -> random.nextInt(3) > 0).toList();
    }

    private static boolean hasMajority(List<RaftState.Peer> peers, Set<String> healthyPeers) {
        return peers.stream()
                        .filter(peer -> healthyPeers.contains(peer.peerId()))
                        .count()
                > peers.size() / 2;
    }
}
