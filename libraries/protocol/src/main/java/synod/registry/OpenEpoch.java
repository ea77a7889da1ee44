package synod.registry;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * An epoch whose manager may decide.
 *
 * @param instance the name of the manager. A new epoch with the same name closes this one
 * @param session the session of the manager. Recovery closes the epoch after the session has ended
 */
public record OpenEpoch(EpochId id, String instance, long session) {
    public void write(ByteWriter out) {
        id.write(out);
        out.writeText(instance);
        out.writeLong(session);
    }

    public static OpenEpoch read(ByteReader in) throws MalformedBytesException {
        return new OpenEpoch(EpochId.read(in), in.readText(), in.readLong());
    }
}
