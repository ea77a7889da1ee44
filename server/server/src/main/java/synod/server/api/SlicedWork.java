package synod.server.api;

import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.Node;

/**
 * Runs long reads of the replica in slices, so that the event loop keeps serving clients. All reads together get at most one
 * millisecond at a time, and then pause for as long. For the event loop only.
 */
// Ignore the future of the next slice: it ends with the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SlicedWork {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final long SLICE_NANOS = 1_000_000;
    private static final int MAX_JOBS = 32;

    /** The heap of the page that a running read collects. */
    public static final int PAGE_BYTES = 1 << 20;

    /** A short piece of work. The state may change between two steps. */
    public interface Step {
        /** Returns true after the last step. */
        boolean run(Node node);
    }

    private record Job(ApiCall call, Step step) {}

    private final ScheduledExecutorService loop;
    private final Supplier<@Nullable Node> node;
    private final ArrayDeque<Job> jobs = new ArrayDeque<>();

    /** The reads that have not begun, and so have no memory yet. */
    private final ArrayDeque<Job> waiting = new ArrayDeque<>();

    private final int maxRunning;

    /** @param maxRunning the number of reads that take turns; further ones wait */
    public SlicedWork(ScheduledExecutorService loop, Supplier<@Nullable Node> node, int maxRunning) {
        this.maxRunning = maxRunning;
        this.loop = loop;
        this.node = node;
    }

    /** Returns the replica. */
    public Node node() {
        Node present = node.get();
        if (present == null) {
            throw ApiException.loading();
        }
        return present;
    }

    /** Repeats a step until it is done, or until it refuses the call. */
    public void start(ApiCall call, Step step) {
        if (jobs.size() + waiting.size() >= MAX_JOBS) {
            throw ApiException.busy();
        }
        if (jobs.size() == maxRunning) {
            waiting.addLast(new Job(call, step));
            return;
        }
        jobs.addLast(new Job(call, step));
        if (jobs.size() == 1) {
            loop.execute(this::slice);
        }
    }

    private void slice() {
        Job job = jobs.getFirst();
        boolean[] isOpen = {false};
        try {
            ApiCall.attempt(job.call.then(), () -> isOpen[0] = !advance(job.step));
        } catch (RuntimeException e) {
            log.error("cannot answer {}", job.call.request().name(), e);
            job.call
                    .then()
                    .accept(ApiException.unavailable("the request has failed: see the log of the server")
                            .answer());
        }
        jobs.removeFirst();
        if (isOpen[0]) {
            jobs.addLast(job);
        } else if (!waiting.isEmpty()) {
            jobs.addLast(waiting.removeFirst());
        }
        if (!jobs.isEmpty()) {
            // The loop would run a task without a delay before it looks at its sockets.
            loop.schedule(this::slice, SLICE_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private boolean advance(Step step) {
        Node present = node();
        long until = System.nanoTime() + SLICE_NANOS;
        boolean isDone = step.run(present);
        while (!isDone && System.nanoTime() - until < 0) {
            isDone = step.run(present);
        }
        return isDone;
    }
}
