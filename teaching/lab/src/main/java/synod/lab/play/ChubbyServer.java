package synod.lab.play;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.NodeStorage;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.ReplicaStart;
import synod.replica.Services;
import synod.replica.Status;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.wire.peer.PeerMessage;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.sim.disk.SimDisk;

/** A complete production replica in a run of the lock service. Its disk takes no time, and runs are too short for snapshots. */
final class ChubbyServer extends LabPorts implements ChubbyProcess {
    private final NodeStorage storage;
    private final Replica replica;
    private final ReplicaSettings settings;

    /** The effects since the last step. The start has some too. */
    private final List<Consumer<Effects<ChubbyMessage, JournalRecord, String>>> effects = new ArrayList<>();

    /** The name of each call. */
    private final TreeMap<Long, String> calls = new TreeMap<>();

    private boolean isDirty;
    private String shownRole = "";
    private String shownLock = "lock free";

    ChubbyServer(ReplicaSettings settings, SimDisk disk, long now, long coin) {
        this.settings = settings;
        ReplicaStart start = new ReplicaStart(settings, Services.all(settings.zookeeper()));
        storage = NodeStorage.open(disk, disk, JournalSettings.tiny(), start);
        replica = start.start(storage.opened(), this, now, 0, coin);
    }

    @Override
    public void step(long now, ChubbyMessage.Input input, Effects<ChubbyMessage, JournalRecord, String> out) {
        replica.advance(now, 0);
        take(input.from(), input.message());
        replica.endOfBatch(now);
        while (isDirty) {
            isDirty = false;
            storage.journal().fsync();
            replica.onDurable(storage.journal().syncedPosition());
            replica.endOfBatch(now);
        }
        showChanges();
        effects.forEach(effect -> effect.accept(out));
        effects.clear();
    }

    private void take(NodeId from, ChubbyMessage message) {
        if (message instanceof ChubbyMessage.Peer peer) {
            replica.onPeerMessage(from, peer.message());
        } else if (message instanceof ChubbyMessage.Tick tick) {
            replica.onTick(tick.coin());
        } else if (message instanceof ChubbyMessage.Link link && link.isUp()) {
            replica.onLinkUp(from, settings.upgrade().levels());
        } else if (message instanceof ChubbyMessage.Link) {
            replica.onLinkDown(from);
        } else if (message instanceof ChubbyMessage.Frame frame) {
            calls.put(ByteBuffer.wrap(frame.bytes().toArray()).getLong(1), frame.name());
            ClientSide locks = replica.clientSide(LockService.ID);
            locks.onConnected(from.value(), Bytes.EMPTY, List.of());
            locks.onRequest(from.value(), frame.bytes());
        }
    }

    private void showChanges() {
        String role = role();
        String lock = lock();
        if (!role.equals(shownRole)) {
            effects.add(out -> out.deliver(0, role));
        }
        if (!lock.equals(shownLock)) {
            effects.add(out -> out.deliver(0, lock));
        }
        shownRole = role;
        shownLock = lock;
    }

    private LockTable table() {
        return LockService.table(replica.clientSide(LockService.ID));
    }

    private String role() {
        Status.Role role = replica.status().role();
        return role == Status.Role.LEADER || role == Status.Role.STANDALONE ? "master" : "replica";
    }

    private String lock() {
        LockNode node = table().node(ChubbyClient.PATH);
        if (node == null || node.lock().isIdle()) {
            return "lock free";
        }
        return "lock " + names(node.lock().holds())
                + (node.lock().waiters().isEmpty()
                        ? ""
                        : ", then " + names(node.lock().waiters()));
    }

    private String names(List<LockHold> holds) {
        return holds.stream()
                .map(hold -> ChubbyClient.text(
                        Objects.requireNonNull(table().session(hold.session())).label()))
                .collect(Collectors.joining(" "));
    }

    @Override
    public List<String> facts() {
        return List.of(role(), lock(), "sessions " + table().sessions().size(), "slot " + replica.appliedSlot());
    }

    @Override
    public long deadline() {
        return replica.deadline();
    }

    @Override
    public void persist(JournalRecord record) {
        storage.journal().append(record);
        isDirty = true;
        effects.add(out -> out.persist(record));
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        effects.add(out -> out.send(to, new ChubbyMessage.Peer(message)));
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        showChanges();
        Bytes bytes = Bytes.copyOf(buffer, offset, length);
        try {
            ChubbyMessage frame = describe(LockReply.decode(bytes), bytes);
            effects.add(out -> out.send(NodeId.of((int) connection), frame));
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("a reply cannot be read", e);
        }
    }

    private ChubbyMessage describe(LockReply reply, Bytes bytes) throws MalformedBytesException {
        String call = String.valueOf(calls.get(reply.call()));
        if (reply.status() != LockStatus.OK) {
            return new ChubbyMessage.Frame(
                    "Error",
                    reply.status() == LockStatus.OTHER_LEADERSHIP ? "epoch " + reply.epoch() : words(reply.status()),
                    bytes);
        }
        return switch (call) {
            case "KeepAlive" ->
                new ChubbyMessage.Frame(
                        "Lease",
                        reply.readEvents().stream()
                                .map(event -> words(event.kind()))
                                .collect(Collectors.joining(", ")),
                        bytes);
            case "Acquire" -> new ChubbyMessage.Frame("Granted", Long.toString(reply.value()), bytes);
            case "Read" -> new ChubbyMessage.Frame("Content", reply.readNode().mayCache() ? "" : "do not cache", bytes);
            default -> new ChubbyMessage.Frame("Done", "", bytes);
        };
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    @Override
    public void note(Note note) {
        effects.add(out -> out.note(note));
    }

    @Override
    public void close(long connection, CloseReason reason) {
        throw new IllegalStateException("the lock service closes no connections");
    }
}
