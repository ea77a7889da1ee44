package synod.feature.mirror.apache;

/** Reports a znode that the mirror cannot copy exactly. The message tells the operator what to do. */
final class UnreadableZnodeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String path;

    UnreadableZnodeException(String path, String message) {
        super(message);
        this.path = path;
    }

    /** Reports that the login of the mirror lacks a permission. */
    static UnreadableZnodeException lacking(String permission, String path) {
        return new UnreadableZnodeException(
                path,
                "the mirror lacks the permission " + permission + " for " + path
                        + ", and would lose data or ACLs. Put the login of ZooKeeper's super user into its"
                        + " file in dataDir/mirror-logins");
    }

    String path() {
        return path;
    }
}
