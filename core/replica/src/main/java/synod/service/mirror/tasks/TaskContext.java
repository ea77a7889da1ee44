package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.CommandLog;
import synod.replica.log.OrderedLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.service.locks.state.LockHandover;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.outcomes.state.RegistryHandover;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.tree.Hash64;

/** The state, the log, the ports and the time, which all tasks of one server share. */
final class TaskContext {
    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;

    /** A link ends after this time without a message. */
    static final long SILENCE_NANOS = 10 * SECOND;

    /** No connection of a client has this number. */
    private static final long WAITER = -1;

    private static final int MAX_UNKNOWN_MIRRORS = 64;

    final NodeId self;
    final ZooKeeperState zookeeper;
    final ShippingState state;
    final @Nullable LockHandover locks;
    final @Nullable RegistryHandover registry;
    final OrderedLog log;
    final MirrorPort port;
    final MirrorSettings settings;
    long now;
    long wallMillis;
    boolean isServing;
    boolean isLeading;

    /** The length of the batches that all readers of changes hold in this process. */
    long readerBytes;

    /** The time of the next step. */
    long due = Long.MAX_VALUE;

    private final CommandLog commands;
    private final TaskBarriers barriers;
    private final Consumer<Note> notes;
    private final ArrayDeque<Consumer<@Nullable String>> submitted = new ArrayDeque<>();
    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
    private final TreeSet<String> unknownMirrors = new TreeSet<>();
    private long coin;

    TaskContext(
            ZooKeeperCommands machine,
            OrderedLog log,
            IntFunction<CommandLog> logs,
            MirrorPort port,
            Consumer<Note> notes,
            ServerStart start) {
        this.self = start.self();
        this.zookeeper = machine.state();
        this.locks = machine.locks();
        this.registry = machine.registry();
        this.state = zookeeper.shipping();
        this.log = log;
        this.port = port;
        this.settings = port.settings();
        this.commands = logs.apply(Service.ZOOKEEPER);
        this.barriers = new TaskBarriers(logs.apply(MirrorTasks.ID));
        this.notes = notes;
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        this.coin = start.coin();
    }

    /** Returns the position of this server's state. */
    Position position() {
        return state.position(zookeeper.zxid());
    }

    /** Returns true if the log of this ensemble can take the files of another lock service. */
    boolean takesLockFiles() {
        return locks != null && commands.turn().featureLevel() >= FeatureLevel.SEVENTH;
    }

    /** Asks for a step within this time. */
    void wake(long nanos) {
        due = Math.min(due, now + nanos);
    }

    /** Runs an action at the beginning of the next step. */
    void later(Runnable action) {
        ready.addLast(action);
        wake(0);
    }

    void runReady() {
        while (!ready.isEmpty()) {
            ready.removeFirst().run();
        }
    }

    /** Submits a command. {@code then} receives the reason for a refusal, or null. */
    void submit(ShippingCommand command, Consumer<@Nullable String> then) {
        coin = Hash64.fold(coin, now);
        ZooKeeperCommands.write(commands.begin(), coin, command);
        submitted.addLast(then);
        commands.submit(WAITER);
    }

    void onResult(@Nullable String refusal) {
        if (commands.waiter() == WAITER) {
            Consumer<@Nullable String> then = submitted.removeFirst();
            later(() -> then.accept(refusal));
        }
        wake(0);
    }

    /** Runs an action when this server has applied everything that was chosen before now. */
    void whenCurrent(Runnable action) {
        barriers.await(action);
    }

    void onReadable(long waiter) {
        later(barriers.take(waiter));
    }

    <T> void onDisk(MirrorPort.Folder folder, Function<Disk, T> work, Consumer<T> then) {
        port.onDisk(folder, work, result -> later(() -> then.accept(result)));
    }

    /** Returns true only at the first call for a mirror. A refused mirror connects again every second. */
    boolean isNewUnknownMirror(String id) {
        return unknownMirrors.size() < MAX_UNKNOWN_MIRRORS && unknownMirrors.add(id);
    }

    void info(String text) {
        notes.accept(new MirrorNote(false, text));
    }

    void warn(String text) {
        notes.accept(new MirrorNote(true, text));
    }
}
