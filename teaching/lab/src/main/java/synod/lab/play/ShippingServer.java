package synod.lab.play;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.JournalRecord;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.lab.trace.Trace.Kind;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * A complete production replica in a run of log shipping. Its disks take no time. Each request of the scenario comes from a new
 * client with a local session, and a write creates a znode with the name of its value.
 */
final class ShippingServer extends LabServer
        implements Core<ShippingMessage.Envelope, ShippingMessage, JournalRecord, ShippingServer.Sight>, MirrorPort {
    /** An event for the picture. */
    record Sight(Kind kind, String text) {}

    /** The name of the mirror. */
    static final String MIRROR = "lab";

    private static final int XID = 1;

    private final ShippingRun run;
    private final List<SimDisk> disks;
    private final List<Consumer<Effects<ShippingMessage, JournalRecord, Sight>>> effects = new ArrayList<>();
    private final ArrayDeque<Runnable> diskWork = new ArrayDeque<>();
    private final TreeMap<Long, MirrorLink> links = new TreeMap<>();

    /** The receivers of the replies, by connection. */
    private final TreeMap<Long, Runnable> requests = new TreeMap<>();

    private List<String> shownValues;
    private String shownRole = "";

    /** @param disks one for journal and snapshots, then one for each {@link Folder} */
    ShippingServer(ShippingRun run, ReplicaSettings settings, List<SimDisk> disks) {
        super(settings, disks.get(0), run::coin);
        this.run = run;
        this.disks = disks;
        start(run.now());
        shownValues = values();
    }

    @Override
    long wallMillisAt(long nanos) {
        return 1 + nanos / ScenarioRunner.MILLISECOND;
    }

    @Override
    public void step(long now, ShippingMessage.Envelope input, Effects<ShippingMessage, JournalRecord, Sight> out) {
        run(now, replica -> take(input.from(), input.message()));
        while (!diskWork.isEmpty() || replica().mirrors().deadline() <= now) {
            if (diskWork.isEmpty()) {
                run(now, node -> node.onTick(run.coin()));
            } else {
                run(now, node -> diskWork.removeFirst().run());
            }
        }
        showChanges();
        effects.forEach(effect -> effect.accept(out));
        effects.clear();
    }

    private void take(NodeId from, ShippingMessage message) {
        switch (message) {
            case ShippingMessage.Internal internal -> replica().onPeerMessage(from, internal.message());
            case ShippingMessage.Timeout timeout -> replica().onTick(timeout.coin());
            case ShippingMessage.Presence presence -> {
                if (presence.isUp()) {
                    replica().onLinkUp(from, settings.upgrade().levels());
                } else {
                    replica().onLinkDown(from);
                }
            }
            case ShippingMessage.Shipped shipped -> receive(from, shipped.connection(), shipped.message());
            case ShippingMessage.Order order -> obey(order.verb(), order.argument());
        }
    }

    private void receive(NodeId from, long connection, @Nullable MirrorMessage message) {
        if (message instanceof MirrorMessage.Follow || message instanceof MirrorMessage.Fence) {
            links.computeIfAbsent(connection, key -> replica().mirrors().accept(new LineEnd(from, connection)));
        }
        MirrorLink receiver = links.get(connection);
        if (receiver == null) {
            if (message != null) {
                new LineEnd(from, connection).close("unknown connection");
            }
        } else if (message == null) {
            links.remove(connection);
            receiver.close("the other side has closed the connection");
        } else {
            receiver.send(message);
            if (message instanceof MirrorMessage.Batch batch && !names(batch).isEmpty()) {
                show(Kind.NOTE, "relay log: " + names(batch));
            }
        }
    }

    /** Returns the values that a batch creates. */
    static String names(MirrorMessage.Batch batch) {
        return batch.batch().entries().stream()
                .flatMap(entry -> entry.rows().stream())
                .filter(row -> row.kind() == ZnodeRow.Kind.CREATE)
                .map(row -> Paths.text(row.path()).substring(1))
                .collect(Collectors.joining(" "));
    }

    private void obey(String verb, String argument) {
        MirrorTasks tasks = replica().mirrors();
        Consumer<@Nullable String> then = refusal -> {
            if (refusal != null) {
                show(Kind.NOTE, "refuses to " + verb);
            }
        };
        show(Kind.ASKED, verb.equals("write") ? argument : (verb + " " + argument).strip());
        switch (verb) {
            case "write" ->
                ask(
                        new ClientRequest.Write(new Request.Create(
                                Paths.of("/" + argument), null, Acl.OPEN, CreateMode.PERSISTENT, false)),
                        () -> {
                            run.onAnswered(argument);
                            show(Kind.ANSWERED, argument + " done");
                        });
            case "read" -> {
                List<String> before = run.answered();
                ask(new ClientRequest.Sync(Paths.ROOT), () -> {
                    show(Kind.ANSWERED, has());
                    List<String> found = values();
                    effects.add(out -> run.onRead(before, found));
                });
            }
            case "follow" -> tasks.submit(new ShippingCommand.Configure(run.config(!argument.isEmpty()), true), then);
            case "stop", "start" ->
                tasks.submit(
                        new ShippingCommand.Control(
                                MIRROR,
                                new MirrorControl(
                                        true, verb.equals("start"), MirrorControl.NEVER, MirrorControl.NEVER)),
                        then);
            default -> {
                List<MirrorStatus> all = tasks.status().mirrors();
                if (argument.isEmpty() || all.isEmpty()) {
                    tasks.promote(MIRROR, then);
                } else {
                    tasks.promoteWithLoss(MIRROR, all.get(0).io().received().zxid(), false, then);
                }
            }
        }
    }

    private void ask(ClientRequest request, Runnable onSuccess) {
        long connection = run.nextConnection();
        requests.put(connection, onSuccess);
        attach(connection);
        replica().front().onConnected(connection, SimServer.CLIENT_ADDRESS, List.of());
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(out, new ConnectRequest(0, 0, 40_000, 0, Bytes.EMPTY, false, true));
        replica().front().onFrame(connection, body(out));
        out.reset();
        RequestEncoder.encode(out, XID, request);
        replica().front().onFrame(connection, body(out));
    }

    private static Bytes body(ByteWriter frame) {
        return frame.toBytes().slice(Integer.BYTES, frame.length() - Integer.BYTES);
    }

    @Override
    void onFrames(long connection, Bytes frames) {
        showChanges();
        try {
            for (ByteReader in = new ByteReader(frames); in.remaining() > 0; ) {
                // The reply to the connect request begins with the protocol version 0.
                ReplyDecoder reply = new ReplyDecoder();
                reply.wrap(in.readSized());
                Runnable onSuccess = reply.xid() == XID ? requests.remove(connection) : null;
                if (onSuccess != null && reply.error() == 0) {
                    onSuccess.run();
                } else if (onSuccess != null) {
                    show(Kind.ANSWERED, "refused");
                }
            }
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("a reply cannot be read", e);
        }
    }

    @Override
    void onConnectionClosed(long connection) {
        if (requests.remove(connection) != null) {
            show(Kind.ANSWERED, "connection closed");
        }
    }

    private void show(Kind kind, String text) {
        effects.add(out -> out.deliver(0, new Sight(kind, text)));
    }

    private void showChanges() {
        List<String> values = values();
        String added =
                values.stream().filter(value -> !shownValues.contains(value)).collect(Collectors.joining(" "));
        ShippingState state = replica().mirrors().state();
        if (!added.isEmpty()) {
            show(
                    Kind.NOTE,
                    (state.whole() == null && state.logGeneration() != 0 ? "change log: " : "applies ") + added);
        }
        if (!role().equals(shownRole)) {
            show(Kind.STATE, role());
        }
        shownValues = values;
        shownRole = role();
    }

    private List<String> values() {
        return replica().tree().rows().paths(Paths.ROOT).stream()
                .filter(path -> !Paths.isReserved(path))
                .map(path -> Paths.text(path).substring(1))
                .sorted()
                .toList();
    }

    private String has() {
        return "has " + (values().isEmpty() ? "nothing" : String.join(" ", values()));
    }

    private String role() {
        ShippingState state = replica().mirrors().state();
        MirrorState whole = state.whole();
        if (whole != null) {
            return whole.copy() != null
                    ? "copies"
                    : whole.phase() == MirrorPhase.FOLLOWING
                            ? "follows"
                            : whole.phase().name().toLowerCase(Locale.ROOT);
        }
        if (state.isReadOnly()) {
            return state.isFrozen() ? "fenced" : "paused";
        }
        Status.Role role = replica().status().role();
        return role == Status.Role.LEADER || role == Status.Role.STANDALONE ? "leads" : "votes";
    }

    /** Returns the facts that are true now, as a scenario expects them. */
    List<String> facts() {
        return List.of(
                role(), has(), "zxid 0x" + Long.toHexString(replica().status().zxid()));
    }

    @Override
    public void onPersist(SimServer server, JournalRecord record) {
        effects.add(out -> out.persist(record));
    }

    @Override
    public void send(SimServer from, NodeId to, PeerMessage message) {
        effects.add(out -> out.send(to, new ShippingMessage.Internal(message)));
    }

    @Override
    public MirrorPort mirrors(SimServer server) {
        return this;
    }

    @Override
    public MirrorSettings settings() {
        return MirrorSettings.DEFAULTS;
    }

    @Override
    public MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver) {
        long connection = run.nextConnection();
        links.put(connection, receiver);
        return new LineEnd(NodeId.of(Integer.parseInt(address)), connection);
    }

    @Override
    public <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then) {
        diskWork.addLast(() -> then.accept(work.apply(disks.get(folder == Folder.CHANGES ? 1 : 2))));
    }

    private final class LineEnd implements MirrorLink {
        private final NodeId to;
        private final long connection;

        LineEnd(NodeId to, long connection) {
            this.to = to;
            this.connection = connection;
        }

        @Override
        public void send(MirrorMessage message) {
            showChanges();
            effects.add(out -> out.send(to, new ShippingMessage.Shipped(connection, message)));
        }

        @Override
        public void close(String reason) {
            links.remove(connection);
            effects.add(out -> out.send(to, new ShippingMessage.Shipped(connection, null)));
        }
    }
}
