package synod.service.zookeeper.session;

import java.nio.ByteBuffer;
import java.util.Arrays;
import synod.kernel.Bytes;

/**
 * The source of passwords and ids for the new sessions of one start of a server. Each value is the HMAC-SHA-256 (RFC 2104) of a
 * purpose and a counter. The key stays in the memory of this server, so no copy of its data can repeat or predict a value.
 */
public final class SessionSecrets {
    /** The length of a key in bytes. */
    public static final int KEY_SIZE = 32;

    private static final int BLOCK_SIZE = 64;
    private static final int PASSWORD = 1;
    private static final int RANGE = 2;
    private static final int ENSEMBLE_KEY = 4;

    private final byte[] innerPad;
    private final byte[] outerPad;
    private final int range;
    private long count;

    /** @param key at most 64 random bytes, drawn for this start alone */
    public SessionSecrets(Bytes key) {
        innerPad = pad(key, 0x36);
        outerPad = pad(key, 0x5c);
        range = ByteBuffer.wrap(next(RANGE)).getInt();
    }

    private static byte[] pad(Bytes key, int filler) {
        byte[] pad = new byte[BLOCK_SIZE];
        Arrays.fill(pad, (byte) filler);
        for (int i = 0; i < key.length(); i++) {
            pad[i] ^= key.at(i);
        }
        return pad;
    }

    /** Written out, because this module also runs in a browser, which has no {@code javax.crypto}. */
    private byte[] next(int purpose) {
        byte[] message = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(purpose)
                .putLong(count++)
                .array();
        return PasswordHash.sha256(outerPad, PasswordHash.sha256(innerPad, message));
    }

    /** Returns the range for the ids of all sessions that clients open at this server, see {@link Sessions#create}. */
    public int range() {
        return range;
    }

    /** Returns a new password. */
    public Bytes nextPassword() {
        return Bytes.wrap(Arrays.copyOf(next(PASSWORD), Sessions.PASSWORD_SIZE));
    }

    /** Returns a new value for {@link Sessions#useKey}. */
    public Bytes nextEnsembleKey() {
        return Bytes.wrap(next(ENSEMBLE_KEY));
    }
}
