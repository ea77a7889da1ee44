package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Ephemerals;
import synod.service.zookeeper.tree.storage.ExpiringZnodes;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.SiblingRun;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.EventType;
import synod.tree.Hash64;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Stat;
import synod.tree.Txn;

/**
 * The tree of znodes. The same calls in the same order give the same state and the same replies. Not thread-safe.
 *
 * <p>Every transaction, including refused ones, has a higher zxid than the one before and changes a running digest. If
 * the digests of two servers differ at one zxid, their states have diverged.
 */
public final class Tree {
    /** The length of the root's path, as ZooKeeper counts it. */
    private static final int ROOT_SIZE = 1;

    final Directory root;
    private final WorkMeter work = new WorkMeter();
    final AclTable acls = new AclTable();
    final Ephemerals ephemerals = new Ephemerals();
    private final ExpiringZnodes lapsing = new ExpiringZnodes();
    final TreeMemory memory = new TreeMemory();
    final Quotas quotas;
    final Guards guards;
    private final ConfigZnode config;
    final PathCursor walk;
    private final RequestValidator rules;
    private final TxnBuilder transactions;
    private final TreeRows rows;
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();

    @Nullable
    SnapshotCursor cursor;

    private long lastZxid;
    long importedZxid;
    private long digest = Hash64.SEED;
    private int nodes = 1;
    private long dataSize = ROOT_SIZE;

    /** Creates a tree with the four reserved znodes. */
    public Tree() {
        this(new ZnodeRecord.Figures());
        addReserved(Paths.ZOOKEEPER, Acl.OPEN, 0);
        addReserved(Paths.QUOTA, Acl.OPEN, 0);
        addReserved(Paths.CONFIG, Acl.READ_ONLY, -1);
    }

    private Tree(ZnodeRecord.Figures zero) {
        this(ZnodeRecord.pack(zero, new byte[0], 0, 0, Bytes.EMPTY));
    }

    /** Creates a tree with only this root, for a loader. */
    Tree(byte[] rootRecord) {
        root = new Directory(rootRecord);
        walk = new PathCursor(root, memory);
        quotas = new Quotas(this, root);
        guards = new Guards(root);
        config = new ConfigZnode(root);
        rules = new RequestValidator(this, walk, quotas);
        transactions = new TxnBuilder(this, rules);
        rows = new TreeRows(this, root);
    }

    private void addReserved(Bytes path, List<Acl> acl, int aversion) {
        walk.toParent(path);
        Directory parent = walk.becomeDirectory();
        walk.toChild(path);
        figures.begin(0, 0, 0, acls.acquire(acl));
        figures.aversion = aversion;
        int name = Paths.lastSlash(path) + 1;
        byte[] record = ZnodeRecord.pack(figures, path.array(), name, path.length() - name, Bytes.EMPTY);
        parent.insert(walk.child, record);
        memory.add(path, record, 1);
        parent.descendants++;
        walk.countBelowAncestors(1);
        nodes++;
        dataSize += path.length();
    }

    /**
     * Turns a request into a transaction. Checks the request against the tree with all outstanding changes, in the
     * order of the protocol. The transaction contains every value that could differ on another server. This method
     * changes neither the tree nor {@code pending}.
     *
     * @param zxid the zxid of the transaction
     * @param nowMillis the time of the leader's clock, in milliseconds since 1970
     */
    public Txn prepare(OutstandingChanges pending, Request request, Caller caller, long zxid, long nowMillis) {
        return transactions.prepare(pending, request, caller, zxid, nowMillis);
    }

    /** Returns the transaction that deletes the ephemerals of an ended session, in the order of their paths. */
    public Txn prepareCloseSession(OutstandingChanges pending, long session, long zxid, long nowMillis) {
        return new Txn.CloseSession(zxid, nowMillis, session, pending.ephemerals(session));
    }

    /**
     * Applies a transaction. This never fails if it was prepared after all earlier transactions were outstanding or
     * applied.
     *
     * @throws InvariantViolationException if the transaction does not fit this tree, which means that the log or the
     *     tree is wrong
     */
    public Reply apply(Txn txn, Changes changes) {
        begin(txn.zxid(), txn.timeMillis());
        return applyPart(txn, changes);
    }

