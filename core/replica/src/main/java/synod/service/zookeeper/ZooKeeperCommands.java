package synod.service.zookeeper;

import synod.replica.log.WriteModeSource;
import synod.kernel.WriteMode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.members.ServerList;
import synod.replica.log.CommandLog;
import synod.service.locks.state.LockHandover;
import synod.service.mirror.state.ChangeRecorder;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingMachine;
import synod.service.mirror.state.ShippingObserver;
import synod.service.outcomes.state.RegistryHandover;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeGrowth;
import synod.service.zookeeper.tree.Znode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;

/** The commands of the ZooKeeper service. {@link RequestWriter} has their layout. */
public final class ZooKeeperCommands implements StateMachine, WriteModeSource {
    private final ZooKeeperState state;
    private final Tree tree;
    private final Sessions sessions;
    private final TreeGrowth growth;
    private final IdentityList identities = new IdentityList();
    private final Changes changes = new Changes();
    private final Znode found = new Znode();
    private WriteResults results = new WriteResults() {};
    private final ShippingMachine shipping;
    private final ChangeRecorder recorder;
    private boolean isEnsemble;

    public ZooKeeperCommands(ZooKeeperState state) {
        this.state = state;
        this.tree = state.tree();
        this.sessions = state.sessions();
        this.growth = new TreeGrowth(tree);
        this.shipping = new ShippingMachine(state.shipping(), new MirroredService(state, this::results));
        this.recorder = shipping.recorder();
    }

    public ZooKeeperState state() {
        return state;
    }

    /** Registers the receiver of all results from now on. */
    void setResults(WriteResults receiver) {
        results = receiver;
    }

    /** Returns the receiver of all results. */
    WriteResults results() {
        return results;
    }

    /** Begins an epoch, as ZooKeeper does; a server alone has only one. */
    @Override
    public void onLeadership(Turn turn) {
        if (isEnsemble && !state.shipping().isFrozen()) {
            recorder.begin();
            state.beginEpoch();
            recorder.end(0, 0, false);
        }
    }

    /** Writes the members to {@code /zookeeper/config}, with the zxid as version, as ZooKeeper does. */
    @Override
    public void onMembership(Turn turn, Membership membership) {
        isEnsemble = membership.voters().size() > 1;
        changes.clear();
        if (membership.addresses().length() > 0 && ServerList.version(membership, turn.slot()) == turn.slot()) {
            if (state.shipping().isFrozen()) {
                tree.rows().moveTo(state.zxid());
                showMembership(membership.addresses(), state.zxid(), turn.timeMillis());
            } else {
                recorder.begin();
                showMembership(membership.addresses(), state.nextZxid(), turn.timeMillis());
                recorder.end(0, 0, false);
            }
        }
        results.onMembership(state.zxid(), changes);
    }

    /** Shows the members of the configuration file until the log has others. */
    @Override
    public void restoreMembership(Membership membership, boolean isFirst) {
        isEnsemble = membership.voters().size() > 1;
        boolean hasVersion = tree.find(Paths.CONFIG, found) && found.mzxid() != 0;
        Bytes lines = ServerList.of(membership).addresses();
        changes.clear();
        if (lines.length() > 0 && (isFirst || !hasVersion)) {
            showMembership(lines, 0, 0);
        } else if (isFirst && hasVersion) {
            tree.showMembership(Bytes.EMPTY, 0, 0, changes);
        }
    }

    /** Shows members that ZAB has activated without a transaction, unless the znode has them already. */
    public void showVersion(Membership membership, long version) {
        if (tree.find(Paths.CONFIG, found) && found.mzxid() != version) {
            changes.clear();
            showMembership(ServerList.of(membership).addresses(), version, 0);
        }
    }

