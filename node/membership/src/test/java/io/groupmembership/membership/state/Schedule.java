package io.groupmembership.membership.state;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.Command.Removal;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;

/**
 * A random log of a small cluster, with so few groups, ids, instances and keys that commands conflict all the time.
 * Each entry is generated from one number and the current state, so that half of the things that it names exist.
 */
record Schedule(List<LogEntry> entries) {
    /** Log entries that are not ours lie between those that are. */
    static final int INDEX_STEP = 100;

    private static final int ORIGINS = 3;

    static Arbitrary<Schedule> any(int most) {
        return of(most, 4);
    }

    /** One command an entry, so that each can be looked at by itself. */
    static Arbitrary<Schedule> ofSingleCommands(int most) {
        return of(most, 1);
    }

    static Schedule ofSingleCommands(List<Long> seeds) {
        return new Generator(1).draw(seeds);
    }

    /** The same log without its deletions of groups. */
    Schedule withoutDeletions() {
        return new Schedule(entries.stream()
                .map(entry -> new LogEntry(
                        entry.leader(),
                        entry.leaderMillis(),
                        new Batch(
                                entry.batch().origin(),
                                entry.batch().sequence(),
                                entry.batch().lowestPending(),
                                entry.batch().requests().stream()
                                        .filter(request -> !(request.command() instanceof Command.DeleteGroup
                                                || request.command() instanceof Command.DeleteNamespace))
                                        .toList())))
                .toList());
    }

    static Schedule of(List<Long> seeds) {
        return new Generator(4).draw(seeds);
    }

    private static Arbitrary<Schedule> of(int most, int mostRequests) {
        return Arbitraries.longs()
                .withDistribution(net.jqwik.api.RandomDistribution.uniform())
                .withoutEdgeCases()
                .list()
                .ofMinSize(1)
                .ofMaxSize(most)
                .map(seeds -> new Generator(mostRequests).draw(seeds));
    }

    static long index(int entry) {
        return 10 + (long) INDEX_STEP * entry;
    }

    /** Applies every entry once, each after a trip through the log. */
    MembershipState play(EventSink events) {
        MembershipState state = new MembershipState(TestCluster.ID);
        for (int i = 0; i < entries.size(); i++) {
            List<Result> ignored = state.apply(TestCluster.throughTheLog(entries.get(i)), index(i), events);
        }
        return state;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("\n");
        entries.forEach(entry -> text.append(entry).append('\n'));
        return text.toString();
    }

    /** Draws entries, and applies them to know what the next may name. */
    private static final class Generator {
        private final int mostRequests;
        private final MembershipState state = new MembershipState(TestCluster.ID);
        private final Map<Long, Long> sequences = new HashMap<>();
        private final List<CommandRequest> keyed = new ArrayList<>();
        private long lastKey;

        Generator(int mostRequests) {
            this.mostRequests = mostRequests;
        }

        Schedule draw(List<Long> seeds) {
            List<LogEntry> entries = new ArrayList<>();
            for (long seed : seeds) {
                RandomGenerator random = new SplittableRandom(seed);
                long origin = 1L + random.nextInt(ORIGINS);
                long sequence = sequences.merge(origin, 1L, Long::sum);
                long lowestPending = Math.max(1, sequence - random.nextInt(4));
                List<CommandRequest> requests = new ArrayList<>();
                for (int left = 1 + random.nextInt(mostRequests); left > 0; left--) {
                    requests.add(request(random));
                }
                if (random.nextInt(20) == 0 && mostRequests > 1) {
                    requests.clear();
                }
                LogEntry entry = new LogEntry(
                        "node-" + random.nextInt(4),
                        random.nextInt(1_000_000),
                        new Batch(origin, sequence, lowestPending, List.copyOf(requests)));
                List<Result> ignored = state.apply(entry, index(entries.size()), EventSink.NONE);
                entries.add(entry);
            }
            return new Schedule(List.copyOf(entries));
        }

        private CommandRequest request(RandomGenerator random) {
            if (!keyed.isEmpty() && random.nextInt(10) == 0) {
                return keyed.get(random.nextInt(keyed.size()));
            }
            Command command = command(random);
            if (random.nextInt(3) != 0) {
                return new CommandRequest(Optional.empty(), command);
            }
            long key = random.nextInt(8) == 0 ? random.nextLong(lastKey + 1) : ++lastKey;
            CommandRequest request = new CommandRequest(
                    Optional.of(new CommandRequest.IdempotencyKey(key, -key, random.nextInt())), command);
            keyed.add(request);
            return request;
        }

