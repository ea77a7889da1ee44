package synod.service.locks.state;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.tree.Paths;

/**
 * The replicated state machine of the lock service. It applies {@link LockCommand}s and reports their results and changes to a
 * {@link LockObserver}. Client sides may read it and must not change it.
 */
public final class LockTable implements StateMachine {
    /** The maximum length of a path. */
    public static final int MAX_PATH_BYTES = 1024;

    /** The maximum number of holders and waiting requests. The cost of a command grows with those of its lock. */
    static final int MAX_REQUESTS_OF_LOCK = 2_000;

    private static final int MAX_REQUESTS = 500_000;

    private final LockState state;
    private final LockFences fences;
    private final LockHandover handover;
    private LockObserver observer = new LockObserver() {};
    private LockStatus status = LockStatus.OK;
    private long value;

    /** The time of the current command. */
    private long timeMillis;

    private int featureLevel;

    /** Creates the state of a new cell: the root directory, and the directory of the access lists. */
    public LockTable(LockFences fences) {
        this(new LockState(), fences);
        state.put(LockNode.create(
                        state.nextInstance(0),
                        Paths.ROOT,
                        true,
                        Lifetime.PERMANENT,
                        Bytes.EMPTY,
                        AclNames.OPEN,
                        Bytes.EMPTY)
                .withChildren(1));
        state.put(LockNode.create(
                state.nextInstance(0),
                AclNames.DIRECTORY,
                true,
                Lifetime.PERMANENT,
                Bytes.EMPTY,
                AclNames.READ_ONLY,
                Bytes.EMPTY));
    }

    LockTable(LockState state, LockFences fences) {
        this.state = state;
        this.fences = fences;
        this.handover = new LockHandover(
                state, fences, session -> observer.onSessionEnded(session, LockObserver.End.HANDED_OVER));
    }

    /** Registers the receiver of all results and changes from now on. */
    public void observe(LockObserver receiver) {
        observer = receiver;
    }

    @Override
    public void apply(Turn turn, ByteReader in) throws MalformedBytesException {
        long leadership = in.readLong();
        LockCommand command = LockCommandCodec.read(in);
        value = 0;
        timeMillis = turn.timeMillis();
        featureLevel = turn.featureLevel();
        if (leadership > turn.leadership() && !turn.followsLostSlot()) {
            throw LockRule.SAME_LEADERSHIP.broken("leadership " + leadership + " has not begun at slot " + turn.slot());
        }
        status = leadership >= turn.leadership() ? apply(command) : LockStatus.OTHER_LEADERSHIP;
        observer.onResult(command, status, value);
    }

    @Override
    public void onLeadership(Turn turn) {
        observer.onLeadership();
    }

    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {
        handover.onWriteMode(turn, mode);
    }

    @Override
    public void restoreWriteMode(WriteMode mode) {
        handover.restoreWriteMode(mode);
    }

    /** Returns true for the commands of clients that take a lock or change a node. Holders can always release. */
    private static boolean isWrite(LockCommand command) {
        return switch (command) {
            case LockCommand.Create _,
                    LockCommand.Delete _,
                    LockCommand.SetContent _,
                    LockCommand.SetAcl _,
                    LockCommand.Acquire _ -> true;
            case LockCommand.OpenSession _,
                    LockCommand.EndSession _,
                    LockCommand.DeleteUnused _,
                    LockCommand.Release _,
                    LockCommand.EndDelay _,
                    LockCommand.AddKey _,
                    LockCommand.SetStretch _,
                    LockCommand.Fenced _,
                    LockCommand.Adopt _,
                    LockCommand.EndCellDelay _,
                    LockCommand.MarkCached _,
                    LockCommand.Renew _,
                    LockCommand.Revoke _ -> false;
        };
    }

