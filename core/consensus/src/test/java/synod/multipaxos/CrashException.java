package synod.multipaxos;

/** Stops a node between two of its effects. */
final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CrashException() {
        super("crash", null, false, false);
    }
}