    /** Submits the command that finishes a migration, with a random key for the passwords of later sessions. */
    public static void finishMigration(CommandLog log, Bytes key) {
        ByteWriter out = log.begin();
        out.writeByte(RequestKind.FINISH_MIGRATION.code());
        out.writeSized(key);
        log.submit(0);
    }

    /** Registers the receiver of the results of log shipping. */
    public void observe(ShippingObserver observer) {
        shipping.observe(observer);
    }

    /** Writes a command of log shipping, with 64 random bits for it. */
    public static void write(ByteWriter out, long coin, ShippingCommand command) {
        out.writeByte(RequestKind.SHIPPING.code());
        out.writeLong(coin);
        out.writeConstant(command.kind());
        command.writeFields(out);
    }

    private void endMigration(Bytes key) {
        if (state.isMigrating()) {
            state.setMigrating(false);
            sessions.useKey(key);
        }
    }

    private void showMembership(Bytes lines, long zxid, long timeMillis) {
        ByteWriter text = new ByteWriter(lines.length() + 32);
        text.write(lines);
        text.write(Bytes.wrap(("version=" + Long.toHexString(zxid)).getBytes(StandardCharsets.US_ASCII)));
        tree.showMembership(text.toBytes(), zxid, timeMillis, changes);
    }

    @Override
    public void reportWriteModeTo(StateMachine services) {
        services.restoreWriteMode(state.shipping().writeMode());
        shipping.reportWriteModeTo(services::onWriteMode);
    }

    /** The mode comes from the state of this service, so it needs no copy. */
    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {}

    @Override
    public void restoreWriteMode(WriteMode mode) {}

    @Override
    public long digest() {
        return state.digest();
    }

    @Override
    public SnapshotSection snapshot() {
        shipping.onSnapshot();
        return new ZooKeeperSection(state);
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        long before = state.zxid();
        results.onTurn();
        recorder.begin();
        switch (RequestKind.of(command.readByte())) {
            case OPERATION -> applyOperation(command, turn, false);
            case BOUNDED_OPERATION -> applyOperation(command, turn, true);
            case FINISH_MIGRATION -> endMigration(command.readSized());
            case SHIPPING -> shipping.apply(turn, command.readLong(), ShippingCommand.read(command));
            case REMOVE_LAPSED -> removeExpired(command, turn);
            case CREATE_SESSION -> createSession(turn, command.readInt(), 0, PasswordHash.NONE);
            case CREATE_WITH_HASH ->
                createSession(turn, command.readInt(), command.readInt(), PasswordHash.read(command));
            case ATTACH_SESSION ->
                attachSession(turn, command.readLong(), command.readInt(), PasswordHash.of(command.readSized()));
            case ATTACH_WITH_HASH ->
                attachSession(turn, command.readLong(), command.readInt(), PasswordHash.read(command));
            case UPGRADE_SESSION -> upgradeSession(turn, command.readLong(), command.readInt(), PasswordHash.NONE);
            case UPGRADE_WITH_HASH ->
                upgradeSession(turn, command.readLong(), command.readInt(), PasswordHash.read(command));
            case CLOSE_SESSION -> closeSession(command.readInt(), command, turn, false);
            case EXPIRE_SESSION -> expireSession(command, turn);
        }
        state.history().onApplied(before, state);
    }

