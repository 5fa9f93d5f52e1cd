package io.groupmembership.cli.dns;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/** Turns the bytes of a query into those of its response: the header, EDNS and truncation. Thread-safe. */
record DnsResponder(Zone zone) {
    /** The largest response that HAProxy accepts. A client that wants to avoid fragmentation requests less. */
    static final int MAX_DATAGRAM_BYTES = 8_192;

    private static final int PLAIN_DATAGRAM = 512;
    private static final int EDNS_BYTES = 11;

    /**
     * Returns the response, or empty if there must be no response, because two servers could answer each other forever.
     */
    Optional<byte[]> respond(byte[] bytes, boolean overTcp) {
        Header header;
        try {
            header = new Header(Arrays.copyOf(bytes, Math.min(bytes.length, Header.LENGTH)));
        } catch (IOException e) {
            return Optional.empty();
        }
        if (header.getFlag(Flags.QR)) {
            return Optional.empty();
        }
        Message response = new Message(header.getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setOpcode(header.getOpcode());
        if (header.getFlag(Flags.RD)) {
            response.getHeader().setFlag(Flags.RD);
        }
        Optional<Message> query = parse(bytes);
        Optional<OPTRecord> edns = query.map(Message::getOPT);
        int code = query.map(parsed -> answer(parsed, response)).orElse(Rcode.FORMERR);
        response.getHeader().setRcode(code & 0xF);
        if (edns.isPresent()) {
            response.addRecord(new OPTRecord(MAX_DATAGRAM_BYTES, code >> 4, 0), Section.ADDITIONAL);
        }
        int datagram = Math.clamp(edns.map(OPTRecord::getPayloadSize).orElse(0), PLAIN_DATAGRAM, MAX_DATAGRAM_BYTES);
        int limit = overTcp ? Message.MAXLENGTH : datagram;
        // dnsjava counts the header twice, and drops all answers if they exceed its limit
        fitAndShuffle(response, limit - Header.LENGTH - (edns.isPresent() ? EDNS_BYTES : 0));
        return Optional.of(response.toWire(limit));
    }

    /**
     * HAProxy and older musl never ask again over TCP, so a truncated response has the records that fit (RFC 2181,
     * section 9). Those are the oldest members, so that a balancer does not see them come and go. Many clients take the
     * first one.
     */
    private static void fitAndShuffle(Message response, int limit) {
        List<Record> answers = new ArrayList<>();
        int bytes = Header.LENGTH
                + response.getSection(Section.QUESTION).stream()
                        .mapToInt(question -> question.toWire(Section.QUESTION).length)
                        .sum();
        for (Record answer : response.getSection(Section.ANSWER)) {
            bytes += Zone.RECORD_HEAD_BYTES + answer.rdataToWireCanonical().length;
            if (bytes > limit) {
                response.getHeader().setFlag(Flags.TC);
                break;
            }
            answers.add(answer);
        }
        Collections.shuffle(answers, ThreadLocalRandom.current());
        response.removeAllRecords(Section.ANSWER);
        answers.forEach(answer -> response.addRecord(answer, Section.ANSWER));
    }

    private static Optional<Message> parse(byte[] bytes) {
        try {
            return Optional.of(new Message(bytes));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private int answer(Message query, Message response) {
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return Rcode.NOTIMP;
        }
        if (query.getSection(Section.QUESTION).size() != 1) {
            return Rcode.FORMERR;
        }
        response.addRecord(query.getQuestion(), Section.QUESTION);
        OPTRecord edns = query.getOPT();
        return edns != null && edns.getVersion() != 0 ? Rcode.BADVERS : zone.answer(query.getQuestion(), response);
    }
}
