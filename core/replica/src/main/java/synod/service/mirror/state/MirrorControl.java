package synod.service.mirror.state;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The tasks of a mirror that the operator lets run.
 *
 * @param beforeZxid the apply task stops before the first entry with this zxid or a higher one
 * @param beforeMillis the apply task stops before the first entry with this time or a later one
 */
public record MirrorControl(boolean receives, boolean applies, long beforeZxid, long beforeMillis) {
    /** The value for no limit. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Both tasks run without a limit. */
    public static final MirrorControl RUNNING = new MirrorControl(true, true, NEVER, NEVER);

    /** Returns true if the apply task will stop by itself. */
    public boolean hasLimit() {
        return beforeZxid != NEVER || beforeMillis != NEVER;
    }

    boolean stopsBefore(ChangeEntry entry) {
        return entry.position().zxid() >= beforeZxid || entry.timeMillis() >= beforeMillis;
    }

    MirrorControl withoutApply() {
        return new MirrorControl(receives, false, beforeZxid, beforeMillis);
    }

    void write(ByteWriter out) {
        out.writeBoolean(receives);
        out.writeBoolean(applies);
        out.writeLong(beforeZxid);
        out.writeLong(beforeMillis);
    }

    static MirrorControl read(ByteReader in) throws MalformedBytesException {
        return new MirrorControl(in.readBoolean(), in.readBoolean(), in.readLong(), in.readLong());
    }
}
