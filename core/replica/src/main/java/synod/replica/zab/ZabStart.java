package synod.replica.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.LostRecords;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.replica.DiskReader;
import synod.replica.log.ServerStart;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotInfo;
import synod.zab.Record;
import synod.zab.RestoredHistory;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/** Restores a server that uses ZAB from its disk. */
public final class ZabStart implements DiskReader {
    /** @param entry null for the confirmation of a snapshot from the leader */
    private record Placed(long position, @Nullable Record entry, long number) {}

    /** See {@link Zab#beginEmpty}. */
    private static final Record EMPTY_HISTORY = new Record.Truncated(0);

    private final ZabReplicaSettings settings;
    private final @Nullable ProtocolSwitch since;
    private final List<Placed> records = new ArrayList<>();

    private @Nullable SnapshotInfo snapshot;
    private @Nullable ZabSnapshotHeader header;
    private @Nullable ImportedState received;
    private @Nullable SnapshotStreamReader stream;
    private SectionLoader<ZooKeeperCommands> own;
    private LevelRange levels = FeatureLevel.SUPPORTED;

    /**
     * Creates a start without data.
     *
     * @param since the switch that has brought this server to ZAB; null if it began with ZAB
     */
    public ZabStart(ZabReplicaSettings settings, @Nullable ProtocolSwitch since) {
        this.since = since;
        this.settings = settings;
        this.own = new ZooKeeperService(settings.zookeeper()).loader();
    }

    /** Lets the server report other feature levels than those of this release, as a simulated older release does. */
    public void support(LevelRange supported) {
        levels = supported;
    }

    @Override
    public void snapshot(SnapshotInfo info) {
        try {
            ZabSnapshotHeader found = ZabSnapshotHeader.decode(info.header());
            snapshot = info;
            header = found;
            received = new ImportedState(found.zxid());
            stream = new SnapshotStreamReader(received, settings.maxBytes());
            own = new ZooKeeperService(settings.zookeeper()).loader();
        } catch (MalformedBytesException e) {
            throw unreadable("the snapshot", e);
        }
    }

    private static UnusableStateException unreadable(String what, MalformedBytesException cause) {
        return new UnusableStateException(what + " cannot be read (" + cause.getMessage()
                + "). If Multi-Paxos has written the data, remove synod.protocol=zab from zoo.cfg and from the options of Java."
                + " If a newer release has written it, start that release");
    }

    @Override
    public void abandonSnapshot() {
        snapshot = null;
        header = null;
        received = null;
        stream = null;
        own = new ZooKeeperService(settings.zookeeper()).loader();
    }

    @Override
    public void block(Bytes block) {
        try {
            if (stream != null && header != null && header.format() != ZabSnapshotHeader.Format.OWN) {
                stream.accept(block);
            } else {
                own.accept(block);
            }
        } catch (MalformedBytesException e) {
            throw unreadable("the snapshot", e);
        }
    }

    @Override
    public void record(long position, JournalRecord entry) {
        try {
            Record decoded = entry.kind() == ZabStorage.INSTALLED
                    ? null
                    : ZabRecordCodec.decode(entry.kind(), entry.slot(), entry.body());
            // The journal also has the transactions since the older snapshot. Only the newer ones need memory.
            if (decoded == null || !isHistory(decoded) || snapshot == null || position >= snapshot.journalPosition()) {
                records.add(new Placed(position, decoded, entry.slot()));
            }
        } catch (MalformedBytesException e) {
            throw unreadable("the journal's record " + position, e);
        }
    }

    @Override
    public void checkMembers() {}

    /**
     * Starts the server.
     *
     * @param opened the journal and its damage
     */
    public ZabReplica start(OpenedJournal opened, ZabPorts ports, ServerStart start) {
        ZabStorage storage = new ZabStorage(
                ports, settings.snapshots(), settings.memory(), opened.journal().lastPosition(), start.coin());
        List<Record> history = new ArrayList<>();
        boolean isLost = !restore(opened, placed -> {
            Record entry = Objects.requireNonNull(placed.entry);
            history.add(entry);
            storage.restore(placed.position, entry);
        });
        // A server that has only promised an epoch has no history yet.
        boolean isEmpty = !isLost && snapshot == null && history.stream().noneMatch(ZabStart::isData);
        boolean isKnown = !isLost && (!isEmpty || history.contains(EMPTY_HISTORY));
        ZooKeeperCommands commands = isLost ? empty() : state();
        long zxid = header == null ? 0 : header.zxid();
        if (isLost) {
            ports.note(new ZabReplicaNote.DataLost());
            history.removeIf(entry -> isHistory(entry));
        } else {
            storage.restoreUnconfirmed(unconfirmed());
        }
        RestoredHistory restored = new RestoredHistory(members(), isKnown ? zxid : Zxid.UNKNOWN, history, start.coin());
        boolean isVoter = settings.membership().indexOf(settings.self()) >= 0;
        NewEnsemble founding = isEmpty && isVoter && since == null
                ? new NewEnsemble(
                        settings.membership(), settings.self(), settings.zab().initNanos())
                : null;
        EpochLineage lineage = isLost || header == null ? new EpochLineage() : header.lineage();
        ZabReplica replica = new ZabReplica(
                settings,
                ports,
                start,
                storage,
                new ZabReplica.Stored(restored, lineage, commands, founding, opened.diskId(), since),
                levels);
        ports.note(new ZabReplicaNote.Loaded(
                zxid, replica.tree().nodeCount(), replica.status().chosenSlot()));
        return replica;
    }