    Reply applyPart(Txn txn, Changes changes) {
        return switch (txn) {
            case Txn.Create create -> applyCreate(create, changes);
            case Txn.Delete delete -> applyDelete(txn.zxid(), delete.path(), changes);
            case Txn.SetData set -> {
                require(walk.to(set.path()), "set the data of", set.path());
                yield new Reply.DataSet(
                        setDataHere(set.zxid(), set.timeMillis(), set.path(), set.data(), set.version(), changes));
            }
            case Txn.SetAcl set -> {
                require(walk.to(set.path()), "set the permissions of", set.path());
                yield setAclHere(set.path(), set.acl(), set.aversion());
            }
            case Txn.Check check -> {
                foldPath(ChangeKind.CHECK, check.path());
                yield Reply.Checked.INSTANCE;
            }
            case Txn.Multi multi -> applyMulti(multi, changes);
            case Txn.CloseSession closeSession -> applyCloseSession(closeSession, changes);
            case Txn.Configure configure -> {
                require(walk.to(Paths.CONFIG), "configure", Paths.CONFIG);
                Bytes data = configure.data();
                yield new Reply.Configured(setDataHere(txn.zxid(), txn.timeMillis(), Paths.CONFIG, data, -1, changes));
            }
            case Txn.DeleteSubtree deleteSubtree -> {
                deleteSubtree.paths().forEach(path -> applyDelete(txn.zxid(), path, changes));
                yield Reply.Deleted.INSTANCE;
            }
            case Txn.Unchanged unchanged -> {
                fold(ChangeKind.UNCHANGED, 0);
                yield new Reply.Unchanged(unchanged.shown());
            }
            case Txn.Failed failed -> failHere(failed.code());
            case Txn.MultiFailed multiFailed -> applyMultiFailed(multiFailed);
        };
    }

    private Reply applyMulti(Txn.Multi multi, Changes changes) {
        fold(ChangeKind.MULTI, multi.parts().size());
        List<Reply> results = new ArrayList<>(multi.parts().size());
        for (Txn part : multi.parts()) {
            results.add(applyPart(part, changes));
        }
        return new Reply.Multi(results);
    }

    private Reply applyCloseSession(Txn.CloseSession close, Changes changes) {
        fold(ChangeKind.CLOSE_SESSION, close.session());
        for (Bytes path : close.paths()) {
            applyDelete(close.zxid(), path, changes);
        }
        return new Reply.SessionClosed(close.paths().size());
    }

    private Reply applyMultiFailed(Txn.MultiFailed failed) {
        fold(ChangeKind.MULTI_FAILED, failed.index());
        fold(ChangeKind.FAILED, failed.code().code());
        List<Reply> results = new ArrayList<>(failed.count());
        for (int i = 0; i < failed.count(); i++) {
            ErrorCode code = i < failed.index() ? ErrorCode.OK : ErrorCode.RUNTIME_INCONSISTENCY;
            results.add(Reply.Failed.of(i == failed.index() ? failed.code() : code));
        }
        return new Reply.Multi(results);
    }

    /** Prepares and applies a request in one step, which needs no second lookup and no transaction object. */
    public Reply execute(Request request, Caller caller, long zxid, long nowMillis, Changes changes) {
        return switch (request) {
            case Request.Create create -> {
                begin(zxid, nowMillis);
                ErrorCode code = rules.create(create, caller, transactions.nothingPending);
                yield code == ErrorCode.OK
                        ? createHere(
                                zxid,
                                nowMillis,
                                rules.path,
                                create.data(),
                                rules.fixedAcl,
                                RequestValidator.lifetime(create, caller),
                                rules.newCreates,
                                create.withStat(),
                                changes)
                        : failHere(code);
            }
            case Request.SetData set -> {
                begin(zxid, nowMillis);
                ErrorCode code = rules.setData(set, caller, transactions.nothingPending);
                yield code == ErrorCode.OK
                        ? new Reply.DataSet(
                                setDataHere(zxid, nowMillis, set.path(), set.data(), rules.newVersion, changes))
                        : failHere(code);
            }
            case Request.Delete delete -> {
                begin(zxid, nowMillis);
                ErrorCode code = rules.delete(delete, caller, transactions.nothingPending);
                yield code == ErrorCode.OK ? deleteHere(zxid, delete.path(), changes) : failHere(code);
            }
            case Request.SetAcl _,
                    Request.Check _,
                    Request.Multi _,
                    Request.CreateIfMissing _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.CheckMissing _,
                    Request.CheckStat _ ->
                apply(prepare(transactions.nothingPending, request, caller, zxid, nowMillis), changes);
        };
    }

