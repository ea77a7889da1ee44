package synod.cli.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ClientIdentity;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/**
 * Describes an error of a server for the user, with the next step. Reads more data from the server if the description needs
 * it.
 */
public final class Explanation {
    private static final String WRONG_PASSWORD =
            ". A server accepts a digest login with a wrong password, as another user: check the password. That of the super"
                    + " user must match DigestAuthenticationProvider.superDigest";

    private final VerbContext context;
    private final Client client;

    private final String verb;

    /** @param verb name of the command that failed */
    Explanation(VerbContext context, String verb) throws InterruptedException {
        this.context = context;
        this.client = context.client();
        this.verb = verb;
    }

    /** Returns the description of an error that concerns credentials, or null for other errors. */
    public static @Nullable String ofCredentials(ServerErrorException refused) {
        if (refused.getCause() instanceof SaslException kerberos) {
            return kerberos.getMessage();
        }
        return switch (refused.code()) {
            case AUTH_FAILED -> "the server refused these credentials: check the scheme and the password";
            case SESSION_CLOSED_REQUIRE_AUTH ->
                "the server requires a login with one of its enforce.auth.schemes: use --auth sasl:USER:PASSWORD with the"
                        + " right password, --auth sasl: for Kerberos, or --auth digest:USER:PASSWORD";
            default -> null;
        };
    }

    /** Returns the description of a refused change of a rate limit, or null for other errors. */
    static @Nullable String ofLimit(String verb, ServerErrorException refused) {
        boolean isChange = verb.equals("create") || verb.equals("set") || verb.equals("delete");
        if (!isChange || !(refused.path() + "/").startsWith("/synod/limits/")) {
            return null;
        }
        return switch (refused.code()) {
            case NO_AUTH ->
                "only the super user may change limits; log in as that user with --auth-file or --auth"
                        + WRONG_PASSWORD;
            case BAD_ARGUMENTS ->
                "the server refused this limit. Below /synod/limits, the znodes are default, principal/SCHEME:ID and"
                        + " subtree/PATH with %2F for a slash. A principal is ip:ADDRESS (one address; IPv6 with all eight"
                        + " groups), digest:USER, digest:USER:HASH, sasl:USER or x509:SUBJECT. The fields are rate=N burst=N"
                        + " weight=1..100 refusal=wait|code|close dryRun=true|false bytes=N and,"
                        + " except for a subtree, sessions=N watches=N";
            default -> null;
        };
    }

    String of(ServerErrorException refused) throws InterruptedException {
        String ofLimit = ofLimit(verb, refused);
        if (ofLimit != null) {
            return ofLimit;
        }
        String path = HumanText.inline(refused.path());
        return switch (refused.code()) {
            case NO_NODE -> noNode(refused.path());
            case NODE_EXISTS -> path + " exists already; to replace its data: synod set " + path + " DATA";
            case BAD_VERSION -> badVersion(refused.path());
            case NOT_EMPTY -> notEmpty(refused.path());
            case NO_AUTH -> noAuth(refused.path()) + guard(refused.path());
            case NO_CHILDREN_FOR_EPHEMERALS ->
                ShellPaths.parent(refused.path()) + " is ephemeral, and ephemeral znodes cannot have children";
            case INVALID_ACL ->
                "the ACL for " + path + " is not valid: each entry needs the format scheme:id:permissions"
                        + " and a scheme that the server knows; x509 needs a whole subject, such as CN=shop;"
                        + " auth:: needs credentials (--auth, or addauth in the shell)";
            case BAD_ARGUMENTS ->
                "the server refused the arguments for " + path + ": check the path; the data must fit into"
                        + " jute.maxbuffer; a time to live must be between 1 and 1099511627775 ms";
            case UNIMPLEMENTED ->
                "the server does not support this operation, or it is disabled (a time to live needs"
                        + " zookeeper.extendedTypesEnabled=true)";
            case QUOTA_EXCEEDED -> overLimit(refused.path());
            case SESSION_EXPIRED, UNKNOWN_SESSION ->
                "the session has expired; its ephemeral znodes and watches are deleted";
            case MARSHALLING_ERROR -> marshalling(refused.path());
            case NO_WATCHER -> "there is no watch on " + path;
            case NOT_READ_ONLY -> "the server is read-only at present, because it has no quorum";
            case THROTTLED -> "the server is overloaded, or a rate limit is reached; try again later";
            default ->
                "the server refused " + verb + (path.isEmpty() ? "" : " of " + path) + " with "
                        + refused.code().apiName() + " (" + refused.number() + ")";
        };
    }

    private String noNode(String path) throws InterruptedException {
        String chroot = client.servers().chroot();
        Lookup root = chroot.isEmpty() ? null : look("/");
        if (root != null && root.isCertain() && root.stat() == null) {
            return "the chroot " + chroot + " does not exist; connect without it and run: create --parents " + chroot;
        }
        List<String> ancestors = new ArrayList<>(ShellPaths.ancestors(path));
        Collections.reverse(ancestors);
        String nearest = "/";
        boolean isCertain = true;
        for (String ancestor : ancestors) {
            Lookup found = look(ancestor);
            if (found.stat() != null) {
                nearest = ancestor;
                break;
            }
            isCertain &= found.isCertain();
        }
        boolean isCreate = verb.equals("create");
        String missing = isCreate ? ShellPaths.parent(path) : path;
        String text = "there is no " + HumanText.inline(missing);
        if (isCertain && !nearest.equals(ShellPaths.parent(missing))) {
            text += "; the nearest parent that exists is " + HumanText.inline(nearest);
        }
        return isCreate ? text + "; use create --parents to create it too" : text;
    }

