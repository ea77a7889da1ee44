package synod.service.zookeeper.access;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Identity;

/**
 * Encodes the identities of a connection for its requests: {@code count:1 (scheme:sized id:sized)*}. The last results
 * of decoding are kept, because all requests of a connection have the same bytes.
 */
public final class IdentityList {
    private static final int CACHE = 256;

    private static final int MAX_CACHED_BYTES = 2 << 10;
    private static final int MAX_COUNT = 255;

    private final @Nullable Bytes[] keys = new @Nullable Bytes[CACHE];

    @SuppressWarnings({"rawtypes", "unchecked"})
    private final @Nullable List<Identity>[] values = new List[CACHE];

    private int lastAt;

    public static Bytes encode(List<Identity> identities) {
        ByteWriter out = new ByteWriter(64);
        out.writeByte(identities.size());
        for (Identity identity : identities) {
            out.writeSized(identity.scheme());
            out.writeSized(identity.id());
        }
        return out.toBytes();
    }

    /** Returns true if a connection with these identities may have one more. */
    static boolean hasRoom(List<Identity> identities) {
        return identities.size() < MAX_COUNT;
    }

    public List<Identity> decode(Bytes encoded) throws MalformedBytesException {
        // Requests come in runs from one connection, and a comparison is faster than the hash.
        List<Identity> last = values[lastAt];
        if (last != null && encoded.equals(keys[lastAt])) {
            return last;
        }
        int at = encoded.hashCode() & (CACHE - 1);
        lastAt = at;
        List<Identity> known = values[at];
        if (known != null && encoded.equals(keys[at])) {
            return known;
        }
        // Copy the bytes: the slice would keep the whole command in memory.
        Bytes own = encoded.compact();
        ByteReader in = new ByteReader(own);
        int count = in.readByte();
        List<Identity> identities = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            identities.add(new Identity(in.readSized(), in.readSized()));
        }
        in.end();
        List<Identity> decoded = List.copyOf(identities);
        if (own.length() <= MAX_CACHED_BYTES) {
            keys[at] = own;
            values[at] = decoded;
        }
        return decoded;
    }
}
