package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The values that a cell has only once. Immutable.
 *
 * @param stretch the highest factor by which a master may lengthen leases, 1 to {@link LockSession#MAX_STRETCH}
 * @param keys the keys for sequencers, oldest first. The last one signs
 */
public record CellState(int stretch, List<SigningKey> keys) {
    /** The state of a cell that has had no clients. */
    static final CellState NEW = new CellState(1, List.of());

    /** Copies the list. */
    public CellState {
        keys = List.copyOf(keys);
    }

    CellState withKey(SigningKey key) {
        return new CellState(
                stretch, Stream.concat(keys.stream(), Stream.of(key)).toList());
    }

    /** Writes {@code stretch:1 count:4 key*}. */
    public void write(ByteWriter out) {
        out.writeByte(stretch);
        out.writeInt(keys.size());
        keys.forEach(key -> key.write(out));
    }

    /** Reads the bytes of {@link #write}. */
    public static CellState read(ByteReader in) throws MalformedBytesException {
        int stretch = in.readByte();
        List<SigningKey> keys = new ArrayList<>();
        for (int left = in.readCount(2 * Integer.BYTES); left > 0; left--) {
            keys.add(SigningKey.read(in));
        }
        return new CellState(stretch, keys);
    }
}
