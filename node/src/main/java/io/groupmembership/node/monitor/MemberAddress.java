package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.HostResolver.Host;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks which IP address of a member's host is pinged. Used only on the event loop. */
final class MemberAddress {
    final ProbeAddress configured;
    private @Nullable InetSocketAddress target;
    private int failed;
    private boolean answered;

    private MemberAddress(ProbeAddress configured) {
        this.configured = configured;
    }

    static MemberAddress of(MonitoredMember member, HostResolver hosts, long nowNanos) {
        try {
            ProbeAddress.Parts parts = ProbeAddress.parse(member.heartbeatAddress(), member.mode());
            Host host = hosts.acquire(parts.hostPort().host(), nowNanos);
            return new MemberAddress(new ProbeAddress(
                    host, parts.hostPort().port(), parts.hostPort().toString(), parts.path()));
        } catch (IllegalArgumentException e) {
            return new MemberAddress(new ProbeAddress(Host.unusable("its address " + e.getMessage()), 0, "", "/"));
        }
    }

    Host host() {
        return configured.host();
    }

    /** Returns the address to ping; empty if the host is not resolved. It stays the same while the host has it. */
    Optional<InetSocketAddress> target() {
        List<InetAddress> all = host().addresses();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress known = target;
        if (known != null && all.contains(known.getAddress())) {
            return Optional.of(known);
        }
        answered = false;
        return Optional.of(switchTo(all.getFirst()));
    }

    private InetSocketAddress switchTo(InetAddress ip) {
        InetSocketAddress next = new InetSocketAddress(ip, configured.port());
        target = next;
        return next;
    }

    /** Records that the member has answered at this address. */
    void onAnswer() {
        failed = 0;
        answered = true;
    }

    /** Whether the member has answered at this address, or at another current address of the host. */
    boolean hasAnswered() {
        return answered;
    }

    /**
     * Switches to the next address of the host, because there was no answer at this one.
     *
     * @return false if all have been tried since the last answer; then it starts over
     */
    boolean tryNext() {
        List<InetAddress> all = host().addresses();
        if (all.size() < 2) {
            return false;
        }
        InetSocketAddress known = target;
        int at = known == null ? -1 : all.indexOf(known.getAddress());
        switchTo(all.get((at + 1) % all.size()));
        failed = (failed + 1) % all.size();
        return failed > 0;
    }
}
