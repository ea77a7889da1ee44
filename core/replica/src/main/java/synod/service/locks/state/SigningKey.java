package synod.service.locks.state;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * A key pair with which masters sign sequencers. The state only stores it; the gateway creates and uses it.
 *
 * @param publicKey the key for protected resources
 * @param privateKey a secret that leaves a server only in the log and in snapshots
 */
public record SigningKey(Bytes publicKey, Bytes privateKey) {
    /** The maximum number of keys of a cell. */
    static final int MAX_KEYS = 1_000;

    /** Writes both keys, each with its length. */
    public void write(ByteWriter out) {
        out.writeSized(publicKey);
        out.writeSized(privateKey);
    }

    /** Reads both keys. */
    public static SigningKey read(ByteReader in) throws MalformedBytesException {
        return new SigningKey(LockCommandCodec.readString(in), LockCommandCodec.readString(in));
    }

    /** Returns a text without the private key. */
    @Override
    public String toString() {
        return "key " + publicKey;
    }
}