    /**
     * Writes the fence of a lock, see {@link FencePaths}. The lock service calls this while it applies a command.
     *
     * @param isHeld true if the lock has a new exclusive holder, false if it has none
     * @param isWanted true to create a missing fence; its version then is 1
     */
    public void writeFence(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {
        Bytes fence = FencePaths.of(lock);
        if (!state.shipping().isFrozen() && FencePaths.isUsed(tree, fence, isWanted)) {
            recorder.begin();
            long before = state.zxid();
            changes.clear();
            FencePaths.write(tree, fence, lock, isHeld, state.nextZxid(), timeMillis, changes);
            LockHandover locks = locks();
            FencePaths.raise(tree, fence, locks == null ? 0 : locks.firstFenceVersion(), changes);
            recorder.end(timeMillis, 0, false);
            results.onFence(changes);
            state.history().onApplied(before, state);
        }
    }

    /** Frees all fences after a restore, unless another ensemble writes them. Returns the zxid after that. */
    public long leapFences(long timeMillis) {
        if (!state.shipping().isFrozen()) {
            long before = state.zxid();
            recorder.leapAfterRestore(timeMillis);
            state.history().onApplied(before, state);
        }
        return state.zxid();
    }

    /** Lets the lock service take the place of a predecessor after each switch, from now on. */
    public void handOver(LockHandover locks) {
        shipping.handOver(locks);
    }

    /** Returns the argument of {@link #handOver}, or null. */
    public @Nullable LockHandover locks() {
        return shipping.locks();
    }

    /** Moves the outcome registry with each planned switch, from now on. */
    public void handOverRegistry(RegistryHandover registry) {
        shipping.handOverRegistry(registry);
    }

    /** Returns the argument of {@link #handOverRegistry}, or null. */
    public @Nullable RegistryHandover registry() {
        return shipping.registry();
    }

    /** Returns the version of the fence of a lock; -1 if there is none. */
    public int fenceVersion(Bytes lock) {
        return tree.find(FencePaths.of(lock), found) ? found.version() : -1;
    }

    /** Returns true if commands of clients have no effect. Their connections were closed when the ensemble became read-only. */
    private boolean isReadOnly() {
        return state.shipping().isReadOnly();
    }

    private void applyOperation(ByteReader in, Turn turn, boolean isBounded) throws MalformedBytesException {
        int xid = in.readInt();
        int type = in.readInt();
        long session = in.readLong();
        long attachment = in.readLong();
        Bytes encodedIdentities = in.readSized();
        Bytes body = in.readSized();
        if (isReadOnly()) {
            return;
        }
        boolean isShared = session != Caller.NO_SESSION;
        if (isShared && !sessions.contains(session)) {
            results.onSessionUnknown(xid, type);
            return;
        }
        if (isShared && sessions.attachment(session) != attachment) {
            results.onSessionMoved();
            return;
        }
        long zxid = state.nextZxid();
        changes.clear();
        Reply reply;
        try {
            Request request = RequestDecoder.write(type, body);
            results.onDecoded(request);
            Caller caller = new Caller(session, identities.decode(encodedIdentities), isBounded, turn.featureLevel());
            results.onCaller(caller);
            Txn refusal = refusal(request, caller, zxid, turn.timeMillis());
            reply = refusal != null
                    ? tree.apply(refusal, changes)
                    : tree.execute(request, caller, zxid, turn.timeMillis(), changes);
        } catch (MalformedBytesException e) {
            // The client's own server has decoded these bytes before. If one did not, all servers refuse them alike.
            reply = tree.apply(new Txn.Failed(zxid, turn.timeMillis(), ErrorCode.MARSHALLING_ERROR), changes);
        }
        recorder.end(turn.timeMillis(), session, false);
        results.onOperation(xid, type, zxid, reply, changes);
    }

    /** Returns the transaction for a write that the ensemble cannot take now, or null. */
    private @Nullable Txn refusal(Request request, Caller caller, long zxid, long timeMillis) {
        if (state.shipping().refuses(request)) {
            return Txn.refused(request, ErrorCode.NO_AUTH, zxid, timeMillis);
        }
        if (state.memory().admitsData() || !growth.adds(request)) {
            return null;
        }
        Txn failure = growth.failure(request, caller, zxid, timeMillis);
        if (failure != null) {
            return failure;
        }
        results.onDataFull();
        return growth.refusal(request, zxid, timeMillis);
    }

    /** Removes an expired znode, unless it has changed since the leader looked at it. Then no zxid is used. */
    private void removeExpired(ByteReader in, Turn turn) throws MalformedBytesException {
        Bytes path = in.readSized();
        long mzxid = in.readLong();
        long pzxid = in.readLong();
        boolean isUnchanged = tree.find(path, found)
                && found.isLapsing()
                && found.numChildren() == 0
                && found.mzxid() == mzxid
                && found.pzxid() == pzxid;
        if (isUnchanged && !state.shipping().isClosed(path)) {
            long zxid = state.nextZxid();
            changes.clear();
            Reply reply = tree.apply(new Txn.Delete(zxid, turn.timeMillis(), path), changes);
            recorder.end(turn.timeMillis(), 0, false);
            results.onOperation(0, OpCode.DELETE_CONTAINER, zxid, reply, changes);
        }
    }

    private void createSession(Turn turn, int timeoutMillis, int range, PasswordHash hash) {
        if (isReadOnly()) {
            return;
        }
        if (!state.memory().admitsSessions()) {
            results.onSessionsFull();
            return;
        }
        long zxid = state.nextZxid();
        long attachment = state.nextAttachment();
        long session;
        if (state.isMigrating()) {
            session = sessions.createPortable(timeoutMillis, attachment, zxid, range);
        } else if (hash.isNone()) {
            session = sessions.create(timeoutMillis, attachment, zxid);
        } else {
            session = sessions.create(timeoutMillis, attachment, zxid, range, hash);
        }
        recorder.end(turn.timeMillis(), session, true);
        results.onSessionCreated(session, timeoutMillis, attachment);
    }

    private void attachSession(Turn turn, long session, int timeoutMillis, PasswordHash password) {
        if (isReadOnly()) {
            return;
        }
        boolean isOldPassword =
                state.shipping().acceptsApachePasswords(turn.timeMillis()) && sessions.wasPassword(session, password);
        if (!sessions.contains(session) || !(isOldPassword || sessions.isPassword(session, password))) {
            results.onSessionRefused();
            return;
        }
        long attachment = state.nextAttachment();
        sessions.attach(session, timeoutMillis, attachment, state.zxid());
        results.onSessionAttached(session, timeoutMillis, attachment);
    }

    private void upgradeSession(Turn turn, long session, int timeoutMillis, PasswordHash hash) {
        if (isReadOnly()) {
            return;
        }
        if (!state.memory().admitsSessions()) {
            results.onSessionsFull();
            results.onUpgradeRefused(session);
            return;
        }
        if (!sessions.adopt(session, timeoutMillis, state.attachments() + 1, state.zxid() + 1, hash)) {
            results.onUpgradeRefused(session);
            return;
        }
        state.nextZxid();
        recorder.end(turn.timeMillis(), session, true);
        results.onSessionUpgraded(session, timeoutMillis, state.nextAttachment());
    }

    /** Ends a silent session. Only the present leader has counted its time, so decisions of earlier ones are void. */
    private void expireSession(ByteReader in, Turn turn) throws MalformedBytesException {
        if (in.readLong() == turn.leadership()) {
            closeSession(0, in, turn, true);
        } else {
            in.skip(2 * Long.BYTES);
        }
    }

    private void closeSession(int xid, ByteReader in, Turn turn, boolean isExpired) throws MalformedBytesException {
        long session = in.readLong();
        long attachment = in.readLong();
        if (isReadOnly()) {
            return;
        }
        if (!sessions.contains(session)) {
            results.onSessionUnknown(xid, OpCode.CLOSE_SESSION);
            return;
        }
        // An expiry that was decided before the client came back over another connection is void.
        if (sessions.attachment(session) != attachment) {
            results.onSessionMoved();
            return;
        }
        long zxid = state.nextZxid();
        changes.clear();
        tree.closeSession(session, zxid, turn.timeMillis(), changes);
        sessions.close(session, zxid);
        recorder.end(turn.timeMillis(), session, true);
        results.onSessionClosed(xid, session, isExpired, zxid, changes);
    }
}
