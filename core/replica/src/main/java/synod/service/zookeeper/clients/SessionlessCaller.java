package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Schemes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.wire.zookeeper.DigestScheme;

/**
 * A caller of an administrative command, who has no session and authenticates with each request. It has only the
 * identities of the scheme that it names.
 *
 * @param identities the proved identities; empty for none
 * @param mayAll true if every client may do everything on this server
 */
public record SessionlessCaller(List<Identity> identities, boolean mayAll) {
    public SessionlessCaller {
        identities = List.copyOf(identities);
    }

    /**
     * Checks the credentials of a caller.
     *
     * @param address of the caller, a literal without a port
     * @param credentials the proof, in the format of the scheme
     */
    public static SessionlessCaller of(ClientRules rules, Bytes address, Bytes scheme, Bytes credentials) {
        List<Identity> identities = new ArrayList<>();
        if (scheme.equals(Schemes.IP)) {
            identities.add(new Identity(Schemes.IP, address));
        } else if (scheme.equals(Schemes.DIGEST) && rules.hasDigest() && credentials.length() > 0) {
            Identity identity = DigestScheme.identity(credentials, rules.digestAlgorithm());
            identities.add(identity);
            Bytes superDigest = rules.superDigest();
            if (superDigest != null && superDigest.equals(identity.id())) {
                identities.add(Authentication.SUPER);
            }
        }
        return new SessionlessCaller(identities, rules.skipAcl());
    }

    /** Returns true if the caller has proved an identity. */
    public boolean isKnown() {
        return !identities.isEmpty();
    }

    /** Returns true if the caller has proved to be the super user. */
    public boolean isSuper() {
        return identities.contains(Authentication.SUPER);
    }

    /** Returns true if the caller has every permission on the root of this tree. */
    public boolean ownsRoot(Tree tree) {
        Znode root = new Znode();
        if (!tree.find(Paths.ROOT, root)) {
            throw new InvariantViolationException("the tree has no root");
        }
        for (int permission = 1; permission <= Acl.ALL; permission <<= 1) {
            if (!mayAll && !AccessControl.allows(root.acl(), permission, identities)) {
                return false;
            }
        }
        return true;
    }
}