    private LockStatus apply(LockCommand command) {
        if (isWrite(command) && handover.isReadOnly()) {
            return LockStatus.READ_ONLY;
        }
        if (isWrite(command) && state.delay.refuses(command)) {
            return LockStatus.TAKING_OVER;
        }
        return switch (command) {
            case LockCommand.OpenSession openSession -> openSession(openSession);
            case LockCommand.EndSession endSession -> endSession(endSession);
            case LockCommand.Create create -> create(create);
            case LockCommand.Delete delete -> delete(delete);
            case LockCommand.DeleteUnused deleteUnused -> deleteUnused(deleteUnused);
            case LockCommand.SetContent setContent -> setContent(setContent);
            case LockCommand.SetAcl setAcl -> setAcl(setAcl);
            case LockCommand.Acquire acquire -> acquire(acquire);
            case LockCommand.Release release -> release(release);
            case LockCommand.EndDelay endDelay -> endDelay(endDelay);
            case LockCommand.AddKey addKey -> addKey(addKey);
            case LockCommand.SetStretch setStretch -> {
                state.put(new CellState(setStretch.factor(), cell().keys()));
                yield LockStatus.OK;
            }
            case LockCommand.Fenced fenced ->
                isValid(fenced.sequencer()) ? apply(fenced.change()) : LockStatus.NOT_HELD;
            case LockCommand.Adopt adopt -> handover.adopt(adopt.ensemble(), timeMillis, featureLevel);
            case LockCommand.EndCellDelay endCellDelay -> endCellDelay(endCellDelay.number());
            case LockCommand.MarkCached markCached -> markCached(markCached);
            case LockCommand.Renew renew -> session(renew.session()) == null ? LockStatus.NO_SESSION : LockStatus.OK;
            case LockCommand.Revoke revoke -> revoke(revoke.session());
        };
    }

    private LockStatus revoke(long id) {
        LockSession session = state.session(id);
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        state.remove(session);
        state.put(session.revoked());
        return LockStatus.OK;
    }

    private LockStatus endCellDelay(long number) {
        if (number != state.delay.number()) {
            return LockStatus.CHANGED;
        }
        state.delay = new CellDelay(number, 0);
        for (LockNode node : List.copyOf(state.nodes())) {
            if (!node.lock().waiters().isEmpty()) {
                change(node, node.lock());
            }
        }
        return LockStatus.OK;
    }

    private NodeLock granted(NodeLock lock) {
        return state.delay.isRunning() ? lock : lock.granted(timeMillis);
    }

    private LockStatus addKey(LockCommand.AddKey add) {
        LockSession session = state.session(add.session());
        boolean isPermitted = add.session() == 0 ? cell().keys().isEmpty() : session != null && session.isSuper();
        if (!isPermitted) {
            return LockStatus.NO_PERMISSION;
        }
        if (cell().keys().size() >= SigningKey.MAX_KEYS) {
            return LockStatus.TOO_MANY;
        }
        state.put(cell().withKey(add.key()));
        return LockStatus.OK;
    }

    private LockStatus openSession(LockCommand.OpenSession open) {
        if (open.leaseMillis() < LockSession.MIN_LEASE_MILLIS
                || open.leaseMillis() > LockSession.MAX_LEASE_MILLIS
                || open.label().length() > LockSession.MAX_LABEL_BYTES
                || open.principals().stream().anyMatch(principal -> principal.length() > MAX_PATH_BYTES)) {
            return LockStatus.BAD_ARGUMENT;
        }
        if (state.sessions().size() >= LockSession.MAX_SESSIONS
                || !fences.room().admitsSessions()) {
            return LockStatus.TOO_MANY;
        }
        value = state.nextSession();
        state.put(new LockSession(
                value,
                open.key(),
                open.isSuper(),
                open.principals(),
                open.label(),
                open.leaseMillis(),
                featureLevel >= FeatureLevel.SECOND ? CacheMarks.NONE : null,
                false));
        return LockStatus.OK;
    }

