package synod.service.tokens.state;

import java.util.List;
import java.util.Optional;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * An entry of the replicated state.
 *
 * @param sinceMillis the time at which the entry got its kind, in milliseconds since 1970 on the leader's clock
 * @param untilMillis the end of a login, on the same clock; {@link #NEVER} for the other kinds
 * @param server the number of the server that has begun a login; 0 for the other kinds
 */
public record StoredToken(Kind kind, TokenHash token, long sinceMillis, long untilMillis, int server) {
    public static final long NEVER = Long.MAX_VALUE;

    private static final String MIRROR_ROLE = "mirror";

    /** The kinds of entries. Snapshots contain their positions. */
    public enum Kind {
        /** A token that an admin has issued. */
        ISSUED,
        /** The token of a console session. */
        LOGIN,
        /** A token that no server may accept, even if its file has it. */
        REVOKED,
        /**
         * The token of a mirror in the cluster from which this one was restored. It may have been revoked since, so it gives no data. A
         * promoted mirror needs it to fence this cluster. Snapshots have this kind from feature level 7 on.
         */
        RESTORED
    }

    static StoredToken lasting(Kind kind, TokenHash token, long sinceMillis) {
        return new StoredToken(kind, token, sinceMillis, NEVER, 0);
    }

    public boolean isRevoked() {
        return kind == Kind.REVOKED;
    }

    public boolean isRestored() {
        return kind == Kind.RESTORED;
    }

    /** Returns what remains of this entry in another cluster. */
    Optional<StoredToken> inOtherCluster() {
        return switch (kind) {
            case REVOKED, RESTORED -> Optional.of(this);
            case ISSUED ->
                token.role().equals(MIRROR_ROLE)
                        ? Optional.of(lasting(Kind.RESTORED, token, sinceMillis))
                        : Optional.empty();
            case LOGIN -> Optional.empty();
        };
    }

    /** Returns true if this server has begun the login. */
    public boolean isLoginOf(int number) {
        return kind == Kind.LOGIN && server == number;
    }

    void write(ByteWriter out) {
        out.writeConstant(kind);
        token.write(out);
        out.writeLong(sinceMillis);
        out.writeLong(untilMillis);
        out.writeInt(server);
    }

    static StoredToken read(ByteReader in) throws MalformedBytesException {
        return new StoredToken(
                in.readConstant(List.of(Kind.values())),
                TokenHash.read(in),
                in.readLong(),
                in.readLong(),
                in.readInt());
    }
}
