package synod.service.tokens.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.service.tokens.state.StoredToken.Kind;
import synod.tree.Hash64;

/**
 * The replicated tokens and revocations. A command copies the list, because commands are rare and other threads read it.
 *
 * <pre>
 * snapshot = for each entry a block:  cluster id:8  entry
 * </pre>
 */
public final class TokenTable implements StateMachine {
    /** The maximum number of tokens, logins and revocations together. A server hashes each presented token once for each of them. */
    public static final int MAX_ENTRIES = 1_024;

    private List<StoredToken> entries = List.of();

    /** The cluster that the tokens and logins belong to. In a state from a backup, it is not the present one. */
    private long owner;

    private long digest;
    private TokenResult lastResult = TokenResult.DONE;

    /** Writes a command of a server in this cluster. */
    public static void write(ByteWriter out, long cluster, TokenCommand command) {
        out.writeLong(cluster);
        command.write(out);
    }

    /** Returns the entries that count in a cluster: its own tokens and logins, all revocations, and restored tokens. Some logins may have expired. */
    public List<StoredToken> entriesOf(long cluster) {
        return cluster == owner
                ? entries
                : entries.stream()
                        .flatMap(entry -> entry.inOtherCluster().stream())
                        .toList();
    }

    /** Returns the number of issued tokens and revocations. */
    public long lastingEntries() {
        return entries.stream().filter(entry -> entry.kind() != Kind.LOGIN).count();
    }

    /** Returns the result of the command that was just applied. */
    public TokenResult lastResult() {
        return lastResult;
    }

    @Override
    public void apply(Turn turn, ByteReader in) throws MalformedBytesException {
        long cluster = in.readLong();
        TokenCommand command = TokenCommand.read(in);
        if (turn.featureLevel() < FeatureLevel.SIXTH) {
            if (!turn.followsLostSlot()) {
                throw new MalformedBytesException("a token command at feature level " + turn.featureLevel());
            }
            // A recovery has lost the raise of the level, and a state below it has no tokens.
            lastResult = TokenResult.UNKNOWN;
            return;
        }
        long now = turn.timeMillis();
        List<StoredToken> next = new ArrayList<>(entriesOf(cluster));
        next.removeIf(entry -> entry.untilMillis() <= now);
        if (turn.featureLevel() < FeatureLevel.SEVENTH) {
            next.removeIf(StoredToken::isRestored);
        }
        lastResult = change(next, command, now);
        set(cluster, next);
    }

    private static TokenResult change(List<StoredToken> all, TokenCommand command, long now) {
        return switch (command) {
            case TokenCommand.Issue issue -> issue(all, issue.token(), now);
            case TokenCommand.Revoke revoke -> revoke(all, revoke, now);
            case TokenCommand.Forget forget ->
                remove(all, entry -> entry.isRevoked() && entry.token().name().equals(forget.name()));
            case TokenCommand.BeginLogin login ->
                add(all, new StoredToken(Kind.LOGIN, login.token(), now, now + login.lifetimeMillis(), login.server()));
            case TokenCommand.EndLogin end ->
                remove(all, entry -> entry.kind() == Kind.LOGIN && entry.token().hasHashOf(end.token()));
        };
    }

    private static TokenResult remove(List<StoredToken> all, Predicate<StoredToken> which) {
        return all.removeIf(which) ? TokenResult.DONE : TokenResult.NOT_FOUND;
    }

    private static TokenResult issue(List<StoredToken> all, TokenHash token, long now) {
        TokenResult result = add(all, StoredToken.lasting(Kind.ISSUED, token, now));
        if (result == TokenResult.DONE) {
            // A revocation would also cover the new token if it has the same secret, which its other salt hides.
            all.removeIf(entry -> entry.isRestored() && entry.token().name().equals(token.name()));
            all.replaceAll(entry -> entry.kind() == Kind.ISSUED
                            && entry.token().name().equals(token.name())
                            && !entry.token().hasHashOf(token)
                    ? StoredToken.lasting(Kind.REVOKED, entry.token(), now)
                    : entry);
        }
        return result;
    }

    /** Adds a token, or replaces the entry with the same hash. */
    private static TokenResult add(List<StoredToken> all, StoredToken added) {
        if (all.stream().anyMatch(entry -> entry.isRevoked() && entry.token().hasHashOf(added.token()))) {
            return TokenResult.REVOKED;
        }
        all.removeIf(entry -> entry.token().hasHashOf(added.token()));
        if (all.size() >= MAX_ENTRIES) {
            return TokenResult.FULL;
        }
        all.add(added);
        return TokenResult.DONE;
    }

    private static TokenResult revoke(List<StoredToken> all, TokenCommand.Revoke command, long now) {
        all.replaceAll(entry -> !entry.isRevoked() && entry.token().name().equals(command.name())
                ? StoredToken.lasting(Kind.REVOKED, entry.token(), now)
                : entry);
        for (TokenHash token : command.inFile()) {
            if (add(all, StoredToken.lasting(Kind.REVOKED, token, now)) == TokenResult.FULL) {
                return TokenResult.FULL;
            }
        }
        boolean isFound = !command.inFile().isEmpty()
                || all.stream().anyMatch(entry -> entry.token().name().equals(command.name()));
        return isFound ? TokenResult.DONE : TokenResult.NOT_FOUND;
    }

    private void set(long cluster, List<StoredToken> next) {
        owner = cluster;
        entries = List.copyOf(next);
        digest = Hash64.SEED;
        for (StoredToken entry : entries) {
            Bytes block = block(cluster, entry);
            digest = Hash64.fold(digest, block.array(), block.offset(), block.length());
        }
    }

    private static Bytes block(long cluster, StoredToken entry) {
        ByteWriter out = new ByteWriter(256);
        out.writeLong(cluster);
        entry.write(out);
        return out.toBytes();
    }

    /** A mirror and a fenced ensemble have admins of their own, so the tokens may change in every mode. */
    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {}

    @Override
    public void restoreWriteMode(WriteMode mode) {}

    @Override
    public long digest() {
        return entries.isEmpty() ? 0 : digest;
    }

    @Override
    public boolean isUnused() {
        return entries.isEmpty();
    }

    @Override
    public SnapshotSection snapshot() {
        long cluster = owner;
        Iterator<StoredToken> rest = entries.iterator();
        return (items, blocks) -> {
            for (int i = 0; i < items && rest.hasNext(); i++) {
                blocks.accept(block(cluster, rest.next()));
            }
            return !rest.hasNext();
        };
    }

    /** Returns a loader of a new table. */
    public static SectionLoader<TokenTable> loader() {
        return new SectionLoader<>() {
            private final List<StoredToken> loaded = new ArrayList<>();
            private long cluster;

            @Override
            public void accept(Bytes block) throws MalformedBytesException {
                ByteReader in = new ByteReader(block);
                cluster = in.readLong();
                loaded.add(StoredToken.read(in));
                in.end();
                if (loaded.size() > MAX_ENTRIES) {
                    throw new MalformedBytesException("more than " + MAX_ENTRIES + " tokens");
                }
            }

            @Override
            public TokenTable finish() {
                TokenTable table = new TokenTable();
                table.set(cluster, loaded);
                return table;
            }
        };
    }
}