    /** Returns the result that a check would have as the only part of a multi. Changes nothing. */
    public ErrorCode check(Request check, Caller caller) {
        return transactions.preparePart(transactions.nothingPending, check, caller, lastZxid, 0)
                        instanceof Txn.Failed failed
                ? failed.code()
                : ErrorCode.OK;
    }

    /** Deletes the ephemerals of an ended session at this zxid. */
    public Reply closeSession(long session, long zxid, long nowMillis, Changes changes) {
        return apply(prepareCloseSession(transactions.nothingPending, session, zxid, nowMillis), changes);
    }

    void begin(long zxid, long timeMillis) {
        if (zxid <= lastZxid) {
            throw new InvariantViolationException(
                    "zxid " + Long.toHexString(zxid) + " follows zxid " + Long.toHexString(lastZxid));
        }
        work.add(WorkMeter.LOOKUP);
        lastZxid = zxid;
        digest = Hash64.fold(Hash64.fold(digest, zxid), timeMillis);
    }

    private Reply failHere(ErrorCode code) {
        fold(ChangeKind.FAILED, code.code());
        return Reply.Failed.of(code);
    }

    private Reply applyCreate(Txn.Create create, Changes changes) {
        require(walk.toParent(create.path()), "create below the parent of", create.path());
        require(!walk.toChild(create.path()), "create again", create.path());
        return createHere(
                create.zxid(),
                create.timeMillis(),
                create.path(),
                create.data(),
                create.acl(),
                create.lifetime(),
                create.parentCreates(),
                create.withStat(),
                changes);
    }

    /** Creates a znode at the place where {@code walk} has found no entry. */
    private Reply createHere(
            long zxid,
            long time,
            Bytes path,
            @Nullable Bytes data,
            List<Acl> acl,
            long lifetime,
            int parentCreates,
            boolean withStat,
            Changes changes) {
        putAsideParent(path);
        int name = Paths.lastSlash(path) + 1;
        int nameAt = path.offset() + name;
        int nameLength = path.length() - name;
        Directory parent = walk.directory();
        if (parent == null) {
            parent = walk.becomeDirectory();
            walk.toChild(path.array(), nameAt, nameLength);
        }
        int aclId = acls.acquire(acl);
        figures.begin(zxid, time, lifetime, aclId);
        byte[] record = ZnodeRecord.pack(figures, path.array(), nameAt, nameLength, data);
        parent.insert(walk.child, record);
        parent.descendants++;
        walk.countBelowAncestors(1);
        parent.record = ZnodeRecord.withChild(parent.record, zxid, parentCreates, figures);
        rows.recordChild(ZnodeRow.Kind.CREATE, path, record, parent);
        rows.report(TreeRows.Op.CREATE, path, record, record);
        index(lifetime, path);
        memory.add(path, record, 1);
        nodes++;
        dataSize += path.length() + ZnodeRecord.dataLength(record);
        foldPath(ChangeKind.CREATE, path);
        foldData(data);
        digest = Hash64.fold(Hash64.fold(Hash64.fold(digest, aclId), lifetime), parentCreates);
        changes.add(EventType.CREATED, path, zxid, acls.list(aclId), acl(parent.record));
        changes.setLifetime(lifetime);
        changes.setDataLength(ZnodeRecord.dataLength(record));
        Stat stat = withStat ? ZnodeRecord.stat(record, 0) : null;
        guards.added(path, record);
        quotas.created(path, ZnodeRecord.dataLength(record));
        return new Reply.Created(path, stat);
    }

    private Reply applyDelete(long zxid, Bytes path, Changes changes) {
        require(walk.toParent(path) && walk.toChild(path), "delete", path);
        return deleteHere(zxid, path, changes);
    }

    /** Deletes the child that {@code walk} has found. */
    private Reply deleteHere(long zxid, Bytes path, Changes changes) {
        Directory parent = walk.becomeDirectory();
        Object entry = walk.child.entry();
        require(!(entry instanceof Directory), "delete the parent", path);
        byte[] record = Page.record(entry);
        putAsideParent(path);
        putAside(path, record);
        parent.remove(walk.child);
        parent.descendants--;
        walk.countBelowAncestors(-1);
        parent.record = ZnodeRecord.withChild(parent.record, zxid, ZnodeRecord.creates(parent.record), figures);
        List<Acl> acl = acl(record);
        rows.recordChild(ZnodeRow.Kind.DELETE, path, record, parent);
        rows.report(TreeRows.Op.DELETE, path, record, null);
        uncount(path, record);
        foldPath(ChangeKind.DELETE, path);
        changes.add(EventType.DELETED, path, zxid, acl, acl(parent.record));
        changes.setLifetime(ZnodeRecord.owner(record));
        if (parent.count() == 0) {
            walk.becomeLeaf();
        }

        quotas.deleted(path, ZnodeRecord.dataLength(record));
        return Reply.Deleted.INSTANCE;
    }

