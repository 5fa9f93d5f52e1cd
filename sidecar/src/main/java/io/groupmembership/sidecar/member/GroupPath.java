package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.api.CommandResult;
import java.util.Optional;
import java.util.UUID;

/** The paths of a node's API for one member. Its names are valid, so they need no escaping. */
public record GroupPath(String namespace, String group, String memberId) {
    public String view() {
        return "/v1/namespaces/" + namespace + "/groups/" + group;
    }

    public String watch() {
        return view() + "?watch=true";
    }

    public String policy() {
        return view() + "/policy";
    }

    String join() {
        return view() + "/members";
    }

    /** The path to change or end one incarnation's membership. */
    public String membership(long incarnation) {
        return view() + "/members/" + memberId + "?incarnation=" + incarnation;
    }

    /** Older nodes ignore the result. */
    String leave(long incarnation, Optional<CommandResult> command) {
        return membership(incarnation)
                + command.map(result -> "&exitCode=" + result.exitCode() + "&ranMillis=" + result.ranMillis())
                        .orElse("");
    }

    String shards(long incarnation) {
        return view() + "/members/" + memberId + "/shards?incarnation=" + incarnation;
    }

    /**
     * Older nodes ignore the parameters, and evict the member: that waits for its lease too.
     *
     * @param running whether a reader with a promise is still connected, whatever a kubelet may report
     */
    String revoke(long incarnation, boolean running) {
        return view() + "/members/" + memberId + "?revoke=" + incarnation + (running ? "&running=true" : "");
    }

    String withdraw(UUID instance) {
        return view() + "/members/" + memberId + "?instance=" + instance;
    }
}
