package synod.service.zookeeper.commands;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.replica.log.CommandLog;
import synod.replica.log.WriteModeSource;
import synod.service.locks.state.LockHandover;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingMachine;
import synod.service.mirror.state.ShippingObserver;
import synod.service.outcomes.state.RegistryHandover;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.RefusedSessions;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.FencePaths;
import synod.service.zookeeper.tree.Znode;

/** The commands of the ZooKeeper service. {@link RequestWriter} has their layout. */
public final class ZooKeeperCommands implements StateMachine, WriteModeSource {
    private final ZooKeeperState state;
    private final Sessions sessions;
    private final Znode found = new Znode();
    private final ShippingMachine shipping;
    private final ClientOperation operation;
    private final ZnodeRemoval removal;
    private final SessionCreation creation;
    private final SessionUpgrade upgrade;
    private final SessionClosing end;
    private final FenceWrite fence;
    private final MembersZnode members;
    private boolean isEnsemble;

    public ZooKeeperCommands(ZooKeeperState state) {
        this.state = state;
        this.sessions = state.sessions();
        this.shipping = new ShippingMachine(state.shipping(), new MirroredService(state));
        this.operation = new ClientOperation(state);
        this.removal = new ZnodeRemoval(state);
        this.creation = new SessionCreation(state);
        this.upgrade = new SessionUpgrade(state);
        this.end = new SessionClosing(state);
        this.fence = new FenceWrite(state, this::firstFenceVersion);
        this.members = new MembersZnode(state);
        state.listen(shipping.recorder());
    }

    public ZooKeeperState state() {
        return state;
    }

    /** Registers the receiver of all results from now on. */
    public void setResults(WriteResults receiver) {
        state.setResults(receiver);
    }

    /** Begins an epoch, as ZooKeeper does; a server alone has only one. */
    @Override
    public void onLeadership(Turn turn) {
        if (isEnsemble) {
            state.transaction(new EpochStart(state), 0);
        }
    }

    /** Clients have seen the zxids of the lost writes. In an ensemble, the leadership that follows leaves these behind. */
    @Override
    public void onPossibleLoss(Turn turn) {
        if (!isEnsemble) {
            state.transaction(new EpochStart(state), 0);
        }
    }

    @Override
    public void onMembership(Turn turn, Membership membership) {
        isEnsemble = membership.voters().size() > 1;
        state.tree().config().onMembers(isEnsemble);
        members.apply(turn, membership);
    }

    @Override
    public void onFeatureLevel(int level) {
        state.memory().onFeatureLevel(level);
    }

    @Override
    public void onUpgrade(Turn turn) {
        if (turn.featureLevel() >= FeatureLevel.SEVENTH) {
            long before = state.zxid();
            LimitClosing.ofEarlierLevels(state, 0);
            state.history().onApplied(before, state);
        }
    }

    @Override
    public void restoreMembership(Membership membership, boolean isFirst) {
        isEnsemble = membership.voters().size() > 1;
        state.tree().config().onMembers(isEnsemble);
        members.restore(membership, isFirst);
    }

    /** Shows members that ZAB has activated without a transaction, unless the znode has them already. */
    public void showVersion(Membership membership, long version) {
        members.showVersion(membership, version);
    }

    /** Submits the command that finishes a migration, with a random key for the passwords of later sessions. */
    public static void finishMigration(CommandLog log, Bytes key) {
        ByteWriter out = log.begin();
        RequestKind.FINISH_MIGRATION.write(out);
        out.writeSized(key);
        log.submit(0);
    }

    /** Submits the command that sets {@link ZooKeeperState#isReturning}. */
    public static void setReturning(CommandLog log, boolean isReturning) {
        ByteWriter out = log.begin();
        RequestKind.SET_RETURNING.write(out);
        out.writeBoolean(isReturning);
        log.submit(0);
    }

    /** Registers the receiver of the results of log shipping. */
    public void observe(ShippingObserver observer) {
        shipping.observe(observer);
    }

    /** Writes a command of log shipping, with 64 random bits for it. */
    public static void write(ByteWriter out, long coin, ShippingCommand command) {
        RequestKind.SHIPPING.write(out);
        out.writeLong(coin);
        command.write(out);
    }

