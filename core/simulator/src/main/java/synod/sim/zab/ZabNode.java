package synod.sim.zab;

import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.kernel.Outbox;
import synod.sim.multipaxos.FaultKind;
import synod.sim.multipaxos.RunTrace;
import synod.sim.time.EventQueue;
import synod.zab.Event;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.RestoredHistory;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabMembers;
import synod.zab.ZabNote;
import synod.zab.ZabSettings;

/** Simulated server: a core with its disk and its state machine. It can crash between two effects. */
final class ZabNode implements Effects<Message, Record, Transaction> {
    /** Ends the current step when the process crashes. */
    private static final class CrashedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private CrashedException() {
            super("the simulated process has crashed", null, false, false);
        }
    }

    /** Parts of a run that all servers share. */
    record Shared(
            EventQueue queue,
            ZabFaults faults,
            ZabNetwork network,
            ZabChecker checker,
            RunTrace trace,
            Membership members,
            ZabSettings settings,
            int snapshotInterval) {}

    private final Shared shared;
    private final int number;
    private final SplittableRandom random;
    private final ZabDisk disk = new ZabDisk();
    private Outbox outbox = new Outbox(0);
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();

    private @Nullable Zab core;
    private ReplicaState state = ReplicaState.EMPTY;
    private ReplicaState received = ReplicaState.EMPTY;
    private int incarnation;
    private boolean isPaused;
    private long wakeAt;
    private boolean isSyncing;
    private boolean isDiskHeld;
    private boolean isProposing;
    private int effectsUntilCrash = -1;
    private FaultKind crash = FaultKind.KILL;

    ZabNode(Shared shared, int number, SplittableRandom random) {
        this.shared = shared;
        this.number = number;
        this.random = random;
        shared.checker.add(NodeId.of(number), disk);
    }

    // Process.

    boolean isUp() {
        return core != null;
    }

    boolean isEstablished() {
        return core != null && core.isEstablished();
    }

    boolean isServing() {
        return core != null && core.isServing();
    }

    ReplicaState state() {
        return state;
    }

    void start() {
        incarnation++;
        outbox = new Outbox(0);
        inbox.clear();
        isPaused = false;
        isSyncing = false;
        effectsUntilCrash = -1;
        wakeAt = Long.MAX_VALUE;
        state = disk.snapshot();
        shared.checker.requireKnown(number, state);
        core = new Zab(
                NodeId.of(number),
                shared.settings,
                new RestoredHistory(
                        new ZabMembers(0, shared.members), state.zxid(), disk.records(), random.nextLong()));
        trace("starts");
        step(new Event.Tick());
    }

    /** Lets the process crash at one of its next effects. */
    void crashSoon(FaultKind kind) {
        crash = kind;
        effectsUntilCrash = random.nextInt(30);
    }

    /** Pauses the process. Its inputs wait. */
    void pause(long nanos) {
        if (!isPaused) {
            isPaused = true;
            int current = incarnation;
            shared.queue.at(shared.queue.now() + nanos, () -> {
                if (incarnation == current) {
                    resume();
                }
            });
        }
    }

    void resume() {
        isPaused = false;
        while (!isPaused && !inbox.isEmpty()) {
            inbox.remove().run();
        }
    }

    /** Cancels a planned crash. */
    void spare() {
        effectsUntilCrash = -1;
    }

    /** Ends the process. After a loss of power, only a part of the data that was not synced remains. */
    void end(FaultKind kind) {
        if (core == null) {
            return;
        }
        trace("ends: " + kind);
        core = null;
        inbox.clear();
        incarnation++;
        int kept = disk.size();
        if (kind == FaultKind.POWER_LOSS) {
            kept = disk.durable() + random.nextInt(disk.size() - disk.durable() + 1);
        }
        disk.sync(kept);
        disk.dropRest();
        shared.network.endAll(number);
    }

    // Inputs.

    void receive(int from, Message message, @Nullable ReplicaState snapshot) {
        input(() -> {
            if (snapshot != null) {
                received = snapshot;
            }
            step(new Event.Received(NodeId.of(from), message));
        });
    }

    /** @param wanted new members, which the transaction has if a quorum of them follows; null for none */
    void propose(Bytes data, @Nullable Membership wanted) {
        input(() -> {
            isProposing = true;
            boolean isPossible = wanted != null && core != null && core.canChangeTo(wanted);
            step(new Event.Propose(data, isPossible ? wanted : null));
            isProposing = false;
        });
    }

    private void input(Runnable action) {
        if (core != null && isPaused) {
            inbox.add(action);
        } else if (core != null) {
            action.run();
        }
    }

    private void step(Event event) {
        Zab running = core;
        if (running == null) {
            return;
        }
        if (shared.trace.isEnabled() && !(event instanceof Event.Tick)) {
            trace("handles " + event);
        }
        try {
            running.step(shared.queue.now(), event, this);
            takeSnapshot(running);
        } catch (CrashedException e) {
            isProposing = false;
            shared.faults.count(crash);
            end(crash);
            return;
        }
        sync();
        planTick(running);
    }

    private void planTick(Zab running) {
        long deadline = Math.max(running.deadline(), shared.queue.now() + 1);
        if (deadline < wakeAt) {
            wakeAt = deadline;
            int current = incarnation;
            shared.queue.at(deadline, () -> {
                if (incarnation == current && wakeAt == deadline) {
                    wakeAt = Long.MAX_VALUE;
                    input(() -> step(new Event.Tick()));
                }
            });
        }
    }

    private void takeSnapshot(Zab running) {
        if (state.count() - disk.snapshot().count() >= shared.snapshotInterval) {
            disk.write(null, state);
            running.step(shared.queue.now(), new Event.SnapshotSaved(state.zxid()), this);
        }
    }

    // Disk.

    /** Begins no fsync while the disk is held. */
    void holdDisk(boolean isHeld) {
        isDiskHeld = isHeld;
        sync();
    }

    private void sync() {
        if (isSyncing || isDiskHeld || (disk.durable() == disk.size() && outbox.size() == 0)) {
            return;
        }
        isSyncing = true;
        int size = disk.size();
        int current = incarnation;
        shared.queue.at(shared.queue.now() + shared.faults.fsyncDelay(), () -> {
            if (incarnation == current) {
                isSyncing = false;
                disk.sync(size);
                outbox.onDurable(size);
                sync();
            }
        });
    }

    // Effects.

    private void effect(String kind, Object what) {
        shared.trace.mix(number, kind.hashCode());
        if (effectsUntilCrash == 0) {
            throw new CrashedException();
        }
        effectsUntilCrash = Math.max(-1, effectsUntilCrash - 1);
        if (shared.trace.isEnabled()) {
            trace(kind + " " + what);
        }
    }

    @Override
    public void persist(Record written) {
        effect("persists", written);
        if (isProposing && written instanceof Record.Appended appended) {
            shared.checker.onProposed(appended.transaction());
        }
        shared.checker.onWritten(number, disk, written);
        boolean isReplaced = written instanceof Record.Replaced;
        disk.write(written, isReplaced ? received : null);
        if (isReplaced) {
            state = received;
            shared.checker.requireKnown(number, state);
        }
    }

    @Override
    public void send(NodeId to, Message message) {
        effect("sends", message);
        outbox.hold(disk.size(), () -> transmit(to.value(), message));
    }

    @Override
    public void sendAhead(NodeId to, Message message) {
        effect("sends ahead", message);
        transmit(to.value(), message);
    }

    private void transmit(int to, Message message) {
        shared.checker.onSent(number, disk, message);
        if (to == number) {
            int current = incarnation;
            shared.queue.at(shared.queue.now(), () -> {
                if (incarnation == current) {
                    receive(number, message, null);
                }
            });
        } else {
            shared.network.send(number, to, message, message instanceof Message.Snap ? state : null);
        }
    }

    @Override
    public void deliver(long position, Transaction transaction) {
        effect("delivers", transaction);
        state = state.apply(transaction);
        shared.checker.onDelivered(number, state, transaction);
    }

    @Override
    public void note(Note note) {
        shared.trace.mix(number, note.getClass().getSimpleName().hashCode());
        if (shared.trace.isEnabled()) {
            trace("notes " + note);
        }
        if (note instanceof ZabNote.Established established) {
            shared.checker.onEstablished(number, established.epoch(), state);
        } else if (note instanceof ZabNote.PeerError error) {
            throw error.rule().broken(error.peer() + " to n" + number + ": " + error.details());
        }
    }

    private void trace(String what) {
        if (shared.trace.isEnabled()) {
            shared.trace.line("n" + number, what);
        }
    }
}
