package synod.service.zookeeper.tree;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.AccessControl;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/**
 * Checks the permissions for a write before it is ordered. It uses the current state, and checks access lists only, in
 * the same order as {@link RequestValidator}. All other errors, and all errors of a multi, are found when the write is
 * applied.
 */
public final class EarlyAclCheck {
    private final Tree tree;
    private final Znode znode = new Znode();

    /** Creates a check against this tree. */
    public EarlyAclCheck(Tree tree) {
        this.tree = tree;
    }

    /**
     * Returns {@link ErrorCode#INVALID_ACL} or {@link ErrorCode#NO_AUTH} if the current state refuses the request,
     * otherwise OK.
     */
    public ErrorCode refusal(Request request, List<Identity> identities) {
        return switch (request) {
            case Request.Create create ->
                hasParent(create.path())
                        ? withList(Paths.parent(create.path()), Acl.CREATE, create.acl(), identities)
                        : ErrorCode.OK;
            case Request.CreateIfMissing createIfMissing -> refusal(createIfMissing.create(), identities);
            case Request.Delete _, Request.TryDelete _, Request.DeleteRecursive _ -> {
                Bytes path = request.path();
                yield hasParent(path) && !Paths.isReserved(path)
                        ? reach(Paths.parent(path), Acl.DELETE, identities)
                        : ErrorCode.OK;
            }
            case Request.SetData setData -> reach(setData.path(), Acl.WRITE, identities);
            case Request.SetAcl set ->
                Paths.isValid(set.path()) ? withList(set.path(), Acl.ADMIN, set.acl(), identities) : ErrorCode.OK;
            case Request.Check _, Request.CheckMissing _, Request.CheckStat _, Request.Multi _ -> ErrorCode.OK;
        };
    }

    private static boolean hasParent(Bytes path) {
        return path.length() > 1 && Paths.hasSlashAndNoNul(path);
    }

    private ErrorCode withList(Bytes path, int wanted, List<Acl> acl, List<Identity> identities) {
        return AccessControl.fix(acl, identities) == null ? ErrorCode.INVALID_ACL : reach(path, wanted, identities);
    }

    private ErrorCode reach(Bytes path, int wanted, List<Identity> identities) {
        boolean isRefused = tree.find(path, znode) && !AccessControl.allows(znode.acl(), wanted, identities);
        return isRefused ? ErrorCode.NO_AUTH : ErrorCode.OK;
    }
}
