package synod.admin;

/** Limit for the bytes of all request bodies at one port. For the thread of the HTTP server only. */
final class BodyBudget {
    private static final long MIN_BYTES = 16 << 20;

    private long free;

    /** @param maxBodyBytes the maximum length of one body */
    BodyBudget(int maxBodyBytes) {
        this.free = Math.max(MIN_BYTES, 2L * maxBodyBytes);
    }

    /** Takes bytes from the budget. Returns false, and takes nothing, if too few are left. */
    boolean take(int bytes) {
        boolean hasRoom = bytes <= free;
        free -= hasRoom ? bytes : 0;
        return hasRoom;
    }

    void giveBack(int bytes) {
        free += bytes;
    }
}
