package synod.journal;

/**
 * The files are good, but this server cannot use them. Either a newer version wrote them, or they belong to another
 * journal. The message says what to do. Nothing was changed on the disk.
 */
public final class UnusableFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the file, the reason and what to do */
    public UnusableFormatException(String message) {
        super(message);
    }

    /**
     * Refuses a file with an unknown version.
     *
     * @throws UnusableFormatException if {@code version} is higher than {@code known}
     */
    public static void refuseNewer(String file, int version, int known) {
        if (version > known) {
            throw new UnusableFormatException(file + " was written in format version " + version
                    + " by a newer version of Synod. This version"
                    + " reads formats up to " + known
                    + ". Start the newer version again, or delete the content of the directory so that the"
                    + " server copies the state from its peers.");
        }
    }
}
