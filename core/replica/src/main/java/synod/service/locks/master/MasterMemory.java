package synod.service.locks.master;

import synod.kernel.Bytes;

/**
 * Counts what the master remembers for clients: cached, observed and used nodes, events, and closed handles. The first bytes of each
 * session belong to the session itself, so a modest client never depends on the others. One session gets half of the rest.
 */
final class MasterMemory {
    static final int OWN_BYTES = 1_024;

    /** An entry in the set of a session. */
    static final int USE_BYTES = 64;

    /** An entry in the set of a session and in the index of the master, without its path. An event that replaces it needs less. */
    private static final int ENTRY_BYTES = 216;

    final long maxBytes;
    private long sharedBytes;

    MasterMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    static int bytesOf(Bytes path) {
        return ENTRY_BYTES + path.length();
    }

    long sharedBytes() {
        return sharedBytes;
    }

    /** Returns true if a session that has {@code bytes} may get more. */
    boolean fits(long bytes, long more) {
        long shared = bytes + more - OWN_BYTES;
        return shared <= 0 || (shared <= maxBytes / 2 && sharedBytes + more <= maxBytes);
    }

    /** Returns true if a session may remember more closed handles. They never end, so they must leave room for observed nodes. */
    boolean fitsHandles(long bytes, long more) {
        return fits(bytes, more) && sharedBytes + more <= maxBytes / 2;
    }

    /** The bytes of a session have changed. */
    void onChange(long before, long after) {
        sharedBytes += Math.max(0, after - OWN_BYTES) - Math.max(0, before - OWN_BYTES);
    }
}
