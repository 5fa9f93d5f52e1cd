package io.groupmembership.membership.simulation;

import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.PodGoodbye;
import io.groupmembership.membership.pod.PodJoin;
import io.groupmembership.membership.pod.PodSeen;
import io.groupmembership.membership.pod.RunRule.Fate;
import io.groupmembership.protocol.lease.Lending;

/** The rules that bind a membership to one run of an application: those of production, and each of them broken. */
class PodRules {
    Lending lending() {
        return new Lending();
    }

    Fate fate(PodSeen pod, String group, MemberSpec member) {
        return PodJoin.fate(pod, group, member);
    }

    PodGoodbye goodbye(PodSeen pod, MemberSpec member) {
        return PodGoodbye.of(pod, member);
    }

    /** Whether the node that is asked to join looks at the pod. */
    boolean looks() {
        return true;
    }

    /** Any process gets the incarnation, also one of the next run. */
    static final class LendsToAll extends PodRules {
        @Override
        Lending lending() {
            return new Lending() {
                @Override
                public boolean mayHave(long startedNanos) {
                    return true;
                }
            };
        }
    }

    /** A run that is overtaken ends at once, and its lease is not waited for. */
    static final class EndsAtOnce extends PodRules {
        @Override
        Fate fate(PodSeen pod, String group, MemberSpec member) {
            return super.fate(pod, group, member) instanceof Fate.Overtaken(String detail)
                    ? new Fate.Ended(true, detail)
                    : super.fate(pod, group, member);
        }
    }

    /** A pod that loses its label leaves at once, and its lease is not waited for. */
    static final class DropsUnlabelledAtOnce extends PodRules {
        @Override
        Fate fate(PodSeen pod, String group, MemberSpec member) {
            Fate fate = super.fate(pod, group, member);
            return fate instanceof Fate.Unlabelled ? new Fate.Ended(false, "no label") : fate;
        }
    }

    /** The label counts only at the join. */
    static final class KeepsUnlabelled extends PodRules {
        @Override
        Fate fate(PodSeen pod, String group, MemberSpec member) {
            return PodJoin.fateOfRun(pod, member);
        }
    }

    /** An agent that ends alone says goodbye for its application. */
    static final class SpeaksForAll extends PodRules {
        @Override
        PodGoodbye goodbye(PodSeen pod, MemberSpec member) {
            return PodGoodbye.ENDED;
        }
    }

    /** The goodbye of a deleted pod counts even after its grace period. */
    static final class TrustsDeletion extends PodRules {
        @Override
        PodGoodbye goodbye(PodSeen pod, MemberSpec member) {
            return pod.deleting() ? PodGoodbye.ENDED : super.goodbye(pod, member);
        }
    }

    /** Every process that began after the join counts as a new run, also one of kubectl exec. */
    static final class JoinsAnewForAnyProcess extends PodRules {
        @Override
        Lending lending() {
            return new Lending() {
                @Override
                public boolean isLeftToNodes(long startedNanos) {
                    return false;
                }
            };
        }
    }

    /** Pods are let in as any process is. */
    static final class NeverLooks extends PodRules {
        @Override
        boolean looks() {
            return false;
        }
    }
}
