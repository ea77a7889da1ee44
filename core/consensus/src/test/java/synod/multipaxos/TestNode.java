package synod.multipaxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Node of a {@link TestCluster}: a core, a disk that needs time, and a clock that drifts. */
final class TestNode implements Effects<Message, Record, Value> {
    private record Held(long position, NodeId to, Message message) {}

    final NodeId id;
    private final TestCluster cluster;

    /** The durable records. {@link #written} has the records that are not durable yet. */
    private List<Record> durable = new ArrayList<>();

    private final List<Record> written = new ArrayList<>();
    private long position;
    private long durablePosition;
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    /** Slot of the snapshot on the disk. */
    long snapshotSlot;

    private Damage damage = Damage.NONE;
    private boolean isBlank = true;

    /** Drift of the local clock in parts per billion. */
    private final long ratePpb;

    private final long offset;

    @Nullable
    MultiPaxos core;

    int incarnation;
    long applied;
    private int effectsUntilCrash = Integer.MAX_VALUE;
    private boolean isFlushing;
    private long pausedUntil;

    TestNode(NodeId id, TestCluster cluster, long ratePpb, long offset) {
        this.id = id;
        this.cluster = cluster;
        this.ratePpb = ratePpb;
        this.offset = offset;
    }

    long localTime(long global) {
        return offset + global + global / 1_000_000 * ratePpb / 1_000;
    }

    long globalTime(long local) {
        if (local == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long guess = local - offset;
        guess -= guess / 1_000_000 * ratePpb / 1_000;
        while (localTime(guess) < local) {
            guess += 1_000;
        }
        return guess;
    }

    boolean isUp() {
        return core != null;
    }

    void start() {
        Restored restored = new Restored(
                cluster.membership, snapshotSlot, null, durable, damage, isBlank, cluster.random.nextLong());
        core = MultiPaxos.restore(id, cluster.settings, restored, Hosting.BARE, localTime(cluster.now));
        damage = damage == Damage.RECORDS ? damage : Damage.NONE;
        isBlank = false;
        applied = snapshotSlot;
        incarnation++;
        cluster.trace(id + " starts with " + durable.size() + " records, snapshot " + snapshotSlot);
        cluster.scheduleTick(this);
    }

    /** Ends the process. A random number of the written records survives. */
    void crash() {
        if (core == null) {
            return;
        }
        core = null;
        incarnation++;
        pausedUntil = 0;
        int kept = written.isEmpty() ? 0 : cluster.random.nextInt(written.size() + 1);
        makeDurable(written.subList(0, kept));
        written.clear();
        held.clear();
        position = 0;
        durablePosition = 0;
        isFlushing = false;
        effectsUntilCrash = Integer.MAX_VALUE;
        cluster.trace(id + " crashes, " + kept + " unforced records survive");
    }

    void crashAfterEffects(int effects) {
        effectsUntilCrash = effects;
    }

    /** Replaces the disk by an empty one. */
    void loseDisk() {
        crash();
        durable = new ArrayList<>();
        damage = Damage.NONE;
        snapshotSlot = 0;
        isBlank = true;
        cluster.trace(id + " loses its disk");
    }

    /** Removes consecutive records from the journal without a trace. */
    void loseRecords() {
        crash();
        if (!durable.isEmpty()) {
            int from = cluster.random.nextInt(durable.size());
            int to = from + 1 + cluster.random.nextInt(durable.size() - from);
            durable.subList(from, to).clear();
            damage = Damage.RECORDS;
            cluster.trace(id + " forgets records " + from + " to " + to);
        }
    }

    /** Damages the values of some accepted slots. */
    void damage(double share) {
        crash();
        for (int i = 0; i < durable.size(); i++) {
            if (durable.get(i) instanceof Record.Accepted accepted && cluster.random.nextDouble() < share) {
                durable.set(i, new Record.Accepted(accepted.ballot(), accepted.slot(), Value.DAMAGED));
                damage = Damage.VALUES;
                cluster.trace(id + " has rot in slot " + accepted.slot());
            }
        }
    }

    /** Pauses the process. Messages wait until the pause ends. */
    void pause(long nanos) {
        pausedUntil = cluster.now + nanos;
        cluster.trace(id + " pauses for " + nanos);
    }

    boolean isPaused() {
        return cluster.now < pausedUntil;
    }

    void step(Event event) {
        MultiPaxos current = core;
        if (current == null) {
            return;
        }
        if (cluster.now < pausedUntil) {
            int born = incarnation;
            cluster.later(pausedUntil - cluster.now, () -> {
                if (incarnation == born) {
                    step(event);
                }
            });
            return;
        }
        try {
            current.step(localTime(cluster.now), event, this);
        } catch (CrashException crash) {
            crash();
            cluster.later(cluster.random.nextLong(1, 500) * TestCluster.MILLISECOND, () -> {
                if (!isUp()) {
                    start();
                }
            });
            return;
        }
        cluster.checkAfter(this, current);
        cluster.scheduleTick(this);
    }

    /** Saves a snapshot of the applied state and shortens the journal. */
    void saveSnapshot() {
        MultiPaxos current = core;
        if (current == null || applied == snapshotSlot) {
            return;
        }
        long older = snapshotSlot;
        snapshotSlot = applied;
        written.addAll(current.standingRecords());
        position += current.standingRecords().size();
        makeDurable(written);
        written.clear();
        durablePosition = position;
        List<Record> trimmed = new ArrayList<>();
        for (Record entry : durable) {
            if (!(entry instanceof Record.Accepted accepted) || accepted.slot() > older) {
                trimmed.add(entry);
            }
        }
        durable = trimmed;
        release();
        cluster.trace(id + " saves a snapshot at " + snapshotSlot);
        step(new Event.SnapshotSaved(snapshotSlot));
    }

    private void flush() {
        if (isFlushing || written.isEmpty()) {
            return;
        }
        isFlushing = true;
        int count = written.size();
        int born = incarnation;
        cluster.later(cluster.diskDelay(), () -> {
            if (incarnation == born) {
                makeDurable(written.subList(0, Math.min(count, written.size())));
                written.subList(0, Math.min(count, written.size())).clear();
                durablePosition = position - written.size();
                isFlushing = false;
                release();
                flush();
            }
        });
    }

    /** Makes records durable. Lost records are reported at every start until an identity without a vote is durable. */
    private void makeDurable(List<Record> entries) {
        durable.addAll(entries);
        for (Record entry : entries) {
            if (entry instanceof Record.Identified identified
                    && !identified.identity().isVoting()) {
                damage = Damage.NONE;
            }
        }
    }

    private void release() {
        while (!held.isEmpty() && held.getFirst().position <= durablePosition) {
            Held next = held.removeFirst();
            cluster.transmit(this, next.to, next.message);
        }
    }

    private void onEffect() {
        if (effectsUntilCrash-- <= 0) {
            throw new CrashException();
        }
    }

    @Override
    public void persist(Record entry) {
        onEffect();
        written.add(entry);
        position++;
        cluster.trace(id + " persists " + entry);
        flush();
    }

    @Override
    public void send(NodeId to, Message message) {
        onEffect();
        if (position == durablePosition) {
            cluster.transmit(this, to, message);
        } else {
            held.addLast(new Held(position, to, message));
        }
    }

    @Override
    public void sendAhead(NodeId to, Message message) {
        onEffect();
        cluster.transmit(this, to, message);
    }

    @Override
    public void deliver(long slot, Value value) {
        onEffect();
        cluster.onDelivered(this, slot, value);
        applied = slot;
    }

    @Override
    public void note(Note note) {
        cluster.onNote(this, note);
    }
}
