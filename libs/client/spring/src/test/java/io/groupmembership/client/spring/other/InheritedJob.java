package io.groupmembership.client.spring.other;

import io.groupmembership.client.spring.LeaderOnly;

/** A proxy in another package can't override this method. */
public class InheritedJob {
    @LeaderOnly
    void run() {}
}
