package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the groups, kept members and drains, and keys of a namespace.
 *
 * <p>Nothing is deleted while the namespace has a member. Members are evicted like any others, so one with a lease
 * stays until it is fenced. Tokens, view numbers and versions come from counters of the whole cluster, so they go on
 * growing if the name is used again. The namespace's limits and removal records stay.
 */
record NamespaceDeletion(Tables tables, MemberRules members, KeyRules keys) {
    /** The maximum number of members or keys that one command deletes, because other commands wait for it. */
    static final int MAX_PER_COMMAND = 10_000;

    static Optional<Result> refusalOf(Command.DeleteNamespace delete, NamespaceTable namespaces) {
        if (!namespaces.has(delete.namespace())) {
            return Optional.of(new Result.Refused(Refusal.UNKNOWN_NAMESPACE, 0));
        }
        long members = namespaces.used(delete.namespace(), NamespaceLimit.MEMBERS);
        return members > 0 && !delete.evicts()
                ? Optional.of(new Result.Refused(Refusal.NAMESPACE_NOT_EMPTY, members))
                : Optional.empty();
    }

    Result delete(Command.DeleteNamespace delete, ApplyContext context) {
        return refusalOf(delete, tables.namespaces()).orElseGet(() -> {
            int left = MAX_PER_COMMAND;
            for (GroupState group : tables.groups().of(delete.namespace())) {
                left -= members.evictAll(group, left, context);
            }
            if (tables.namespaces().used(delete.namespace(), NamespaceLimit.MEMBERS) == 0) {
                deleteData(delete.namespace(), context);
            }
            return new Result.Done();
        });
    }

    private void deleteData(String namespace, ApplyContext context) {
        for (String prefix : List.of(KeptMemberTable.prefix(namespace), DrainTable.prefix(namespace))) {
            tables.store()
                    .list(prefix, "", MAX_PER_COMMAND)
                    .forEach(kept -> tables.store().remove(kept.getKey()));
        }
        tables.groups().of(namespace).forEach(group -> tables.groups().drop(group, context));
        for (var entry : tables.store().list(namespace + "/", "", MAX_PER_COMMAND)) {
            Result _ = keys.write(new Command.KvDelete(entry.getKey(), new KvCondition.Always()), context);
        }
    }
}