        private Command command(RandomGenerator random) {
            if (random.nextInt(25) == 0) {
                return ofKeeping(random);
            }
            if (random.nextInt(40) == 0) {
                return ofNamespaces(random);
            }
            if (random.nextInt(15) == 0) {
                return ifLeader(random);
            }
            int dice = random.nextInt(100);
            if (dice < 34) {
                List<Joiner> joiners = new ArrayList<>();
                GroupKey group = group(random);
                for (int left = random.nextInt(4); left >= 0; left--) {
                    joiners.add(joiner(random, group));
                }
                return new Command.Join(group, joiners);
            } else if (dice < 46) {
                GroupKey group = group(random);
                String id = id(random);
                OptionalLong incarnation = incarnation(random, group, id);
                if (dice == 45) {
                    return new Command.Withdraw(group, id, new UUID(5, random.nextInt(5)));
                }
                return dice < 41
                        ? new Command.Leave(group, id, incarnation)
                        : new Command.Revoke(group, id, incarnation);
            } else if (dice < 61) {
                List<Removal> targets = new ArrayList<>();
                for (int left = random.nextInt(4); left >= 0; left--) {
                    targets.add(target(random));
                }
                return new Command.Remove(targets);
            } else if (dice < 66) {
                return new Command.PutPolicy(
                        group(random),
                        random.nextInt(4) == 0
                                ? GroupPolicy.DEFAULT
                                : new GroupPolicy(1_000L * (1 + random.nextInt(8)), 3, 1 + random.nextInt(4)));
            } else if (dice < 73) {
                return new Command.KvPut(key(random), new byte[random.nextInt(3)], condition(random));
            } else if (dice < 76) {
                return new Command.KvDelete(key(random), condition(random));
            } else if (dice < 82) {
                int number = 1 + random.nextInt(4);
                return TestCluster.nodeUp(number, "http://10.0.0." + number + ":77" + (random.nextInt(8) == 0 ? 9 : 1));
            } else if (dice < 88) {
                List<Command.Beat> beats = new ArrayList<>();
                for (int left = random.nextInt(4); left >= 0; left--) {
                    beats.add(beat(random));
                }
                return new Command.Tick(beats);
            } else if (dice < 94) {
                List<Command.Assignment> assignments = new ArrayList<>();
                for (int left = random.nextInt(4); left >= 0; left--) {
                    assignments.add(assignment(random));
                }
                return new Command.Assign(assignments);
            }
            if (dice > 96) {
                return amend(random);
            }
            String nodeId = nodeId(random);
            int liveness = state.node(nodeId).map(NodeRecord::liveness).orElse(0);
            return new Command.NodeDown(nodeId, random.nextInt(4) == 0 ? liveness + 1 : liveness);
        }

        /** With the token of the leader, of another member, of another group's leader, or with any earlier one. */
        private Command ifLeader(RandomGenerator random) {
            GroupKey group = group(random);
            Optional<Member> holder = switch (random.nextInt(5)) {
                case 0, 1 -> state.leader(group);
                case 2 -> member(group, id(random));
                case 3 -> state.leader(group(random));
                default -> Optional.empty();
            };
            return new Command.IfLeader(
                    group,
                    holder.map(Member::leadOrder).orElseGet(() -> random.nextLong(state.lastIncarnation() + 1)),
                    random.nextInt(3) == 0
                            ? new Command.KvDelete(key(random), condition(random))
                            : new Command.KvPut(key(random), new byte[1], condition(random)));
        }

        private static Command ofNamespaces(RandomGenerator random) {
            String namespace = random.nextInt(4) == 0 ? "ns" : group(random).namespace();
            NamespaceLimit limit = NamespaceLimit.values()[random.nextInt(3)];
            long max = random.nextInt(-1, limit == NamespaceLimit.KEY_BYTES ? 200 : 5);
            return random.nextBoolean()
                    ? new Command.DeleteNamespace(namespace, random.nextBoolean())
                    : new Command.PutLimits(
                            random.nextBoolean(), List.of(new NamespaceLimitSetting(namespace, limit, max)));
        }

        private Command ofKeeping(RandomGenerator random) {
            List<KeptMembers.KeptMember> kept = KeptMembers.list(state, "", 100);
            if (kept.isEmpty() || random.nextInt(3) == 0) {
                return new Command.DeleteGroup(group(random));
            }
            KeptMembers.KeptMember one = kept.get(random.nextInt(kept.size()));
            return new Command.Rejoin(one.group(), one.spec());
        }

