package synod.replica.log;

import synod.kernel.LevelRange;

/** Thrown if the data on this server's disk cannot be used and no other server can repair them. */
public final class UnusableStateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the problem and the next step, for the operator */
    public UnusableStateException(String message) {
        super(message);
    }

    /** Returns the exception of a release that does not support the feature level of the data. */
    public static UnusableStateException ofLevel(int level, LevelRange supported) {
        return new UnusableStateException(
                "these data have feature level " + level
                        + ", and this release supports only " + supported
                        + ". Install the release of the other servers, or restore a backup from before the upgrade was finished");
    }

    /** Returns the exception for data of a server with ZAB, which Synod's own protocol cannot use. */
    public static UnusableStateException ofZab() {
        return new UnusableStateException(
                "the data directory belongs to a server with synod.protocol=zab. Set this line again,"
                        + " or start with an empty data directory");
    }
}
