package synod.server.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenHash;

/** The tokens that this server accepts: those of its file and the replicated ones, unless they are revoked. Any thread may use it. */
public final class AcceptedTokens {
    private final TokenFile file;
    private final Supplier<List<StoredToken>> replicated;
    private final IntSupplier self;
    private final LongSupplier wallMillis;

    /** @param self supplies the number of this server */
    public AcceptedTokens(
            TokenFile file, Supplier<List<StoredToken>> replicated, IntSupplier self, LongSupplier wallMillis) {
        this.file = file;
        this.replicated = replicated;
        this.self = self;
        this.wallMillis = wallMillis;
    }

    public TokenFile file() {
        return file;
    }

    /**
     * Reads the file again, and records the revocations of its tokens in it. For the background thread.
     *
     * @return false if the file has a revoked token, and cannot be changed
     */
    public boolean reloadFile() {
        file.reload();
        return file.markRevoked(this::isRevoked);
    }

    /** Returns the token in a header {@code Authorization}; null if there is none, or if it is not valid. */
    public AdminTokens.@Nullable Entry entryOf(@Nullable String authorization) {
        String secret = AdminTokens.secretOf(authorization);
        if (secret == null) {
            return null;
        }
        AdminTokens.Entry inFile = file.entryOf(authorization);
        AdminTokens.Entry issued = null;
        boolean isRevoked = file.tokens().revokes(secret);
        // Compare all entries, so that the time says nothing about them.
        for (StoredToken stored : replicated.get()) {
            if (AdminTokens.matches(stored.token(), secret)) {
                isRevoked |= stored.isRevoked();
                issued = isValid(stored) ? AdminTokens.Entry.of(stored.token()) : issued;
            }
        }
        return isRevoked ? null : inFile != null ? inFile : issued;
    }

    /** Returns the token in a header if it is only good for {@link StoredToken.Kind#RESTORED fencing}; otherwise null. */
    public AdminTokens.@Nullable Entry restoredEntryOf(@Nullable String authorization) {
        String secret = AdminTokens.secretOf(authorization);
        if (secret == null || file.tokens().revokes(secret)) {
            return null;
        }
        List<StoredToken> matches = replicated.get().stream()
                .filter(stored -> AdminTokens.matches(stored.token(), secret))
                .toList();
        return matches.isEmpty() || !matches.stream().allMatch(StoredToken::isRestored)
                ? null
                : AdminTokens.Entry.of(matches.getFirst().token());
    }

    /** Returns true if the file of this server has the token in a header {@code Authorization}. */
    public boolean isInFile(@Nullable String authorization) {
        return file.entryOf(authorization) != null;
    }

    /** A login of this server depends on the file, so that deleting its token there ends the session even without a quorum. */
    private boolean isValid(StoredToken stored) {
        return !stored.isRevoked()
                && !stored.isRestored()
                && !stored.isLoginOf(self.getAsInt())
                && wallMillis.getAsLong() < stored.untilMillis();
    }

    /** Returns a check for a stream: it fails when the token in this header ends or changes. Other credentials always pass. */
    public BooleanSupplier whileValid(@Nullable String authorization) {
        if (AdminTokens.secretOf(authorization) == null) {
            return () -> true;
        }
        AdminTokens.Entry first = entryOf(authorization);
        return () -> first != null && first.equals(entryOf(authorization));
    }

    /** Returns true if a header has a token that gives no rights, except possibly those of {@link #restoredEntryOf}. */
    public boolean isInvalidToken(@Nullable String authorization) {
        return AdminTokens.secretOf(authorization) != null && entryOf(authorization) == null;
    }

    /** Returns true if a revocation has the salt and hash of this token. Only its secret tells if one with another salt covers it. */
    public boolean isRevoked(AdminTokens.Entry token) {
        return file.tokens().revoked().contains(token)
                || replicated.get().stream()
                        .filter(StoredToken::isRevoked)
                        .map(StoredToken::token)
                        .anyMatch(revoked -> revoked.salt().equals(token.salt())
                                && revoked.hash().equals(token.hash()));
    }

    /** Returns true if this token is not known to be revoked, but a revocation of its owner may cover it with another salt. */
    public boolean mayBeRevoked(AdminTokens.Entry token) {
        return !isRevoked(token)
                && replicated.get().stream()
                        .anyMatch(stored ->
                                stored.isRevoked() && stored.token().name().equals(token.name()));
    }

    /** Returns the names of the tokens that have exactly this role, in ascending order. */
    public List<String> namesWith(AdminRole role) {
        Stream<String> inFile = file.tokens().entries().stream()
                .filter(entry -> entry.role() == role && !isRevoked(entry))
                .map(AdminTokens.Entry::name);
        Stream<String> issued = replicated.get().stream()
                .filter(stored -> stored.kind() == StoredToken.Kind.ISSUED
                        && AdminRole.of(stored.token().role()) == role)
                .map(stored -> stored.token().name());
        return Stream.concat(inFile, issued).distinct().sorted().toList();
    }

    /** Returns {@code name (role)} for each token, in ascending order. Console logins are left out, because each server has its own. */
    public List<String> namesAndRoles() {
        List<String> all = new ArrayList<>();
        for (AdminTokens.Entry entry : file.tokens().entries()) {
            if (!isRevoked(entry) && !entry.name().endsWith(AdminTokens.LOGIN_SUFFIX)) {
                all.add(entry.name() + " (" + entry.role() + ")");
            }
        }
        for (StoredToken stored : replicated.get()) {
            TokenHash token = stored.token();
            if (stored.kind() == StoredToken.Kind.ISSUED) {
                all.add(token.name() + " (" + token.role() + ")");
            }
        }
        return all.stream().distinct().sorted().toList();
    }
}
