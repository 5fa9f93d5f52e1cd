package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.Caller.CredentialType;
import java.util.Optional;
import java.util.Set;

/**
 * Rights that need no rule: administrators may do everything, nodes may read what they need from each other, and
 * metrics collectors may read metrics. Only a certificate proves these groups: a token's groups never give these
 * rights, whatever their names.
 */
final class BuiltInRights {
    private static final Set<String> NODE_RESOURCES = Set.of("raft", "nodes", "metrics");

    private BuiltInRights() {}

    static Optional<AccessDecision> decide(Caller caller, ResourceAttributes wanted) {
        if (caller.proof() != CredentialType.CERTIFICATE) {
            return Optional.empty();
        }
        if (caller.groups().contains(Caller.ADMINS)) {
            return Optional.of(new AccessDecision.Allow("an administrator"));
        }
        if (caller.groups().contains(Caller.NODES) && !wanted.isWrite() && NODE_RESOURCES.contains(wanted.resource())) {
            return Optional.of(new AccessDecision.Allow("a node"));
        }
        if (caller.groups().contains(Caller.METRICS)
                && !wanted.isWrite()
                && wanted.resource().equals("metrics")) {
            return Optional.of(new AccessDecision.Allow("collects metrics"));
        }
        return Optional.empty();
    }
}
