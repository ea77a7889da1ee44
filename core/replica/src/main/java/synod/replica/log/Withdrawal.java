package synod.replica.log;

import synod.kernel.ByteWriter;

/** Lets a server take back the commands of a client that has left, if it would otherwise have to send them to a leader again. */
public interface Withdrawal {
    /** Returns true if nobody waits for the commands any more. */
    boolean isWanted();

    /**
     * Writes the command that takes the place of one of them. It must make all later ones void, because their first copies can still
     * reach the log.
     */
    void writeReplacement(ByteWriter out);
}