    private void endMigration(Bytes key) {
        if (state.isMigrating()) {
            state.setMigrating(false);
            sessions.useKey(key);
        }
    }

    @Override
    public WriteMode writeMode() {
        return state.writeMode();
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
        HistoryRecorder recorder = state.recorder();
        if (recorder != null) {
            recorder.checkpoint(state.zxid());
        }
        return new ZooKeeperSection(state);
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        apply(turn, command, this);
    }

    @Override
    public void apply(Turn turn, ByteReader command, StateMachine services) throws MalformedBytesException {
        long before = state.zxid();
        state.results().beforeRequest();
        state.onOrigin(ZnodeChange.Cause.MIRROR, 0, turn.timeMillis());
        switch (RequestKind.read(command)) {
            case OPERATION -> operation.apply(turn, command, false, false);
            case BOUNDED_OPERATION -> operation.apply(turn, command, true, false);
            case FINISH_MIGRATION -> endMigration(command.readSized());
            case SET_RETURNING -> state.setReturning(command.readBoolean());
            case SHIPPING -> applyShipping(turn, command, services);
            case REMOVE_LAPSED -> removal.apply(turn, command);
            case CREATE_SESSION -> creation.apply(turn, command.readInt(), 0, PasswordHash.NONE);
            case CREATE_WITH_HASH ->
                creation.apply(turn, command.readInt(), command.readInt(), PasswordHash.read(command));
            case ATTACH_SESSION ->
                attachSession(turn, command.readLong(), command.readInt(), PasswordHash.of(command.readSized()));
            case ATTACH_WITH_HASH ->
                attachSession(turn, command.readLong(), command.readInt(), PasswordHash.read(command));
            case UPGRADE_SESSION -> upgrade.apply(turn, command.readLong(), command.readInt(), PasswordHash.NONE);
            case UPGRADE_WITH_HASH ->
                upgrade.apply(turn, command.readLong(), command.readInt(), PasswordHash.read(command));
            case MOVE_SESSION ->
                moveSession(
                        turn, command.readLong(), command.readInt(), PasswordHash.read(command), command.readLong());
            case OF_LOCAL_SESSION -> applyOfLocalSession(turn, command);
            case CLOSE_SESSION -> end.close(turn, command);
            case EXPIRE_SESSION -> end.expire(turn, command);
            case REVOKE_SESSION -> revokeSession(command.readLong());
            case MARK_SILENT -> markSilent(turn, command.readLong(), command.readLong());
            case PURGE_HISTORY -> purgeHistory(turn);
        }
        state.history().onApplied(before, state);
    }

    private void applyShipping(Turn turn, ByteReader command, StateMachine services) throws MalformedBytesException {
        boolean wasFrozen = writeMode() == WriteMode.FROZEN;
        boolean wasWritable = writeMode() == WriteMode.WRITABLE;
        shipping.apply(turn, command.readLong(), ShippingCommand.read(command), services);
        if (wasFrozen && writeMode() != WriteMode.FROZEN && turn.featureLevel() >= FeatureLevel.SIXTH) {
            // Clients have reconnected at the other site, and this log has not heard of that.
            // A write that a server has forwarded before the first switch must not take effect now.
            sessions.detachAll(state.nextAttachment());
            state.refusedSessions().refuseAll();
        }
        if (!wasWritable && writeMode() == WriteMode.WRITABLE && turn.featureLevel() >= FeatureLevel.SEVENTH) {
            // This site could not write when it was upgraded, or has copied the limits of a source at a lower level.
            LimitClosing.ofEarlierLevels(state, turn.timeMillis());
        }
    }

