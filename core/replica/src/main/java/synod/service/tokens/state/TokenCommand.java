package synod.service.tokens.state;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * A change of the replicated tokens.
 *
 * <pre>
 * command = cluster id:8  kind:1  the fields of the record
 * </pre>
 */
public sealed interface TokenCommand {
    /** The kinds of commands. The journal contains their positions. */
    enum Kind {
        ISSUE,
        REVOKE,
        FORGET,
        BEGIN_LOGIN,
        END_LOGIN
    }

    /** Adds a token. An issued token with the same name and another hash is revoked. */
    record Issue(TokenHash token) implements TokenCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.ISSUE);
            token.write(out);
        }
    }

    /**
     * Revokes all tokens and logins with a name.
     *
     * @param inFile the tokens with this name in the file of the receiving server
     */
    record Revoke(String name, List<TokenHash> inFile) implements TokenCommand {
        public Revoke {
            inFile = List.copyOf(inFile);
        }

        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.REVOKE);
            out.writeText(name);
            out.writeList(inFile, TokenHash::write);
        }
    }

    /** Removes the revocations with a name. */
    record Forget(String name) implements TokenCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FORGET);
            out.writeText(name);
        }
    }

    /** Lets the other servers accept the token of a console session. */
    record BeginLogin(TokenHash token, int server, int lifetimeMillis) implements TokenCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.BEGIN_LOGIN);
            token.write(out);
            out.writeInt(server);
            out.writeInt(lifetimeMillis);
        }
    }

    /** Removes a login, and leaves no revocation. */
    record EndLogin(TokenHash token) implements TokenCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.END_LOGIN);
            token.write(out);
        }
    }

    /** Writes the kind and the fields. */
    void write(ByteWriter out);

    /** Reads the bytes of {@link #write}. */
    static TokenCommand read(ByteReader in) throws MalformedBytesException {
        return switch (in.readConstant(List.of(Kind.values()))) {
            case ISSUE -> new Issue(TokenHash.read(in));
            case REVOKE -> new Revoke(in.readText(), in.readList(TokenHash::read));
            case FORGET -> new Forget(in.readText());
            case BEGIN_LOGIN -> new BeginLogin(TokenHash.read(in), in.readInt(), in.readInt());
            case END_LOGIN -> new EndLogin(TokenHash.read(in));
        };
    }
}
