package io.groupmembership.e2e.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;

/** A fault that is injected into a cluster. {@link ChaosCluster#repairAll} ends all faults. */
enum Fault {
    /** kill -9 of one node, of the leader as often as of another. */
    KILL {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.kill(node);
            return node.nodeId;
        }
    },

    /** kill -9 of two, or of all, so that nobody has a majority. */
    KILL_MAJORITY {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) {
            List<ChaosNode> nodes = some(rig, 2 + random.nextInt(2), random);
            nodes.forEach(rig::kill);
            return names(nodes);
        }
    },

    /** SIGSTOP; they go on where they were. */
    PAUSE {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> nodes = random.nextInt(3) > 0 ? List.of(oneOrLeader(rig, random)) : some(rig, 2, random);
            for (ChaosNode node : nodes) {
                node.pause();
            }
            return names(nodes);
        }
    },

    /** Two parts that don't hear each other; clients hear all. */
    PARTITION {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> side = some(rig, 1, random);
            return apart(rig, side);
        }
    },

    /** The leader is cut off from the other nodes, and clients still ask it. */
    LEADER_CUT_OFF {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            return apart(rig, List.of(rig.leader().orElse(rig.node(1))));
        }
    },

    /** One node is not heard by another, or by all others, and hears them. */
    ONE_WAY {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode mute = oneOrLeader(rig, random);
            boolean fully = random.nextBoolean();
            for (ChaosNode other : rig.running()) {
                if (other != mute) {
                    rig.network.cut(mute.place, other.place);
                    if (!fully) {
                        return mute.nodeId + " to " + other.nodeId;
                    }
                }
            }
            return mute.nodeId + " to all";
        }
    },

    /** Up to a third of what nodes send to each other. */
    LOSS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            double share = random.nextDouble(0.02, 0.33);
            for (ChaosNode from : rig.running()) {
                for (ChaosNode to : rig.running()) {
                    if (from != to) {
                        rig.network.lose(from.place, to.place, share);
                    }
                }
            }
            return String.format(Locale.ROOT, "%.0f %%", 100 * share);
        }
    },

    /** The time of day of one node is set, by up to an hour. */
    CLOCK {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            Duration ahead = Duration.ofSeconds(random.nextLong(-3600, 3600));
            rig.setClock(node, ahead);
            return node.nodeId + " by " + ahead;
        }
    },

    /** No space left: for a node that runs, or for one that starts. */
    FULL_DISK {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.fillDisk(node);
            if (random.nextBoolean()) {
                return node.nodeId;
            }
            rig.kill(node);
            rig.start(node);
            return node.nodeId + " as it starts";
        }
    },

    /** fsync fails. */
    FAILING_DISK {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.failDisk(node);
            return node.nodeId;
        }
    },

    /** fsync takes up to a second longer. */
    SLOW_DISK {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            Duration longer = Duration.ofMillis(random.nextLong(50, 1_000));
            rig.slowDisk(node, longer);
            return node.nodeId + " by " + longer.toMillis() + " ms";
        }
    },

    /** fsync does not return. */
    HANGING_DISK {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.hangDisk(node);
            return node.nodeId;
        }
    },

    /** All connections of one node, or about half of them, die without a reset. */
    SILENT_CONNECTIONS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            boolean all = random.nextBoolean();
            SplittableRandom each = random.split();
            for (LinkFaults.Connection connection : rig.links.connections(node.place)) {
                if (all || each.nextBoolean()) {
                    rig.links.silence(connection);
                }
            }
            return (all ? "all of " : "half of ") + node.nodeId;
        }
    },

    /** A round trip between one node and the others takes up to 150 ms. */
    FAR_NODE {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            Duration roundTrip = Duration.ofMillis(random.nextLong(50, 151));
            rig.links.moveAway(node.place, roundTrip);
            return node.nodeId + " by " + roundTrip.toMillis() + " ms";
        }
    },

    /** Two nodes, or all, restart at each other's addresses, and DNS is stale for a while. */
    EXCHANGED_ADDRESSES {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> nodes = some(rig, 2 + random.nextInt(2), random);
            rig.exchangeAddresses(nodes);
            return names(nodes);
        }
    },

    /** Each node can send only 5 to 20 Mbit/s, and clients write large values for ten seconds. */
    LOW_BANDWIDTH {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            int megabits = random.nextInt(5, 21);
            for (ChaosNode node : rig.all()) {
                rig.network.limitBandwidth(node.place, megabits);
            }
            try (LargeWriters _ = new LargeWriters(rig.apis())) {
                Thread.sleep(Duration.ofSeconds(10));
            }
            return megabits + " Mbit/s";
        }
    },

    /** Each new connection between nodes takes 2.5 s, and one node is killed. */
    SLOW_CONNECTIONS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.links.slowNewConnections();
            rig.kill(node);
            return "and kill " + node.nodeId;
        }
    },

    /** A firewall in front of one node, or of each, passes only the connections that are open already. */
    FIREWALL {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> nodes = random.nextBoolean() ? List.of(oneOrLeader(rig, random)) : rig.usual();
            for (ChaosNode node : nodes) {
                rig.network.blockNewConnections(node.place);
            }
            return names(nodes);
        }
    },

    /** The machine of one node, or those of all at once, lose power, and what was not synced. */
    POWER_LOSS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> nodes = random.nextInt(3) > 0 ? List.of(oneOrLeader(rig, random)) : rig.usual();
            rig.losePower(nodes);
            return names(nodes);
        }
    },

    /** A node ends, its volume is lost, and it comes in as a new peer. */
    WIPE {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.kill(node);
            node.wipe();
            rig.start(node);
            return node.nodeId;
        }
    },

    /** From three to five nodes, and back. */
    SCALE {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws InterruptedException {
            return rig.bringIn(rig.all(), Duration.ofSeconds(15)).orElse("five nodes");
        }
    },

    /** Another node is made the leader. */
    TRANSFER {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            Optional<ChaosNode> leader = rig.leader();
            ChaosNode to = some(rig, 1, random).getFirst();
            return leader.isPresent()
                    ? to.nodeId + " " + Configuration.transfer(leader.get(), to).status()
                    : "nobody leads";
        }
    },

    /** A node is down until the others have purged the entries that it lacks. */
    LEFT_BEHIND {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws InterruptedException {
            ChaosNode node = oneOrLeader(rig, random);
            rig.kill(node);
            return node.nodeId + (Backlog.outrun(rig) ? "" : ", but writes have stopped");
        }
    },

    /** Both name servers refuse all queries, and then the leader is lost. */
    REFUSING_DNS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            rig.breakDns(NameServers.State.REFUSING);
            return lose(rig, rig.awaitLeaderFirst().getFirst(), random);
        }
    },

    /** Neither name server answers, and then the leader is lost. */
    HANGING_DNS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            rig.breakDns(NameServers.State.HANGING);
            return lose(rig, rig.awaitLeaderFirst().getFirst(), random);
        }
    },

    /** The first of the two name servers stops answering, and then the leader is lost. */
    SLOW_DNS {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            rig.breakDns(NameServers.State.FIRST_LOST);
            return lose(rig, rig.awaitLeaderFirst().getFirst(), random);
        }
    },

    /** Large packets to and from one node are dropped. The write with which {@link Nemesis} checks progress needs them. */
    SIZE_LIMIT {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            ChaosNode node = rig.awaitLeaderFirst().get(random.nextInt(3) > 0 && rig.mayBlockLeader() ? 0 : 1);
            rig.network.limitPacketSize(node.place);
            return node.nodeId;
        }
    },

    /** The output of one node is a full pipe. If that is a follower, the leader is lost. */
    BLOCKED_OUTPUT {
        @Override
        String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException {
            List<ChaosNode> nodes = rig.awaitLeaderFirst();
            int index = random.nextInt(nodes.size());
            nodes.get(index).blockOutput();
            return nodes.get(index).nodeId + (index == 0 ? "" : " " + lose(rig, nodes.getFirst(), random));
        }
    };

    /** Begins it; returns what was drawn. */
    abstract String strike(ChaosCluster rig, SplittableRandom random) throws IOException, InterruptedException;

    /** Whether writes must go on while this is the only fault. */
    boolean leavesAMajority() {
        return this != KILL_MAJORITY && this != PAUSE && this != LOSS && this != FIREWALL;
    }

    /** Whether the bound for a gap is checked while it lasts. It then comes alone, so that a majority stays healthy. */
    boolean isLasting() {
        return EnumSet.of(REFUSING_DNS, HANGING_DNS, SLOW_DNS, SIZE_LIMIT, BLOCKED_OUTPUT)
                .contains(this);
    }

    /** Whether a node then needs a snapshot, if this is the only fault and the log has been purged before. */
    boolean forcesASnapshot() {
        return this == WIPE || this == LEFT_BEHIND;
    }

    /** Its name as people read it. */
    String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String lose(ChaosCluster rig, ChaosNode node, SplittableRandom random)
            throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            rig.kill(node);
            return "and kill " + node.nodeId;
        }
        rig.loseMachine(node);
        return "and lose the machine of " + node.nodeId;
    }

    private static ChaosNode oneOrLeader(ChaosCluster rig, SplittableRandom random) throws InterruptedException {
        ChaosNode any = some(rig, 1, random).getFirst();
        return random.nextBoolean() ? rig.leader().orElse(any) : any;
    }

    private static List<ChaosNode> some(ChaosCluster rig, int count, SplittableRandom random) {
        List<ChaosNode> left = new ArrayList<>(rig.usual());
        while (left.size() > count) {
            left.remove(random.nextInt(left.size()));
        }
        return left;
    }

    private static String apart(ChaosCluster rig, List<ChaosNode> side) throws IOException, InterruptedException {
        for (ChaosNode here : side) {
            for (ChaosNode there : rig.running()) {
                if (!side.contains(there)) {
                    rig.network.part(here.place, there.place);
                }
            }
        }
        return names(side);
    }

    private static String names(List<ChaosNode> nodes) {
        return String.join(", ", nodes.stream().map(node -> node.nodeId).toList());
    }
}
