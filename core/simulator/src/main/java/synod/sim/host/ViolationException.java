package synod.sim.host;

/** Thrown by a checker that finds a broken rule. */
public final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ViolationException(String message) {
        super(message);
    }
}
