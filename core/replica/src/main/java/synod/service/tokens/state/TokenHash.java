package synod.service.tokens.state;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/** A token without its secret, as in a line of a token file. */
public record TokenHash(String name, String role, String salt, String hash) {
    /** The maximum length of each field. */
    public static final int MAX_CHARS = 128;

    /** @throws IllegalArgumentException if a field is too long */
    public TokenHash {
        for (String field : List.of(name, role, salt, hash)) {
            if (field.length() > MAX_CHARS) {
                throw new IllegalArgumentException(
                        "the name, salt and hash of a token may each have " + MAX_CHARS + " characters");
            }
        }
    }

    /** Returns true if both have the same secret and the same salt. */
    public boolean hasHashOf(TokenHash other) {
        return salt.equals(other.salt) && hash.equals(other.hash);
    }

    void write(ByteWriter out) {
        List.of(name, role, salt, hash).forEach(out::writeText);
    }

    static TokenHash read(ByteReader in) throws MalformedBytesException {
        try {
            return new TokenHash(in.readText(), in.readText(), in.readText(), in.readText());
        } catch (IllegalArgumentException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }

    /** Leaves out the hash, so that no log or crash dump has it. */
    @Override
    public String toString() {
        return name + " (" + role + ")";
    }
}
