package io.groupmembership.sidecar.command;

import io.groupmembership.sidecar.rules.command.Signal;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes signals to the current agent. An agent that takes another's place also gets an earlier request to end. */
public final class SignalRelay {
    private Consumer<Signal> agent = _ -> {};
    private Optional<Signal> endRequest = Optional.empty();

    public synchronized void relayTo(Consumer<Signal> next) {
        agent = next;
        endRequest.ifPresent(next);
    }

    public synchronized void onSignal(Signal signal) {
        if (signal.asksToEnd()) {
            endRequest = Optional.of(signal);
        }
        agent.accept(signal);
    }
}
