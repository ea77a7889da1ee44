package synod.fencing;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;

/**
 * The content of a signed sequencer. Numbers are big-endian, and the signature covers all bytes before it.
 *
 * <pre>
 * version:1 cell:8 epoch:8 instance:8 generation:8 is exclusive:1 path in UTF-8, Ed25519 signature:64
 * </pre>
 *
 * @param cell the id of the cell: the last eight bytes of its first public key
 * @param epoch the epoch of the master that has signed
 * @param lock the absolute path of the lock
 */
public record SequencerClaims(long cell, long epoch, FencingToken token, boolean isExclusive, String lock) {
    /** Java's name of the signature algorithm. */
    public static final String ALGORITHM = "Ed25519";

    static final int SIGNATURE_BYTES = 64;

    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 34;

    /** Returns the sequencer with these claims. Only a master has the key. */
    public byte[] sign(PrivateKey key) throws GeneralSecurityException {
        byte[] path = lock.getBytes(StandardCharsets.UTF_8);
        byte[] bytes = new byte[FIXED_BYTES + path.length + SIGNATURE_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes).put(VERSION).putLong(cell).putLong(epoch);
        out.putLong(token.instance())
                .putLong(token.generation())
                .put((byte) (isExclusive ? 1 : 0))
                .put(path);
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(key);
        signature.update(bytes, 0, out.position());
        out.put(signature.sign());
        return bytes;
    }

    /** Reads a sequencer without a check of its signature. Resources use a {@link SequencerVerifier} instead. */
    public static SequencerClaims unverified(byte[] sequencer) throws InvalidSequencerException {
        int pathBytes = sequencer.length - FIXED_BYTES - SIGNATURE_BYTES;
        if (pathBytes < 1) {
            throw new InvalidSequencerException(sequencer.length + " bytes are too few for a sequencer");
        }
        ByteBuffer in = ByteBuffer.wrap(sequencer);
        if (in.get() != VERSION) {
            throw new InvalidSequencerException("the sequencer has version " + sequencer[0] + ", not " + VERSION);
        }
        return new SequencerClaims(
                in.getLong(),
                in.getLong(),
                new FencingToken(in.getLong(), in.getLong()),
                in.get() == 1,
                new String(sequencer, FIXED_BYTES, pathBytes, StandardCharsets.UTF_8));
    }
}
