package synod.replica.identity.data;

/**
 * A file or directory of a server.
 *
 * @param isInLogDir true for a place in {@code dataLogDir}, and false for one in {@code dataDir}. The two can be the same directory
 * @param path relative, with slashes; empty for that directory itself
 */
public record Place(boolean isInLogDir, String path) {
    public static final Place DATA_DIR = new Place(false, "");
    public static final Place LOG_DIR = new Place(true, "");
    public static final Place ROOT = DATA_DIR.child("synod");
    public static final Place JOURNAL_ROOT = LOG_DIR.child("synod");

    /** The file that a server leaves when its data disappears while it runs. */
    public static final Place LOSS_MARK = DATA_DIR.child("synod-lost");

    /** The file that keeps a server out of every bootstrap after a quarantine. Moving {@link #ROOT} away clears it. */
    public static final Place NO_BOOTSTRAP = ROOT.child("no-bootstrap");

    public Place child(String name) {
        return new Place(isInLogDir, path.isEmpty() ? name : path + "/" + name);
    }

    public Place parent() {
        return new Place(isInLogDir, path.substring(0, Math.max(0, path.lastIndexOf('/'))));
    }
}