    /** Sets the data of the znode that {@code walk} has found. */
    private Stat setDataHere(long zxid, long time, Bytes path, @Nullable Bytes data, int version, Changes changes) {
        byte[] before = walk.record();
        putAside(path, before);
        figures.read(before);
        figures.mzxid = zxid;
        figures.mtime = time;
        figures.version = version;
        byte[] after =
                ZnodeRecord.pack(figures, before, ZnodeRecord.nameAt(before), ZnodeRecord.nameLength(before), data);
        walk.replaceRecord(after);
        int growth = (data == null ? 0 : data.length()) - ZnodeRecord.dataLength(before);
        dataSize += growth;
        memory.replace(path, before, after);
        rows.record(ZnodeRow.Kind.DATA, path, after, walk.childCount());
        rows.report(TreeRows.Op.SET, path, before, after);
        foldPath(ChangeKind.SET_DATA, path);
        foldData(data);
        digest = Hash64.fold(digest, version);
        changes.add(EventType.DATA_CHANGED, path, zxid, acl(after), null);
        changes.setDataLength(ZnodeRecord.dataLength(after));
        Stat stat = ZnodeRecord.stat(after, walk.childCount());
        quotas.changed(path, 0, growth);
        return stat;
    }

    /** Sets the content of {@code /zookeeper/config}. The digest stays, because servers can begin with different texts. */
    public void showMembership(Bytes text, long zxid, long timeMillis, Changes changes) {
        require(walk.to(Paths.CONFIG), "configure", Paths.CONFIG);
        putAside(Paths.CONFIG, walk.record());
        figures.read(walk.record());
        figures.version = -1;
        lastZxid = Math.max(lastZxid, zxid);
        figures.mzxid = zxid;
        figures.mtime = timeMillis;
        byte[] before = walk.record();
        replaceData(walk, text);
        if (zxid != 0 && zxid == lastZxid) {
            rows.report(TreeRows.Op.SET, Paths.CONFIG, before, walk.record());
        }
        changes.add(EventType.DATA_CHANGED, Paths.CONFIG, zxid, acl(walk.record()), null);
    }

    /** Reports the soft limits that were exceeded since the last call, up to a maximum number. */
    public void takePassedLimits(Consumer<SoftLimit> sink) {
        quotas.takePassed(sink);
    }

    /** Returns statistics of quotas by namespace. */
    public Map<String, QuotaFigures> quotaFigures() {
        return quotas.figures();
    }

    /** Returns the first quota whose path sorts after this one, or null. */
    public @Nullable QuotaUsage quotaAfter(Bytes path) {
        return quotas.after(path);
    }

    /** Replaces data for quotas, without a new version or time and without a watch event. */
    void replaceUncounted(PathCursor at, Bytes path, Bytes data) {
        byte[] before = at.record();
        if (cursor != null) {
            cursor.putAsideUncounted(path, before);
        }
        figures.read(before);
        replaceData(at, data);
        memory.replace(path, before, at.record());
        rows.record(ZnodeRow.Kind.PUT, path, at.record(), at.childCount());
    }

    /** Replaces the data and uses the values in {@code figures}. */
    private void replaceData(PathCursor at, Bytes data) {
        byte[] before = at.record();
        byte[] after =
                ZnodeRecord.pack(figures, before, ZnodeRecord.nameAt(before), ZnodeRecord.nameLength(before), data);
        at.replaceRecord(after);
        dataSize += ZnodeRecord.dataLength(after) - ZnodeRecord.dataLength(before);
    }

    private void index(long lifetime, Bytes path) {
        if (Lifetime.isLapsing(lifetime)) {
            lapsing.add(path);
        } else if (lifetime != Lifetime.STAYS) {
            ephemerals.add(Lifetime.owner(lifetime), path);
        }
    }

