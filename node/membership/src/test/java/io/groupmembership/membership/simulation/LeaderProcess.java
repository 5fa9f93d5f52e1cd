package io.groupmembership.membership.simulation;

/** A process that may act as the leader of its agent's group. */
interface LeaderProcess {
    Agent agent();

    String name();

    /** The token with which it acts now; 0 if it does not lead. A pause does not change that: it may act after it. */
    long leadsWith();
}
