package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.lease.ApplicationLease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.List;
import java.util.Set;

/** Rules as agents of 0.3.0 have them. Each alone is a mutation, and a released agent has all. */
class ReleasedRules extends Parts {
    static final Parts ALL = new ReleasedRules(Rule.values());

    enum Rule {
        LEADS_WITHOUT_APPLICATION,
        KEEPS_SHARDS_WHILE_STOPPING,
        REPEATS_REFUSED_KEY,
        GIVES_UP_ITS_GOODBYE,
        MOVES_DEADLINES_BACK
    }

    private final Set<Rule> rules;

    ReleasedRules(Rule... rules) {
        this.rules = Set.of(rules);
    }

    @Override
    Candidacy checkedCandidacy(long incarnation, Candidacy.Role role) {
        return new Candidacy(incarnation, new Promises(), role) {
            @Override
            public void lacksApplication(boolean lacks) {
                super.lacksApplication(lacks && !rules.contains(Rule.LEADS_WITHOUT_APPLICATION));
            }
        };
    }

    @Override
    Ownership ownership(long createdNanos) {
        return new Ownership(createdNanos) {
            @Override
            public Answer supervise(String name, int most, Set<Grant> running, long nowNanos) {
                return most == 0 && rules.contains(Rule.KEEPS_SHARDS_WHILE_STOPPING)
                        ? new Answer(0, 0, List.of(), nowNanos)
                        : super.supervise(name, most, running, nowNanos);
            }
        };
    }

    @Override
    boolean renewsRefusedKey() {
        return !rules.contains(Rule.REPEATS_REFUSED_KEY);
    }

    @Override
    LeaseRelease leaseRelease(AgentContext context) {
        return new LeaseRelease(
                context.settings(),
                context.timer(),
                context.log(),
                context.factory().random(),
                context.member()) {
            @Override
            public void onLeaseGranted(long untilNanos) {
                if (!rules.contains(Rule.GIVES_UP_ITS_GOODBYE)) {
                    super.onLeaseGranted(untilNanos);
                }
            }
        };
    }

    @Override
    ApplicationLease ownLease() {
        return new ApplicationLease() {
            @Override
            public StopTime clampStopTime(StopTime wanted) {
                return rules.contains(Rule.MOVES_DEADLINES_BACK) ? wanted : super.clampStopTime(wanted);
            }
        };
    }
}
