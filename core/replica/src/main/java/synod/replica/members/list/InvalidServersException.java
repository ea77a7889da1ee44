package synod.replica.members.list;

import synod.tree.ErrorCode;

/** Thrown if the arguments of a change of the members cannot be used. */
public final class InvalidServersException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    InvalidServersException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns the error for a ZooKeeper client. */
    public ErrorCode code() {
        return code;
    }
}
