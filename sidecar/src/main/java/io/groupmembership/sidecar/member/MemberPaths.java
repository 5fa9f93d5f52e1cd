package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.membership.LeaveStage;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** The paths of a node's API for one member. Its names are valid, so they need no escaping. */
public record MemberPaths(String namespace, String group, String memberId) {
    public String view() {
        return "/v1/namespaces/" + namespace + "/groups/" + group;
    }

    public String watch() {
        return view() + "?watch=true";
    }

    /** The path of the member's own event stream. */
    String ownState(long incarnation, UUID instance) {
        return watch() + "&memberId=" + memberId + "&incarnation=" + incarnation + "&instance=" + instance;
    }

    public String policy() {
        return view() + "/policy";
    }

    String drains() {
        return view() + "/drains";
    }

    String leaders() {
        return view() + "/leaders?brief=true";
    }

    String join() {
        return view() + "/members";
    }

    /** The path to change or end one incarnation's membership. */
    public String membership(long incarnation) {
        return view() + "/members/" + memberId + "?incarnation=" + incarnation;
    }

    /** The path that releases a lease. */
    String leaseRelease(LeaseRelease.PromiseRecord promise) {
        return view() + "/members/" + memberId + "?instance=" + promise.instance() + "&fenced=" + promise.incarnation();
    }

    String shards(long incarnation) {
        return view() + "/members/" + memberId + "/shards?incarnation=" + incarnation;
    }

    /** Builds the request for one step of leaving. */
    NodeRequest leaveRequest(LeaveStage.Request request) {
        String member = view() + "/members/" + memberId;
        long incarnation = request.self().incarnation();
        Function<String, NodeRequest> delete = target -> NodeRequest.write("DELETE", target, request.key(), null);
        return switch (request.kind()) {
            case WITHDRAW -> delete.apply(member + "?instance=" + request.self().instance());
            case LEAVE ->
                delete.apply(membership(incarnation)
                        + request.command()
                                .map(result -> "&exitCode=" + result.exitCode() + "&ranMillis=" + result.ranMillis())
                                .orElse(""));
            case REVOKE -> delete.apply(member + "?revoke=" + incarnation);
            case REVOKE_RUNNING -> delete.apply(member + "?revoke=" + incarnation + "&running=true");
            case DRAIN -> new NodeRequest("POST", membership(incarnation), List.of(), "{\"drained\":true}");
        };
    }
}
