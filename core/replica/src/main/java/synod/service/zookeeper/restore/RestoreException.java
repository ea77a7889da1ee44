package synod.service.zookeeper.restore;

import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.Reach;

/** A restore or an undo from the history cannot begin or continue. The message is a sentence for the operator. */
public final class RestoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The kinds of refusals. */
    public enum Code {
        /** The history does not reach the moment. */
        TOO_EARLY,
        NO_NODE,
        NO_AUTH,
        /** Only the holder of a lock may write a znode. */
        GUARDED,
        /** Another client has changed a znode since the preview. */
        CHANGED,
        /** A counter cannot be raised. */
        SEQUENCE,
        /** The history has none of the changes to undo. */
        NO_CHANGE,
        /** An undo cannot keep track of its multis. */
        TOO_MANY_MULTIS,
        /** The result would exceed the memory limit. */
        NO_ROOM,
        /** A person has stopped it. */
        CANCELLED
    }

    private final Code code;

    RestoreException(Code code, String message) {
        super(message);
        this.code = code;
    }

    static RestoreException changed(String what) {
        return new RestoreException(
                Code.CHANGED, "another client has changed " + what + " since the preview: preview the restore again");
    }

    static RestoreException tooManyMultis(String reason) {
        return new RestoreException(
                Code.TOO_MANY_MULTIS, "nothing was written, because " + reason + ": undo shorter ranges, newest first");
    }

    /** Returns the refusal for a moment before the reach of a history. */
    public static RestoreException tooEarly(HistoryView history) {
        Reach.Limit limit = history.reach().limit();
        return new RestoreException(
                Code.TOO_EARLY,
                (limit == Reach.Limit.OFF
                                ? "this server has no history, because "
                                : "the history of this server does not reach that moment: ")
                        + limit.reason() + ". Ask another server, or restore from a backup");
    }

    /** Returns the refusal for writes that would stop at the memory limit. */
    public static RestoreException noRoom(long missingBytes) {
        return new RestoreException(
                Code.NO_ROOM,
                "nothing was written, because the result would exceed the memory limit by about "
                        + Math.ceilDiv(missingBytes, 1024)
                        + " KiB: delete other data, raise -Xmx, or bring back a smaller subtree");
    }

    /** Returns the reason why a cancelled request ends. */
    public static RestoreException cancelled() {
        return new RestoreException(Code.CANCELLED, "the request was cancelled");
    }

    /** Returns the refusal for a caller that lacks a permission. */
    public static RestoreException forbidden(String reason) {
        return new RestoreException(Code.NO_AUTH, reason + ": log in as the owner, or with a token of the role admin");
    }

    public Code code() {
        return code;
    }
}
