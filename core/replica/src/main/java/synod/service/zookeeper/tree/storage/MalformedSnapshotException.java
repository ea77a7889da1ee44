package synod.service.zookeeper.tree.storage;

/** A snapshot of replicated state cannot be decoded. The message contains the place and the reason. */
public final class MalformedSnapshotException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param message the reason, with the position */
    public MalformedSnapshotException(String message) {
        super(message);
    }
}