        private Command amend(RandomGenerator random) {
            GroupKey group = group(random);
            String id = random.nextInt(3) == 0
                    ? state.view(group).flatMap(GroupView::leader).orElse("nobody")
                    : id(random);
            List<Command.Amendment> amendments = new ArrayList<>();
            for (int left = random.nextInt(2); left >= 0; left--) {
                boolean yes = random.nextBoolean();
                amendments.add(
                        switch (random.nextInt(5)) {
                            case 0 -> new Command.Amendment.Drained(yes);
                            case 1 -> new Command.Amendment.Ready(yes);
                            case 2 -> new Command.Amendment.Leads(yes);
                            case 3 ->
                                new Command.Amendment.GivesUp(
                                        member(group, id).map(Member::leadOrder).orElse(7L) + (yes ? 0 : 1));
                            default -> new Command.Amendment.Described(yes ? Map.of("zone", "eu-2") : Map.of());
                        });
            }
            return new Command.Amend(group, id, incarnation(random, group, id), amendments);
        }

        private Command.Beat beat(RandomGenerator random) {
            String nodeId = nodeId(random);
            long bootId = state.node(nodeId).map(NodeRecord::bootId).orElse(0L);
            return new Command.Beat(
                    nodeId,
                    bootId + (random.nextInt(3) == 0 ? 1 : 0),
                    random.nextLong(),
                    state.appliedIndex() - (long) INDEX_STEP * random.nextInt(3));
        }

        private Command.Assignment assignment(RandomGenerator random) {
            Removal meant = target(random);
            return new Command.Assignment(
                    meant.group(),
                    meant.memberId(),
                    meant.incarnation(),
                    meant.assignmentEpoch(),
                    nodeId(random),
                    random.nextInt(3) == 0);
        }

        private static String nodeId(RandomGenerator random) {
            return "node-" + (1 + random.nextInt(5));
        }

        private Joiner joiner(RandomGenerator random, GroupKey group) {
            String id = id(random);
            Optional<MemberSpec> waiting = member(group, id)
                    .flatMap(member -> Optional.ofNullable(member.revocation()))
                    .flatMap(Revocation::successor);
            if (waiting.isPresent() && random.nextInt(3) == 0) {
                return new Joiner(waiting.get(), incarnation(random, group, id));
            }
            Optional<UUID> instance =
                    random.nextInt(3) == 0 ? Optional.empty() : Optional.of(new UUID(5, random.nextInt(5)));
            boolean usual = random.nextInt(8) != 0;
            MemberSpec spec = MemberSpec.of(
                    id,
                    "10.1.0." + random.nextInt(2) + ":7000",
                    instance.isPresent() == usual ? HeartbeatMode.UDP : HeartbeatMode.TCP,
                    "10.1.0.0:7000",
                    instance,
                    random.nextInt(4) == 0 ? Map.of("zone", "eu-1") : Map.of());
            return new Joiner(
                    random.nextInt(16) == 0 ? spec.leadingWhenReady() : spec,
                    incarnation(random, group, id),
                    instance.isEmpty() && random.nextInt(4) == 0);
        }

        private OptionalLong incarnation(RandomGenerator random, GroupKey group, String id) {
            return switch (random.nextInt(4)) {
                case 0, 1 -> OptionalLong.empty();
                case 2 -> OptionalLong.of(1L + random.nextInt(20));
                default ->
                    OptionalLong.of(member(group, id).map(Member::incarnation).orElse(7L));
            };
        }

        private Removal target(RandomGenerator random) {
            GroupKey group = group(random);
            String id = id(random);
            Member member = member(group, id).orElse(new Member(TestCluster.agent(id, 1), 3, 1, 0, null));
            return new Removal(
                    group,
                    id,
                    member.incarnation() - (random.nextInt(8) == 0 ? 1 : 0),
                    member.assignmentEpoch() + (random.nextInt(8) == 0 ? 1 : 0),
                    member.revocation() != null && random.nextBoolean()
                            ? member.revocation().reason()
                            : random.nextBoolean() ? LeaveReason.CRASHED : LeaveReason.EVICTED,
                    random.nextBoolean() ? Evidence.NONE : TestCluster.SILENCE);
        }

        private Optional<Member> member(GroupKey group, String id) {
            return state.view(group).stream()
                    .flatMap(view -> view.members().stream())
                    .filter(member -> member.memberId().equals(id))
                    .findFirst();
        }

        private static GroupKey group(RandomGenerator random) {
            return new GroupKey("ns" + random.nextInt(2), "g" + random.nextInt(2));
        }

        private static String id(RandomGenerator random) {
            return "m" + random.nextInt(6);
        }

        private static String key(RandomGenerator random) {
            return "ns/k" + random.nextInt(3);
        }

        private static KvCondition condition(RandomGenerator random) {
            return switch (random.nextInt(6)) {
                case 0 -> new KvCondition.Absent();
                case 1 -> new KvCondition.Present();
                case 2 -> new KvCondition.VersionIs(random.nextInt(6));
                case 3 -> new KvCondition.VersionIsNot(random.nextInt(6));
                default -> new KvCondition.Always();
            };
        }
    }
}
