package synod.lockgateway;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import synod.fencing.FencingToken;
import synod.fencing.InvalidSequencerException;
import synod.fencing.SequencerClaims;
import synod.kernel.Bytes;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.Sequencer;
import synod.service.locks.state.SigningKey;

/** Creates keys, and translates between the sequencers of the state and the signed ones of clients. */
final class Signatures {
    private Signatures() {}

    static SigningKey newKey() {
        try {
            KeyPair pair =
                    KeyPairGenerator.getInstance(SequencerClaims.ALGORITHM).generateKeyPair();
            return new SigningKey(
                    Bytes.wrap(pair.getPublic().getEncoded()),
                    Bytes.wrap(pair.getPrivate().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the lock service needs a Java with " + SequencerClaims.ALGORITHM, e);
        }
    }

    static List<String> publicKeys(List<SigningKey> keys) {
        return keys.stream()
                .map(key -> Base64.getEncoder().encodeToString(key.publicKey().toArray()))
                .toList();
    }

    /** Signs with the newest key. The first session of a cell has added a key. */
    static ByteString sign(List<SigningKey> keys, Sequencer held, long epoch) throws GeneralSecurityException {
        byte[] first = keys.get(0).publicKey().toArray();
        SequencerClaims claims = new SequencerClaims(
                ByteBuffer.wrap(first).getLong(first.length - Long.BYTES),
                epoch,
                new FencingToken(held.instance(), held.generation()),
                held.mode() == LockHold.Mode.EXCLUSIVE,
                Messages.text(held.path()));
        PKCS8EncodedKeySpec newest =
                new PKCS8EncodedKeySpec(keys.get(keys.size() - 1).privateKey().toArray());
        return ByteString.copyFrom(
                claims.sign(KeyFactory.getInstance(SequencerClaims.ALGORITHM).generatePrivate(newest)));
    }

    /** Reads a sequencer without a check of its signature. */
    static Sequencer unverified(ByteString signed) throws InvalidSequencerException {
        SequencerClaims claims = SequencerClaims.unverified(signed.toByteArray());
        return new Sequencer(
                Messages.bytes(claims.lock()),
                claims.token().instance(),
                claims.token().generation(),
                claims.isExclusive() ? LockHold.Mode.EXCLUSIVE : LockHold.Mode.SHARED);
    }
}
