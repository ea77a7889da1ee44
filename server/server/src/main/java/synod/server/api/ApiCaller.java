package synod.server.api;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.http.AdminRequest;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.clients.SessionlessCaller;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;

/**
 * The sender of a request, after the check of its role.
 *
 * @param name the owner of the token; null for another login
 * @param role the role of the token; null for another login
 * @param identities the identities for access lists
 * @param isAdmitted false if the server requires a kind of login from its clients that the caller does not have, or
 *     if its state is too old for this caller
 */
public record ApiCaller(
        @Nullable String name, @Nullable AdminRole role, List<Identity> identities, boolean isAdmitted) {
    /** The header of a request that another member has passed on. The address of that member must give no permissions. */
    static final String FORWARDED = "synod-forwarded";

    /** The header with a ZooKeeper login in addition to a token. */
    static final String LOGIN = "synod-login";

    private static final Identity SUPER = Identity.of("super", "");

    /** @throws IllegalArgumentException if the additional login is malformed */
    public static ApiCaller of(AdminRequest request, AdminTokens.@Nullable Entry token, ClientRules rules) {
        Set<Identity> identities = new LinkedHashSet<>();
        if (!request.headers().containsKey(FORWARDED)) {
            identities.add(Identity.of("ip", request.address().replaceFirst("%.*", "")));
        }
        String login =
                token == null ? request.authorization() : request.headers().get(LOGIN);
        if (login != null && login.startsWith("digest ")) {
            Bytes credentials = Paths.of(AdminRequest.decoded(login.substring("digest ".length())));
            identities.addAll(SessionlessCaller.of(rules, Bytes.EMPTY, Paths.of("digest"), credentials)
                    .identities());
        } else if (login != null && token != null) {
            throw new IllegalArgumentException("the header Synod-Login must look like \"digest user:password\"");
        }
        if (token != null) {
            // No access list can name this scheme. It tells the audit log and the history who has written.
            identities.add(Identity.of("token", token.name()));
        }
        boolean isAdmin = token != null && token.role() == AdminRole.ADMIN;
        boolean isAdmitted = isAdmin
                || rules.requiredSchemes().isEmpty()
                || identities.stream()
                        .anyMatch(identity -> rules.requiredSchemes().contains(identity.scheme()));
        if (isAdmin || rules.skipAcl()) {
            identities.add(SUPER);
        }
        return new ApiCaller(
                token == null ? null : token.name(),
                token == null ? null : token.role(),
                List.copyOf(identities),
                isAdmitted);
    }

    /** Returns a caller without a login. Its address gives it nothing, because a foreign web page can send its requests. */
    public static ApiCaller anonymous(ClientRules rules) {
        return new ApiCaller(
                null,
                null,
                rules.skipAcl() ? List.of(SUPER) : List.of(),
                rules.requiredSchemes().isEmpty());
    }

    /** Returns an identity as {@code scheme:id}, without the hash of a password. */
    public static String text(Identity identity) {
        String scheme = Paths.text(identity.scheme());
        String id = Paths.text(identity.id());
        return scheme + ":" + (scheme.equals("digest") ? id.substring(0, Math.max(0, id.indexOf(':'))) : id);
    }

    /** Returns the identities that name somebody. */
    public static List<String> texts(List<Identity> identities) {
        return identities.stream()
                .filter(identity -> !identity.equals(SUPER))
                .map(ApiCaller::text)
                .filter(text -> !text.startsWith(Identity.ANY_SASL))
                .toList();
    }

    /** Returns the same caller without any permission for znodes. */
    ApiCaller withoutZnodes() {
        return new ApiCaller(name, role, identities, false);
    }

    public boolean isSuper() {
        return isAdmitted && AccessControl.isSuper(identities);
    }

    public boolean may(int permission, List<Acl> acl) {
        return isAdmitted && AccessControl.allows(acl, permission, identities);
    }

    /** Returns a znode that the caller may read. */
    public ZnodeRow read(Tree tree, Bytes path) {
        ZnodeRow row = tree.rows().find(path);
        if (row == null || !may(Acl.READ, row.acl())) {
            throw ApiException.of(row == null && isAdmitted ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH, path);
        }
        return row;
    }

    /** Returns the highest znode from {@code root} down to {@code path} that exists and that the caller may not read, or null. */
    @Nullable
    public Bytes firstHidden(Tree tree, Bytes root, Bytes path) {
        return tree.rows().firstMatch(root, path, acl -> !may(Acl.READ, acl));
    }

    /** Returns true if a list for the whole tree may contain a path. Without its parent, nothing tells who may know its name. */
    public boolean maySee(Tree tree, Bytes path) {
        return Paths.isValid(path)
                && (isSuper()
                        || (tree.rows().find(Paths.parent(path)) != null
                                && tree.allAclsMatch(Paths.ROOT, path, acl -> may(Acl.READ, acl))));
    }

    public JsonObject json() {
        return JsonObject.of("name", name)
                .with("role", role)
                .with("identities", texts(identities))
                .with("isSuper", isSuper());
    }
}
