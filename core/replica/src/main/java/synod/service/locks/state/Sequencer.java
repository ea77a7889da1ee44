package synod.service.locks.state;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockHold.Mode;

/**
 * Describes a held lock. The holder sends it with each request to a protected resource. The resource stores the newest
 * sequencer that it has accepted, and refuses older ones. So it refuses a former holder without a connection to the lock
 * service.
 *
 * <pre>
 * version:1  instance:8  generation:8  mode:1  length:4  path
 * </pre>
 *
 * @param path the path of the lock
 * @param instance the instance of the node
 * @param generation the generation of the lock
 * @param mode the mode in which the lock is held
 */
public record Sequencer(Bytes path, long instance, long generation, Mode mode) {
    private static final int VERSION = 1;
    private static final int FIXED_BYTES = 22;

    /** Returns true if the lock was held under {@code other} later than under this sequencer. Both are for one path. */
    public boolean isOlderThan(Sequencer other) {
        return instance == other.instance ? generation < other.generation : instance < other.instance;
    }

    /** Returns the sequencer as bytes. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(FIXED_BYTES + path.length());
        out.writeByte(VERSION);
        out.writeLong(instance);
        out.writeLong(generation);
        LockCommandCodec.writeMode(out, mode);
        out.writeSized(path);
        return out.toBytes();
    }

    /**
     * Reads a sequencer.
     *
     * @throws MalformedBytesException if the bytes are not a sequencer of this version
     */
    public static Sequencer decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        int version = in.readByte();
        if (version != VERSION) {
            throw new MalformedBytesException("a sequencer of version " + version);
        }
        long instance = in.readLong();
        long generation = in.readLong();
        Mode mode = LockCommandCodec.readMode(in);
        Sequencer sequencer = new Sequencer(in.readSized().compact(), instance, generation, mode);
        in.end();
        return sequencer;
    }
}
