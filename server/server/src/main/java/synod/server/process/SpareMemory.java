package synod.server.process;

import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;

/**
 * Lends the part of the {@linkplain MemoryBudget#poolBytes pool} that the replicated state and the clients do not use to tasks that need a second copy of the tree. The
 * state has priority: when it grows, a task learns at its next check that it must end. For any thread.
 */
public final class SpareMemory {
    private final long capacity;
    private long stateBytes;
    private long lentBytes;

    /** Creates the memory of a server whose state is empty. */
    public SpareMemory(MemoryBudget memory) {
        // Small tasks must also work on a server that is full.
        this.capacity = memory.poolBytes(0) + memory.bytes(MemoryShare.CACHES) / 8;
    }

    /** Sets the memory that the replicated state, the watches and the connections use now. */
    public synchronized void onState(long bytes) {
        stateBytes = bytes;
    }

    /** Returns the bytes that all tasks together can get now. */
    public synchronized long unusedBytes() {
        return Math.max(0, capacity - stateBytes);
    }

    /** Begins an empty loan. */
    public Loan lend() {
        return new Loan();
    }

    /** The memory of one task. */
    public final class Loan implements AutoCloseable {
        private long bytes;

        private Loan() {}

        /** Sets the memory that the task uses now. Returns false if the task must end. */
        public boolean covers(long usedBytes) {
            synchronized (SpareMemory.this) {
                boolean fits = usedBytes == 0 || stateBytes + lentBytes - bytes + usedBytes <= capacity;
                // A task that asks for too much must not end the others.
                if (fits) {
                    lentBytes += usedBytes - bytes;
                    bytes = usedBytes;
                }
                return fits;
            }
        }

        /** Gives the memory back. */
        @Override
        public void close() {
            covers(0);
        }
    }
}
