package io.groupmembership.membership.shards;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One round of moves. A shard counts for its heir if it has one, and otherwise for its owner.
 *
 * <ol>
 *   <li>Shards that count for no taker go to the takers with the fewest, the newest first. If no taker has room, they
 *       stay as they are.
 *   <li>If there are none, and counts differ by more than one, the fullest taker gives to the emptiest. At most a tenth of the shards are
 *       recalled for this at a time.
 * </ol>
 *
 * <p>It first decides how many shards each taker gives or gets, and then which, so that neighbours move together.
 */
final class MovePlan {
    private static final int PARTS = 10;

    /** The fewest shards first, and among those the newest. */
    private static final Comparator<Load> EMPTIEST =
            Comparator.<Load>comparingInt(load -> load.shards).thenComparingLong(load -> -load.incarnation);

    private static final class Load {
        private final long incarnation;
        private final int capacity;
        private int shards;

        /** How many of its shards are not recalled yet. */
        private int movable;

        private int gives;
        private int gets;

        Load(ShardSummary.Taker taker) {
            this.incarnation = taker.member().incarnation();
            this.capacity = taker.capacity();
        }

        boolean hasRoom() {
            return shards < capacity;
        }

        void get() {
            shards++;
            gets++;
        }

        void give() {
            shards--;
            movable--;
            gives++;
        }
    }

    private final ShardMap map;
    private final Map<Long, Load> loads = new LinkedHashMap<>();

    /** @param takers those that can get shards */
    MovePlan(ShardMap map, List<ShardSummary.Taker> takers) {
        this.map = map;
        takers.stream().map(Load::new).forEach(load -> loads.put(load.incarnation, load));
    }

    List<Command.Move> moves(Set<Long> spares) {
        List<Integer> homeless = count();
        List<Integer> moving = homeless.subList(0, place(homeless.size()));
        if (moving.isEmpty()) {
            balance(spares);
            moving = given();
        }
        List<Command.Move> moves = new ArrayList<>();
        int from = 0;
        for (Load load : loads.values()) {
            if (load.gets > 0) {
                moves.add(new Command.Move(load.incarnation, List.copyOf(moving.subList(from, from + load.gets))));
                from += load.gets;
            }
        }
        return moves;
    }

    /** Returns the shards that count for no taker, the free ones first. */
    private List<Integer> count() {
        List<Integer> free = new ArrayList<>();
        List<Integer> misplaced = new ArrayList<>();
        for (int shard = 0; shard < map.summary().count(); shard++) {
            boolean isRecalled = map.heir(shard) != 0;
            Load load = loads.get(isRecalled ? map.heir(shard) : map.owner(shard));
            if (load != null && load.hasRoom()) {
                load.shards++;
                load.movable += isRecalled ? 0 : 1;
            } else {
                (map.owner(shard) == 0 ? free : misplaced).add(shard);
            }
        }
        free.addAll(misplaced);
        return free;
    }

    /** Returns for how many of these shards there is room. */
    private int place(int shards) {
        PriorityQueue<Load> open = new PriorityQueue<>(EMPTIEST);
        loads.values().stream().filter(Load::hasRoom).forEach(open::add);
        int placed = 0;
        for (; placed < shards && !open.isEmpty(); placed++) {
            Load heir = open.remove();
            heir.get();
            if (heir.hasRoom()) {
                open.add(heir);
            }
        }
        return placed;
    }

    private void balance(Set<Long> spares) {
        List<Load> settled = loads.values().stream()
                .filter(load -> !spares.contains(load.incarnation))
                .toList();
        NavigableSet<Load> heirs = new TreeSet<>(EMPTIEST);
        NavigableSet<Load> givers = new TreeSet<>(EMPTIEST);
        Consumer<Load> sortIn = load -> {
            if (load.hasRoom()) {
                heirs.add(load);
            }
            if (load.movable > 0) {
                givers.add(load);
            }
        };
        settled.forEach(sortIn);
        int budget = Math.ceilDiv(map.summary().count(), PARTS) - map.summary().recalled();
        while (budget-- > 0
                && !heirs.isEmpty()
                && !givers.isEmpty()
                && givers.last().shards - heirs.first().shards > 1) {
            Load heir = heirs.removeFirst();
            Load giver = givers.removeLast();
            givers.remove(heir);
            heirs.remove(giver);
            heir.get();
            giver.give();
            sortIn.accept(heir);
            sortIn.accept(giver);
        }
    }

    private List<Integer> given() {
        List<Integer> shards = new ArrayList<>();
        for (int shard = map.summary().count() - 1; shard >= 0; shard--) {
            Load owner = loads.get(map.owner(shard));
            if (owner != null && owner.gives > 0 && map.heir(shard) == 0) {
                owner.gives--;
                shards.add(shard);
            }
        }
        return shards.reversed();
    }
}
