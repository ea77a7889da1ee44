package synod.feature.locks;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/**
 * The response to a DNS query.
 *
 * @param additional addresses that save the client a query; a response without them is complete too
 */
record DnsAnswer(Code code, List<Entry> answers, List<Entry> authority, List<Entry> additional) {
    private static final int PLAIN_UDP_BYTES = 512;

    /** A datagram of this length needs no fragments on any IPv6 path. */
    private static final int EDNS_UDP_BYTES = 1_232;

    private static final int TCP_BYTES = 0xffff;
    private static final int MAX_TEXT_BYTES = 255;

    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int CHECKING_DISABLED = 0x0010;
    private static final int DNSSEC_OK = 0x8000;

    /** The header has this many bits of the code, and the OPT record the others. */
    private static final int CODE_BITS = 4;

    /** The response codes, with the names that {@code dig} shows. */
    enum Code {
        NOERROR(0),
        FORMERR(1),
        NXDOMAIN(3),
        NOTIMP(4),
        REFUSED(5),
        BADVERS(16);

        private final int number;

        Code(int number) {
            this.number = number;
        }
    }

    /**
     * A record.
     *
     * @param name in lower case, with a dot after each label
     */
    record Entry(String name, DnsRecordType type, int ttlSeconds, Bytes data) {}

    /** Returns a response without records. */
    static DnsAnswer of(Code code) {
        return new DnsAnswer(code, List.of(), List.of(), List.of());
    }

    /** Returns the message. If the records do not fit, it has none and is marked as truncated, so that the client uses TCP. */
    Bytes encode(DnsQuery query, boolean isDatagram) {
        DnsQuery.Edns edns = query.edns();
        int udpBytes = Math.max(PLAIN_UDP_BYTES, edns == null ? 0 : Math.min(edns.udpBytes(), EDNS_UDP_BYTES));
        int maxBytes = isDatagram ? udpBytes : TCP_BYTES;
        Bytes message = write(query, 0);
        if (message.length() > maxBytes) {
            message = new DnsAnswer(code, answers, authority, List.of()).write(query, 0);
        }
        return message.length() > maxBytes ? of(code).write(query, TRUNCATED) : message;
    }

    private Bytes write(DnsQuery query, int flags) {
        DnsQuery.Question question = query.question();
        DnsQuery.Edns edns = query.edns();
        ByteWriter out = new ByteWriter(PLAIN_UDP_BYTES);
        writeShorts(
                out,
                query.id(),
                DnsQuery.IS_RESPONSE
                        | flags
                        | (query.flags() & (DnsQuery.OPCODE_BITS | RECURSION_DESIRED | CHECKING_DISABLED))
                        | (code == Code.NOERROR || code == Code.NXDOMAIN ? AUTHORITATIVE : 0)
                        | (code.number % (1 << CODE_BITS)),
                question == null ? 0 : 1,
                answers.size(),
                authority.size(),
                additional.size() + (edns == null ? 0 : 1));
        if (question != null) {
            out.write(question.bytes());
            for (List<Entry> section : List.of(answers, authority, additional)) {
                section.forEach(entry -> writeEntry(out, entry, question.name()));
            }
        }
        if (edns != null) {
            writeName(out, "");
            writeShorts(
                    out,
                    DnsRecordType.OPT.intValue(),
                    EDNS_UDP_BYTES,
                    (code.number >> CODE_BITS) << Byte.SIZE,
                    edns.flags() & DNSSEC_OK,
                    0);
        }
        return out.toBytes();
    }

    /** Writes a record. The end of its name is a pointer into the question, because both names are in the zone. */
    private static void writeEntry(ByteWriter out, Entry entry, String asked) {
        String rest = entry.name();
        while (!rest.isEmpty() && !("." + asked).endsWith("." + rest)) {
            int dot = rest.indexOf('.');
            writeText(out, rest.substring(0, dot));
            rest = rest.substring(dot + 1);
        }
        int offset = DnsQuery.HEADER_BYTES + asked.length() - rest.length();
        writeShorts(out, (DnsQuery.POINTER << Byte.SIZE) | offset, entry.type().intValue(), DnsRecord.CLASS_IN);
        out.writeInt(entry.ttlSeconds());
        writeShorts(out, entry.data().length());
        out.write(entry.data());
    }

    static void writeShorts(ByteWriter out, int... numbers) {
        for (int number : numbers) {
            out.writeByte(number >> Byte.SIZE);
            out.writeByte(number);
        }
    }

    static void writeName(ByteWriter out, String name) {
        for (String label : name.split("\\.", -1)) {
            if (!label.isEmpty()) {
                writeText(out, label);
            }
        }
        out.writeByte(0);
    }

    static void writeText(ByteWriter out, String text) {
        int length = Math.min(MAX_TEXT_BYTES, text.length());
        out.writeByte(length);
        out.write(text.getBytes(StandardCharsets.US_ASCII), 0, length);
    }
}