    private LockStatus markCached(LockCommand.MarkCached mark) {
        LockSession session = state.session(mark.session());
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        CacheMarks marks = session.cached();
        LockNode node = state.node(mark.path());
        if (marks != null && !marks.covers(mark.path(), node)) {
            state.remove(session);
            state.put(session.withCached(
                    fences.room().admitsSessions() ? marks.with(mark.path(), node) : CacheMarks.ALL));
        }
        return LockStatus.OK;
    }

    private LockStatus endSession(LockCommand.EndSession end) {
        LockSession session = state.session(end.session());
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        state.remove(session);
        for (long instance : state.takeLocked(session.id())) {
            LockNode node = state.node(instance);
            if (node != null) {
                LockNode next = change(node, node.lock().withoutSession(session.id(), end.hasExpired(), timeMillis));
                for (LockHold hold : next.lock().holds()) {
                    if (hold.session() == session.id()) {
                        observer.onDelay(next, hold);
                    }
                }
            }
        }
        LockObserver.End cause = end.hasExpired() ? LockObserver.End.EXPIRED : LockObserver.End.CLOSED;
        observer.onSessionEnded(session, session.isRevoked() ? LockObserver.End.REVOKED : cause);
        return LockStatus.OK;
    }

    private LockStatus create(LockCommand.Create create) {
        LockSession session = state.session(create.session());
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        Bytes path = create.path();
        AclNames acl = create.acl();
        if (!isName(path) || (acl != null && !acl.isValid())) {
            return LockStatus.BAD_NAME;
        }
        if (create.content().length() > LockNode.MAX_CONTENT_BYTES) {
            return LockStatus.TOO_LONG;
        }
        if (create.isDirectory() && create.content().length() > 0) {
            return LockStatus.BAD_ARGUMENT;
        }
        LockNode existing = state.node(path);
        if (existing != null) {
            return LockStatus.EXISTS;
        }
        LockNode parent = state.parent(path);
        if (parent == null || !parent.isDirectory()) {
            return LockStatus.NO_DIRECTORY;
        }
        if (!isListed(session, parent.acl().write())) {
            return LockStatus.NO_PERMISSION;
        }
        Lifetime lifetime =
                create.content().length() > 0 || acl != null ? create.lifetime().afterChange() : create.lifetime();
        long cost = LockUsage.cost(path, session.owner(), create.content());
        boolean isForLock = lifetime != Lifetime.PERMANENT && acl == null && cost <= DataRoom.SMALL_NODE_BYTES;
        if (!state.usage.hasRoom(path, session.owner(), cost)
                || !(isForLock ? fences.room().admitsLocks() : fences.room().admitsData())) {
            return LockStatus.OVER_QUOTA;
        }
        long last = state.lastInstance();

        LockNode node = LockNode.create(
                        state.nextInstance(fences.instanceFloor()),
                        path,
                        create.isDirectory(),
                        lifetime,
                        session.owner(),
                        acl == null ? parent.acl() : acl,
                        create.content())
                .withLock(new NodeLock(state.firstGeneration, List.of(), List.of()));
        if (node.instance() <= last) {
            throw LockRule.INSTANCE_GROWS.broken(node.instance() + " after " + last);
        }
        state.put(parent.withChildren(parent.children() + 1));
        state.put(node);
        value = node.instance();
        observer.onChange(node, LockObserver.Change.CREATED);
        return LockStatus.OK;
    }

    private boolean hasRoom(Bytes path, Bytes owner, long bytes) {
        return state.usage.hasRoom(path, owner, bytes)
                && (bytes <= 0 || fences.room().admitsData());
    }

    private LockStatus delete(LockCommand.Delete delete) {
        LockNode node = state.node(delete.instance());
        LockStatus refusal = refusal(delete.session(), node);
        if (refusal != LockStatus.OK || node == null) {
            return refusal;
        }

        return remove(node);
    }