    /** Sets the access list of the znode that {@code walk} has found. */
    private Reply setAclHere(Bytes path, List<Acl> acl, int aversion) {
        byte[] before = walk.record();
        if (cursor != null) {
            cursor.putAsideUncounted(path, before);
        }
        rows.report(TreeRows.Op.ACL, path, before, before);
        int aclId = acls.acquire(acl);
        acls.release(ZnodeRecord.acl(before));
        figures.read(before);
        figures.acl = aclId;
        figures.aversion = aversion;
        byte[] after = ZnodeRecord.repack(before, figures);
        walk.replaceRecord(after);
        rows.record(ZnodeRow.Kind.ACL, path, after, walk.childCount());
        foldPath(ChangeKind.SET_ACL, path);
        digest = Hash64.fold(Hash64.fold(digest, aclId), aversion);
        return new Reply.AclSet(ZnodeRecord.stat(after, walk.childCount()));
    }

    private void putAsideParent(Bytes child) {
        if (cursor != null) {
            cursor.putAside(Paths.parent(child), walk.record());
        }
    }

    private void putAside(Bytes path, byte[] record) {
        if (cursor != null) {
            cursor.putAside(path, record);
        }
    }

    private void fold(ChangeKind kind, long value) {
        digest = Hash64.fold(digest, value ^ ((long) kind.tag << 56));
    }

    private void foldPath(ChangeKind kind, Bytes path) {
        work.add(WorkMeter.CHANGE, path.length());
        digest = Hash64.fold(digest ^ kind.tag, path.array(), path.offset(), path.length());
    }

    private void foldData(@Nullable Bytes data) {
        work.add(0, data == null ? 0 : data.length());
        digest = data == null
                ? Hash64.fold(digest, -1)
                : Hash64.fold(digest, data.array(), data.offset(), data.length());
    }

    static void require(boolean holds, String what, Bytes path) {
        if (!holds) {
            throw new InvariantViolationException(
                    "a transaction does not fit the tree: cannot " + what + " " + Znode.text(path));
        }
    }

    /** Points {@code node} to the znode at this path. Returns false if there is none. The empty path means the root. */
    public boolean find(Bytes path, Znode node) {
        work.add(WorkMeter.LOOKUP, path.length());
        if (!walk.to(path.length() == 0 ? Paths.ROOT : path)) {
            return false;
        }
        node.show(this, walk.record(), walk.directory());
        return true;
    }

    /** Returns true if a test accepts the access lists of all existing znodes from the root of a subtree down to a path in it. */
    public boolean allAclsMatch(Bytes subtree, Bytes path, Predicate<List<Acl>> test) {
        return walk.allMatch(path, subtree.length(), record -> test.test(acl(record)));
    }

    /** Returns the work that this tree and its clients have caused on this server. */
    public WorkMeter work() {
        return work;
    }

    /** Returns the rules for {@code /zookeeper/config}. */
    public ConfigZnode config() {
        return config;
    }

    /** Returns the znodes as rows, for mirrors. */
    public TreeRows rows() {
        return rows;
    }

    /** Returns the zxid of the last applied transaction; 0 before the first. */
    public long lastZxid() {
        return lastZxid;
    }

    /** Returns the newest zxid in the tree. It is above {@link #lastZxid} after a fuzzy snapshot of ZooKeeper. */
    public long newestZxid() {
        return Math.max(lastZxid, importedZxid);
    }

    /** Returns 64 bits that depend on every applied transaction and on their order. */
    public long digest() {
        return digest;
    }

    /** Returns 64 bits that depend on the current znodes. Visits the whole tree. */
    public long contentDigest() {
        return ContentDigest.of(this);
    }

    /** Returns the number of znodes. As in ZooKeeper, the root counts twice, so an empty tree has 5. */
    public int nodeCount() {
        return nodes + 1;
    }

    /** Returns the number of bytes of all paths and data, as ZooKeeper counts them. */
    public long approximateDataSize() {
        return dataSize;
    }

    /** Returns the heap that the znodes and their ACLs need, as {@link TreeMemory} estimates it. */
    public long memoryBytes() {
        return memory.bytes() + acls.bytes() + TreeMemory.ofOwners(ephemerals.ownerCount());
    }

    /** See {@link TreeMemory#excessBytes}. */
    public long excessBytes(LongUnaryOperator heapOfArray) {
        return memory.excessBytes(heapOfArray);
    }

    /** Returns {@link #memoryBytes} by the formula of the second feature level. */
    public long secondLevelBytes() {
        return memory.secondLevelBytes() + acls.bytes();
    }

