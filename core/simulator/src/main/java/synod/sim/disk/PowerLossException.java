package synod.sim.disk;

/** Thrown to code of a process that has ended. This is no disk failure, so the code must not handle it. */
public final class PowerLossException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the reason */
    public PowerLossException(String message) {
        super(message);
    }
}
