package io.groupmembership.protocol.api;

import java.util.List;

/**
 * Who holds the streams of one node.
 *
 * @param percentUsed how much of its room for streams is in use
 * @param namespaces up to 1,000, those with the most streams first
 */
public record Streams(String nodeId, int percentUsed, List<Holder> namespaces) {
    /** The operator's {@code User-Agent} begins with this, so that its stream keeps its place. */
    public static final String OPERATOR_AGENT = "gm-operator/";

    /** @param namespace empty for the streams of all groups, and {@code (operator)} for the operator's */
    public record Holder(String namespace, long streams) {}
}
