package io.groupmembership.membership.kv;

/** The condition for a write. */
public sealed interface KvCondition {
    /** No condition. */
    record Always() implements KvCondition {}

    /** The key must not exist. */
    record Absent() implements KvCondition {}

    /** The key must exist. */
    record Present() implements KvCondition {}

    /** The key must have this version. */
    record VersionIs(long version) implements KvCondition {}

    /** The key must not have this version. */
    record VersionIsNot(long version) implements KvCondition {}

    /** Returns whether this holds for a key with this version, 0 if the key does not exist. */
    default boolean holds(long version) {
        return switch (this) {
            case Always() -> true;
            case Absent() -> version == 0;
            case Present() -> version != 0;
            case VersionIs(long wanted) -> version == wanted;
            case VersionIsNot(long unwanted) -> version != unwanted;
        };
    }
}
