package synod.feature.locks;

import io.netty.handler.codec.dns.DnsRecordType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * A DNS query, as far as it is readable (RFC 1035 4.1). Netty's decoder does not suit a server: it loses the header of a malformed
 * query, which needs an answer too, and it changes names with unusual bytes, which the answer must repeat.
 */
final class DnsQuery {
    static final int HEADER_BYTES = 12;
    static final int IS_RESPONSE = 0x8000;
    static final int OPCODE_BITS = 0x7800;

    /** The bits that mark a pointer to an earlier name, in the first of its two bytes. */
    static final int POINTER = 0xc0;

    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_LABEL_BYTES = 63;

    /**
     * The question.
     *
     * @param name in lower case, with a dot after each label
     * @param bytes the name, the type and the class as the client has sent them
     */
    record Question(String name, int type, int dnsClass, Bytes bytes) {}

    /**
     * The OPT record (RFC 6891 6.1).
     *
     * @param udpBytes the longest datagram that the client accepts
     */
    record Edns(int udpBytes, int version, int flags) {}

    private final int id;
    private final int flags;
    private @Nullable Question question;
    private @Nullable Edns edns;
    private boolean isMalformed;

    private DnsQuery(ByteBuffer in) {
        id = in.getChar();
        flags = in.getChar();
    }

    /** Reads a message. Returns null if it has no header or is a response: two servers could answer each other forever. */
    static @Nullable DnsQuery read(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message);
        if (message.length < HEADER_BYTES || (in.getChar(2) & IS_RESPONSE) != 0) {
            return null;
        }
        DnsQuery query = new DnsQuery(in);
        try {
            query.readSections(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            query.isMalformed = true;
        }
        return query;
    }

    private void readSections(ByteBuffer in) {
        int questions = in.getChar();
        int records = in.getChar() + in.getChar();
        int additional = in.getChar();
        if (questions == 1) {
            String name = readName(in);
            int type = in.getChar();
            int dnsClass = in.getChar();
            byte[] bytes = new byte[in.position() - HEADER_BYTES];
            in.get(HEADER_BYTES, bytes);
            question = new Question(name, type, dnsClass, Bytes.wrap(bytes));
        } else {
            for (int i = 0; i < questions; i++) {
                skipName(in);
                take(in, 2 * Short.BYTES);
            }
        }
        for (int i = 0; i < records + additional; i++) {
            readRecord(in, i >= records);
        }
        require(!in.hasRemaining());
    }

    /** Reads the first name of a message, so there is no earlier one to which it could point. */
    private static String readName(ByteBuffer in) {
        StringBuilder name = new StringBuilder();
        for (int length = nextByte(in); length != 0; length = nextByte(in)) {
            require(length <= MAX_LABEL_BYTES);
            // A dot within a label separates nothing. No name of the zone has the replacement.
            name.append(StandardCharsets.ISO_8859_1
                    .decode(take(in, length))
                    .toString()
                    .replace('.', '?'));
            name.append('.');
        }
        require(name.length() < MAX_NAME_BYTES);
        return name.toString().toLowerCase(Locale.ROOT);
    }

    private static void skipName(ByteBuffer in) {
        for (int length = nextByte(in); length != 0; length = nextByte(in)) {
            if (length >= POINTER) {
                take(in, 1);
                return;
            }
            require(length <= MAX_LABEL_BYTES);
            take(in, length);
        }
    }

    private void readRecord(ByteBuffer in, boolean isAdditional) {
        int start = in.position();
        skipName(in);
        boolean isRoot = in.position() == start + 1;
        if (in.getChar() != DnsRecordType.OPT.intValue()) {
            take(in, Short.BYTES + Integer.BYTES);
            take(in, in.getChar());
            return;
        }
        boolean isFirst = edns == null;
        int udpBytes = in.getChar();
        // Only a response uses the upper bits of the code.
        take(in, 1);
        Edns found = new Edns(udpBytes, nextByte(in), in.getChar());
        edns = found;
        require(isFirst && isRoot && isAdditional);
        ByteBuffer options = take(in, in.getChar());
        // Unknown options have no effect, and a later version may have another layout.
        while (found.version() == 0 && options.hasRemaining()) {
            take(options, Short.BYTES);
            take(options, options.getChar());
        }
    }

    private static int nextByte(ByteBuffer in) {
        return Byte.toUnsignedInt(in.get());
    }

    private static ByteBuffer take(ByteBuffer in, int count) {
        require(count <= in.remaining());
        ByteBuffer part = in.slice(in.position(), count);
        in.position(in.position() + count);
        return part;
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("malformed DNS query");
        }
    }

    int id() {
        return id;
    }

    int flags() {
        return flags;
    }

    /** Returns false for other operations than a query, such as an update. */
    boolean isStandard() {
        return (flags & OPCODE_BITS) == 0;
    }

    boolean isMalformed() {
        return isMalformed;
    }

    /** Returns null unless the query has exactly one question (RFC 9619), and this one is readable. */
    @Nullable
    Question question() {
        return question;
    }

    /** Returns null if the client does not use EDNS. */
    @Nullable
    Edns edns() {
        return edns;
    }
}
