package synod.service.zookeeper.clients;

/** A report to the leader about the sessions whose clients were heard. It also measures the age of the state. It may get lost. */
public interface SessionReport {
    /** Returns the ids of the sessions. They must not be changed. */
    long[] sessions();

    /** Returns the sessions whose clients were heard and refused. They get no lease, so a leader may ignore them. */
    long[] refusedSessions();

    /** Returns true if no client needs the answer before the next regular round of heartbeats has brought it. */
    boolean mayWait();

    /** A leader has restarted the timers of the sessions, and a quorum has followed it afterwards. */
    void onConfirmed();

    /** This server has applied everything that the confirming leader had chosen. */
    void onCaughtUp();

    /**
     * Returns true if the leader has had time to end a session of this report since it was sent. The report can then renew no lease for
     * that session, and its arrival would only restart the timer of a client that may be dead.
     */
    boolean isOutdated();

    /** Returns false if no answer matters any more. */
    boolean isOpen();
}