    /** The same code stands for a malformed request and for a reply that is too long. */
    private String marshalling(String path) {
        return "the server refused " + verb + (path.isEmpty() ? "" : " of " + HumanText.inline(path))
                + " with MarshallingError (-5): the request is malformed, or the reply exceeds the server's limit; see its log";
    }

    private String badVersion(String path) throws InterruptedException {
        Stat stat = look(path).stat();
        if (stat == null) {
            return path + " has another version";
        }
        return verb.equals("acl")
                ? "the ACL of " + path + " is at version " + stat.aversion()
                : path + " is at version " + stat.version();
    }

    private String notEmpty(String path) throws InterruptedException {
        Stat stat = look(path).stat();
        String children = stat == null ? "children" : HumanText.count(stat.numChildren(), "child", "children");
        return path + " has " + children + "; to delete all of them: synod delete --recursive " + path;
    }

    private String noAuth(String path) throws InterruptedException {
        String needed = switch (verb) {
            case "set" -> "write (w) on " + path;
            case "create" -> "create (c) on " + ShellPaths.parent(path);
            case "delete" -> "delete (d) on " + ShellPaths.parent(path);
            case "acl" -> "read or admin (r, a) on " + path + ", or admin (a) to replace the list";
            case "multi" -> "a permission for one of its operations";
            default -> "read (r) on " + path;
        };
        String where = verb.equals("create") || verb.equals("delete") ? ShellPaths.parent(path) : path;
        String identities = identities();
        StringBuilder text =
                new StringBuilder("permission denied: this needs " + needed + "; your identities: " + identities);
        String list = accessList(where);
        if (list != null) {
            text.append("; the ACL: ").append(list);
        }
        if ("world:anyone:cdrwa".equals(list) && !verb.equals("multi")) {
            return text + "; the list allows it, so the path is reserved, mirrored or fenced: see synod mirror status";
        }
        text.append("; ").append(AclAdvice.of(context));
        // Any password is a valid digest login. The super user also has the identity super:.
        if (identities.contains("digest:") && !identities.matches("(.*, )?super:?(, .*)?")) {
            text.append(WRONG_PASSWORD);
        }
        return text.toString();
    }

    /** Returns a remark about the nearest guard of a written znode; empty if there is none. */
    private String guard(String path) throws InterruptedException {
        if (!List.of("set", "create", "delete", "acl", "multi").contains(verb)) {
            return "";
        }
        try {
            return GuardList.of(client).entrySet().stream()
                    .filter(guard -> (path + "/").startsWith(guard.getKey() + "/"))
                    .reduce((outer, inner) -> inner)
                    .map(guard -> ". Also, " + guard.getKey() + " is guarded: hold the lock " + guard.getValue()
                            + " and check its fence in a multi; see synod guard --help")
                    .orElse("");
        } catch (ServerErrorException | NotConnectedException e) {
            // The user may not see the guards.
            return "";
        }
    }

    private String identities() throws InterruptedException {
        try {
            List<ClientIdentity> all = client.call(Call.whoAmI());
            return all.isEmpty()
                    ? "none"
                    : String.join(
                            ", ", all.stream().map(ClientIdentity::toString).toList());
        } catch (ServerErrorException | NotConnectedException e) {
            return "unknown";
        }
    }

    private @Nullable String accessList(String path) throws InterruptedException {
        try {
            return String.join(
                    " ",
                    client.call(Call.acl(path)).acl().stream()
                            .map(AccessRule::toString)
                            .toList());
        } catch (ServerErrorException | NotConnectedException e) {
            // The user may not see the access list either.
            return null;
        }
    }

    /**
     * Result of looking for a znode.
     *
     * @param stat null if the znode was not found
     * @param isCertain false if it can exist nevertheless
     */
    private record Lookup(@Nullable Stat stat, boolean isCertain) {}

    private Lookup look(String path) throws InterruptedException {
        try {
            return new Lookup(client.call(Call.exists(path)), true);
        } catch (ServerErrorException e) {
            return new Lookup(null, e.code() == ServerError.NO_NODE);
        } catch (NotConnectedException e) {
            return new Lookup(null, false);
        }
    }

    /** Servers send the same error for a quota and for a memory limit, so the likely cause comes first. */
    private String overLimit(String path) throws InterruptedException {
        String chroot = client.servers().chroot();
        String shown = HumanText.inline(path);
        String refusal = "the server refused " + verb + (path.isEmpty() ? "" : " of " + shown);
        String quotas = ("synod quota list " + chroot + shown).strip();
        // A chroot hides the znodes of quotas.
        boolean isCertain = chroot.isEmpty() && path.startsWith("/");
        String names = path + "/";
        for (int end = names.indexOf('/', 1); isCertain && end > 1; end = names.indexOf('/', end + 1)) {
            Lookup limits = look("/zookeeper/quota" + names.substring(0, end) + "/zookeeper_limits");
            if (limits.stat() != null) {
                return refusal + ", because it exceeds a quota; see " + quotas + HumanText.OR_FULL_DATA;
            }
            isCertain = limits.isCertain();
        }
        return refusal + ", because a memory limit is reached; synod doctor shows it and the fix"
                + (isCertain ? "" : ". Or it exceeds a quota; see " + quotas);
    }
}
