package synod.snapshot;

/** A snapshot file is damaged. */
public final class DamagedSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the file and the damage */
    public DamagedSnapshotException(String message) {
        super(message);
    }
}
