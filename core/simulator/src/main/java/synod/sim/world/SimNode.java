package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.NodeStorage;
import synod.replica.Ports;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.ReplicaStart;
import synod.replica.Status;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;
import synod.snapshot.SnapshotInfo;

/**
 * Simulated server: the production replica with a simulated disk and a clock that drifts. This class replaces the event loop of
 * the server, which handles inputs in batches. {@link SimFiles} replaces its journal and snapshot threads.
 */
public final class SimNode implements Ports {
    private static final long MICROSECOND = 1_000L;
    private static final int MAX_INBOX = 20_000;

    public final NodeId id;
    private final World world;
    private final ReplicaSettings settings;
    private LevelRange levels;
    private final SplittableRandom random;
    private final SplittableRandom diskRandom;
    private final boolean mayLoseDisk;
    private final DriftingClock clock;
    private SimDisk disk;

    private @Nullable Replica replica;
    private @Nullable SimFiles files;
    private List<Runnable> inbox = new ArrayList<>();
    private final LongMap<SimConnection> clients = new LongMap<>();

    /** Grows with each start and end of the process. Events of an earlier incarnation have no effect. */
    private int incarnation;

    private boolean turnPlanned;
    private long pausedUntil;
    private long tickAt = Long.MAX_VALUE;
    private long effectsUntilCrash = Long.MAX_VALUE;
    private boolean reopening;
    private boolean discarding;
    private boolean dead;

    SimNode(World world, NodeId id, ReplicaSettings settings, SplittableRandom random, boolean mayLoseDisk) {
        this.world = world;
        this.id = id;
        this.settings = settings;
        this.levels = settings.upgrade().levels();
        this.random = random;
        this.diskRandom = random.split();
        this.mayLoseDisk = mayLoseDisk;
        this.clock = new DriftingClock(world, random);
        this.disk = newDisk();
    }

    private SimDisk newDisk() {
        SimDisk fresh = new SimDisk(Chance.of(diskRandom));
        fresh.probe(what -> effect());
        if (mayLoseDisk) {
            fresh.rememberNewest();
        }
        return fresh;
    }

    World world() {
        return world;
    }

    public boolean isUp() {
        return replica != null;
    }

    /** Returns the feature levels that this node's release supports. */
    public LevelRange levels() {
        return levels;
    }

    public boolean mayLoseDisk() {
        return mayLoseDisk;
    }

    boolean isPaused() {
        return pausedUntil > world.now();
    }

    /** Returns true if the process runs, is not paused, and serves clients. */
    public boolean isServing() {
        return replica != null && !isPaused() && replica.status().serving();
    }

    /** Returns true if the process runs, is not paused, and leads the ensemble. */
    public boolean isLeading() {
        return replica != null && !isPaused() && replica.status().role() == Status.Role.LEADER;
    }

    /** Returns the replica, or null if the process is down. */
    @Nullable
    public Replica replica() {
        return replica;
    }

    public SimDisk disk() {
        return disk;
    }

    public long clock() {
        return clock.nanos();
    }

    public void jumpWall(long millis) {
        clock.jumpWall(millis);
    }

    /** Stops the node for the rest of the run. */
    public void die() {
        dead = true;
        if (isUp()) {
            end(CrashStyle.KEPT, false);
        }
    }

    boolean isDead() {
        return dead;
    }

    // ---- start and end of the process

    public void start() {
        if (dead || isUp()) {
            return;
        }
        incarnation++;
        reopening = false;
        turnPlanned = false;
        inbox.clear();
        applyDiskFaults();
        ReplicaSettings installed = world.workloads.settings(this, settings);
        levels = installed.upgrade().levels();
        ReplicaStart loader = new ReplicaStart(installed, world.workloads.services(installed));
        try {
            JournalSettings journal = world.settings().tiny() ? JournalSettings.tiny() : world.journalSettings();
            NodeStorage opened = NodeStorage.open(disk, disk, journal, loader);
            opened.opened().findings().forEach(finding -> world.trace(id, "finds " + finding));
            opened.damagedSnapshots().forEach(damaged -> world.trace(id, "finds " + damaged));
            files = new SimFiles(world, this, opened);
            Replica restored = loader.start(opened.opened(), this, clock(), clock.wallMillis(), random.nextLong());
            replica = restored;
            world.checker().onStarted(this, opened);
            world.trace(id, "starts, applied slot " + restored.status().appliedSlot());
        } catch (CrashException crash) {
            crashed();
            return;
        } catch (UnusableStateException e) {
            refuse(e);
            return;
        } catch (DiskFailureException e) {
            world.trace(id, "cannot start: " + e.getMessage());
            world.onCannotStart(this, e);
            return;
        }
        for (SimNode other : world.nodes()) {
            if (other != this && other.isUp()) {
                world.network().greet(this, other);
                if (!world.network().isCut(other.id, id)) {
                    link(other.id, true);
                }
                if (!world.network().isCut(id, other.id)) {
                    other.link(id, true);
                }
            }
        }
        planTurn();
    }

