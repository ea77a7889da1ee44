package synod.sim.host;

/** Ends a node's process between two effects. */
final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CrashException() {
        super("crash", null, false, false);
    }
}
