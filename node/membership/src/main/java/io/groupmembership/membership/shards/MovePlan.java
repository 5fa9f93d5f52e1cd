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

/**
 * Computes one round of shard moves between <em>takers</em>, the members that accept shards. A shard counts for its
 * transferee if it has one, and otherwise for its owner.
 *
 * <ol>
 *   <li>A shard that its taker avoids goes to the taker with the fewest that does not avoid it, if there is one.
 *   <li>Shards that count for no taker go to the takers with the fewest, the newest first. If no taker has room, they
 *       stay as they are. A free shard needs room now: recalled shards count while the taker holds them, and not while
 *       it waits for them.
 *   <li>If there are none, and counts differ by more than one, the fullest taker gives to the emptiest. At most a tenth
 *       of the shards are recalled for this at a time.
 * </ol>
 *
 * <p>A taker is <em>suspect</em> if the shards that it avoids are at least as many as those that run on it without
 * failing. It gets only shards for which no other taker has room, so a broken machine does not try one shard after the
 * other.
 *
 * <p>It first decides how many shards each taker gives or gets, and then which, so that neighbours move together.
 */
final class MovePlan {
    private static final int REBALANCE_DIVISOR = 10;

    /** Orders takers by their number of shards, and among equals puts the newest first. */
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

        /** How many shards it owns now, including recalled ones. */
        private final int held;

        private int toGive;
        private int toReceive;
        private final List<Integer> received = new ArrayList<>();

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
            return held + toReceive < capacity;
        }

        void receive() {
            shards++;
            toReceive++;
        }

        void give() {
            shards--;
            movable--;
            toGive++;
        }
    }

    private final ShardMap map;
    private final Set<Long> unavailable;
    private final Map<Long, Load> loads = new LinkedHashMap<>();

    /** Shards that don't move for balance, because they could go to a taker that avoids them. */
    private final Set<Integer> pinned = new HashSet<>();

    /**
     * Prepares a plan.
     *
     * @param takers the members that can get shards
     * @param unavailable the incarnations of the takers that neither give nor get shards for now
     */
    MovePlan(ShardMap map, List<ShardSummary.Taker> takers, Set<Long> unavailable) {
        this.map = map;
        this.unavailable = unavailable;
        takers.stream()
                .map(Load::new)
                .filter(load -> !unavailable.contains(load.incarnation))
                .forEach(load -> loads.put(load.incarnation, load));
        loads.values().stream().filter(load -> !load.isSuspect).forEach(load -> pinned.addAll(load.avoided));
    }

    /** @param exempt the incarnations of the takers that neither give nor get shards for balance */
    List<Command.ShardMove> moves(Set<Long> exempt) {
        List<Integer> free = new ArrayList<>();
        List<Integer> misplaced = new ArrayList<>();
        List<Integer> unwanted = new ArrayList<>();
        // count settled shards first, so that shards in transit can't displace them
        count(false, free, misplaced, unwanted);
        count(true, free, misplaced, unwanted);
        if (place(free, Load::hasRoomNow) + place(misplaced, Load::hasRoom) + placeElsewhere(unwanted) == 0) {
            balance(exempt);
            distribute(takeDonatedShards());
        }
        return loads.values().stream()
                .filter(load -> !load.received.isEmpty())
                .map(load -> new Command.ShardMove(load.incarnation, List.copyOf(load.received)))
                .toList();
    }

    /** Counts shards for their takers, and collects those that have no taker, or one that avoids them. */
    private void count(boolean isRecalled, List<Integer> free, List<Integer> misplaced, List<Integer> unwanted) {
        for (int shard = 0; shard < map.summary().count(); shard++) {
            if (isRecalled != (map.transferee(shard) != 0)) {
                continue;
            }
            Load load = loads.get(isRecalled ? map.transferee(shard) : map.owner(shard));
            if (load != null && load.hasRoom()) {
                load.shards++;
                load.movable += isRecalled || pinned.contains(shard) ? 0 : 1;
                if (load.avoided.contains(shard)) {
                    unwanted.add(shard);
                }
            } else if (isRecalled || !unavailable.contains(map.owner(shard))) {
                (map.owner(shard) == 0 ? free : misplaced).add(shard);
            }
        }
    }

    /** Assigns these shards to the takers that have room, and returns how many fit. */
    private int place(List<Integer> shards, Predicate<Load> hasRoom) {
        PriorityQueue<Load> open = new PriorityQueue<>(NEEDIEST);
        loads.values().stream().filter(hasRoom).forEach(open::add);
        int placed = 0;
        for (; placed < shards.size() && !open.isEmpty(); placed++) {
            Load transferee = open.remove();
            transferee.receive();
            if (hasRoom.test(transferee)) {
                open.add(transferee);
            }
        }
        distribute(shards);
        return placed;
    }

    /** Assigns each shard to a taker that does not avoid it, and returns how many move. */
    private int placeElsewhere(List<Integer> unwanted) {
        NavigableSet<Load> open = new TreeSet<>(EMPTIEST);
        loads.values().stream()
                .filter(load -> !unwanted.isEmpty() && !load.isSuspect && load.hasRoom())
                .forEach(open::add);
        int moved = 0;
        for (int shard : unwanted) {
            Optional<Load> transferee =
                    open.stream().filter(load -> !load.avoided.contains(shard)).findFirst();
            if (transferee.isPresent()) {
                open.remove(transferee.get());
                transferee.get().shards++;
                transferee.get().received.add(shard);
                transferee.filter(Load::hasRoom).ifPresent(open::add);
                moved++;
            }
        }
        return moved;
    }

    /** Gives each taker as many of these shards as it is to get. */
    private void distribute(List<Integer> shards) {
        int from = 0;
        for (Load load : loads.values()) {
            load.received.addAll(shards.subList(from, from + load.toReceive));
            from += load.toReceive;
            load.toReceive = 0;
        }
    }

    private void balance(Set<Long> exempt) {
        List<Load> settled = loads.values().stream()
                .filter(load -> !exempt.contains(load.incarnation))
                .toList();
        NavigableSet<Load> transferees = new TreeSet<>(EMPTIEST);
        NavigableSet<Load> donors = new TreeSet<>(EMPTIEST);
        Consumer<Load> classify = load -> {
            if (load.hasRoom() && !load.isSuspect) {
                transferees.add(load);
            }
            if (load.movable > 0) {
                donors.add(load);
            }
        };
        settled.forEach(classify);
        int budget = Math.ceilDiv(map.summary().count(), REBALANCE_DIVISOR)
                - map.summary().recalled();
        while (budget-- > 0
                && !transferees.isEmpty()
                && !donors.isEmpty()
                && donors.last().shards - transferees.first().shards > 1) {
            Load transferee = transferees.removeFirst();
            Load donor = donors.removeLast();
            donors.remove(transferee);
            transferees.remove(donor);
            transferee.receive();
            donor.give();
            classify.accept(transferee);
            classify.accept(donor);
        }
    }

    private List<Integer> takeDonatedShards() {
        List<Integer> shards = new ArrayList<>();
        for (int shard = map.summary().count() - 1; shard >= 0; shard--) {
            Load owner = loads.get(map.owner(shard));
            if (owner != null && owner.toGive > 0 && map.transferee(shard) == 0 && !pinned.contains(shard)) {
                owner.toGive--;
                shards.add(shard);
            }
        }
        return shards.reversed();
    }
}
