package synod.service.zookeeper.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.access.Schemes;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Stat;

/**
 * Checks requests in the order of the protocol. If a request is allowed, the fields contain its resolved values, for
 * the transaction or for the tree. Checks without outstanding changes allocate nothing.
 */
final class RequestValidator {
    private static final int SEQUENCE_DIGITS = 10;

    private final Tree tree;
    private final PathCursor walk;
    private final Quotas quotas;

    // Resolved values of the last allowed request.
    /** The path to create, with its counter. */
    Bytes path = Paths.ROOT;
    /** The access list to store. */
    List<Acl> fixedAcl = Acl.OPEN;
    /** The new version of the data or of the access list. */
    int newVersion;
    /** The new value of the parent's counter of created children. */
    int newCreates;

    // Properties of the last znode that was checked.
    private int version;
    private int aversion;
    private int children;
    private int dataLength;
    private int creates;
    private long owner;
    private List<Acl> acl = Acl.OPEN;

    RequestValidator(Tree tree, PathCursor walk, Quotas quotas) {
        this.tree = tree;
        this.walk = walk;
        this.quotas = quotas;
    }

    /**
     * Checks a create. If there are no outstanding changes and the result is {@link ErrorCode#OK}, the path cursor is
     * at the parent afterwards, and its child is the place of the new znode.
     */
    ErrorCode create(Request.Create request, Caller caller, OutstandingChanges pending) {
        if (request.mode().isEphemeral() && caller.session() == Caller.NO_SESSION) {
            return ErrorCode.EPHEMERAL_ON_LOCAL_SESSION;
        }
        Bytes wanted = request.path();
        if (!Paths.hasSlashAndNoNul(wanted)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        List<Acl> fixed = fixed(request.acl(), caller);
        if (fixed == null) {
            return ErrorCode.INVALID_ACL;
        }
        if (!lookAtParent(wanted, pending)) {
            return ErrorCode.NO_NODE;
        }
        if (!AccessControl.allows(acl, Acl.CREATE, caller.identities())) {
            return ErrorCode.NO_AUTH;
        }
        Bytes full = request.mode().isSequential() ? completed(wanted, creates) : wanted;
        if (!Paths.isValid(full)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        ErrorCode refusal = checkNew(full, request, caller, pending);
        if (refusal != ErrorCode.OK) {
            return refusal;
        }
        if (full.length() == 1 || isThere(full, pending)) {
            return ErrorCode.NODE_EXISTS;
        }
        if (Lifetime.isSession(owner)) {
            return ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
        }
        if (caller.isBounded() && quotas.forbids(full, 1, length(request.data()))) {
            return ErrorCode.QUOTA_EXCEEDED;
        }
        path = full;
        boolean inherits = inherits(full, request, caller, pending);
        fixedAcl = LimitSecrets.storedAcl(tree, full, inherits ? InheritedAcls.unmarked(acl) : fixed, caller);
        newCreates = createsAfter(full, caller);
        return ErrorCode.OK;
    }

    /** Returns the ACL to store for that of a request; null if it is invalid. */
    private static @Nullable List<Acl> fixed(List<Acl> requested, Caller caller) {
        List<Acl> fixed = AccessControl.fix(requested, caller.identities(), caller.acceptsUris());
        return fixed != null && InheritedAcls.isMarked(fixed) && caller.featureLevel() < FeatureLevel.SEVENTH
                ? null
                : fixed;
    }

    /** Returns true if a new znode gets the ACL of its parent, which was checked last. A restore brings back the exact ACLs. */
    private boolean inherits(Bytes child, Request.Create request, Caller caller, OutstandingChanges pending) {
        return pending.hasMarks()
                && caller.featureLevel() >= FeatureLevel.SEVENTH
                && AclTable.isOpen(request.acl())
                && pending.isBelowMark(Paths.parent(child))
                && caller.identities().stream()
                        .noneMatch(identity -> identity.scheme().equals(Schemes.RESTORE));
    }

    /** Returns the lifetime of a new znode. */
    static long lifetime(Request.Create request, Caller caller) {
        return request.mode().isEphemeral() && !caller.ownsWithEveryId()
                ? caller.session()
                : Lifetime.of(request.mode(), caller.session(), request.ttlMillis());
    }

    /** Returns the parent's counter after a create. A {@link SequenceMark} can raise it, but never lowers it. */
    private int createsAfter(Bytes child, Caller caller) {
        int marked = SequenceMark.numberIn(child);
        boolean jumps = creates >= 0
                && marked > creates
                && caller.featureLevel() >= FeatureLevel.SECOND
                && AccessControl.allows(acl, Acl.ADMIN, caller.identities());
        return jumps ? marked : creates + 1;
    }

    /** Checks a new znode against the rules for fences, limits and guards. */
    private ErrorCode checkNew(Bytes full, Request.Create request, Caller caller, OutstandingChanges pending) {
        if (isOfFormatOne(caller)) {
            return ErrorCode.OK;
        }
        if (FencePaths.isForbidden(full, caller)) {
            return ErrorCode.NO_AUTH;
        }
        if (request.mode().isEphemeral() && full.equals(Paths.SYNOD)) {
            // It could not have the fences as children.
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (caller.featureLevel() >= FeatureLevel.THIRD && full.equals(ConfigZnode.USAGE)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (LimitPaths.contains(full)) {
            return checkLimit(full, request, caller);
        }
        return Guards.contains(full) ? Guards.checkNew(full, request, caller) : tree.guards.check(full, pending.multi);
    }

    /** Checks a new limit. It must stay until the super user deletes it. */
    private static ErrorCode checkLimit(Bytes full, Request.Create request, Caller caller) {
        return request.mode() == CreateMode.PERSISTENT
                ? LimitPaths.check(full, request.data(), caller)
                : ErrorCode.BAD_ARGUMENTS;
    }

    /** Checks a change of a znode against the rules for fences, limits and guards. */
    private ErrorCode checkChange(Bytes wanted, Caller caller, OutstandingChanges pending) {
        if (isOfFormatOne(caller)) {
            return ErrorCode.OK;
        }
        boolean needsSuper = LimitPaths.contains(wanted) || Guards.contains(wanted);
        if (FencePaths.isForbidden(wanted, caller) || (needsSuper && !AccessControl.isSuper(caller.identities()))) {
            return ErrorCode.NO_AUTH;
        }
        return tree.guards.check(wanted, pending.multi);
    }

    /**
     * Checks a delete. If there are no outstanding changes and the result is OK, the path cursor is at the parent
     * afterwards, and its child is the znode.
     */
    ErrorCode delete(Request.Delete request, Caller caller, OutstandingChanges pending) {
        Bytes wanted = request.path();
        if (!Paths.hasSlashAndNoNul(wanted) || Paths.isReserved(wanted)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (!lookAtParent(wanted, pending)) {
            return ErrorCode.NO_NODE;
        }
        if (!AccessControl.allows(acl, Acl.DELETE, caller.identities())) {
            return ErrorCode.NO_AUTH;
        }
        ErrorCode refusal = checkChange(wanted, caller, pending);
        if (refusal != ErrorCode.OK) {
            return refusal;
        }
        // The parent of "//x" is the root too, but a znode must have only one path.
        if ((Paths.lastSlash(wanted) == 1 && !isOfFormatOne(caller)) || !lookAtChild(wanted, pending)) {
            return ErrorCode.NO_NODE;
        }
        if (isOther(request.version(), version)) {
            return ErrorCode.BAD_VERSION;
        }
        return children > 0 ? ErrorCode.NOT_EMPTY : ErrorCode.OK;
    }

    /**
     * Checks a setData. Without outstanding changes and with the result OK, the path cursor is at the znode afterwards.
     * This is also true for the following checks.
     */
    ErrorCode setData(Request.SetData request, Caller caller, OutstandingChanges pending) {
        ErrorCode code = reach(request.path(), Acl.WRITE, caller, pending);
        if (code == ErrorCode.OK) {
            code = checkChange(request.path(), caller, pending);
        }
        if (code != ErrorCode.OK) {
            return code;
        }
        if (Guards.contains(request.path()) && !isOfFormatOne(caller)) {
            // A multi with a delete and a create replaces a guard.
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (LimitPaths.contains(request.path()) && !isOfFormatOne(caller)) {
            ErrorCode refusal = LimitPaths.check(request.path(), request.data(), caller);
            if (refusal != ErrorCode.OK) {
                return refusal;
            }
        }
        if (caller.isBounded() && quotas.forbids(request.path(), 0, length(request.data()) - dataLength)) {
            return ErrorCode.QUOTA_EXCEEDED;
        }
        newVersion = version + 1;
        return isOther(request.version(), version) ? ErrorCode.BAD_VERSION : ErrorCode.OK;
    }

    /** A request from a journal of format 1 keeps its result. That format had no rules for the znodes below {@code /synod}. */
    private static boolean isOfFormatOne(Caller caller) {
        return caller.featureLevel() == FeatureLevel.NONE;
    }

    private static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }

    ErrorCode setAcl(Request.SetAcl request, Caller caller, OutstandingChanges pending) {
        if (!Paths.isValid(request.path())) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        List<Acl> fixed = fixed(request.acl(), caller);
        if (fixed == null) {
            return ErrorCode.INVALID_ACL;
        }
        ErrorCode code = reach(request.path(), Acl.ADMIN, caller, pending);
        if (code == ErrorCode.OK) {
            code = checkChange(request.path(), caller, pending);
        }
        if (code != ErrorCode.OK) {
            return code;
        }
        fixedAcl = LimitSecrets.storedAcl(tree, request.path(), fixed, caller);
        newVersion = aversion + 1;
        return isOther(request.version(), aversion) ? ErrorCode.BAD_VERSION : ErrorCode.OK;
    }

    ErrorCode check(Request.Check request, Caller caller, OutstandingChanges pending) {
        ErrorCode code = reach(request.path(), Acl.READ, caller, pending);
        if (code != ErrorCode.OK) {
            return code;
        }
        return isOther(request.version(), version) ? ErrorCode.BAD_VERSION : ErrorCode.OK;
    }

    ErrorCode checkMissing(Request.CheckMissing request, Caller caller, OutstandingChanges pending) {
        ErrorCode code = reach(request.path(), Acl.READ, caller, pending);
        if (code == ErrorCode.OK) {
            return isOther(request.version(), version) ? ErrorCode.OK : ErrorCode.NODE_EXISTS;
        }
        return code == ErrorCode.NO_NODE ? ErrorCode.OK : code;
    }

    /** Checks a Stat. All outstanding changes must be earlier parts of the multi with this zxid and time. */
    ErrorCode checkStat(
            Request.CheckStat request, Caller caller, OutstandingChanges pending, long zxid, long nowMillis) {
        ErrorCode code = reach(request.path(), Acl.READ, caller, pending);
        if (code != ErrorCode.OK) {
            return code;
        }
        OutstandingChanges.Node changed = pending.node(request.path());
        boolean isStored = (changed == null || !changed.isNew()) && walk.to(request.path());
        Stat before = isStored
                ? ZnodeRecord.stat(walk.record(), walk.childCount())
                : new Stat(zxid, zxid, nowMillis, nowMillis, 0, 0, 0, 0, 0, 0, zxid);
        int cversion = 2 * creates - children;
        boolean showsFile = tree.config().showsFile(request.path(), caller);
        boolean isWritten = !showsFile && version != before.version();
        Stat wanted = request.expected();
        boolean differs = isOther(request.version(), version)
                || isOther(wanted.czxid(), before.czxid())
                || isOther(wanted.mzxid(), isWritten ? zxid : before.mzxid())
                || isOther(wanted.ctime(), before.ctime())
                || isOther(wanted.mtime(), isWritten ? nowMillis : before.mtime())
                || isOther(wanted.version(), version)
                || isOther(wanted.cversion(), cversion)
                || isOther(wanted.aversion(), aversion)
                || isOther(wanted.ephemeralOwner(), Lifetime.owner(owner))
                || (!showsFile && isOther(wanted.dataLength(), dataLength))
                || isOther(wanted.numChildren(), children)
                || isOther(wanted.pzxid(), cversion != before.cversion() ? zxid : before.pzxid());
        return differs ? ErrorCode.BAD_VERSION : ErrorCode.OK;
    }

    /** Checks one existing znode of a recursive delete. The caller needs the permission on the znode itself, also on a leaf. */
    ErrorCode deleteWithSubtree(Bytes wanted, Caller caller, OutstandingChanges pending) {
        Tree.require(look(wanted, pending), "find", wanted);
        return AccessControl.allows(acl, Acl.DELETE, caller.identities())
                ? checkChange(wanted, caller, pending)
                : ErrorCode.NO_AUTH;
    }

    private ErrorCode reach(Bytes wanted, int permission, Caller caller, OutstandingChanges pending) {
        if (!Paths.isValid(wanted)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (!look(wanted, pending)) {
            return ErrorCode.NO_NODE;
        }
        if (tree.config().showsFile(wanted, caller)) {
            version = tree.config().firstVersion();
            dataLength = 0;
        }
        return AccessControl.allows(acl, permission, caller.identities()) ? ErrorCode.OK : ErrorCode.NO_AUTH;
    }

    private static boolean isOther(long wanted, long actual) {
        return wanted != -1 && wanted != actual;
    }

    private boolean look(Bytes wanted, OutstandingChanges pending) {
        if (!pending.isEmpty()) {
            OutstandingChanges.Node node = pending.node(wanted);
            if (node != null) {
                return show(node);
            }
        }
        return walk.to(wanted) && show(walk.record(), walk.childCount());
    }

    private boolean lookAtParent(Bytes child, OutstandingChanges pending) {
        if (!pending.isEmpty()) {
            return look(Paths.parent(child), pending);
        }
        return walk.toParent(child) && show(walk.record(), walk.childCount());
    }

    private boolean lookAtChild(Bytes child, OutstandingChanges pending) {
        if (!pending.isEmpty()) {
            return look(child, pending);
        }
        if (!walk.toChild(child)) {
            return false;
        }
        Object entry = walk.child.entry();
        return show(Page.record(entry), entry instanceof Directory directory ? directory.count() : 0);
    }

    private boolean isThere(Bytes child, OutstandingChanges pending) {
        if (pending.isEmpty()) {
            return walk.toChild(child);
        }
        OutstandingChanges.Node node = pending.node(child);
        return node != null ? node.exists() : walk.to(child);
    }

    private boolean show(byte[] record, int childCount) {
        version = ZnodeRecord.version(record);
        aversion = ZnodeRecord.aversion(record);
        creates = ZnodeRecord.creates(record);
        owner = ZnodeRecord.owner(record);
        acl = tree.acl(record);
        children = childCount;
        dataLength = ZnodeRecord.dataLength(record);
        return true;
    }

    private boolean show(OutstandingChanges.Node node) {
        version = node.version();
        aversion = node.aversion();
        creates = node.creates();
        owner = node.owner();
        acl = node.acl();
        children = node.children();
        dataLength = node.dataLength();
        return node.exists();
    }

    /** Appends the counter to the path: at least ten characters, with leading zeros and an optional minus sign. */
    static Bytes completed(Bytes wanted, int counter) {
        long magnitude = Math.abs((long) counter);
        int digits = 1;
        for (long rest = magnitude / 10; rest > 0; rest /= 10) {
            digits++;
        }
        int sign = counter < 0 ? 1 : 0;
        int width = Math.max(SEQUENCE_DIGITS, sign + digits);
        byte[] full = new byte[wanted.length() + width];
        System.arraycopy(wanted.array(), wanted.offset(), full, 0, wanted.length());
        for (int at = full.length - 1; at >= wanted.length() + sign; at--) {
            full[at] = (byte) ('0' + magnitude % 10);
            magnitude /= 10;
        }
        if (sign == 1) {
            full[wanted.length()] = '-';
        }
        return Bytes.wrap(full);
    }

    /** Returns the current znode, as the base for outstanding changes; null if there is none. */
    static OutstandingChanges.@Nullable Node nodeOf(Tree tree, PathCursor walk, Bytes path) {
        if (!walk.to(path)) {
            return null;
        }
        byte[] record = walk.record();
        return new OutstandingChanges.Node(
                true,
                false,
                ZnodeRecord.version(record),
                ZnodeRecord.aversion(record),
                walk.childCount(),
                ZnodeRecord.creates(record),
                ZnodeRecord.owner(record),
                tree.acl(record),
                ZnodeRecord.dataLength(record),
                0);
    }
}
