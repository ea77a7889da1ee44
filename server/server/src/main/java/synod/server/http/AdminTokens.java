package synod.server.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.service.tokens.state.TokenHash;

/**
 * The tokens with which callers log in at the HTTP port. Their file has one line for each token: {@code name role salt
 * hash}. It contains no token, only a salted SHA-256 hash. A token is 256 random bits, so a slow hash is not needed.
 *
 * <p>The line of a revoked token begins with {@code #revoked}. The file outlives the data, so without that mark a restore or a recovery
 * that lacks the revocation would make the token valid again.
 */
public final class AdminTokens {
    /** No tokens. */
    public static final AdminTokens NONE = new AdminTokens(List.of(), List.of(), List.of());

    /** The end of the names of the tokens in login links. It keeps a link from replacing the token of a script. */
    public static final String LOGIN_SUFFIX = "@console";

    /** The most lines of a file with one name. They are revoked with one command, which must fit into any batch. */
    public static final int MAX_WITH_ONE_NAME = 8;

    private static final String BEARER = "bearer ";
    private static final String REVOKED = "#revoked ";
    private static final int BYTES = 32;
    private static final String NAME = "[A-Za-z0-9._@-]{1,64}";

    /**
     * Stored token.
     *
     * @param name the name of its owner, for the audit log
     */
    public record Entry(String name, AdminRole role, String salt, String hash) {
        /** Returns null if the role is one of a later release. */
        static @Nullable Entry of(TokenHash token) {
            AdminRole role = AdminRole.of(token.role());
            return role == null ? null : new Entry(token.name(), role, token.salt(), token.hash());
        }

        /**
         * Returns the form for the log.
         *
         * @throws IllegalArgumentException if the salt or the hash is too long
         */
        public TokenHash stored() {
            return new TokenHash(name, role.toString(), salt, hash);
        }

        private String line() {
            return name + ' ' + role + ' ' + salt + ' ' + hash;
        }
    }

    /**
     * New token.
     *
     * @param secret the token itself, which is stored nowhere
     * @param all all tokens, including the new one
     */
    public record Created(String secret, AdminTokens all) {}

    private final List<Entry> entries;
    private final List<Entry> revoked;
    private final List<String> problems;

    private AdminTokens(List<Entry> entries, List<Entry> revoked, List<String> problems) {
        this.revoked = List.copyOf(revoked);
        this.entries = List.copyOf(entries);
        this.problems = List.copyOf(problems);
    }

