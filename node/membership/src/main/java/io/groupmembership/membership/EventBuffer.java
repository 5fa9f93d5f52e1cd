package io.groupmembership.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Buffers the events of a log entry, so that they can be delivered once readers see its changes. */
public class EventBuffer implements EventSink {
    private final List<Consumer<EventSink>> events = new ArrayList<>();

    public void replayTo(EventSink sink) {
        events.forEach(event -> event.accept(sink));
    }

    @Override
    public void onViewChanged(ViewChange change) {
        events.add(sink -> sink.onViewChanged(change));
    }

    @Override
    public void onAssigned(GroupKey group, Member member, GroupPolicy policy) {
        events.add(sink -> sink.onAssigned(group, member, policy));
    }

    @Override
    public void onRevoked(GroupKey group, Member member, GroupPolicy policy) {
        events.add(sink -> sink.onRevoked(group, member, policy));
    }

    @Override
    public void onBeatApplied(String nodeId, long nonce) {
        events.add(sink -> sink.onBeatApplied(nodeId, nonce));
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        events.add(sink -> sink.onRemoved(group, member));
    }

    @Override
    public void onGroupDropped(GroupKey group) {
        events.add(sink -> sink.onGroupDropped(group));
    }

    @Override
    public void onShardsChanged(GroupKey group, Set<Long> incarnations) {
        events.add(sink -> sink.onShardsChanged(group, incarnations));
    }

    @Override
    public void onOwnStateChanged(GroupKey group, Set<Long> incarnations, long position) {
        events.add(sink -> sink.onOwnStateChanged(group, incarnations, position));
    }

    @Override
    public void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        events.add(sink -> sink.onPolicyChanged(group, policy));
    }

    @Override
    public void onNodeChanged(NodeRecord node) {
        events.add(sink -> sink.onNodeChanged(node));
    }

    @Override
    public void onRecovered() {
        events.add(EventSink::onRecovered);
    }
}
