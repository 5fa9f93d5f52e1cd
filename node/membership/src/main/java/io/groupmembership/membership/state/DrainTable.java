package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import java.util.List;
import java.util.Optional;

/**
 * Stores the member ids whose drain is kept, so that they join drained. Each is an empty entry of the key-value store,
 * under a key that no client can use.
 */
record DrainTable(KvStore store) {
    /** The prefix of these keys. No namespace can begin with it. */
    static final String PREFIX = "_drained/";

    private static final byte[] EMPTY = {};
    private static final Command.Amendment UNDO = new Command.Amendment.Drained(false);

    static String key(GroupKey group, String memberId) {
        return prefix(group.namespace()) + group.name() + "/" + memberId;
    }

    static String prefix(String namespace) {
        return PREFIX + namespace + "/";
    }

    boolean has(GroupKey group, String memberId) {
        return store.get(key(group, memberId)).isPresent();
    }

    List<String> of(GroupKey group, int max) {
        String prefix = key(group, "");
        return store.list(prefix, "", max).stream()
                .map(entry -> entry.getKey().substring(prefix.length()))
                .toList();
    }

    Optional<Result> refusalIfFull(GroupKey group, String memberId) {
        return has(group, memberId) ? Optional.empty() : store.refusalIfFull(key(group, memberId), EMPTY);
    }

    /**
     * Removes a member's own attempt to undo a kept drain from the command. An application may undo drains when it
     * starts, and such a request is recognized because it names the incarnation.
     */
    Command.Amend withoutOwnUndo(Command.Amend amend) {
        return amend.incarnation().isEmpty()
                        || !amend.amendments().contains(UNDO)
                        || !has(amend.group(), amend.memberId())
                ? amend
                : new Command.Amend(
                        amend.group(),
                        amend.memberId(),
                        amend.incarnation(),
                        amend.amendments().stream()
                                .filter(one -> !one.equals(UNDO))
                                .toList());
    }

    /** Stores or deletes a kept drain as the command requires, and returns whether it did either. */
    boolean apply(Command.Amend amend) {
        String key = key(amend.group(), amend.memberId());
        if (amend.keepsDrain()) {
            store.write(key, EMPTY);
            return true;
        }
        boolean undoes = amend.amendments().contains(UNDO) && store.get(key).isPresent();
        if (undoes) {
            store.remove(key);
        }
        return undoes;
    }

    void forget(GroupKey group) {
        of(group, Integer.MAX_VALUE).forEach(memberId -> store.remove(key(group, memberId)));
    }
}
