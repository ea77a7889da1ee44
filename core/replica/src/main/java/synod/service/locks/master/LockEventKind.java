package synod.service.locks.master;

import synod.kernel.MalformedBytesException;

/** An event that the master reports with the next answer to a KeepAlive. */
public enum LockEventKind {
    /** A new master has taken over. The client must empty its cache and observe its nodes again. */
    FAILED_OVER(1),
    /** A node is about to change. The client must drop its copy, and acknowledge this with its next KeepAlive. */
    INVALIDATED(2),
    /** An observed node has changed. The client can read the new state. */
    CHANGED(3);

    private final int code;

    LockEventKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static LockEventKind of(int code) throws MalformedBytesException {
        for (LockEventKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new MalformedBytesException("an event of kind " + code);
    }
}
