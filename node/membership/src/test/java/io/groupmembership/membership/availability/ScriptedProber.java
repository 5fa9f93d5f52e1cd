package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A prober with answers that the test sets. It answers at once, unless the test holds the answers back. */
public final class ScriptedProber implements AvailabilityProber {

    public final Map<String, Availability> answers = new HashMap<>();
    public final Set<String> reported = new HashSet<>();

    public boolean isHolding;
    private final List<Runnable> held = new ArrayList<>();

    public TransfereeCheck transfereeCheck() {
        return new TransfereeCheck(new GroupKey("default", "any"), this, () -> GroupPolicy.DEFAULT);
    }

    @Override
    public void probe(GroupKey group, Member member, Consumer<Availability> answer) {

        held.add(() -> answer.accept(answers.getOrDefault(member.memberId(), Availability.AVAILABLE)));
        if (!isHolding) {
            deliver();
        }
    }

    /** The newest probe is answered first. */
    public void deliver() {
        while (!held.isEmpty()) {
            held.removeLast().run();
        }
    }

    @Override
    public boolean isReported(Member member) {
        return reported.contains(member.memberId());
    }
}
