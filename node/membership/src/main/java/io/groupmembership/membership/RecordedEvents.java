package io.groupmembership.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps an entry's events until readers can see its changes. */
public class RecordedEvents implements EventSink {
    private final List<Consumer<EventSink>> events = new ArrayList<>();

    public void replayTo(EventSink sink) {
        events.forEach(event -> event.accept(sink));
    }

    @Override
    public void viewChanged(ViewChange change) {
        events.add(sink -> sink.viewChanged(change));
    }

    @Override
    public void assigned(GroupKey group, Member member, GroupPolicy policy) {
        events.add(sink -> sink.assigned(group, member, policy));
    }

    @Override
    public void revoked(GroupKey group, Member member, GroupPolicy policy) {
        events.add(sink -> sink.revoked(group, member, policy));
    }

    @Override
    public void ticked(String nodeId, long nonce) {
        events.add(sink -> sink.ticked(nodeId, nonce));
    }

    @Override
    public void gone(GroupKey group, Member member) {
        events.add(sink -> sink.gone(group, member));
    }

    @Override
    public void groupForgotten(GroupKey group) {
        events.add(sink -> sink.groupForgotten(group));
    }

    @Override
    public void shardsChanged(GroupKey group, Set<Long> incarnations) {
        events.add(sink -> sink.shardsChanged(group, incarnations));
    }

    @Override
    public void concerned(GroupKey group, Set<Long> incarnations, long position) {
        events.add(sink -> sink.concerned(group, incarnations, position));
    }

    @Override
    public void policyChanged(GroupKey group, GroupPolicy policy) {
        events.add(sink -> sink.policyChanged(group, policy));
    }

    @Override
    public void nodeChanged(NodeRecord node) {
        events.add(sink -> sink.nodeChanged(node));
    }

    @Override
    public void recovered() {
        events.add(EventSink::recovered);
    }
}