    private LockStatus deleteUnused(LockCommand.DeleteUnused delete) {
        LockNode node = state.node(delete.instance());
        if (node == null) {
            return LockStatus.NO_NODE;
        }
        if (node.lifetime() == Lifetime.PERMANENT) {
            return LockStatus.BAD_ARGUMENT;
        }
        LockStatus result = remove(node);
        if (result == LockStatus.OK && node.lifetime() == Lifetime.FOR_LOCK) {
            // No client has asked for this deletion, so none expects that generations begin again.
            state.firstGeneration = Math.max(state.firstGeneration, node.lock().generation());
        }
        return result;
    }

    private LockStatus remove(LockNode node) {
        if (!node.lock().isIdle()) {
            // A new node with the same name would have a free lock, while the holder still relies on this one.
            return LockStatus.LOCKED;
        }
        LockNode parent = state.parent(node.path());
        if (node.children() > 0) {
            return LockStatus.NOT_EMPTY;
        }
        if (parent == null || node.path().equals(AclNames.DIRECTORY)) {
            return LockStatus.BAD_ARGUMENT;
        }
        state.remove(node);
        state.put(parent.withChildren(parent.children() - 1));
        if (featureLevel >= FeatureLevel.SECOND && !handover.isReadOnly()) {
            fences.onDeleted(node.path(), timeMillis);
        }
        observer.onChange(node, LockObserver.Change.DELETED);
        return LockStatus.OK;
    }

    private LockStatus setContent(LockCommand.SetContent set) {
        LockNode node = state.node(set.instance());
        LockStatus refusal = refusal(set.session(), node);
        if (refusal != LockStatus.OK || node == null) {
            return refusal;
        }
        if (node.isDirectory()) {
            return LockStatus.BAD_ARGUMENT;
        }
        if (set.content().length() > LockNode.MAX_CONTENT_BYTES) {
            return LockStatus.TOO_LONG;
        }
        if (set.expected() != LockCommand.ANY_GENERATION && set.expected() != node.contentGeneration()) {
            return LockStatus.CHANGED;
        }
        if (!hasRoom(
                node.path(),
                node.owner(),
                set.content().length() - node.content().length())) {
            return LockStatus.OVER_QUOTA;
        }
        LockNode next = node.withContent(set.content());
        state.put(next);
        value = next.contentGeneration();
        observer.onChange(next, LockObserver.Change.CONTENT);
        return LockStatus.OK;
    }

    private LockStatus setAcl(LockCommand.SetAcl set) {
        LockSession session = state.session(set.session());
        LockNode node = state.node(set.instance());
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        if (node == null) {
            return LockStatus.NO_NODE;
        }
        if (!isListed(session, node.acl().change())) {
            return LockStatus.NO_PERMISSION;
        }
        if (set.expected() != LockCommand.ANY_GENERATION && set.expected() != node.aclGeneration()) {
            return LockStatus.CHANGED;
        }
        if (!set.acl().isValid()) {
            return LockStatus.BAD_NAME;
        }
        if (set.acl().length() > node.acl().length() && !fences.room().admitsData()) {
            return LockStatus.OVER_QUOTA;
        }
        LockNode next = node.withAcl(set.acl());
        state.put(next);
        value = next.aclGeneration();
        observer.onChange(next, LockObserver.Change.ACL);
        return LockStatus.OK;
    }