    /**
     * Returns the data of the disk instead of starting the server.
     *
     * @throws UnusableStateException if a server of Apache ZooKeeper must not continue with them
     */
    public ZabData data(OpenedJournal opened) {
        List<Record> history = new ArrayList<>();
        boolean isComplete = restore(opened, placed -> history.add(Objects.requireNonNull(placed.entry)));
        String advice = ". Start it, wait until it serves clients, and stop it again";
        if (!isComplete) {
            throw new UnusableStateException("this server has lost data" + advice);
        }
        long zxid = header == null ? 0 : header.zxid();
        Zab core = new Zab(settings.self(), settings.zab(), new RestoredHistory(members(), zxid, history, 0));
        if (core.epoch() == 0
                || core.epoch() < Zxid.epoch(core.lastLogged())
                || (since != null && core.lastLogged() < since.zxid())) {
            throw new UnusableStateException("this server has not finished copying the history of its leader" + advice);
        }
        if (ZabSwitcher.logged(core) != null) {
            throw new UnusableStateException("this server has begun a switch of the protocol" + advice);
        }
        if (core.newestMembers().version() != settings.membersVersion()) {
            throw new UnusableStateException("the configuration file does not have the newest members" + advice);
        }
        ZooKeeperCommands commands = state();
        try {
            List<Transaction> log = FuzzySnapshot.settle(commands, core.undelivered());
            return new ZabData(commands.state(), log, core.acceptedEpoch(), core.epoch());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException(e.getMessage() + advice);
        }
    }

    private ZabMembers members() {
        if (since != null
                && settings.zab().isReconfigurable()
                && since.members().version() > settings.membersVersion()
                && !needsSuccessor(since)) {
            return since.members();
        }
        return new ZabMembers(settings.membersVersion(), settings.membership());
    }

    /** A former single voter without data can copy them only from a later voter, which the members of the switch would not let it find. */
    private boolean needsSuccessor(ProtocolSwitch last) {
        return header == null && last.members().membership().isQuorum(settings.self()::equals);
    }

    /**
     * Selects the records that belong to the snapshot. A record that replaces the history counts only together with its
     * snapshot.
     *
     * @return false if transactions are missing that this server may have acknowledged
     */
    private boolean restore(OpenedJournal opened, Consumer<Placed> selected) {
        long first = snapshot == null ? 0 : snapshot.journalPosition();
        boolean isReceived = header != null && header.format() == ZabSnapshotHeader.Format.RECEIVED;
        boolean needsReplaced = isReceived;
        // The confirmation of the first snapshot of a new folder has the number 0.
        Set<Long> unused = new TreeSet<>(List.of(0L));
        boolean isComplete = snapshot == null ? opened.journal().firstPosition() <= 1 : !opened.isBlank();
        for (LostRecords lost : opened.damage()) {
            isComplete &= lost.lastPosition() < first;
        }
        for (Placed placed : records) {
            Record entry = placed.entry;
            if (entry == null) {
                isComplete &= placed.position < first || !unused.contains(placed.number);
            } else if (!isHistory(entry)) {
                selected.accept(placed);
            } else if (placed.position >= first) {
                boolean isReplaced = entry instanceof Record.Replaced;
                // An own snapshot can need transactions of this record. They are in its snapshot, or after it.
                boolean isExpected = isReceived ? needsReplaced : placed.position == first;
                if (isReplaced && !isExpected) {
                    unused.add(placed.position);
                    continue;
                }
                needsReplaced &= !isReplaced;
                selected.accept(placed);
            }
        }
        return isComplete && !needsReplaced;
    }

    /** Returns the position of the record that belongs to a snapshot from the leader, if a crash has prevented its confirmation; else 0. */
    private long unconfirmed() {
        if (snapshot == null || header == null || header.format() != ZabSnapshotHeader.Format.RECEIVED) {
            return 0;
        }
        long replacedAt = 0;
        for (Placed placed : records) {
            if (replacedAt == 0
                    && placed.entry instanceof Record.Replaced
                    && placed.position >= snapshot.journalPosition()) {
                replacedAt = placed.position;
            } else if (replacedAt != 0 && placed.entry == null && placed.number == replacedAt) {
                return 0;
            }
        }
        return replacedAt;
    }

    private static boolean isData(Record entry) {
        return (isHistory(entry) && !entry.equals(EMPTY_HISTORY))
                || (entry instanceof Record.CurrentEpoch current && current.epoch() > 0);
    }

    private static boolean isHistory(Record entry) {
        return switch (entry) {
            case Record.Appended _, Record.Truncated _, Record.Replaced _ -> true;
            case Record.AcceptedEpoch _, Record.CurrentEpoch _, Record.Configured _ -> false;
        };
    }

    private ZooKeeperCommands state() {
        try {
            if (snapshot == null) {
                return empty();
            }
            boolean isStream = header != null && header.format() != ZabSnapshotHeader.Format.OWN;
            return isStream && received != null ? received.finish() : own.finish();
        } catch (MalformedBytesException e) {
            throw unreadable("the snapshot", e);
        }
    }

    private static ZooKeeperCommands empty() {
        return new ZooKeeperCommands(new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0));
    }
}
