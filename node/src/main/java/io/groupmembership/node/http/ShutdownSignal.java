package io.groupmembership.node.http;

import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Signals that the node has begun to shut down. From then on, requests are refused and streams end, so that clients
 * switch to another node while this one finishes its work.
 */
@ApplicationScoped
public class ShutdownSignal {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean begun;

    public boolean hasBegun() {
        return begun;
    }

    /** Registers an action that runs once, when the shutdown begins. */
    public void onBegin(Runnable listener) {
        listeners.add(listener);
    }

    void begin(@Observes ShutdownDelayInitiatedEvent event) {
        begin();
    }

    void end(@Observes ShutdownEvent event) {
        begin();
    }

    private synchronized void begin() {
        if (!begun) {
            begun = true;
            listeners.forEach(Runnable::run);
        }
    }
}
