package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.KvCondition;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.Applying;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the groups, kept members and drains, and keys of a namespace.
 *
 * <p>The rule: nothing is deleted while the namespace has a member. Members are evicted like any others, so one with a
 * lease stays until it is fenced. Tokens, view numbers and versions come from counters of the whole cluster, so they go
 * on growing if the name is used again. The namespace's limits and removal records stay.
 */
record NamespaceDeletion(Tables tables, MemberRules members, KeyRules keys) {
    /** The most members or keys for one command, because other commands wait for it. */
    static final int STEP = 10_000;

    static Optional<Result> refusalOf(Command.DeleteNamespace delete, NamespaceTable namespaces) {
        if (!namespaces.has(delete.namespace())) {
            return Optional.of(new Result.Refused(Refusal.UNKNOWN_NAMESPACE, 0));
        }
        long members = namespaces.used(delete.namespace(), NamespaceLimit.MEMBERS);
        return members > 0 && !delete.evicts()
                ? Optional.of(new Result.Refused(Refusal.NAMESPACE_NOT_EMPTY, members))
                : Optional.empty();
    }

    Result delete(Command.DeleteNamespace delete, Applying applying) {
        return refusalOf(delete, tables.namespaces()).orElseGet(() -> {
            int left = STEP;
            for (GroupState group : tables.groups().of(delete.namespace())) {
                left -= members.evictAll(group, left, applying);
            }
            if (tables.namespaces().used(delete.namespace(), NamespaceLimit.MEMBERS) == 0) {
                deleteData(delete.namespace(), applying);
            }
            return new Result.Done();
        });
    }

    private void deleteData(String namespace, Applying applying) {
        for (String prefix : List.of(KeptTable.prefix(namespace), DrainTable.prefix(namespace))) {
            tables.store().list(prefix, "", STEP).forEach(kept -> tables.store().remove(kept.getKey()));
        }
        tables.groups().of(namespace).forEach(group -> tables.groups().drop(group, applying));
        for (var entry : tables.store().list(namespace + "/", "", STEP)) {
            Result _ = keys.write(new Command.KvDelete(entry.getKey(), new KvCondition.Always()), applying);
        }
    }
}
