package io.groupmembership.membership.format;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The encoding of messages between nodes: version 1 (1 byte), a tag, then fields. */
public final class PeerMessageCodec {
    /** The maximum number of items in a message. */
    public static final int MAX_ITEMS = 5_000;

    private static final int VERSION = 1;
    private static final int TEXT_BYTES = 4_096;

    // tags of messages
    private static final int NODE_REPORT = 1;
    private static final int SUSPICIONS = 2;
    private static final int PROBE_REQUESTS = 3;
    private static final int PROBE_RESULTS = 4;
    private static final int SEAT_REPORTS = 5;

    private PeerMessageCodec() {}

    public static byte[] encode(PeerMessage message) {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION);
        switch (message) {
            case PeerMessage.NodeReport(Command.Beat beat, Map<GroupKey, Integer> missing) -> {
                EntryCodec.write(out.putByte(NODE_REPORT), beat);
                out.putSize(missing.size());
                missing.forEach((group, members) -> {
                    EntryCodec.write(out, group);
                    out.putSize(members);
                });
            }
            case PeerMessage.Suspicions(List<Command.Removal> targets) -> {
                out.putByte(SUSPICIONS).putSize(targets.size(), MAX_ITEMS);
                targets.forEach(target -> EntryCodec.write(out, target));
            }
            case PeerMessage.ProbeRequests(String requester, List<PeerMessage.ProbeRequest> requests) -> {
                out.putByte(PROBE_REQUESTS).putString(requester, TEXT_BYTES).putSize(requests.size(), MAX_ITEMS);
                requests.forEach(request -> {
                    EntryCodec.write(out, request.group());
                    out.putString(request.memberId(), TEXT_BYTES)
                            .putLong(request.incarnation())
                            .putSize(request.assignmentEpoch());
                });
            }
            case PeerMessage.SeatReports(List<PeerMessage.SeatReport> reports) -> {
                out.putByte(SEAT_REPORTS).putSize(reports.size(), MAX_ITEMS);
                reports.forEach(report -> EntryCodec.write(
                        out.putByte(report.seat() - 1).putByte(report.state().ordinal()), report.target()));
            }
            case PeerMessage.ProbeResults(String by, List<PeerMessage.ProbeResult> results) -> {
                out.putByte(PROBE_RESULTS).putString(by, TEXT_BYTES).putSize(results.size(), MAX_ITEMS);
                results.forEach(result -> out.putLong(result.incarnation())
                        .putSize(result.assignmentEpoch())
                        .putBoolean(result.reached()));
            }
        }
        return out.toByteArray();
    }

    /**
     * Decodes a message.
     *
     * @throws CorruptDataException if the bytes are not a message, or of another version
     */
    public static PeerMessage decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptDataException("a message of version " + version + ", but this node reads " + VERSION);
        }
        PeerMessage message = read(in);
        if (!in.atEnd()) {
            throw new CorruptDataException("extra bytes after a message");
        }
        return message;
    }

    private static PeerMessage read(WireReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case NODE_REPORT -> {
                Command.Beat beat = EntryCodec.readBeat(in);
                Map<GroupKey, Integer> missing = new HashMap<>();
                for (int left = in.getSize(Integer.MAX_VALUE); left > 0; left--) {
                    missing.put(EntryCodec.readGroup(in), in.getSize(Integer.MAX_VALUE));
                }
                yield new PeerMessage.NodeReport(beat, missing);
            }
            case SUSPICIONS -> new PeerMessage.Suspicions(in.getList(MAX_ITEMS, () -> EntryCodec.readRemoval(in)));
            case PROBE_REQUESTS ->
                new PeerMessage.ProbeRequests(in.getString(TEXT_BYTES), in.getList(MAX_ITEMS, () -> readRequest(in)));
            case PROBE_RESULTS ->
                new PeerMessage.ProbeResults(in.getString(TEXT_BYTES), in.getList(MAX_ITEMS, () -> readResult(in)));
            case SEAT_REPORTS -> new PeerMessage.SeatReports(in.getList(MAX_ITEMS, () -> readSeatReport(in)));
            default -> throw new CorruptDataException("unknown tag of a message: " + tag);
        };
    }

    private static PeerMessage.ProbeRequest readRequest(WireReader in) {
        return new PeerMessage.ProbeRequest(
                EntryCodec.readGroup(in), in.getString(TEXT_BYTES), in.getLong(), in.getSize(Integer.MAX_VALUE));
    }

    private static PeerMessage.ProbeResult readResult(WireReader in) {
        return new PeerMessage.ProbeResult(in.getLong(), in.getSize(Integer.MAX_VALUE), in.getBoolean());
    }

    private static PeerMessage.SeatReport readSeatReport(WireReader in) {
        PeerMessage.SeatState[] states = PeerMessage.SeatState.values();
        return new PeerMessage.SeatReport(
                1 + in.getSize(Member.THREE_SEATS.size() - 1),
                states[in.getSize(states.length - 1)],
                EntryCodec.readRemoval(in));
    }
}
