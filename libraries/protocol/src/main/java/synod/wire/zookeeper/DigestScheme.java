package synod.wire.zookeeper;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import synod.kernel.Bytes;
import synod.tree.Identity;

/**
 * ZooKeeper's scheme {@code digest}. The credentials {@code user:password} prove the identity {@code user:hash}, where
 * the hash is the base64 text of SHA-1 or of a configured hash. Access lists contain this hash, so it is part of the
 * protocol, and we cannot replace it by a stronger one.
 */
public final class DigestScheme {
    /** The name of the scheme. */
    public static final Bytes NAME = Bytes.wrap("digest".getBytes(StandardCharsets.US_ASCII));

    private DigestScheme() {}

    /**
     * Returns the identity for credentials. Any bytes are valid. Without a colon, all bytes are the user too.
     *
     * @param credentials usually {@code user:password}
     * @param algorithm the name of the hash in Java
     * @throws IllegalArgumentException if this Java does not have the hash
     */
    public static Identity identity(Bytes credentials, String algorithm) {
        byte[] hash = Base64.getEncoder().encode(hash(credentials, algorithm));
        int user = userLength(credentials);
        byte[] id = new byte[user + 1 + hash.length];
        System.arraycopy(credentials.array(), credentials.offset(), id, 0, user);
        id[user] = ':';
        System.arraycopy(hash, 0, id, user + 1, hash.length);
        return new Identity(NAME, Bytes.wrap(id));
    }

    /** Returns the identity for credentials with ZooKeeper's default hash. */
    public static Identity identity(Bytes credentials) {
        return identity(credentials, "SHA-1");
    }

    /** Returns the text to show for an identity: the user of a digest without the hash, otherwise the id. */
    static Bytes userOf(Identity identity) {
        return identity.scheme().equals(NAME) ? identity.id().slice(0, userLength(identity.id())) : identity.id();
    }

    private static int userLength(Bytes text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.at(i) == ':') {
                return i;
            }
        }
        return text.length();
    }

    private static byte[] hash(Bytes bytes, String algorithm) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(bytes.array(), bytes.offset(), bytes.length());
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("this Java has no hash called " + algorithm, e);
        }
    }
}
