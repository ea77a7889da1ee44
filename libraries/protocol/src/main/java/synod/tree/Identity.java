package synod.tree;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;

/**
 * An identity that a connection has proved, in one scheme: {@code (ip, address)}, {@code (digest, user:hash)} or {@code
 * (super, "")}. The gateway checks the proof. This package only compares identities.
 *
 * @param scheme the scheme, UTF-8
 * @param id the identity within the scheme, UTF-8; for {@code ip} a literal address
 */
public record Identity(Bytes scheme, Bytes id) {
    /**
     * The scheme of the name that stands for every client that has logged in with SASL, if an operator has configured
     * one. Such clients have this identity in addition. It is never shown, and no access list can contain it.
     */
    public static final String ANY_SASL = "any-sasl";

    /** Creates an identity from text. */
    public static Identity of(String scheme, String id) {
        return new Identity(
                Bytes.wrap(scheme.getBytes(StandardCharsets.UTF_8)), Bytes.wrap(id.getBytes(StandardCharsets.UTF_8)));
    }
}
