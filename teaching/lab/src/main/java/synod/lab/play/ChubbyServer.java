package synod.lab.play;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.log.ClientSide;
import synod.replica.wire.peer.PeerMessage;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;

/** A complete production replica in a run of the lock service. */
final class ChubbyServer extends LabServer implements ChubbyProcess {

    /** The effects since the last step. The start has some too. */
    private final List<Consumer<Effects<ChubbyMessage, JournalRecord, String>>> effects = new ArrayList<>();

    /** The name of each call. */
    private final TreeMap<Long, String> calls = new TreeMap<>();

    private String shownRole = "";
    private String shownLock = "lock free";

    ChubbyServer(ReplicaSettings settings, SimDisk disk, long now, LongSupplier coins) {
        super(settings, disk, coins);
        start(now);
    }

    @Override
    long wallMillisAt(long nanos) {
        return 0;
    }

    @Override
    public void step(long now, ChubbyMessage.Input input, Effects<ChubbyMessage, JournalRecord, String> out) {
        run(now, replica -> take(input.from(), input.message()));
        showChanges();
        effects.forEach(effect -> effect.accept(out));
        effects.clear();
    }

    private void take(NodeId from, ChubbyMessage message) {
        switch (message) {
            case ChubbyMessage.Peer peer -> replica().onPeerMessage(from, peer.message());
            case ChubbyMessage.Tick tick -> replica().onTick(tick.coin());
            case ChubbyMessage.Link link -> {
                if (link.isUp()) {
                    replica().onLinkUp(from, settings.upgrade().levels());
                } else {
                    replica().onLinkDown(from);
                }
            }
            case ChubbyMessage.Frame frame -> {
                calls.put(ByteBuffer.wrap(frame.bytes().toArray()).getLong(1), frame.name());
                ClientSide locks = replica().clientSide(LockService.ID);
                attach(from.value());
                locks.onConnected(from.value(), Bytes.EMPTY, List.of());
                locks.onRequest(from.value(), frame.bytes());
            }
            // These go to the resource and to clients.
            case ChubbyMessage.Write _, ChubbyMessage.Action _ -> {}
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
        return LockService.table(replica().clientSide(LockService.ID));
    }

    private String role() {
        Status.Role role = replica().status().role();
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
        return List.of(
                role(),
                lock(),
                "sessions " + table().sessions().size(),
                "slot " + replica().appliedSlot());
    }

    @Override
    public void onPersist(SimServer server, JournalRecord record) {
        effects.add(out -> out.persist(record));
    }

    @Override
    public void send(SimServer from, NodeId to, PeerMessage message) {
        effects.add(out -> out.send(to, new ChubbyMessage.Peer(message)));
    }

    @Override
    void onFrames(long connection, Bytes bytes) {
        showChanges();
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
    public void onNote(SimServer server, Note note) {
        effects.add(out -> out.note(note));
    }

    @Override
    void onConnectionClosed(long connection) {
        throw new IllegalStateException("the lock service closes no connections");
    }
}
