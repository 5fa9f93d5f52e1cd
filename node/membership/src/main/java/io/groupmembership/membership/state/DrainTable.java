package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import java.util.List;
import java.util.Optional;

/** The ids that join drained. Each is an empty entry of the key-value store, under a key that no client can use. */
record DrainTable(KvStore store) {
    /** No namespace can begin like this. */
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

    /** An application may undo drains when it starts. It names its incarnation, and must not undo one that is kept. */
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

    /** Returns whether the amendment keeps a drain, or undoes one that was kept. */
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
