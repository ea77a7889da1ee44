package synod.sim.multipaxos;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Simulated process with its machine. Inputs wait in an inbox until the process has its turn. The process can be
 * paused, can crash at any of its effects, and restarts with the data on its disk.
 */
abstract class ClusterNode {
    /** Duration of a turn. Inputs gather meanwhile. */
    private static final long TURN_NANOS = 20_000;

    final LogCluster cluster;
    final int number;
    final NodeId id;
    final NodeClock clock;

    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private boolean isUp;
    private boolean isPaused;
    private boolean isPausedInTurn;
    private int incarnation;
    private long turnAt = Long.MAX_VALUE;
    private long busyUntil;
    private int effectsUntilCrash = -1;

    ClusterNode(LogCluster cluster, int number, NodeClock clock) {
        this.cluster = cluster;
        this.number = number;
        this.id = NodeId.of(number);
        this.clock = clock;
    }

    boolean isUp() {
        return isUp;
    }

    boolean isPaused() {
        return isPaused;
    }

    /**
     * Returns the incarnation, which changes at each start and end. Actions that were planned for an earlier one are
     * dropped.
     */
    int incarnation() {
        return incarnation;
    }

    // Start, end and turns.

    /** Starts the process. It may crash at once. */
    final void start() {
        incarnation++;
        isUp = true;
        isPaused = false;
        isPausedInTurn = false;
        effectsUntilCrash = -1;
        turnAt = Long.MAX_VALUE;
        runGuarded(() -> {
            restore();
            for (ClusterNode other : cluster.nodes()) {
                if (other.number != number && other.isUp()) {
                    input(() -> linkUp(other.id));
                    other.input(() -> other.linkUp(id));
                }
            }
            planTurn(cluster.queue().now());
        });
    }

    /** Ends the process. */
    final void end(boolean isPowerLoss) {
        if (!isUp) {
            return;
        }
        incarnation++;
        isUp = false;
        inbox.clear();
        onEnded(isPowerLoss);
        for (ClusterNode other : cluster.nodes()) {
            if (other.number != number) {
                other.input(() -> other.linkDown(id));
            }
        }
        cluster.onNodeEnded(this);
    }

    /** Lets the process crash after this number of effects; -1 for never. */
    final void endAtEffect(int effects) {
        effectsUntilCrash = effects;
    }

    final void pause() {
        isPaused = true;
    }

    final void resume() {
        if (isUp && isPaused) {
            isPaused = false;
            planTurn(cluster.queue().now());
        }
    }

    /** Adds an input to the inbox. */
    final void input(Runnable input) {
        if (isUp) {
            inbox.add(input);
            planTurn(cluster.queue().now());
        }
    }

    /** Runs an action at a time, if the process is still the same incarnation. */
    final void later(long time, Runnable what) {
        int born = incarnation;
        cluster.queue().at(time, () -> {
            if (incarnation == born) {
                runGuarded(what);
            }
        });
    }

    final void planTurn(long at) {
        long when = Math.max(at, busyUntil);
        if (when < turnAt) {
            turnAt = when;
            int born = incarnation;
            cluster.queue().at(when, () -> {
                if (incarnation == born && turnAt == when) {
                    turnAt = Long.MAX_VALUE;
                    takeTurn();
                }
            });
        }
    }

    private void takeTurn() {
        if (isPaused || isPausedInTurn) {
            return;
        }
        runGuarded(() -> {
            long now = cluster.queue().now();
            busyUntil = now + TURN_NANOS;
            int most = cluster.takesSingleInputs() ? 1 : Integer.MAX_VALUE;
            begin(now);
            for (int taken = 0; taken < most && canTakeMore() && !inbox.isEmpty(); taken++) {
                inbox.remove().run();
            }
            decide(now);
            long pause = cluster.pauseNanos(this);
            if (pause > 0) {
                isPausedInTurn = true;
                later(now + pause, () -> {
                    isPausedInTurn = false;
                    finish();
                });
            } else {
                finish();
            }
        });
    }

    private void finish() {
        long now = cluster.queue().now();
        int born = incarnation;
        end(now);
        if (incarnation != born) {
            return;
        }
        if (isUp) {
            check();
        }
        if (!inbox.isEmpty()) {
            planTurn(now);
        }
        long due = clock.globalNanos(deadline());
        planTurn(due <= now ? now + TURN_NANOS : due);
    }

    /** Runs an action of the process, which may crash it. */
    private void runGuarded(Runnable what) {
        int born = incarnation;
        try {
            what.run();
        } catch (NodeCrashException e) {
            cluster.onCrash(this, born);
        }
    }

    /** Counts an effect, and crashes the process if the planned number is reached. */
    final void beforeEffect() {
        if (effectsUntilCrash >= 0 && effectsUntilCrash-- == 0) {
            throw new NodeCrashException();
        }
    }

    final long nowNanos() {
        return clock.nanos(cluster.queue().now());
    }

    // Implemented by the kind of process.

    /** Restores the process from its disk. */
    abstract void restore();

    /** Discards the memory of the ended process. Its disk remains. */
    abstract void onEnded(boolean isPowerLoss);

    /** Starts a turn. */
    abstract void begin(long now);

    /** Handles the passing of time, after the inputs of the turn. */
    abstract void decide(long now);

    /** Returns true if this turn can take another input. */
    boolean canTakeMore() {
        return true;
    }

    /** Ends the turn. */
    abstract void end(long now);

    /** Returns the time of the next turn on the clock of the node. */
    abstract long deadline();

    /** Handles a message. */
    abstract void receive(int from, Object message);

    /** Handles a new connection to a peer. */
    abstract void linkUp(NodeId peer);

    /** Handles a broken connection. */
    abstract void linkDown(NodeId peer);

    /** Checks the rules after a turn. */
    abstract void check();

    /** Asks the process to transfer its leadership before it ends. */
    abstract void handOver();

    /** Returns true if faults may damage the data on the disk. */
    abstract boolean isDamageable();

    /** Sets whether faults may damage the data on the disk. */
    abstract void mayBeDamaged(boolean on);

    /** Damages some data on the disk. Returns a description of it, or null if the disk is empty. */
    abstract @Nullable String damage();

    /** Removes all data from the disk. The process must be down. */
    abstract void loseDisk();
}
