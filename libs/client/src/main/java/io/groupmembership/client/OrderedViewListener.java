package io.groupmembership.client;

import io.groupmembership.protocol.api.View;
import java.util.function.Consumer;

/** Keeps views in order if two threads report them: a view that arrives after a later one is dropped. */
final class OrderedViewListener {
    private static final System.Logger LOG = System.getLogger(GroupWatch.class.getName());

    private final Consumer<View> consumer;
    private long last;

    OrderedViewListener(Consumer<View> consumer) {
        this.consumer = consumer;
    }

    /** @param number counts the views that this client has received, from 1, because a group can start over */
    synchronized void accept(long number, View view) {
        if (number > last) {
            last = number;
            try {
                consumer.accept(view);
            } catch (Exception | Error e) {
                LOG.log(System.Logger.Level.WARNING, "a listener of the group " + view.group() + " failed", e);
            }
        }
    }
}
