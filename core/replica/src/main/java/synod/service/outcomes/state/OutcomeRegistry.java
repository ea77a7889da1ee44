package synod.service.outcomes.state;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.RegistryRule;

/**
 * The state machine of the outcome registry.
 *
 * <pre>
 * command = xid:4  session:8  ensemble:8  length:4  request:length, see {@link RegistryRequest}
 * </pre>
 */
public final class OutcomeRegistry implements StateMachine {
    /** The result of a command of the log, with the xid of the client's request. */
    public record Result(int xid, RegistryReply reply) {}

    /** An entry, branch or epoch with texts of usual lengths. Another value needs a new feature level. */
    private static final int ITEM_BYTES = 320;

    private final TreeMap<String, RealmState> realms = new TreeMap<>();
    private final RegistryLimits limits;
    private final LongPredicate isSessionOpen;
    private final Supplier<DataRoom> room;
    private WriteMode writeMode = WriteMode.WRITABLE;
    private @Nullable Result result;

    /** False if a log feeds this registry, and no command of it is being applied. */
    private boolean mayExecute = true;

    private long digest;
    private int items;

    /** @param isSessionOpen reads the replicated table of sessions */
    public OutcomeRegistry(RegistryLimits limits, LongPredicate isSessionOpen) {
        this(limits, isSessionOpen, () -> DataRoom.ANY);
    }

    /** Creates a registry that shares its memory with other services. */
    public OutcomeRegistry(RegistryLimits limits, LongPredicate isSessionOpen, Supplier<DataRoom> room) {
        this.room = room;
        this.limits = limits;
        this.isSessionOpen = isSessionOpen;
    }

    /** From now on the registry executes only commands of the log (R8). */
    public void restrictToLog() {
        mayExecute = false;
    }

    /** Returns the result of the last command, once; null if the write mode has made that command void. */
    public @Nullable Result takeResult() {
        Result taken = result;
        result = null;
        return taken;
    }

    /** Writes the command for a request that {@link RegistryRequest#decode} has accepted. */
    public static void write(ByteWriter out, int xid, long session, long ensemble, Bytes request) {
        out.writeInt(xid);
        out.writeLong(session);
        out.writeLong(ensemble);
        out.writeSized(request);
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        int xid = command.readInt();
        long session = command.readLong();
        long ensemble = command.readLong();
        RegistryRequest request = RegistryRequest.decode(command.readSized());
        if (turn.featureLevel() < request.command().featureLevel()) {
            if (!turn.followsLostSlot()) {
                throw new MalformedBytesException("the registry command "
                        + request.command().getClass().getSimpleName() + " at feature level " + turn.featureLevel());
            }
            // A recovery has lost the raise of the level. The operator can repeat the command.
            return;
        }
        if (turn.featureLevel() >= FeatureLevel.SECOND && writeMode != WriteMode.WRITABLE) {
            // A successor may have the copy already. The connection of the sender was closed when the writes stopped.
            return;
        }
        mayExecute = true;
        RegistryReply reply = execute(request, session, ensemble, turn.timeMillis());
        mayExecute = false;
        result = new Result(xid, reply);
    }

    /**
     * Executes a request on a registry without a log.
     *
     * @param session the session of the sender
     * @param ensemble the random id of the ensemble
     */
    public RegistryReply execute(RegistryRequest request, long session, long ensemble, long timeMillis) {
        RegistryRule.READ_THROUGH_LOG.check(mayExecute, request.command());
        RealmState realm = realms.get(request.realm());
        if (realm == null
                && request.command() instanceof RegistryCommand.Open open
                && realms.size() < limits.realms()) {
            realm = new RealmState(request.realm(), open.nonce());
            add(realm);
        }
        if (realm == null) {
            // A realm without room answers like an empty one, and keeps nothing.
            return new RealmCommands(new RealmState(request.realm(), 0), limits, 0, ensemble, timeMillis)
                    .execute(request.command(), session, isSessionOpen);
        }
        int allItems = room.get().admitsData() ? limits.items() : itemsWhenFull();
        digest -= realm.digest();
        items -= realm.items();
        RegistryReply reply = new RealmCommands(realm, limits, allItems - items, ensemble, timeMillis)
                .execute(request.command(), session, isSessionOpen);
        digest += realm.digest();
        items += realm.items();
        return reply;
    }

    /** Managers must still start while the data is full, because only they can finish the entries. */
    private int itemsWhenFull() {
        return Math.min(limits.items(), items + (room.get().hasReserve() ? limits.epochs() : 0));
    }

    /** Returns an estimate of the heap that the registry needs. */
    public long dataBytes() {
        return (long) ITEM_BYTES * items;
    }

    void add(RealmState realm) {
        realms.put(realm.name, realm);
        digest += realm.digest();
        items += realm.items();
    }

    Collection<RealmState> realms() {
        return realms.values();
    }

    void replace(List<RealmState> others) {
        realms.clear();
        digest = 0;
        items = 0;
        others.forEach(this::add);
    }

    /** The entries stay in every mode, because a successor needs them. */
    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {
        writeMode = mode;
    }

    @Override
    public void restoreWriteMode(WriteMode mode) {
        writeMode = mode;
    }

    /** Returns the part of this registry in a switch of the sites. */
    public RegistryHandover handover() {
        return new RegistryCopies(this, limits);
    }

    /** Returns the number of entries and of running managers. The ensemble must keep its registry while there are any. */
    public long inUse() {
        return realms.values().stream()
                .mapToLong(realm -> realm.entries().size()
                        + realm.epochs().stream()
                                .filter(epoch -> isSessionOpen.test(epoch.session()))
                                .count())
                .sum();
    }

    @Override
    public boolean isUnused() {
        return realms.isEmpty();
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public SnapshotSection snapshot() {
        return new RegistrySection(realms.values(), digest);
    }

    /** Returns a loader that fills this registry, which must be empty. */
    public SectionLoader<OutcomeRegistry> loader() {
        return new RegistrySection.Loader(this);
    }
}
