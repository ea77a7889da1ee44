package synod.replica.log;

/** Thrown if a server is configured to be alone, and its disk belongs to an ensemble with other voters. */
public final class OtherVotersException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param recorded the voters that the disk belongs to */
    public OtherVotersException(String recorded) {
        super("this data directory belongs to the voters " + recorded
                + ", but the configuration has no other server. Restore the server lines. To leave the others, first run"
                + " synod member remove for each of them. If they are lost, run synod detach");
    }
}
