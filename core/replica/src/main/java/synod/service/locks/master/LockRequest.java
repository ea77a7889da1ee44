package synod.service.locks.master;

import java.util.Collection;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.locks.state.SigningKey;

/**
 * A request to the lock service.
 *
 * <pre>
 * request      = operation:1  call:8  session:8  key:8  epoch:8  fields
 * open session = lease in milliseconds:4  length:4 label (signing key); the client chooses the session key
 * keep alive   = number of the last event:8  count:4  used ephemeral node:8*
 *                has handles:1  count:4  (node:8  handle:8)*  answer now:1
 * command      = kind:1  fields, see {@link LockCommandCodec}
 * acquire      = limit in milliseconds:8  kind:1  fields of an acquire command
 * read, list   = wishes:1  length:4  path
 * close node   = instance:8
 * check        = length:4  sequencer
 * sequencer    = instance:8 handle:8
 * keys, usage  = nothing
 * locks        = instance after which the list begins:8
 * </pre>
 *
 * @param session the id of the session; 0 to open one
 * @param key the key of the session
 * @param epoch the leadership of the master, as the client knows it
 * @param fields the bytes after the epoch
 */
public record LockRequest(LockOperation operation, long session, long key, long epoch, Bytes fields) {
    /** Waits for a lock without a limit. */
    public static final long NO_LIMIT = -1;

    /** A wish: the client will cache the result. */
    public static final int CACHE = 1;

    /** A wish: the client wants to know the next change. */
    public static final int OBSERVE = 2;

    /** A wish of a read: an ephemeral node must stay until the client closes it. */
    public static final int USE = 4;

    private static final int HEADER_BYTES = 33;

    /** Returns the request as bytes. */
    public Bytes encode(long call) {
        ByteWriter out = new ByteWriter(HEADER_BYTES + fields.length());
        out.writeByte(operation.code());
        out.writeLong(call);
        out.writeLong(session);
        out.writeLong(key);
        out.writeLong(epoch);
        out.write(fields);
        return out.toBytes();
    }

    /** Returns the fields that open a session. */
    public static Bytes openSession(int leaseMillis, Bytes label) {
        ByteWriter out = new ByteWriter(2 * Integer.BYTES + label.length());
        out.writeInt(leaseMillis);
        out.writeSized(label);
        return out.toBytes();
    }

    /** Returns the fields that open a session, with a key that the master adds if the cell has none. */
    public static Bytes openSession(int leaseMillis, Bytes label, SigningKey firstKey) {
        ByteWriter out = new ByteWriter(256);
        out.write(openSession(leaseMillis, label));
        firstKey.write(out);
        return out.toBytes();
    }

    /**
     * A handle that holds a lock or waits for it.
     *
     * @param instance the node
     */
    public record Handle(long instance, long number) {}

    /**
     * Returns the fields of a KeepAlive.
     *
     * @param acknowledged the number of the last event that the client has seen
     * @param used the ephemeral nodes that the client uses
     * @param handles all handles of the client. A new master releases the locks of all others. Null to keep all locks
     * @param isUrgent true if the master must answer at once
     */
    public static Bytes keepAlive(
            long acknowledged, Iterable<Long> used, @Nullable Collection<Handle> handles, boolean isUrgent) {
        ByteWriter out = new ByteWriter(64);
        out.writeLong(acknowledged);
        int at = out.reserveInt();
        int count = 0;
        for (long instance : used) {
            out.writeLong(instance);
            count++;
        }
        out.setInt(at, count);
        out.writeBoolean(handles != null);
        out.writeInt(handles == null ? 0 : handles.size());
        if (handles != null) {
            for (Handle handle : handles) {
                out.writeLong(handle.instance());
                out.writeLong(handle.number());
            }
        }
        out.writeBoolean(isUrgent);
        return out.toBytes();
    }

    /** Returns the fields of a command. */
    public static Bytes command(LockCommand command) {
        ByteWriter out = new ByteWriter(64);
        LockCommandCodec.writeWithoutLeadership(out, command);
        return out.toBytes();
    }

    /**
     * Returns the fields that acquire a lock.
     *
     * @param limitMillis the time to wait; 0 to give up at once, {@link #NO_LIMIT} to wait without a limit
     */
    public static Bytes acquire(LockCommand.Acquire acquire, long limitMillis) {
        ByteWriter out = new ByteWriter(64);
        out.writeLong(limitMillis);
        LockCommandCodec.writeWithoutLeadership(out, acquire);
        return out.toBytes();
    }

    /**
     * Returns the fields that read a node or list a directory.
     *
     * @param wishes the sum of {@link #CACHE}, {@link #OBSERVE} and {@link #USE}, or 0
     */
    public static Bytes read(Bytes path, int wishes) {
        ByteWriter out = new ByteWriter(1 + Integer.BYTES + path.length());
        out.writeByte(wishes);
        out.writeSized(path);
        return out.toBytes();
    }

    /** Returns the fields that check a sequencer. */
    public static Bytes check(Bytes sequencer) {
        ByteWriter out = new ByteWriter(64);
        out.writeSized(sequencer);
        return out.toBytes();
    }

    /** Returns the fields that contain one number: an instance. */
    public static Bytes number(long instance) {
        ByteWriter out = new ByteWriter(Long.BYTES);
        out.writeLong(instance);
        return out.toBytes();
    }

    /** Returns the fields that name a handle, to get its sequencer. */
    public static Bytes handle(Handle handle) {
        ByteWriter out = new ByteWriter(2 * Long.BYTES);
        out.writeLong(handle.instance());
        out.writeLong(handle.number());
        return out.toBytes();
    }
}
