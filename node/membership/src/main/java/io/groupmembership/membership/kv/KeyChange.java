package io.groupmembership.membership.kv;

import java.util.Optional;

/**
 * A key was written or deleted.
 *
 * @param position the point right after this change
 * @param entry empty for a deletion
 */
public record KeyChange(KeyPosition position, String key, Optional<KvEntry> entry) {}
