package io.groupmembership.membership.simulation;

import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodLeaveDecision;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import io.groupmembership.sidecar.rules.promise.Lending;

/** The rules that bind a membership to one run of an application: those of production, and each of them broken. */
class PodRules {
    Lending lending() {
        return new Lending();
    }

    RunStatus runStatus(ObservedPod pod, String group, MemberSpec member) {
        return PodJoinDecision.status(pod, group, member);
    }

    PodLeaveDecision leaveDecision(ObservedPod pod, MemberSpec member) {
        return PodLeaveDecision.of(pod, member);
    }

    /** Whether the node that is asked to join looks at the pod. */
    boolean checksPod() {
        return true;
    }

    /** Whether the operator reports the end of the pod's containers. */
    boolean isReported(SimulatedAgentOptions sidecar) {
        return sidecar.stop().command().isEmpty();
    }

    /** Whether a restarted container runs the stop command of the last run before it stands by. */
    boolean stopsAtRestart() {
        return true;
    }

    /** Whether the launcher keeps its promise until the stop command has succeeded. */
    boolean awaitsStopCommand() {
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
        RunStatus runStatus(ObservedPod pod, String group, MemberSpec member) {
            return super.runStatus(pod, group, member) instanceof RunStatus.Superseded(String detail)
                    ? new RunStatus.Ended(true, detail)
                    : super.runStatus(pod, group, member);
        }
    }

    /** A pod that loses its label leaves at once, and its lease is not waited for. */
    static final class DropsUnlabelledAtOnce extends PodRules {
        @Override
        RunStatus runStatus(ObservedPod pod, String group, MemberSpec member) {
            RunStatus fate = super.runStatus(pod, group, member);
            return fate instanceof RunStatus.Unlabelled ? new RunStatus.Ended(false, "no label") : fate;
        }
    }

    /** The label counts only at the join. */
    static final class KeepsUnlabelled extends PodRules {
        @Override
        RunStatus runStatus(ObservedPod pod, String group, MemberSpec member) {
            return PodJoinDecision.runStatus(pod, member);
        }
    }

    /** An agent that ends alone says goodbye for its application. */
    static final class SpeaksForAll extends PodRules {
        @Override
        PodLeaveDecision leaveDecision(ObservedPod pod, MemberSpec member) {
            return PodLeaveDecision.ENDED;
        }
    }

    /** The goodbye of a deleted pod counts even after its grace period. */
    static final class TrustsDeletion extends PodRules {
        @Override
        PodLeaveDecision leaveDecision(ObservedPod pod, MemberSpec member) {
            return pod.deleting() ? PodLeaveDecision.ENDED : super.leaveDecision(pod, member);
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
    static final class NeverChecksPod extends PodRules {
        @Override
        boolean checksPod() {
            return false;
        }
    }
}
