package synod.sim.storm;

import java.util.concurrent.BlockingQueue;
import synod.resilience.Environment;

/** Lets the library {@code resilience} run in the time of a storm. */
final class StormEnvironment implements Environment {
    private final Storm storm;

    StormEnvironment(Storm storm) {
        this.storm = storm;
    }

    @Override
    public long nanoTime() {
        return storm.now();
    }

    @Override
    public double random() {
        return storm.random.nextDouble();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        boolean[] isCancelled = {false};
        storm.after(Math.max(0, delayNanos), () -> {
            if (!isCancelled[0]) {
                task.run();
            }
        });
        return () -> isCancelled[0] = true;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public Runnable take(BlockingQueue<Runnable> tasks) {
        throw new IllegalStateException("a storm has no threads that wait");
    }
}
