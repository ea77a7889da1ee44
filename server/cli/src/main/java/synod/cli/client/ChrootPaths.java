package synod.cli.client;

/**
 * Translates paths for the admin port, which knows no chroot.
 *
 * @param chroot empty for none
 */
public record ChrootPaths(String chroot) {
    /** Returns the path in the whole tree. */
    public String toServer(String path) {
        return path.equals("/") && !chroot.isEmpty() ? chroot : chroot + path;
    }

    /** Returns true if a path of the whole tree is the chroot, or is below it. */
    public boolean contains(String path) {
        return (path + "/").startsWith(chroot + "/");
    }

    /** Returns the path as the user knows it. It must be one that the chroot {@linkplain #contains contains}. */
    public String toUser(String path) {
        return path.equals(chroot) ? "/" : path.substring(chroot.length());
    }
}
