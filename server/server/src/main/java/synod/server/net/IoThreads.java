package synod.server.net;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Threads that share a batch of system calls with the event loop. Each thread takes the next call that is still free. So the event loop
 * never waits for a thread to wake up, only for calls that have begun, and it also completes a batch without any thread.
 */
public final class IoThreads implements AutoCloseable {
    /** To wake a thread takes about as long as some calls, so each thread needs this many. */
    private static final int CALLS_PER_THREAD = 8;

    /** A thread waits this long before it parks. Under load, the writes of a turn follow its reads within this time. */
    private static final long SPIN_NANOS = 50_000;

    private static final Batch NONE = new Batch(List.of(), 0);

    /** A system call that does not block. Any thread may make it; it must touch nothing that another call of its batch touches. */
    public abstract static class Call {
        private int result;
        private @Nullable Throwable failure;

        /** Makes the call and returns its result. */
        protected abstract int make() throws IOException;

        /** Returns the result of {@link #make}, or throws its exception. Call it after {@link #makeAll}. */
        public final int result() throws Throwable {
            if (failure != null) {
                throw failure;
            }
            return result;
        }

        private void run() {
            try {
                result = make();
            } catch (Throwable e) {
                failure = e;
            }
        }
    }

    /** Each batch has its own counters, so a thread that is late cannot take a call of the next one twice. */
    private static final class Batch {
        final List<? extends Call> calls;
        final int size;
        final int helpers;
        final AtomicInteger taken = new AtomicInteger();
        final AtomicInteger finished = new AtomicInteger();
        volatile @Nullable Thread parkedCaller;

        Batch(List<? extends Call> calls, int helpers) {
            this.calls = calls;
            this.size = calls.size();
            this.helpers = helpers;
        }

        void work() {
            int count = 0;
            for (int next = taken.getAndIncrement(); next < size; next = taken.getAndIncrement()) {
                Call call = calls.get(next);
                call.run();
                count++;
            }
            if (count > 0 && finished.addAndGet(count) == size) {
                LockSupport.unpark(parkedCaller);
            }
        }

        void awaitEnd() {
            long began = System.nanoTime();
            while (finished.get() < size) {
                if (System.nanoTime() - began < SPIN_NANOS) {
                    Thread.onSpinWait();
                } else if (parkedCaller == null) {
                    // Test the counter again after this, because the last thread may have seen no caller.
                    parkedCaller = Thread.currentThread();
                } else {
                    LockSupport.park(this);
                }
            }
        }
    }

    private final List<Thread> threads = new ArrayList<>();
    private final int callsPerThread;
    private volatile Batch current = NONE;
    private volatile boolean isClosed;

    /** Creates threads that are not started yet. */
    public IoThreads(int count) {
        this(count, CALLS_PER_THREAD);
    }

    /** @param callsPerThread the number of calls of a batch for each thread that helps */
    public IoThreads(int count, int callsPerThread) {
        this.callsPerThread = callsPerThread;
        for (int i = 0; i < count; i++) {
            int index = i;
            Thread thread = new Thread(() -> serve(index), "synod-io-" + (index + 1));
            thread.setDaemon(true);
            threads.add(thread);
        }
    }

    /** Starts the threads. */
    public void start() {
        threads.forEach(Thread::start);
    }

    /** Returns true if a batch of this size is large enough for a thread to help. */
    public boolean wouldHelp(int calls) {
        return helpers(calls) > 0;
    }

    private int helpers(int calls) {
        return Math.min(threads.size(), calls / callsPerThread);
    }

    /** Makes each call once, and returns when all have ended. No thread touches them afterwards. For one caller at a time. */
    public void makeAll(List<? extends Call> calls) {
        Batch batch = new Batch(calls, helpers(calls.size()));
        current = batch;
        wake(0, batch);
        batch.work();
        batch.awaitEnd();
        current = NONE;
    }

    private void wake(int index, Batch batch) {
        if (index < batch.helpers) {
            LockSupport.unpark(threads.get(index));
        }
    }

    private void serve(int index) {
        long idleSince = System.nanoTime();
        while (!isClosed) {
            Batch batch = current;
            if (index < batch.helpers && batch.taken.get() < batch.size) {
                // The threads wake each other, so that the event loop pays for only one.
                wake(2 * index + 1, batch);
                wake(2 * index + 2, batch);
                batch.work();
                idleSince = System.nanoTime();
            } else if (System.nanoTime() - idleSince < SPIN_NANOS) {
                Thread.onSpinWait();
            } else {
                LockSupport.park(this);
            }
        }
    }

    /** Ends the threads after their part of the present batch, and waits for that. {@link #makeAll} continues to work. */
    @Override
    public void close() {
        isClosed = true;
        threads.forEach(LockSupport::unpark);
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