    private LockStatus acquire(LockCommand.Acquire acquire) {
        LockNode node = state.node(acquire.instance());
        LockStatus refusal = refusal(acquire.session(), node);
        if (refusal != LockStatus.OK || node == null) {
            return refusal;
        }
        if (acquire.delayMillis() < 0 || acquire.delayMillis() > LockHold.MAX_DELAY_MILLIS) {
            return LockStatus.BAD_ARGUMENT;
        }
        LockHold held = node.lock().holder(acquire.session(), acquire.handle());
        LockHold waiting = node.lock().waiter(acquire.session(), acquire.handle());
        LockHold earlier = held == null ? waiting : held;
        if (earlier != null) {
            value = held == null ? 0 : node.lock().generation();
            LockStatus repeated = held == null ? LockStatus.WAITING : LockStatus.OK;
            return earlier.mode() == acquire.mode() ? repeated : LockStatus.BAD_ARGUMENT;
        }
        if (node.lock().size() >= MAX_REQUESTS_OF_LOCK
                || state.requests() >= MAX_REQUESTS
                || !fences.room().admitsSessions()) {
            return LockStatus.TOO_MANY;
        }
        if (acquire.wantsFence() && !fences.room().admitsLocks() && fences.version(node.path()) < 0) {
            return LockStatus.OVER_QUOTA;
        }
        LockHold request = new LockHold(
                acquire.session(),
                acquire.handle(),
                acquire.mode(),
                acquire.delayMillis(),
                false,
                acquire.wantsFence(),
                timeMillis);
        NodeLock queued = node.lock().withWaiter(request);
        NodeLock next = granted(queued);
        boolean isGranted = next.holder(acquire.session(), acquire.handle()) != null;
        if (!isGranted && !acquire.mayWait()) {
            return LockStatus.LOCKED;
        }
        state.addLocked(acquire.session(), node.instance());
        store(node, next);
        value = isGranted ? next.generation() : 0;
        return isGranted ? LockStatus.OK : LockStatus.WAITING;
    }

    private LockStatus release(LockCommand.Release release) {
        LockNode node = state.node(release.instance());
        if (state.session(release.session()) == null) {
            return LockStatus.NO_SESSION;
        }
        if (node == null) {
            return LockStatus.NO_NODE;
        }
        if (node.lock().holder(release.session(), release.handle()) == null
                && node.lock().waiter(release.session(), release.handle()) == null) {
            return LockStatus.NOT_HELD;
        }
        LockNode next = change(node, node.lock().without(release.session(), release.handle()));
        state.reviewLocked(release.session(), next);
        return LockStatus.OK;
    }

    private LockStatus endDelay(LockCommand.EndDelay end) {
        LockNode node = state.node(end.instance());
        if (node == null) {
            return LockStatus.NO_NODE;
        }
        NodeLock next = node.lock().withoutDelay(end.session(), end.handle());
        if (next.holds().size() == node.lock().holds().size()) {
            return LockStatus.NOT_HELD;
        }
        change(node, next);
        return LockStatus.OK;
    }

    /** Stores a lock after some of its holders or waiters have left, and gives it to the next ones. */
    private LockNode change(LockNode node, NodeLock reduced) {
        NodeLock next = granted(reduced);
        LockNode stored = store(node, next);
        List<LockHold> holds = next.holds();
        for (LockHold hold : holds.subList(reduced.holds().size(), holds.size())) {
            observer.onGranted(stored, hold);
        }
        return stored;
    }

    private LockNode store(LockNode node, NodeLock next) {
        LockNode stored = node.withLock(next);
        LockChecks.check(node, stored, state);
        state.put(stored);
        writeFence(node.path(), node.lock().writer(), next.writer());
        return stored;
    }

    /** Shows a change of the exclusive holder. */
    private void writeFence(Bytes path, @Nullable LockHold before, @Nullable LockHold after) {
        boolean isSame = before == null ? after == null : before.equals(after);
        if (!isSame) {

            fences.onChange(path, after != null, after != null && after.hasFence(), timeMillis);
        }
    }

    /** Returns the reason why a session must not write a node or lock it, or {@link LockStatus#OK}. */
    private LockStatus refusal(long id, @Nullable LockNode node) {
        LockSession session = state.session(id);
        if (session == null) {
            return LockStatus.NO_SESSION;
        }
        if (node == null) {
            return LockStatus.NO_NODE;
        }
        return isListed(session, node.acl().write()) ? LockStatus.OK : LockStatus.NO_PERMISSION;
    }

    /** Returns true if an access list contains a principal of a session. A missing list contains nobody. */
    boolean isListed(LockSession session, Bytes list) {
        if (session.isSuper() || list.equals(AclNames.ANYONE)) {
            return true;
        }
        LockNode file = list.equals(AclNames.SUPER) ? null : state.node(AclNames.file(list));
        return file != null && AclNames.lists(content(file), session.principals());
    }

