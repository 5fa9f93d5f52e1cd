package io.groupmembership.membership;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The cluster's record of a node.
 *
 * @param slot a small number by which members refer to their monitor; never reused
 * @param address the base URL of its HTTP API
 * @param udpAddress the address that its heartbeats come from, host:port
 * @param hashKey its key for rendezvous hashing, see {@link #hashKey(String, String, String)}
 * @param live whether it takes part in monitoring
 * @param liveness grows each time the node becomes live: a command to declare it down names this number
 * @param members how many members it monitors
 * @param bootId identifies the process whose beat was committed last, 0 before the first
 * @param downIndex the index of the log entry that last declared it down, -1 if there is none
 */
public record NodeRecord(
        int slot,
        String nodeId,
        String address,
        String udpAddress,
        String hashKey,
        boolean live,
        int liveness,
        int members,
        long bootId,
        long downIndex) {

    /** The maximum number of nodes that may ever register. It is ample for 7 nodes and their replacements. */
    public static final int MAX_NODES = 1_000;
    /** Returns the MD5 of nodeId, address and cluster name, in hexadecimal. It is not a secret. */
    public static String hashKey(String nodeId, String address, String clusterName) {
        try {
            byte[] name = (nodeId + "\n" + address + "\n" + clusterName).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(name));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has MD5", e);
        }
    }

    public NodeRecord withMembers(int count) {
        return new NodeRecord(slot, nodeId, address, udpAddress, hashKey, live, liveness, count, bootId, downIndex);
    }

    public NodeRecord withBootId(long newBootId) {
        return new NodeRecord(
                slot, nodeId, address, udpAddress, hashKey, live, liveness, members, newBootId, downIndex);
    }

    public NodeRecord withAddresses(String newAddress, String newUdpAddress, String newHashKey) {
        return new NodeRecord(
                slot, nodeId, newAddress, newUdpAddress, newHashKey, live, liveness, members, bootId, downIndex);
    }

    public NodeRecord up() {
        return live
                ? this
                : new NodeRecord(
                        slot, nodeId, address, udpAddress, hashKey, true, liveness + 1, members, bootId, downIndex);
    }

    public NodeRecord down(long atIndex) {
        return new NodeRecord(slot, nodeId, address, udpAddress, hashKey, false, liveness, members, bootId, atIndex);
    }
}
