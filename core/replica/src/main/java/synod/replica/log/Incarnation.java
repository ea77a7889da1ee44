package synod.replica.log;

/**
 * Identifies the run of a server that numbered a request batch. A server that starts takes the next counter after the
 * one in the state, and draws random bits. So a batch that an earlier run sent late is never taken for one of its own.
 *
 * @param counter grows with each incarnation of which a batch was accepted; at least 1
 * @param coin 64 random bits, which differ if two incarnations took the same counter
 */
public record Incarnation(int counter, long coin) {
    /** The incarnation in the state for a server that never sent a request batch. */
    static final Incarnation NONE = new Incarnation(0, 0);

    /** Returns true if this incarnation is newer than the known one, so that it replaces it. */
    public boolean succeeds(Incarnation known) {
        return counter > known.counter;
    }
}
