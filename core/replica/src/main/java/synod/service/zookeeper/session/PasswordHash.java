package synod.service.zookeeper.session;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;

/**
 * The first 128 bits of the SHA-256 of a session's password. The log, snapshots and mirrors get only this hash, so their readers
 * cannot take over a session. A password has 128 random bits, so the hash needs no salt.
 */
public record PasswordHash(long high, long low) {
    /** The value for a session whose password follows from its id. */
    public static final PasswordHash NONE = new PasswordHash(0, 0);

    /** Returns the hash of a password of any length. */
    public static PasswordHash of(Bytes password) {
        ByteBuffer hash = ByteBuffer.wrap(sha256(password.toArray()));
        return new PasswordHash(hash.getLong(), hash.getLong());
    }

    static byte[] sha256(byte[]... parts) {
        MessageDigest sha;
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new InvariantViolationException("this Java platform has no SHA-256: " + e.getMessage());
        }
        for (byte[] part : parts) {
            sha.update(part);
        }
        return sha.digest();
    }

    /** Returns true for {@link #NONE}. */
    public boolean isNone() {
        return matches(NONE);
    }

    /** Returns true if both hashes are equal. The duration does not depend on the first difference. */
    public boolean matches(PasswordHash other) {
        return ((high ^ other.high) | (low ^ other.low)) == 0;
    }

    /** Writes 16 bytes. */
    public void write(ByteWriter out) {
        out.writeLong(high);
        out.writeLong(low);
    }

    /** Reads the bytes of {@link #write}. */
    public static PasswordHash read(ByteReader in) throws MalformedBytesException {
        return new PasswordHash(in.readLong(), in.readLong());
    }
}
