package io.groupmembership.cli.dns;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/** Turns the bytes of a query into those of its response: the header, EDNS and truncation. Thread-safe. */
record Responder(Zone zone) {
    /** What HAProxy accepts at most. A client that fears fragments asks for less. */
    static final int LARGEST_DATAGRAM = 8_192;

    private static final int PLAIN_DATAGRAM = 512;

    /** Empty if there must be no response, because two servers could answer each other forever. */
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
            response.addRecord(new OPTRecord(LARGEST_DATAGRAM, code >> 4, 0), Section.ADDITIONAL);
        }
        int datagram = Math.clamp(edns.map(OPTRecord::getPayloadSize).orElse(0), PLAIN_DATAGRAM, LARGEST_DATAGRAM);
        return Optional.of(response.toWire(overTcp ? Message.MAXLENGTH : datagram));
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