    /** Returns true if a node can have this path. */
    public static boolean isName(Bytes path) {
        return path.length() <= MAX_PATH_BYTES && Paths.isValid(path);
    }

    /** Returns the part of this state that concerns predecessors and successors. */
    public LockHandover handover() {
        return handover;
    }

    /** Returns the keys and the stretch of the leases. */
    public CellState cell() {
        return state.cell();
    }

    /** Returns the bytes that all nodes count against the quota of the cell. */
    public long usedBytes() {
        return state.usage.total();
    }

    /** Returns the numbers of the locks in use. */
    public LockCounts counts() {
        return state.counts;
    }

    /** Returns an estimate of the heap that the nodes need. */
    public long dataBytes() {
        return state.dataBytes();
    }

    /** Returns an estimate of the heap that sessions, holders and waiting requests need. */
    public long sessionBytes() {
        return state.sessionBytes();
    }

    /** Returns the bytes and nodes that each owner has. */
    public SortedMap<Bytes, LockUsage.Share> shares() {
        return state.usage.shares();
    }

    /** Returns the version of the fence of a lock; -1 if there is none. */
    public int fenceVersion(LockNode node) {
        return fences.version(node.path());
    }

    /** Returns a node, or null. */
    public @Nullable LockNode node(long instance) {
        return state.node(instance);
    }

    /** Returns the node with a path, or null. */
    public @Nullable LockNode node(Bytes path) {
        return state.node(path);
    }

    /** Returns all nodes, in ascending order of their instances. */
    public Collection<LockNode> nodes() {
        return state.nodes();
    }

    /** Returns the nodes with higher instances than this one, in ascending order. */
    public Collection<LockNode> nodesAfter(long instance) {
        return state.nodesAfter(instance);
    }

    /** Returns the nodes in a directory, in the order of their names. */
    public List<LockNode> children(LockNode directory) {
        return state.children(directory);
    }

    /** Returns the content of a file, after a check of its checksum. */
    public static Bytes content(LockNode node) {
        if (LockNode.checksum(node.content()) != node.checksum()) {
            throw LockRule.CONTENT_INTACT.broken("instance " + node.instance());
        }
        return node.content();
    }

    /** Returns an open session, or null. */
    public @Nullable LockSession session(long id) {
        return state.session(id);
    }

    /** Returns the open sessions, in ascending order of their ids. */
    public Collection<LockSession> sessions() {
        return state.sessions();
    }

    /** Returns the nodes whose locks a session holds or waits for, in ascending order of their instances. */
    public List<LockNode> locked(long session) {
        return state.locked(session);
    }

    /** Returns the instances of those nodes, without a copy. */
    public Collection<Long> lockedInstances(long session) {
        return state.lockedInstances(session);
    }

    /** Returns the open session with the next higher id, or null. */
    public @Nullable LockSession sessionAfter(long id) {
        return state.sessionAfter(id);
    }

    /** Returns the length of a session's lease, which a busy master stretches. */
    public int leaseMillis(LockSession session) {
        return Math.min(LockSession.MAX_LEASE_MILLIS, session.leaseMillis() * cell().stretch());
    }

    /** Returns true if the lock is still held as the sequencer describes. */
    public boolean isValid(Sequencer sequencer) {
        LockNode node = state.node(sequencer.instance());
        return node != null
                && node.path().equals(sequencer.path())
                && node.lock().generation() == sequencer.generation()
                && node.lock().isHeld(sequencer.mode());
    }

    @Override
    public long digest() {
        return state.digest();
    }

    @Override
    public SnapshotSection snapshot() {
        return new LockSection(state);
    }

    /** Returns true if a client has ever opened a session. */
    public boolean hasHadSessions() {
        return state.sessionsOpened() > 0;
    }

    /** Returns the number of nodes and sessions, without the two directories of a new cell. */
    public int itemsOfClients() {
        return nodes().size() - 2 + sessions().size();
    }
}
