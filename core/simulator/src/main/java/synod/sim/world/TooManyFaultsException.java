package synod.sim.world;

/** Ends a run whose faults have gone beyond those for which the manual promises progress. All checks until then have passed. */
public final class TooManyFaultsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param reason its name among the events in the report of a campaign */
    public TooManyFaultsException(String reason) {
        super(reason);
    }
}
