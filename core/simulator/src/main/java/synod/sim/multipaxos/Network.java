package synod.sim.multipaxos;

import java.util.SplittableRandom;
import synod.sim.time.EventQueue;

/**
 * Simulated network. Each direction between two nodes is a path with its own faults. Messages on a path can overtake
 * each other.
 */
final class Network {
    /** Receives the delivered messages. */
    interface Receiver {
        void receive(int from, int to, Object message);
    }

    private static final long CALM_DELAY_NANOS = 500_000;

    private static final class Path {
        private boolean isCut;
        private long clogUntil;
        private int inFlight;
    }

    private final EventQueue queue;
    private final FaultRates plan;
    private final SplittableRandom random;
    private final FaultCount faults;
    private final Receiver receiver;
    private final int nodes;
    private final Path[] paths;
    private boolean isCalm = true;

    Network(
            EventQueue queue,
            FaultRates plan,
            SplittableRandom random,
            FaultCount faults,
            int nodes,
            Receiver receiver) {
        this.queue = queue;
        this.plan = plan;
        this.random = random;
        this.faults = faults;
        this.receiver = receiver;
        this.nodes = nodes;
        this.paths = new Path[(nodes + 1) * (nodes + 1)];
        for (int i = 0; i < paths.length; i++) {
            paths[i] = new Path();
        }
    }

    /** Stops or allows the random faults. */
    void setCalm(boolean on) {
        isCalm = on;
        if (on) {
            for (Path path : paths) {
                path.clogUntil = 0;
            }
        }
    }

    void send(int from, int to, Object message) {
        Path path = path(from, to);
        if (path.isCut) {
            return;
        }
        if (isCalm) {
            deliverAfter(CALM_DELAY_NANOS, from, to, path, message);
            return;
        }
        if (happens(plan.lossPpm())) {
            faults.add(FaultKind.LOSS);
            return;
        }
        if (path.inFlight >= plan.pathCapacity()) {
            faults.add(FaultKind.OVERFLOW);
            return;
        }
        deliverAfter(delay(path), from, to, path, message);
        if (happens(plan.repeatPpm())) {
            faults.add(FaultKind.REPETITION);
            deliverAfter(delay(path), from, to, path, message);
        }
    }

    private void deliverAfter(long delay, int from, int to, Path path, Object message) {
        path.inFlight++;
        queue.at(queue.now() + delay, () -> {
            path.inFlight--;
            if (!path.isCut) {
                receiver.receive(from, to, message);
            }
        });
    }

    private long delay(Path path) {
        long jam = Math.max(0, path.clogUntil - queue.now());
        return jam + plan.delayMinNanos() + exponential(random, plan.delayMeanNanos() - plan.delayMinNanos());
    }

    /** Delays everything on a path for some time. */
    void clog(int from, int to, long nanos) {
        path(from, to).clogUntil = queue.now() + nanos;
    }

    /** Cuts a path, or connects it again. */
    void cut(int from, int to, boolean on) {
        path(from, to).isCut = on;
    }

    boolean isCut(int from, int to) {
        return path(from, to).isCut;
    }

    /** Connects all paths again. */
    void heal() {
        for (Path path : paths) {
            path.isCut = false;
        }
    }

    private Path path(int from, int to) {
        return paths[from * (nodes + 1) + to];
    }

    private boolean happens(int ppm) {
        return ppm > 0 && random.nextInt(1_000_000) < ppm;
    }

    /** Returns a random duration with this mean, from an exponential distribution. */
    static long exponential(SplittableRandom random, long mean) {
        return (long) (-StrictMath.log(1.0 - random.nextDouble()) * mean);
    }
}