    /** Sets the faults of the disk as the current plan wants them. */
    public void applyDiskFaults() {
        disk.faults(mayLoseDisk ? world.plan().diskFaults() : DiskFaults.NONE);
    }

    /** Lets the process crash after this number of effects. */
    public void crashAfter(long effects) {
        effectsUntilCrash = effects;
    }

    void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, world.now() + nanos);
    }

    public void effect() {
        if (--effectsUntilCrash <= 0) {
            throw new CrashException();
        }
    }

    /** Ends the process after a crash, and plans its restart. */
    private void crashed() {
        world.count("crash");
        end(world.drawCrashStyle(), true);
        world.planRestart(this);
    }

    public void crashHere() {
        if (isUp()) {
            crashed();
        }
    }

    private void end(CrashStyle style, boolean notifyPeers) {
        world.trace(id, "stops, writes without an fsync: " + style);
        incarnation++;
        effectsUntilCrash = Long.MAX_VALUE;
        replica = null;
        if (files != null) {
            files.end();
            files = null;
        }
        inbox.clear();
        turnPlanned = false;
        tickAt = Long.MAX_VALUE;
        if (style == CrashStyle.KEPT) {
            disk.restart();
        } else {
            world.count("power loss");
            disk.crash(style);
        }
        world.checker().onEnded(this);
        world.workloads.onEnded(this, style);
        List<SimConnection> gone = new ArrayList<>();
        clients.forEach(gone::add);
        clients.clear();
        gone.forEach(client -> client.onClosed("server ended"));
        if (notifyPeers) {
            for (SimNode other : world.nodes()) {
                if (other != this && other.isUp() && !world.plan().silentCuts()) {
                    other.link(id, false);
                }
            }
        }
    }

    /** Replaces the disk by an empty one. Call this only while the process is down. */
    void reformat() {
        disk = newDisk();
        world.checker().onDiskLost(this);
        world.trace(id, "gets an empty disk");
        world.onDiskReplaced();
    }

    // ---- inputs

    private void input(Runnable action) {
        if (!isUp()) {
            return;
        }
        if (inbox.size() > MAX_INBOX) {
            throw new ViolationException(id + " has " + inbox.size() + " waiting inputs");
        }
        inbox.add(action);
        planTurn();
    }

    public void input(Consumer<Replica> action) {
        input(() -> action.accept(current()));
    }

    void receive(NodeId from, PeerMessage message) {
        input(() -> current().onPeerMessage(from, message));
    }

    void link(NodeId peer, boolean up) {
        input(() -> {
            if (up) {
                current().onLinkUp(peer, world.node(peer).levels());
            } else {
                current().onLinkDown(peer);
            }
        });
    }

    /** Opens the node's end of a connection, for any service. Returns false if the node is down. */
    public boolean attach(SimConnection client) {
        if (isUp()) {
            clients.put(client.connection(), client);
        }
        return isUp();
    }

    boolean connect(SimClient client) {
        if (!attach(client)) {
            return false;
        }
        input(() -> current().onClientConnected(client.connection(), World.ADDRESS, List.of()));
        return true;
    }

    public void frame(long connection, Bytes frame) {
        input(() -> current().onClientFrame(connection, frame));
    }

    public void disconnect(long connection) {
        if (clients.remove(connection) != null) {
            input(() -> current().onClientGone(connection));
        }
    }

    private Replica current() {
        if (replica == null) {
            throw new IllegalStateException(id + " is down");
        }
        return replica;
    }

    // ---- the loop

    private void planTurn() {
        if (!turnPlanned && isUp()) {
            continueAfter(random.nextLong(200 * MICROSECOND) + MICROSECOND, this::turn);
        }
    }

    private void continueAfter(long nanos, Runnable step) {
        turnPlanned = true;
        int startedIn = incarnation;
        world.timeline().after(nanos, () -> {
            if (startedIn == incarnation) {
                turnPlanned = false;
                step.run();
            }
        });
    }

    private void turn() {
        if (isPaused()) {
            continueAfter(pausedUntil - world.now(), this::turn);
            return;
        }
        guarded(() -> {
            Replica own = current();
            own.advance(clock(), clock.wallMillis());
            List<Runnable> inputs = inbox;
            inbox = new ArrayList<>();
            for (Runnable next : inputs) {
                next.run();
            }
            if (own.deadline() <= clock()) {
                own.onTick(random.nextLong());
            }
            if (world.pausesInsideTurn()) {
                // The process pauses after it has handled its inputs and before it replies.
                pause(random.nextLong(world.plan().longestPauseNanos()));
                continueAfter(pausedUntil - world.now(), () -> guarded(this::endTurn));
            } else {
                endTurn();
            }
        });
    }

    private void endTurn() {
        Replica own = current();
        own.endOfBatch(clock());
        world.checker().onTurn(this, own);
        if (!inbox.isEmpty()) {
            planTurn();
        }
        planTick(own);
        files().fsync();
        if (reopening) {
            reopen();
        }
    }

    private void planTick(Replica own) {
        long nanos = clock.nanosUntil(own.deadline());
        long at = world.now() + nanos;
        if (at < tickAt || tickAt <= world.now()) {
            tickAt = at;
            int startedIn = incarnation;
            world.timeline().after(nanos, () -> {
                if (startedIn == incarnation && tickAt == at) {
                    tickAt = Long.MAX_VALUE;
                    planTurn();
                }
            });
        }
    }

    public void guarded(Runnable work) {
        int startedIn = incarnation;
        try {
            work.run();
        } catch (CrashException crash) {
            if (startedIn == incarnation) {
                crashed();
            }
        } catch (DiskFailureException e) {
            // A failed write or fsync ends the process, because the state of the file is then unknown.
            if (startedIn == incarnation) {
                world.trace(id, "disk failure: " + e.getMessage());
                world.count("disk failure");
                crashed();
            }
        } catch (UnusableStateException e) {
            end(CrashStyle.KEPT, true);
            refuse(e);
        }
    }

    /** The data needs another release. */
    private void refuse(UnusableStateException why) {
        world.trace(id, "stops: " + why.getMessage());
        world.workloads.onRefused(this, String.valueOf(why.getMessage()));
        world.planRestart(this);
    }

    private void reopen() {
        world.count("reopened");
        boolean discard = discarding;
        discarding = false;
        if (discard) {
            throw new ViolationException(id + " has a different state than the majority");
        }
        if (files != null) {
            files.closeJournal();
        }
        end(CrashStyle.KEPT, false);
        start();
    }

    // ---- journal and snapshots

    private SimFiles files() {
        if (files == null) {
            throw new IllegalStateException(id + " is down");
        }
        return files;
    }

    @Override
    public void persist(JournalRecord entry) {
        effect();
        world.checker().onPersist(this, entry);
        files().persist(entry);
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        effect();
        files().beginSnapshot(info);
    }

    @Override
    public void writeSnapshot(Bytes block) {
        effect();
        files().writeSnapshot(block);
        later(() -> current().onSnapshotBlockWritten());
    }

    @Override
    public void commitSnapshot() {
        effect();
        files().commitSnapshot();
    }

    @Override
    public void abortSnapshot() {
        effect();
        files().abortSnapshot();
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        effect();
        SnapshotTransfers.Chunk chunk = files().read(slot, offset, max);
        later(() -> current().onSnapshotChunkRead(forPeer, chunk.slot(), offset, chunk.total(), chunk.bytes()));
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        effect();
        try {
            SnapshotTransfers.Stored stored = files().store(slot, offset, bytes);
            later(() -> current().onSnapshotChunkStored(slot, stored.nextOffset(), stored.complete()));
        } catch (DiskFullException e) {
            // There is no reply. The replica repeats the fetch later.
            world.count("disk full during a snapshot");
        }
    }

    private void later(Runnable answer) {
        int startedIn = incarnation;
        world.timeline().after(random.nextLong(500 * MICROSECOND), () -> {
            if (startedIn == incarnation) {
                input(answer);
            }
        });
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        effect();
        reopening = true;
        discarding = discardSnapshots;
    }

    // ---- peers, clients, notes

    @Override
    public void send(NodeId to, PeerMessage message) {
        effect();
        world.checker().onSend(this, message);
        world.network().send(id, to, message);
    }

    @Override
    public void relink(NodeId peer) {
        effect();
        world.count("link renewed");
        world.network().relink(id, peer);
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        effect();
        SimConnection client = clients.find(connection);
        if (client != null) {
            world.checker().onReply(this, current());
            client.receive(Bytes.copyOf(buffer, offset, length), connection);
        }
    }

    @Override
    public void close(long connection, CloseReason reason) {
        effect();
        SimConnection client = clients.remove(connection);
        if (client != null) {
            client.closedByServer(connection, reason);
        }
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new IllegalStateException("simulated clients do not log in");
    }

    @Override
    public void setReading(long connection, boolean on) {
        // Simulated clients have only a few pending requests, so the server need not stop reading.
        effect();
    }

    @Override
    public ReplyBacklog backlog() {
        return world.workloads.backlog(this);
    }

    @Override
    public @Nullable MirrorPort mirrors() {
        return world.workloads.mirrors(this);
    }

    @Override
    public void note(Note note) {
        world.onNote(this, note);
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
