package synod.sim.host;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.UnusableFormatException;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.Status;
import synod.replica.disk.SnapshotWork;
import synod.replica.log.DivergedException;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;

/**
 * Simulated server: a machine with a disk, on which one process after the other runs the production node of either protocol. A
 * process can crash between any two effects of its node or its disk.
 */
public final class SimServer {
    /** The address of simulated clients. */
    public static final Bytes CLIENT_ADDRESS = Bytes.wrap("127.0.0.1".getBytes(StandardCharsets.US_ASCII));

    public final NodeId id;

    /** Changes whenever the kernel may have lost writes. */
    long boot = 1;

    final Timeline timeline;
    final Machine machine;
    final Peers peers;
    ServerOwner owner;

    /** Counts the rollbacks of the disk. */
    int rollbacks;

    /** The longest record of all incarnations. A limit of memory may be exceeded by one transaction. */
    int longestRecordBytes;

    /** The event loop that the next process takes over; null except during a reload. */
    @Nullable
    SimLoop keptLoop;

    private SimDisk disk;
    private @Nullable SimProcess process;
    private LevelRange levels = FeatureLevel.SUPPORTED;
    private long lastSwitch;
    private long pausedUntil;
    private long plannedPauseUntil;

    /** The time that the monotonic clock has missed, and its value at the start of the last suspension. */
    private long suspendedNanos;

    private long suspendedAt = Long.MIN_VALUE;
    private long effectsUntilCrash = Long.MAX_VALUE;
    private long wallOffsetMillis;
    private boolean isDead;
    private boolean isKeptDown;

    /** Creates a server with an empty disk. It is down until {@link #start}. */
    public SimServer(NodeId id, Timeline timeline, Machine machine, Peers peers, ServerOwner owner) {
        this.id = id;
        this.timeline = timeline;
        this.machine = machine;
        this.peers = peers;
        this.owner = owner;
        this.disk = newDisk();
    }

    // ---- state

    /** Returns the node, or null if the process is down. */
    public @Nullable Node node() {
        return process == null ? null : process.node();
    }

    /** Returns the node, or null if the process is down or uses ZAB. */
    public @Nullable PaxosReplica replica() {
        return node() instanceof PaxosReplica replica ? replica : null;
    }

    /** Returns the status of the node, or null if the process is down. */
    public @Nullable Status status() {
        Node node = node();
        return node == null ? null : node.status();
    }

    /** Returns true if the process runs. */
    public boolean isUp() {
        return node() != null;
    }

    /** Returns true if the process runs or starts with ZAB. */
    public boolean usesZab() {
        return process instanceof ZabProcess;
    }

    /** Returns true if the server has a port for mirrors. */
    public boolean hasMirrorPort() {
        return owner.mirrors(this) != null;
    }

    /** Returns true after {@link #die}. */
    public boolean isDead() {
        return isDead;
    }

