package io.groupmembership.membership.shards;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.protocol.api.ShardFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One round of moves. A shard counts for its heir if it has one, and otherwise for its owner.
 *
 * <ol>
 *   <li>A shard that its taker avoids goes to the taker with the fewest that does not avoid it, if there is one.
 *   <li>Shards that count for no taker go to the takers with the fewest, the newest first. If no taker has room, they
 *       stay as they are. A free shard needs room now: recalled shards count while the taker holds them, and not
 *       while it waits for them.
 *   <li>If there are none, and counts differ by more than one, the fullest taker gives to the emptiest. At most a tenth of the shards are
 *       recalled for this at a time.
 * </ol>
 *
 * <p>A taker is <em>suspect</em> if it avoids at least as many shards as work on it. It gets only shards for which no other
 * taker has room, so a broken machine does not try one shard after the other.
 *
 * <p>It first decides how many shards each taker gives or gets, and then which, so that neighbours move together.
 */
final class MovePlan {
    private static final int PARTS = 10;

    /** The fewest shards first, and among those the newest. */
    private static final Comparator<Load> EMPTIEST =
            Comparator.<Load>comparingInt(load -> load.shards).thenComparingLong(load -> -load.incarnation);

    private static final Comparator<Load> NEEDIEST = Comparator.<Load, Boolean>comparing(load -> load.isSuspect)
            .thenComparing(load -> !load.hasRoom())
            .thenComparing(EMPTIEST);

    private static final class Load {
        private final Set<Integer> avoided;
        private final boolean isSuspect;
        private final long incarnation;
        private final int capacity;
        private int shards;

        /** How many of its shards are not recalled yet. */
        private int movable;

        /** How many it holds now, also recalled ones. */
        private final int held;

        private int gives;
        private int gets;
        private final List<Integer> gotten = new ArrayList<>();

        Load(ShardSummary.Taker taker) {
            this.incarnation = taker.member().incarnation();
            this.capacity = taker.capacity();
            this.held = taker.held();
            this.avoided = taker.failures().stream()
                    .filter(ShardFailure::avoided)
                    .map(ShardFailure::shard)
                    .collect(Collectors.toSet());
            this.isSuspect = !avoided.isEmpty()
                    && avoided.size() >= held - taker.failing().size();
        }

        boolean hasRoom() {
            return shards < capacity;
        }

        boolean hasRoomNow() {
            return held + gets < capacity;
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
    private final Set<Long> unavailable;
    private final Map<Long, Load> loads = new LinkedHashMap<>();

    /** Shards that don't move for balance, because they could go to a taker that avoids them. */
    private final Set<Integer> fixed = new HashSet<>();

    /**
     * @param takers those that can get shards
     * @param unavailable the incarnations of those that neither give nor get any for now
     */
    MovePlan(ShardMap map, List<ShardSummary.Taker> takers, Set<Long> unavailable) {
        this.map = map;
        this.unavailable = unavailable;
        takers.stream()
                .map(Load::new)
                .filter(load -> !unavailable.contains(load.incarnation))
                .forEach(load -> loads.put(load.incarnation, load));
        loads.values().stream().filter(load -> !load.isSuspect).forEach(load -> fixed.addAll(load.avoided));
    }

    List<Command.Move> moves(Set<Long> spares) {
        List<Integer> free = new ArrayList<>();
        List<Integer> misplaced = new ArrayList<>();
        List<Integer> unwanted = new ArrayList<>();
        // shards that run keep their room before those that are only expected
        count(false, free, misplaced, unwanted);
        count(true, free, misplaced, unwanted);
        if (place(free, Load::hasRoomNow) + place(misplaced, Load::hasRoom) + placeElsewhere(unwanted) == 0) {
            balance(spares);
            handOut(given());
        }
        return loads.values().stream()
                .filter(load -> !load.gotten.isEmpty())
                .map(load -> new Command.Move(load.incarnation, List.copyOf(load.gotten)))
                .toList();
    }

    /** Collects the shards that count for no taker, or for one that avoids them. */
    private void count(boolean isRecalled, List<Integer> free, List<Integer> misplaced, List<Integer> unwanted) {
        for (int shard = 0; shard < map.summary().count(); shard++) {
            if (isRecalled != (map.heir(shard) != 0)) {
                continue;
            }
            Load load = loads.get(isRecalled ? map.heir(shard) : map.owner(shard));
            if (load != null && load.hasRoom()) {
                load.shards++;
                load.movable += isRecalled || fixed.contains(shard) ? 0 : 1;
                if (load.avoided.contains(shard)) {
                    unwanted.add(shard);
                }
            } else if (isRecalled || !unavailable.contains(map.owner(shard))) {
                (map.owner(shard) == 0 ? free : misplaced).add(shard);
            }
        }
    }

    /** Returns for how many of these shards there is room. */
    private int place(List<Integer> shards, Predicate<Load> hasRoom) {
        PriorityQueue<Load> open = new PriorityQueue<>(NEEDIEST);
        loads.values().stream().filter(hasRoom).forEach(open::add);
        int placed = 0;
        for (; placed < shards.size() && !open.isEmpty(); placed++) {
            Load heir = open.remove();
            heir.get();
            if (hasRoom.test(heir)) {
                open.add(heir);
            }
        }
        handOut(shards);
        return placed;
    }

    /** Returns how many of these shards move. */
    private int placeElsewhere(List<Integer> unwanted) {
        NavigableSet<Load> open = new TreeSet<>(EMPTIEST);
        loads.values().stream()
                .filter(load -> !unwanted.isEmpty() && !load.isSuspect && load.hasRoom())
                .forEach(open::add);
        int moved = 0;
        for (int shard : unwanted) {
            Optional<Load> heir =
                    open.stream().filter(load -> !load.avoided.contains(shard)).findFirst();
            if (heir.isPresent()) {
                open.remove(heir.get());
                heir.get().shards++;
                heir.get().gotten.add(shard);
                heir.filter(Load::hasRoom).ifPresent(open::add);
                moved++;
            }
        }
        return moved;
    }

    /** Gives each taker as many of these shards as it is to get. */
    private void handOut(List<Integer> shards) {
        int from = 0;
        for (Load load : loads.values()) {
            load.gotten.addAll(shards.subList(from, from + load.gets));
            from += load.gets;
            load.gets = 0;
        }
    }

    private void balance(Set<Long> spares) {
        List<Load> settled = loads.values().stream()
                .filter(load -> !spares.contains(load.incarnation))
                .toList();
        NavigableSet<Load> heirs = new TreeSet<>(EMPTIEST);
        NavigableSet<Load> givers = new TreeSet<>(EMPTIEST);
        Consumer<Load> sortIn = load -> {
            if (load.hasRoom() && !load.isSuspect) {
                heirs.add(load);
            }
            if (load.movable > 0) {
                givers.add(load);
            }
        };
        settled.forEach(sortIn);
        // an unavailable owner may not release its shards for a long time
        long recalled = unavailable.isEmpty()
                ? map.summary().recalled()
                : IntStream.range(0, map.summary().count())
                        .filter(shard -> map.heir(shard) != 0 && !unavailable.contains(map.owner(shard)))
                        .count();
        int budget = Math.ceilDiv(map.summary().count(), PARTS) - (int) recalled;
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
            if (owner != null && owner.gives > 0 && map.heir(shard) == 0 && !fixed.contains(shard)) {
                owner.gives--;
                shards.add(shard);
            }
        }
        return shards.reversed();
    }
}
