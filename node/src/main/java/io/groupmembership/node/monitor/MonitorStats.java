package io.groupmembership.node.monitor;

/**
 * Metrics of the detector. Counts are totals since it started.
 *
 * @param monitored members that are monitored now
 * @param carriedByTcp members with a lease whose newest ack came over TCP
 * @param agentConnections connections for heartbeats, open or being opened
 * @param pingsSent pings, connects and requests sent
 * @param acksReceived valid answers
 * @param misses pings that members did not answer
 * @param reports reports of silent members
 * @param malformed invalid datagrams, over UDP or TCP
 * @param strayAcks acks from members that are not monitored, of another epoch, or out of order
 * @param forged datagrams that were not signed by the member that they name
 * @param confirmations confirmed acks
 * @param probesSent pings sent on behalf of other nodes
 * @param lateTicks due pings that don't count against their member, because the monitor was late
 * @param unsent pings that did not fit into the socket's buffer, counted again at each retry
 * @param sendFailures pings that the system could not send
 * @param openConnections TCP and HTTP attempts in progress
 * @param waitingConnections members whose TCP or HTTP attempt is queued
 * @param lookupFailures host names that could not be resolved
 * @param loopFailures passes of the loop, or calls of the listener, that failed with an exception
 * @param maxLoopLagMillis the longest delay of a ping in the last 5 to 10 seconds
 * @param lapsedLeases leases that expired although their members had missed no heartbeat
 * @param holdsLease whether this node may renew leases
 * @param isRenewalLate whether less than half of this node's own lease is left
 * @param running false once the loop has ended
 */
public record MonitorStats(
        int monitored,
        int carriedByTcp,
        int agentConnections,
        long pingsSent,
        long acksReceived,
        long misses,
        long reports,
        long malformed,
        long strayAcks,
        long forged,
        long confirmations,
        long probesSent,
        long lateTicks,
        long unsent,
        long sendFailures,
        int openConnections,
        int waitingConnections,
        long lookupFailures,
        long loopFailures,
        long maxLoopLagMillis,
        long lapsedLeases,
        boolean holdsLease,
        boolean isRenewalLate,
        boolean running) {}
