package synod.service.mirror.state;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * The result of one transaction. A refused request and a new leader have an entry without rows.
 *
 * @param position the position after the transaction
 * @param timeMillis the time of the source, in milliseconds since 1970
 * @param session the session that has caused the transaction; 0 for none
 * @param encodedRows the rows, in the order of the changes
 */
public record ChangeEntry(Position position, long timeMillis, long session, SessionRows sessions, Bytes encodedRows) {
    /** The maximum length of the rows. A longer transaction has one row of the kind {@code RESET}. */
    public static final int MAX_ROW_BYTES = 16 << 20;

    /** Creates an entry with these rows. */
    public static ChangeEntry of(
            Position position, long timeMillis, long session, SessionRows sessions, List<ZnodeRow> rows) {
        ByteWriter out = new ByteWriter(256);
        rows.forEach(row -> row.write(out));
        return new ChangeEntry(position, timeMillis, session, sessions, out.toBytes());
    }

    /** Decodes the rows of an entry that this server has written or checked. */
    public List<ZnodeRow> rows() {
        try {
            return readRows();
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("the entry " + position + " cannot be read: " + e.getMessage());
        }
    }

    /** Returns true if the entry lists only subtrees that have changed. It decodes no row. */
    @SuppressWarnings("EnumOrdinal") // The order is part of the format.
    boolean isReset() {
        return encodedRows.length() > 0 && encodedRows.at(0) == ZnodeRow.Kind.RESET.ordinal();
    }

    List<ZnodeRow> readRows() throws MalformedBytesException {
        List<ZnodeRow> rows = new ArrayList<>(2);
        for (ByteReader in = new ByteReader(encodedRows); in.remaining() > 0; ) {
            rows.add(readRow(in, position));
        }
        return rows;
    }

    static ZnodeRow readRow(ByteReader in, Position position) throws MalformedBytesException {
        ZnodeRow row = ZnodeRow.read(in);
        if (row.newestZxid() > position.zxid()) {
            throw new MalformedBytesException(Paths.text(row.path()) + " is newer than " + position);
        }
        return row;
    }

    /** Writes {@code position time:8 session:8 sessions rows:sized}. */
    public void write(ByteWriter out) {
        position.write(out);
        out.writeLong(timeMillis);
        out.writeLong(session);
        sessions.write(out);
        out.writeSized(encodedRows);
    }

    static ChangeEntry read(ByteReader in) throws MalformedBytesException {
        return new ChangeEntry(Position.read(in), in.readLong(), in.readLong(), SessionRows.read(in), in.readSized());
    }
}
