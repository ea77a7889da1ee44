package synod.server.gateway;

import com.sun.management.ThreadMXBean;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.testkit.CountingLoader;

/**
 * Counts the work of one server in this process, whether or not its code reports that work to a meter. A step is a call or a round of a
 * loop in the code of Synod. The allocated bytes also show the loops of the JDK, such as the copy of a list.
 *
 * <p>A turn is all that the event loop does between two looks at its sockets. Two servers can run at once. Each event loop has its own
 * counts, but all other threads share one.
 */
public final class ServerWork {
    /** Starts a server. Needs a public constructor, because it runs in the class loader that counts. */
    public interface Launcher {
        Started start(String configuration, Consumer<String> fatalErrors) throws IOException;
    }

    /** A server that serves clients. */
    public record Started(int clientPort, int adminPort, Runnable stop) {}

    /**
     * @param steps the steps of the event loop, and of all threads that are no event loop
     * @param bytes the bytes that the event loop has allocated
     * @param turnSteps the most steps in one turn
     * @param turnBytes the most bytes in one turn
     * @param answerBytes the length of the answer
     */
    record Cost(long steps, long bytes, long turnSteps, long turnBytes, long answerBytes) {
        /** Other work of the server only adds to a count, so the lowest of several is the closest. */
        Cost least(Cost other) {
            return new Cost(
                    Math.min(steps, other.steps),
                    Math.min(bytes, other.bytes),
                    Math.min(turnSteps, other.turnSteps),
                    Math.min(turnBytes, other.turnBytes),
                    Math.min(answerBytes, other.answerBytes));
        }
    }

    private static final String LOOP_THREAD = "synod-loop";

    /** A slice of a millisecond has 10,000 steps. */
    private static final long STEP_NANOS = 100;

    private static final ClassLoader LOADER = new CountingLoader(
            ServerWork.class,
            Map.of(
                    "synod.server.api.SlicedWork", "nanoTime",
                    "synod.feature.symptoms.TreeSurvey", "nanoTime",
                    "synod.server.net.Sockets", "scheduleAtFixedRate"));
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final LongAdder OTHER_STEPS = new LongAdder();
    private static final List<Map.Entry<SingleThreadIoEventLoop, Runnable>> PERIODIC = new CopyOnWriteArrayList<>();

    // The two newest servers. A ThreadLocal would double the run time, because each step looks up its server.
    private static volatile ServerWork newest = new ServerWork();
    private static volatile ServerWork previous = new ServerWork();

    private static volatile boolean isMeasuring;

    private volatile @Nullable Thread thread;
    private volatile @Nullable SingleThreadIoEventLoop loop;

    // For the event loop only.
    private long loopSteps;
    private long stepsBeforeTurn = -1;
    private long bytesBeforeTurn;
    private Cost ofLoop = new Cost(0, 0, 0, 0, 0);

    /** Starts the server whose work this object counts. Of the earlier servers, only the last one may still run. */
    Started start(Class<? extends Launcher> launcher, String configuration, Consumer<String> fatalErrors)
            throws IOException, ReflectiveOperationException {
        PERIODIC.removeIf(task -> task.getKey().isShuttingDown());
        previous = newest;
        newest = this;
        return ((Launcher) LOADER.loadClass(launcher.getName()).getConstructor().newInstance())
                .start(configuration, fatalErrors);
    }

    /** Measures a request, which returns the length of its answer. The periodic tasks of all servers pause meanwhile. */
    Cost of(Callable<Integer> request) throws Exception {
        isMeasuring = true;
        try {
            takeCostOfLoop();
            long before = OTHER_STEPS.sum();
            int answerBytes = request.call();
            Cost cost = takeCostOfLoop();
            return new Cost(
                    cost.steps + OTHER_STEPS.sum() - before, cost.bytes, cost.turnSteps, cost.turnBytes, answerBytes);
        } finally {
            isMeasuring = false;
        }
    }

    /** Runs each periodic task of the event loop once. They prepare the answers of some endpoints, such as the metrics. */
    void runPeriodicTasks() {
        for (Map.Entry<SingleThreadIoEventLoop, Runnable> task : PERIODIC) {
            if (task.getKey().equals(loop)) {
                CompletableFuture.runAsync(task.getValue(), task.getKey()).join();
            }
        }
    }

    private Cost takeCostOfLoop() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            endTurn();
                            Cost cost = ofLoop;
                            ofLoop = new Cost(0, 0, 0, 0, 0);
                            return cost;
                        },
                        Objects.requireNonNull(loop))
                .join();
    }

    /** The changed classes call this. */
    public static void step() {
        ServerWork own = own();
        if (own == null) {
            OTHER_STEPS.increment();
        } else {
            own.stepOnLoop();
        }
    }

    /** Returns the server whose event loop is the calling thread, or null. */
    private static @Nullable ServerWork own() {
        Thread caller = Thread.currentThread();
        ServerWork last = newest;
        if (caller.equals(last.thread)) {
            return last;
        }
        if (caller.equals(previous.thread)) {
            return previous;
        }
        if (last.thread == null && caller.getName().equals(LOOP_THREAD)) {
            last.thread = caller;
            return last;
        }
        return null;
    }

    private void stepOnLoop() {
        if (stepsBeforeTurn < 0 && ThreadExecutorMap.currentExecutor() instanceof SingleThreadIoEventLoop own) {
            stepsBeforeTurn = loopSteps;
            bytesBeforeTurn = THREADS.getCurrentThreadAllocatedBytes();
            loop = own;
            if (!own.isShuttingDown()) {
                own.executeAfterEventLoopIteration(this::endTurn);
            }
        }
        loopSteps++;
    }

    private void endTurn() {
        if (stepsBeforeTurn >= 0) {
            long steps = loopSteps - stepsBeforeTurn;
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - bytesBeforeTurn;
            stepsBeforeTurn = -1;
            ofLoop = new Cost(
                    ofLoop.steps + steps,
                    ofLoop.bytes + bytes,
                    Math.max(ofLoop.turnSteps, steps),
                    Math.max(ofLoop.turnBytes, bytes),
                    0);
        }
    }

    /** Replaces the clock of the classes that end a slice by time, so that a slice is the same on each machine. It is 0 off the loop. */
    public static long nanoTime() {
        ServerWork own = own();
        return own == null ? 0 : own.loopSteps * STEP_NANOS;
    }

    /** Replaces the method of the event loop, so that no periodic task adds to the cost of a request. */
    public static ScheduledFuture<?> scheduleAtFixedRate(
            SingleThreadIoEventLoop executor, Runnable task, long delay, long period, TimeUnit unit) {
        PERIODIC.add(Map.entry(executor, task));
        Runnable unlessMeasuring = () -> {
            if (!isMeasuring) {
                task.run();
            }
        };
        return executor.scheduleAtFixedRate(unlessMeasuring, delay, period, unit);
    }
}
