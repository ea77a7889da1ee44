package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import synod.cli.client.CreateFlags;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.client.AccessRule;
import synod.client.CreateOptions;

/** Options for a new znode, for the command {@code create} and for the operation of a multi. */
final class ZnodeOptions {
    /** A user and a hash of at least 128 bits. */
    private static final Pattern HASHED = Pattern.compile("[^:]*:[A-Za-z0-9+/]{22,}={0,2}");

    @Option(
            names = {"-e", "--ephemeral"},
            description = "Ephemeral: deleted when the session ends.")
    private boolean isEphemeral;

    @Option(
            names = {"-s", "--sequential"},
            description = "Sequential: a ten-digit sequence number is appended to the name.")
    private boolean isSequential;

    @Option(
            names = {"-c", "--container"},
            description = "Container: deleted some time after its last child is removed.")
    private boolean isContainer;

    @Option(
            names = "--ttl",
            paramLabel = Durations.LABEL,
            converter = Durations.Millis.class,
            description = "Time to live: deleted once it has no children and was not modified for this long."
                    + Durations.BARE_MILLIS)
    private long ttlMillis;

    @Option(
            names = "--acl",
            paramLabel = "SCHEME:ID:PERMISSIONS",
            description =
                    "ACL entry. Repeatable. Default: the ACL of the parent, unless everyone may read it or this is the"
                            + " shell; then world:anyone:all.")
    private List<String> acl = new ArrayList<>();

    CreateOptions options() {
        try {
            return CreateFlags.options(isEphemeral, isSequential, isContainer, ttlMillis);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the entries of {@code --acl}; empty if {@link DefaultAcls} must choose them. */
    List<AccessRule> acl() {
        return parse(acl);
    }

    /** Warns of an entry with a password in place of its hash. Servers accept it, and no login matches it. */
    static void warnOfPasswords(VerbContext context, List<AccessRule> acl) {
        if (acl.stream()
                .anyMatch(rule -> rule.scheme().equals("digest")
                        && !HASHED.matcher(rule.id()).matches())) {
            context.warn("an entry digest:USER:HASH needs the hash of the password in Base64, or no login matches it."
                    + " Log in with --auth digest:USER:PASSWORD, and write auth::PERMISSIONS");
        }
    }

    static List<AccessRule> parse(List<String> texts) {
        try {
            return texts.stream().map(AccessRule::parse).toList();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
