package synod.sim.world;

/** Thrown by a checker that finds a broken rule. */
final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ViolationException(String message) {
        super(message);
    }
}