    /** Returns true during a {@link #pause}. */
    public boolean isPaused() {
        return pausedUntil > timeline.now();
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Returns true if the process runs, is not paused, and serves clients. */
    public boolean isServing() {
        Status status = status();
        return status != null && !isPaused() && status.serving();
    }

    /** Returns true if the process runs, is not paused, and leads the ensemble. */
    public boolean isLeading() {
        Status status = status();
        return status != null && !isPaused() && status.role() == Status.Role.LEADER;
    }

    /** Returns the feature levels that the release of the last start supports. */
    public LevelRange levels() {
        return levels;
    }

    /** Returns the zxid of the switch that has selected the protocol of the last start; 0 for none. */
    public long lastSwitch() {
        return lastSwitch;
    }

    /** Returns true if the loop will run its timer as soon as it has taken the inputs before it. */
    public boolean isTimerDue() {
        return process != null && process.isTimerDue();
    }

    /** Returns the monotonic clock, in nanoseconds. */
    public long clock() {
        return Math.max(suspendedAt, machine.nanos() - suspendedNanos);
    }

    long wallMillis() {
        return machine.wallMillis() + wallOffsetMillis;
    }

    /** Sets the error of the wall clock. */
    public void jumpWall(long millis) {
        wallOffsetMillis = millis;
    }

    // ---- the disk

    /** Returns the disk of the journal and the snapshots. */
    public SimDisk disk() {
        return disk;
    }

    /** Returns true if the disk may lose or damage durable data. */
    public boolean mayLoseDisk() {
        return machine.mayLoseDisk();
    }

    /** Sets the faults of the disk as the machine has them now. */
    public void applyDiskFaults() {
        disk.faults(machine.diskFaults());
    }

    /** Returns an empty disk for this server. */
    public SimDisk newDisk() {
        return mounted(machine.newDisk());
    }

    private SimDisk mounted(SimDisk fresh) {
        fresh.probe(what -> effect());
        if (machine.mayLoseDisk()) {
            fresh.rememberNewest();
        } else {
            fresh.keepSectorsAtomic();
        }
        return fresh;
    }

    /** Continues with another disk, and returns the present one. The process must be down. */
    public SimDisk exchange(SimDisk other) {
        SimDisk present = disk;
        disk = other;
        return present;
    }

    /** Continues with an earlier copy of the disk, after a reboot. The process must be down. */
    public void rollBack(SimDisk copy) {
        disk = mounted(copy);
        rollbacks++;
        onNewBoot();
    }

    /** Gives all further events to another owner. */
    public void reportTo(ServerOwner other) {
        owner = other;
    }

    /** Takes over the disk and the boot of a machine on which another server has run. The process must be down. */
    public void mount(SimDisk other, long otherBoot) {
        disk = mounted(other);
        boot = otherBoot;
    }

    /** Returns true while a record of the journal waits for space. */
    public boolean isJournalFull() {
        return isUp() && process != null && process.files().isFull();
    }

    // ---- start and end of the process

    /** Prevents all starts of the process, or allows them again. */
    public void keepDown(boolean isKept) {
        isKeptDown = isKept;
    }

    /** Starts the process, unless it runs, is kept down, or the server is dead. */
    public void start() {
        start(false);
    }

    /** @param hasNewFiles true for the first start of files that a switch has written with the state of this server */
    void start(boolean hasNewFiles) {
        if (isDead || isKeptDown || isUp()) {
            return;
        }
        applyDiskFaults();
        ServerSetup setup = owner.setup(this);
        levels = setup.replica().upgrade().levels();
        SimProcess started;
        try {
            started = setup.protocols().process(this, setup);
            process = started;
            keptLoop = null;
            lastSwitch = started.lastSwitch();
            NodeStorage storage = started.load(hasNewFiles);
            owner.onStarted(this, storage);
            owner.trace(id, "starts, applied slot " + started.running().appliedSlot());
        } catch (CrashException crash) {
            crashed();
            return;
        } catch (UnusableStateException e) {
            abandonStart();
            refuse(e);
            return;
        } catch (DiskFailureException | UnusableFormatException e) {
            // During a switch the disk has two journals, so a misdirected write can mix them.
            abandonStart();
            owner.trace(id, "cannot start: " + e.getMessage());
            if (e instanceof DiskFullException && isBlank()) {
                // The process exits with a disk error, and is started again. With a journal, it must start on a full
                // disk too.
                owner.count("first start on a full disk");
                owner.onCrashed(this);
            } else {
                owner.onCannotStart(this, e);
            }
            return;
        }
        peers.onStarted(this);
        started.begin();
    }

    /** Returns true if the disk has no complete file. */
    private boolean isBlank() {
        return disk().list().stream().allMatch(name -> name.endsWith(".new"));
    }

    /** Restores another node from the disk, for the same event loop. */
    void reload(SimLoop loop) {
        end(CrashStyle.KEPT, true);
        keptLoop = loop;
        start();
        keptLoop = null;
    }

    private void abandonStart() {
        if (process != null) {
            process.end();
            process = null;
        }
    }

    /** Lets the process crash at an effect; 1 is the next one, and {@link Long#MAX_VALUE} is none. */
    public void crashAfter(long effects) {
        effectsUntilCrash = effects;
    }

    /** Lets the process crash now, if it runs. */
    public void crashHere() {
        if (isUp()) {
            crashed();
        }
    }

    /** Cuts the power of the machine, whether the process runs or not. The caller starts it again. */
    public void losePower(CrashStyle style) {
        end(style, false);
    }

    private void onNewBoot() {
        boot++;
        owner.onNewBoot(this);
    }

    /** Stops the server for the rest of the run. Its peers get no notification. */
    public void die() {
        isDead = true;
        if (isUp()) {
            end(CrashStyle.KEPT, true);
        }
    }

    /** Lets the event loop stand still for a time. Inputs wait. */
    public void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, timeline.now() + nanos);
    }

    /** Lets the event loop stand still after its next input, until this time from now has passed. */
    public void pauseInsideTurn(long nanos) {
        plannedPauseUntil = timeline.now() + nanos;
    }

    boolean pausesAfterInput() {
        pause(Math.max(plannedPauseUntil - timeline.now(), machine.pauseInsideTurnNanos()));
        return isPaused();
    }

    /** Lets the event loop and the monotonic clock stand still for a time. The wall clock goes on. */
    public void suspend(long nanos) {
        suspendedAt = clock();
        suspendedNanos += nanos;
        pause(nanos);
    }

    /** Marks a point at which the process can crash. Call it only from the node, or within {@link #guarded}. */
    public void effect() {
        if (--effectsUntilCrash <= 0 && !disk.awaitsNote()) {
            throw new CrashException();
        }
    }

    /** Runs work of the process, and ends the process if the work does so. */
    @SuppressWarnings("ReferenceEquality") // Each start has a new process object.
    public void guarded(Runnable work) {
        SimProcess startedIn = process;
        try {
            work.run();
        } catch (CrashException crash) {
            if (startedIn == process) {
                crashed();
            }
        } catch (DiskFailureException e) {
            // A failed write or fsync ends the process, because the state of the file is then unknown.
            if (startedIn == process) {
                owner.trace(id, "disk failure: " + e.getMessage());
                owner.count("disk failure");
                onNewBoot();
                crashed();
            }
        } catch (UnusableStateException e) {
            end(CrashStyle.KEPT, false);
            refuse(e);
        } catch (DivergedException e) {
            owner.trace(id, "has diverged: " + e.getMessage());
            end(CrashStyle.KEPT, false);
            owner.onDiverged(this, String.valueOf(e.getMessage()));
        }
    }

    private void crashed() {
        owner.count("crash");
        end(machine.crashStyle(), false);
        owner.onCrashed(this);
    }

    private void refuse(UnusableStateException why) {
        owner.trace(id, "stops: " + why.getMessage());
        owner.onRefused(this, String.valueOf(why.getMessage()));
    }

    /** @param isUnnoticed true if the peers do not notice the end of their links */
    void end(CrashStyle style, boolean isUnnoticed) {
        owner.trace(id, "stops, writes without an fsync: " + style);
        effectsUntilCrash = Long.MAX_VALUE;
        List<SimConnection> clients = process == null ? List.of() : process.end();
        process = null;
        if (style == CrashStyle.KEPT) {
            disk.restart();
        } else {
            owner.count("power loss");
            disk.crash(style);
            onNewBoot();
        }
        owner.onEnded(this, style);
        clients.forEach(client -> client.onClosed("server ended"));
        peers.onEnded(this, isUnnoticed);
    }

    // ---- inputs

    /** Gives an input to the next turn of the node. It is lost if the process is down. */
    public void toNode(Consumer<Node> input) {
        if (process != null) {
            process.input(input);
        }
    }

    /** Gives an input to the next turn of the node. It is lost if the process is down or uses ZAB. */
    public void input(Consumer<PaxosReplica> input) {
        PaxosReplica replica = replica();
        if (replica != null) {
            toNode(node -> input.accept(replica));
        }
    }

    /** Gives a step to the snapshot thread. It is lost if the process is down. */
    public void toSnapshots(Consumer<SnapshotWork> step) {
        SimProcess running = process;
        if (running != null) {
            running.after(0, () -> step.accept(running.files().snapshots));
        }
    }

    /** Takes a connection at the quorum port. Only a node with ZAB listens there. */
    public void accept(SimSocket socket) {
        if (process == null) {
            socket.close("connection refused");
        } else {
            process.accept(socket);
        }
    }

    /** Opens the server's end of a connection, for any service. Returns false if the process is down. */
    public boolean attach(SimConnection client) {
        if (process == null || !isUp()) {
            return false;
        }
        process.attach(client);
        return true;
    }

    /** Connects a client of ZooKeeper's protocol. Returns false if the process is down. */
    public boolean connect(SimConnection client) {
        long connection = client.connection();
        toNode(node -> node.front().onConnected(connection, CLIENT_ADDRESS, List.of()));
        return attach(client);
    }

    /** Takes a frame of a client of ZooKeeper's protocol, without its length. */
    public void frame(long connection, Bytes frame) {
        if (process != null) {
            process.frame(connection, frame);
        }
    }

    /** A client of ZooKeeper's protocol has closed its connection. */
    public void disconnect(long connection) {
        if (process != null) {
            process.onClosedByClient(connection);
        }
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
