package synod.fencing;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Checks that a cell has signed a sequencer. Thread-safe.
 *
 * <p>A signature does not show that the lock is still held. The resource must also compare the token with the highest one that it
 * has accepted, in one atomic step with the write.
 */
public final class SequencerVerifier {
    /** Newest first. */
    private final List<PublicKey> keys = new ArrayList<>();

    /**
     * Creates a verifier.
     *
     * @param publicKeys the lines that {@code synod locks keys} prints: keys in the format of X.509, in Base64
     * @throws IllegalArgumentException if there is no key, or if a line is no key
     */
    public SequencerVerifier(List<String> publicKeys) {
        for (String line : publicKeys) {
            if (!line.isBlank()) {
                keys.add(0, key(line.strip()));
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("there is no public key: use the output of \"synod locks keys\"");
        }
    }

    private static PublicKey key(String line) {
        try {
            return KeyFactory.getInstance(SequencerClaims.ALGORITHM)
                    .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(line)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException("a line is no public key: use the output of \"synod locks keys\"", e);
        }
    }

    /**
     * Returns the token of an exclusive holder.
     *
     * @param lock the name of the lock that protects the resource, such as {@code jobs/report}
     * @param sequencer the holder's sequencer, in Base64 for URLs
     * @throws InvalidSequencerException if the sequencer is forged, or for another lock or the shared mode
     */
    public FencingToken exclusiveHolder(String lock, String sequencer) throws InvalidSequencerException {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(sequencer);
        } catch (IllegalArgumentException e) {
            throw new InvalidSequencerException("the sequencer is not in Base64: " + e.getMessage());
        }
        SequencerClaims claims = verify(bytes);
        if (!claims.lock().equals(lock.startsWith("/") ? lock : "/" + lock)) {
            throw new InvalidSequencerException("the sequencer is for the lock " + claims.lock() + ", not " + lock);
        }
        if (!claims.isExclusive()) {
            throw new InvalidSequencerException("the sequencer is for a shared lock");
        }
        return claims.token();
    }

    /** Returns the content of a sequencer that one of the keys has signed. The caller checks the lock and the mode. */
    public SequencerClaims verify(byte[] sequencer) throws InvalidSequencerException {
        SequencerClaims claims = SequencerClaims.unverified(sequencer);
        if (keys.stream().noneMatch(key -> isSigned(sequencer, key))) {
            throw new InvalidSequencerException(
                    "no known key has signed the sequencer. If the key was rotated, get the keys again with \"synod locks keys\"");
        }
        return claims;
    }

    private static boolean isSigned(byte[] sequencer, PublicKey key) {
        int signed = sequencer.length - SequencerClaims.SIGNATURE_BYTES;
        try {
            Signature signature = Signature.getInstance(SequencerClaims.ALGORITHM);
            signature.initVerify(key);
            signature.update(sequencer, 0, signed);
            return signature.verify(sequencer, signed, SequencerClaims.SIGNATURE_BYTES);
        } catch (SignatureException e) {
            // The bytes are no point on the curve, so no key has made them.
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("a public key cannot be used: " + e.getMessage(), e);
        }
    }
}
