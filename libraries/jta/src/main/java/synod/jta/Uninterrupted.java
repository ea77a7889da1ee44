package synod.jta;

/**
 * Hides an interrupt of this thread until {@link #close}. With a pending interrupt, a driver's next call would close its socket on a
 * virtual thread, and H2 and Derby would close their files. The transaction would then end halfway, and its locks wait for recovery.
 */
final class Uninterrupted implements AutoCloseable {
    private boolean wasInterrupted = Thread.interrupted();

    /** Also hides an interrupt that has come since the start. */
    void hide() {
        wasInterrupted |= Thread.interrupted();
    }

    boolean wasInterrupted() {
        hide();
        return wasInterrupted;
    }

    @Override
    public void close() {
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
