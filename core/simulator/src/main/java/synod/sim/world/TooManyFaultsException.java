package synod.sim.world;

/** Ends a run whose faults have gone beyond those for which the guarantees promise progress. Only its safety is judged. */
public final class TooManyFaultsException extends RuntimeException {
    /** The count of such runs, and their verdict in a report. */
    public static final String UNDECIDED = "undecided: no quorum is left";

    /** A campaign may have one such run in this many. More of them would hide a fault that costs the quorum. */
    public static final int RUNS_FOR_ONE = 100;

    private static final long serialVersionUID = 1;

    /** @param reason its name among the events in the report of a campaign */
    public TooManyFaultsException(String reason) {
        super(reason);
    }
}