    /** Returns the part of {@link #memoryBytes} that znodes with a limited lifetime can have added. All ACLs are in it. */
    public long temporaryBytes() {
        return memory.temporaryBytes() + acls.bytes() + TreeMemory.ofOwners(ephemerals.ownerCount());
    }

    /** Returns the memory of all ACLs that have lost their last znode since this tree was loaded. */
    public long droppedAclBytes() {
        return acls.droppedBytes();
    }

    /** Returns a length that no name of a znode exceeds. It may differ between servers. */
    public int longestName() {
        return memory.longestName();
    }

    /** Returns the number of ephemeral znodes. */
    public int ephemeralCount() {
        return ephemerals.count();
    }

    /** Returns the number of a session's ephemeral znodes. */
    public int ephemeralsOf(long session) {
        return ephemerals.countOf(session);
    }

    /** Returns true if a subtree has the mark for inherited ACLs. */
    public boolean hasInheritedAcls() {
        return acls.hasMarks();
    }

    /** Returns the paths that have a guard, ascending. */
    public List<Bytes> guardedPaths() {
        return guards.subjects();
    }

    /** Returns the sessions that own ephemerals, ascending. */
    public long[] ephemeralOwners() {
        return ephemerals.owners();
    }

    /** Returns the paths of a session's ephemerals that begin with a prefix, ascending. An empty prefix matches all. */
    public List<Bytes> ephemerals(long session, Bytes prefix) {
        return ephemerals.paths(session, prefix, work);
    }

    /** Returns the first paths of a session's ephemerals, ascending. */
    public List<Bytes> firstEphemerals(long session, int max) {
        return ephemerals.first(session, max);
    }

    /** Returns the next path of a container or TTL znode after this path, by bytes; null if there is none. */
    public @Nullable Bytes nextLapsing(Bytes behind) {
        return lapsing.after(behind);
    }

    /** Starts a snapshot of the current tree. The previous one must be complete or aborted. */
    public SnapshotCursor beginSnapshot() {
        if (cursor != null) {
            throw new InvariantViolationException("a snapshot of zxid " + cursor.zxid() + " is already in progress");
        }
        SnapshotCursor begun = new SnapshotCursor(this);
        cursor = begun;
        return begun;
    }

    void endSnapshot() {
        cursor = null;
    }

    /** Returns the access list of a packed znode. */
    List<Acl> acl(byte[] record) {
        return acls.list(ZnodeRecord.acl(record));
    }

    /** Sets the zxid and the running digest of a snapshot, for a loader. */
    void restore(long zxid, long runningDigest) {
        lastZxid = zxid;
        digest = runningDigest;
    }

    /** Counts a znode that a loader has added. */
    void countLoaded(Bytes path, byte[] record) {
        acls.acquire(ZnodeRecord.acl(record));
        if (path.length() > 1) {
            nodes++;
            dataSize += path.length();
        }
        dataSize += ZnodeRecord.dataLength(record);
        memory.add(path, record, 1);
        index(ZnodeRecord.owner(record), path);
        quotas.loaded(path);
        guards.added(path, record);
    }

    /**
     * Counts persistent znodes that a loader has added. They must not be below a znode with quotas or guards.
     *
     * @param prefixLength the length of their paths without their names
     */
    void countLoaded(int prefixLength, SiblingRun run) {
        for (int i = 0; i < run.length(); i++) {
            countLoaded(prefixLength, run.record(i));
        }
    }

    /** Counts one such znode. */
    void countLoaded(int prefixLength, byte[] record) {
        int nameLength = ZnodeRecord.nameLength(record);
        int dataLength = ZnodeRecord.dataLength(record);
        acls.acquire(ZnodeRecord.acl(record));
        dataSize += (long) prefixLength + nameLength + dataLength;
        memory.addPersistent(prefixLength + nameLength, nameLength, dataLength);
        nodes++;
    }

    /** Removes a znode from the counters and indexes, except those of quotas. */
    void uncount(Bytes path, byte[] record) {
        acls.release(ZnodeRecord.acl(record));
        long lifetime = ZnodeRecord.owner(record);
        if (Lifetime.isLapsing(lifetime)) {
            lapsing.remove(path);
        } else if (lifetime != Lifetime.STAYS) {
            ephemerals.remove(Lifetime.owner(lifetime), path);
        }
        if (path.length() > 1) {
            nodes--;
            dataSize -= path.length();
        }
        dataSize -= ZnodeRecord.dataLength(record);
        memory.add(path, record, -1);
        guards.deleted(path);
    }
}
