package synod.service.mirror.state;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;

/**
 * All entries after one position and up to another one, or those of them that a filter has selected.
 *
 * @param encoded the entries, in order
 */
public record ChangeBatch(Position from, Position to, Bytes encoded) {
    private static final int HEADER_BYTES = 44;

    /** Creates a batch with these entries. */
    public static ChangeBatch of(Position from, Position to, List<ChangeEntry> entries) {
        ByteWriter out = new ByteWriter(256);
        entries.forEach(entry -> entry.write(out));
        return new ChangeBatch(from, to, out.toBytes());
    }

    /** Returns the length of the encoded batch. */
    public int bytes() {
        return HEADER_BYTES + encoded.length();
    }

    /** Decodes the entries of a batch that this server has written or checked. */
    public List<ChangeEntry> entries() {
        try {
            return readEntries();
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("the batch after " + from + " cannot be read: " + e.getMessage());
        }
    }

    private List<ChangeEntry> readEntries() throws MalformedBytesException {
        List<ChangeEntry> entries = new ArrayList<>();
        for (ByteReader in = new ByteReader(encoded); in.remaining() > 0; ) {
            entries.add(ChangeEntry.read(in));
        }
        return entries;
    }

    /** Returns the part after {@code start} and up to {@code end}. Both must be within this batch. */
    public ChangeBatch between(Position start, Position end) {
        if (start.isBefore(from) || to.isBefore(end)) {
            throw new InvariantViolationException(
                    "the batch from " + from + " to " + to + " lacks entries from " + start + " to " + end);
        }
        if (start.zxid() == from.zxid() && end.zxid() == to.zxid()) {
            return new ChangeBatch(start, end, encoded);
        }
        return of(
                start,
                end,
                entries().stream()
                        .filter(entry -> start.isBefore(entry.position()) && !end.isBefore(entry.position()))
                        .toList());
    }

    /**
     * Checks a batch from the network.
     *
     * @param isComplete true if no filter has left out entries
     * @throws MalformedBytesException if an entry is unreadable, out of order or missing
     */
    public void check(boolean isComplete) throws MalformedBytesException {
        to.checked();
        Position last = from;
        for (ChangeEntry entry : readEntries()) {
            Position next = entry.position();
            if (!last.isBefore(next) || (isComplete && next.number() != last.number() + 1)) {
                throw new MalformedBytesException("a gap: " + next + " is not the entry after " + last);
            }
            entry.readRows();
            last = next;
        }
        if (!from.isBefore(to) || to.isBefore(last) || (isComplete && last.isBefore(to))) {
            throw new MalformedBytesException("a gap: the batch up to " + to + " ends at " + last);
        }
    }

    /** Writes {@code from to entries:sized}. */
    public void write(ByteWriter out) {
        writeHeader(out);
        out.write(encoded);
    }

    /** Writes the bytes of {@link #write} that come before the entries. */
    public void writeHeader(ByteWriter out) {
        from.write(out);
        to.write(out);
        out.writeInt(encoded.length());
    }

    /** Reads the bytes of {@link #write}, without a check of the entries. */
    public static ChangeBatch read(ByteReader in) throws MalformedBytesException {
        return new ChangeBatch(Position.read(in), Position.read(in), in.readSized());
    }
}
