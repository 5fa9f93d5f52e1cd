package io.groupmembership.membership.format;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The encoding of messages between nodes: version 1 (1 byte), a tag, then fields. */
public final class PeerMessageCodec {
    /** More entries than a message ever has. */
    public static final int MOST = 5_000;

    private static final int VERSION = 1;
    private static final int TEXT_BYTES = 4_096;

    private PeerMessageCodec() {}

    public static byte[] encode(PeerMessage message) {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION);
        switch (message) {
            case PeerMessage.Report(Command.Beat beat, Map<GroupKey, Integer> missing) -> {
                EntryCodec.write(out.putByte(1), beat);
                out.putSize(missing.size());
                missing.forEach((group, members) -> {
                    EntryCodec.write(out, group);
                    out.putSize(members);
                });
            }
            case PeerMessage.Suspicions(List<Command.Target> targets) -> {
                out.putByte(2).putSize(targets.size(), MOST);
                targets.forEach(target -> EntryCodec.write(out, target));
            }
            case PeerMessage.Questions(String asker, List<PeerMessage.Question> questions) -> {
                out.putByte(3).putString(asker, TEXT_BYTES).putSize(questions.size(), MOST);
                questions.forEach(question -> {
                    EntryCodec.write(out, question.group());
                    out.putString(question.memberId(), TEXT_BYTES)
                            .putLong(question.incarnation())
                            .putSize(question.assignmentEpoch());
                });
            }
            case PeerMessage.SeatReports(List<PeerMessage.SeatReport> reports) -> {
                out.putByte(5).putSize(reports.size(), MOST);
                reports.forEach(report -> EntryCodec.write(
                        out.putByte(report.seat() - 1).putByte(report.state().ordinal()), report.target()));
            }
            case PeerMessage.Findings(String by, List<PeerMessage.Finding> findings) -> {
                out.putByte(4).putString(by, TEXT_BYTES).putSize(findings.size(), MOST);
                findings.forEach(finding -> out.putLong(finding.incarnation())
                        .putSize(finding.assignmentEpoch())
                        .putBoolean(finding.reached()));
            }
        }
        return out.toByteArray();
    }

    /** @throws CorruptDataException if the bytes are not a message, or of another version */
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
            case 1 -> {
                Command.Beat beat = EntryCodec.readBeat(in);
                Map<GroupKey, Integer> missing = new HashMap<>();
                for (int left = in.getSize(Integer.MAX_VALUE); left > 0; left--) {
                    missing.put(EntryCodec.readGroup(in), in.getSize(Integer.MAX_VALUE));
                }
                yield new PeerMessage.Report(beat, missing);
            }
            case 2 -> {
                List<Command.Target> targets = new ArrayList<>();
                for (int left = in.getSize(MOST); left > 0; left--) {
                    targets.add(EntryCodec.readTarget(in));
                }
                yield new PeerMessage.Suspicions(targets);
            }
            case 3 -> {
                String asker = in.getString(TEXT_BYTES);
                List<PeerMessage.Question> questions = new ArrayList<>();
                for (int left = in.getSize(MOST); left > 0; left--) {
                    questions.add(new PeerMessage.Question(
                            EntryCodec.readGroup(in),
                            in.getString(TEXT_BYTES),
                            in.getLong(),
                            in.getSize(Integer.MAX_VALUE)));
                }
                yield new PeerMessage.Questions(asker, questions);
            }
            case 4 -> {
                String by = in.getString(TEXT_BYTES);
                List<PeerMessage.Finding> findings = new ArrayList<>();
                for (int left = in.getSize(MOST); left > 0; left--) {
                    findings.add(new PeerMessage.Finding(in.getLong(), in.getSize(Integer.MAX_VALUE), in.getBoolean()));
                }
                yield new PeerMessage.Findings(by, findings);
            }
            case 5 -> {
                List<PeerMessage.SeatReport> reports = new ArrayList<>();
                PeerMessage.SeatState[] states = PeerMessage.SeatState.values();
                for (int left = in.getSize(MOST); left > 0; left--) {
                    reports.add(new PeerMessage.SeatReport(
                            1 + in.getSize(Member.THREE_SEATS.size() - 1),
                            states[in.getSize(states.length - 1)],
                            EntryCodec.readTarget(in)));
                }
                yield new PeerMessage.SeatReports(reports);
            }
            default -> throw new CorruptDataException("unknown tag of a message: " + tag);
        };
    }
}