    /** Reads the text of a file. Wrong lines give no access; {@link #problems} lists them. */
    public static AdminTokens parse(String text) {
        List<Entry> entries = new ArrayList<>();
        List<Entry> revoked = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        String[] lines = text.split("\\R", -1);
        for (int i = 0; i < lines.length; i++) {
            boolean isRevoked = lines[i].startsWith(REVOKED);
            String line = lines[i].substring(isRevoked ? REVOKED.length() : 0).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] fields = line.split("\\s+", -1);
            AdminRole role = fields.length == 4 ? AdminRole.of(fields[1]) : null;
            if (role == null || !fields[0].matches(NAME)) {
                problems.add("line " + (i + 1) + " is not \"name role salt hash\"");
            } else {
                (isRevoked ? revoked : entries).add(new Entry(fields[0], role, fields[2], fields[3]));
            }
        }
        return new AdminTokens(entries, revoked, problems);
    }

    /** Returns the text of the file. */
    public String text() {
        StringBuilder out = new StringBuilder("# Tokens for the admin port. Change this file with: synod token\n");
        entries.forEach(entry -> out.append(entry.line()).append('\n'));
        revoked.forEach(entry -> out.append(REVOKED).append(entry.line()).append('\n'));
        return out.toString();
    }

    /** Returns the tokens that the file does not mark as revoked. */
    public List<Entry> entries() {
        return entries;
    }

    /** Returns the tokens that the file marks as revoked. */
    public List<Entry> revoked() {
        return revoked;
    }

    /** Returns the tokens with and without that mark. */
    public List<Entry> lines() {
        return Stream.concat(entries.stream(), revoked.stream()).toList();
    }

    /** Returns these tokens with a mark on those that the test accepts. */
    AdminTokens withRevoked(Predicate<Entry> isRevoked) {
        return new AdminTokens(
                entries.stream().filter(isRevoked.negate()).toList(),
                Stream.concat(revoked.stream(), entries.stream().filter(isRevoked))
                        .toList(),
                problems);
    }

    /** Returns true if the file marks a token as revoked. */
    public boolean revokes(String token) {
        return revoked.stream().anyMatch(entry -> matches(entry.salt, entry.hash, token));
    }

    /** Returns one sentence for each line that cannot be read. */
    public List<String> problems() {
        return problems;
    }

    /**
     * Creates a token.
     *
     * @param name the name of its owner; an older token with this name ends
     * @throws IllegalArgumentException if the name has other characters than letters, digits and {@code . _ @ -}
     */
    public Created with(String name, AdminRole role) {
        return with(name, role, newSecret());
    }

    /**
     * Adds a token that the operator has chosen, in place of an older one with this name. A revoked one stays revoked.
     *
     * @throws IllegalArgumentException if the name is not valid, or if the token is too short to be a good random one
     */
    public Created with(String name, AdminRole role, String token) {
        checkedSecret(token);
        checkedName(name);
        String salted = randomText(BYTES / 2);
        List<Entry> more = new ArrayList<>(without(name).entries);
        if (!revokes(token)) {
            more.add(new Entry(name, role, salted, hash(salted, token)));
        }
        return new Created(token, new AdminTokens(more, revoked, List.of()));
    }

    /**
     * Creates the token of a login link. Several people can run {@code synod login} as one user, so the older tokens with this name stay,
     * except for those beyond {@link #MAX_WITH_ONE_NAME}.
     *
     * @throws IllegalArgumentException if the name is not valid
     */
    public Created withLogin(String name, AdminRole role) {
        Created created = with(name, role);
        List<Entry> older =
                entries.stream().filter(entry -> entry.name.equals(name)).toList();
        List<Entry> all = new ArrayList<>(created.all.entries);
        all.addAll(all.size() - 1, older.subList(Math.max(0, older.size() + 1 - MAX_WITH_ONE_NAME), older.size()));
        return new Created(created.secret, new AdminTokens(all, revoked, List.of()));
    }

    /** @throws IllegalArgumentException if the token is too short to be a good random one. The message does not contain it */
    public static String checkedSecret(String token) {
        if (!token.matches("[A-Za-z0-9+/=_-]{32,512}")) {
            throw new IllegalArgumentException(
                    "a token needs 32 to 512 random letters or digits, as from \"openssl rand -hex 32\"");
        }
        return token;
    }

    /** @throws IllegalArgumentException if a token cannot have this name */
    public static String checkedName(String name) {
        if (!name.matches(NAME)) {
            throw new IllegalArgumentException(
                    "a name has 1 to 64 letters, digits or the characters . _ @ -, unlike \"" + name + "\"");
        }
        return name;
    }

    public static String newSecret() {
        return randomText(BYTES);
    }

    /** Returns the token in a header {@code Authorization}; null if the header has another scheme. */
    static @Nullable String secretOf(@Nullable String authorization) {
        return authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? authorization.substring(BEARER.length()).strip()
                : null;
    }

    private static String randomText(int length) {
        byte[] bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the tokens without those of this owner, including revoked ones. */
    public AdminTokens without(String name) {
        return new AdminTokens(
                entries.stream().filter(entry -> !entry.name.equals(name)).toList(),
                revoked.stream().filter(entry -> !entry.name.equals(name)).toList(),
                problems);
    }

    /** Returns the entry of a token, or null if it does not exist. */
    public @Nullable Entry find(String token) {
        Entry found = null;
        for (Entry entry : entries) {
            // Compare all entries in full, so that the time says nothing about them.
            if (matches(entry.salt, entry.hash, token)) {
                found = entry;
            }
        }
        return found;
    }

    /** Returns true if a replicated entry has the hash of this token. */
    public static boolean matches(TokenHash stored, String token) {
        return matches(stored.salt(), stored.hash(), token);
    }

    private static boolean matches(String salt, String hash, String token) {
        return MessageDigest.isEqual(
                hash(salt, token).getBytes(StandardCharsets.US_ASCII), hash.getBytes(StandardCharsets.UTF_8));
    }

    public static String hash(String salt, String token) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest((salt + ' ' + token).getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