    /**
     * Writes the fence of a lock, see {@link FencePaths}. The lock service calls this while it applies a command.
     *
     * @param isHeld true if the lock has a new exclusive holder, false if it has none
     * @param isWanted true to create a missing fence; it then begins above all deleted ones
     */
    public void writeFence(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {
        long before = state.zxid();
        fence.apply(lock, isHeld, isWanted, timeMillis);
        state.history().onApplied(before, state);
    }

    /** Deletes the fence of a lock whose node is deleted, unless a guard needs it. */
    public void deleteFence(Bytes lock, long timeMillis) {
        long before = state.zxid();
        state.transaction(new FenceDeletion(state, lock), timeMillis);
        state.history().onApplied(before, state);
    }

    private int firstFenceVersion() {
        LockHandover locks = locks();
        return locks == null ? 0 : locks.firstFenceVersion();
    }

    /** Runs {@link ShippingMachine#leapAfterRestore}, and returns the zxid after that. */
    public long leapFences(long timeMillis, boolean withZxid) {
        long before = state.zxid();
        shipping.leapAfterRestore(timeMillis, withZxid);
        state.history().onApplied(before, state);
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
        return state.tree().find(FencePaths.of(lock), found) ? found.version() : -1;
    }

    /** Takes no zxid, so it is no transaction. */
    private void attachSession(Turn turn, long session, int timeoutMillis, PasswordHash password) {
        if (state.writeMode() != WriteMode.WRITABLE) {
            return;
        }
        if (!isOwner(turn, session, password)) {
            state.results().onSessionRefused();
            return;
        }
        if (sessions.isRevoked(session)) {
            state.results().onSessionRevoked(session);
            return;
        }
        sessions.onPasswordShown(session, password, state.isReturning());
        long attachment = state.nextAttachment();
        sessions.attach(session, timeoutMillis, attachment, state.zxid());
        state.results().onSessionAttached(session, timeoutMillis, attachment);
    }

    private void revokeSession(long session) {
        if (state.writeMode() == WriteMode.WRITABLE && sessions.revoke(session)) {
            state.results().onSessionRevoked(session);
        }
    }

    private void markSilent(Turn turn, long session, long attachment) {
        // A recovery can have lost the raise of the level.
        if (turn.featureLevel() >= FeatureLevel.SEVENTH
                && state.writeMode() == WriteMode.WRITABLE
                && sessions.markSilent(session, attachment)) {
            state.results().onSessionMarked(session);
        }
    }

    /** Runs in each write mode, because a mirror has a history of its own. */
    private void purgeHistory(Turn turn) {
        // A recovery can have lost the raise of the level, and a snapshot below it has no place for a purge.
        if (turn.featureLevel() >= FeatureLevel.SEVENTH) {
            state.setPurgedZxid(state.zxid());
        }
    }

    private boolean isOwner(Turn turn, long session, PasswordHash password) {
        boolean isOldPassword =
                state.shipping().acceptsApachePasswords(turn.timeMillis()) && sessions.wasPassword(session, password);
        return sessions.contains(session) && (isOldPassword || sessions.isPassword(session, password));
    }

    private void moveSession(Turn turn, long session, int timeoutMillis, PasswordHash password, long knownAttachment) {
        if (state.writeMode() != WriteMode.WRITABLE) {
            return;
        }
        if (isOwner(turn, session, password) && sessions.attachment(session) != knownAttachment) {
            state.results().onAttachmentOvertaken();
            return;
        }
        if (LocalSessions.isLocalId(session) && !sessions.contains(session)) {
            long tag = RefusedSessions.tagOf(session, password);
            state.refusedSessions().add(tag);
            state.results().onLocalSessionRefused(session, tag);
        }
        attachSession(turn, session, timeoutMillis, password);
    }

    private void applyOfLocalSession(Turn turn, ByteReader command) throws MalformedBytesException {
        boolean isLate = state.refusedSessions().mayContain(command.readLong(), command.readLong());
        RequestKind kind = RequestKind.read(command);
        if (kind == RequestKind.OPERATION || kind == RequestKind.BOUNDED_OPERATION) {
            operation.apply(turn, command, kind == RequestKind.BOUNDED_OPERATION, isLate);
            return;
        }
        if (kind != RequestKind.UPGRADE_SESSION && kind != RequestKind.UPGRADE_WITH_HASH) {
            throw new MalformedBytesException("a local session has no command " + kind);
        }
        long session = command.readLong();
        int timeoutMillis = command.readInt();
        PasswordHash hash = kind == RequestKind.UPGRADE_WITH_HASH ? PasswordHash.read(command) : PasswordHash.NONE;
        if (isLate) {
            state.results().onUpgradeRefused(session);
        } else {
            upgrade.apply(turn, session, timeoutMillis, hash);
        }
    }
}
