package synod.sim.multipaxos;

/** Crash of a simulated process. Thrown through the code of the process, and caught by its node. */
final class NodeCrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NodeCrashException() {
        super("simulated crash", null, false, false);
    }
}
