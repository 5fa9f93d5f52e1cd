package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.RemovalRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The last removal of each instance of each member: at most {@value #MAX_RECORDS}, with at most {@value #MAX_ITEMS}
 * probes and figures of evidence in all; the oldest are dropped first.
 *
 * <p>A replaced instance keeps its own record, besides that of its successor: a late retry of its join must not bring
 * it back, even after the successor has left.
 */
final class RemovalRecords {
    static final int MAX_RECORDS = 20_000;
    static final int MAX_ITEMS = 100_000;

    private record Id(GroupKey group, String memberId) {}

    private record InstanceId(Id id, Optional<UUID> instance) {}

    private final Map<InstanceId, RemovalRecord> records = new LinkedHashMap<>();
    private final Map<Id, RemovalRecord> latest = new HashMap<>();
    private int items;

    void add(RemovalRecord removal) {
        Id id = new Id(removal.group(), removal.memberId());
        InstanceId instanceId = new InstanceId(id, removal.instance());
        RemovalRecord before = records.remove(instanceId);
        items += removal.evidence().itemCount()
                - (before == null ? 0 : before.evidence().itemCount());
        records.put(instanceId, removal);
        latest.put(id, removal);
        while (records.size() > MAX_RECORDS || (items > MAX_ITEMS && records.size() > 1)) {
            forgetOldest();
        }
    }

    private void forgetOldest() {
        InstanceId oldest = records.keySet().iterator().next();
        RemovalRecord gone = records.remove(oldest);
        if (gone != null) {
            items -= gone.evidence().itemCount();
            latest.remove(oldest.id(), gone);
        }
    }

    /** Returns the last removal under this id. */
    Optional<RemovalRecord> find(GroupKey group, String memberId) {
        return Optional.ofNullable(latest.get(new Id(group, memberId)));
    }

    /** Returns the removal of this instance. */
    Optional<RemovalRecord> find(GroupKey group, String memberId, Optional<UUID> instance) {
        return Optional.ofNullable(records.get(new InstanceId(new Id(group, memberId), instance)));
    }

    /** Returns all records, the oldest first. */
    Collection<RemovalRecord> all() {
        return records.values();
    }
}
