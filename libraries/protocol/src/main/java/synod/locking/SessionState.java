package synod.locking;

/** The state of a session, as its client knows it. */
public enum SessionState {
    /** The session and its locks are valid. */
    SAFE,
    /** The lease has ended, and no master has answered yet. */
    JEOPARDY,
    /** The session has ended, with all its locks. */
    EXPIRED,
    /** The application has closed the client. */
    CLOSED;

    /** Returns true if the master may still have the session. */
    public boolean isOpen() {
        return this == SAFE || this == JEOPARDY;
    }
}
