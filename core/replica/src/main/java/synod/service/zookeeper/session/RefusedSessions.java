package synod.service.zookeeper.session;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The last local sessions that another server has refused. Their clients were told that the session has expired, so their writes that are
 * still on the way must not happen. Each such write names the number of refusals that its server knew. A server that knows of the refusal
 * has closed the connection. It is part of the replicated state, from feature level 4 on.
 */
public final class RefusedSessions {
    /** A write that has waited for more refusals than this has no effect, and its connection is closed. */
    static final int KEPT = 4_096;

    private long[] tags = new long[0];
    private long count;

    /** Returns 64 bits that only the holder of a session's password can produce. */
    public static long tagOf(long session, PasswordHash password) {
        return session ^ password.low();
    }

    /** Returns the number of all refusals so far. */
    public long count() {
        return count;
    }

    public void add(long tag) {
        tags = tags.length == 0 ? new long[KEPT] : tags;
        tags[(int) (count++ % KEPT)] = tag;
    }

    /** Makes all writes that are on the way too old, whatever their session. */
    public void refuseAll() {
        tags = new long[KEPT];
        count += KEPT + 1;
    }

    /** Returns true if a session may have been refused after the first {@code known} refusals. */
    public boolean mayContain(long tag, long known) {
        if (known < Math.max(0, count - KEPT)) {
            return true;
        }
        for (long i = known; i < count; i++) {
            if (tags[(int) (i % KEPT)] == tag) {
                return true;
            }
        }
        return false;
    }

    /** Writes {@code count:8 tag:8*}, with the oldest kept tag first. */
    public void write(ByteWriter out) {
        out.writeLong(count);
        for (long i = Math.max(0, count - KEPT); i < count; i++) {
            out.writeLong(tags[(int) (i % KEPT)]);
        }
    }

    /** Fills this empty table from the bytes of {@link #write}. */
    public void read(ByteReader in) throws MalformedBytesException {
        long total = in.readLong();
        if (total < 0) {
            throw new MalformedBytesException("a negative number of refused sessions: " + total);
        }
        count = Math.max(0, total - KEPT);
        while (count < total) {
            add(in.readLong());
        }
    }
}
