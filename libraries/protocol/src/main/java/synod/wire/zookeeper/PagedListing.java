package synod.wire.zookeeper;

import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * The announcement of {@link OpCode#LIST_PAGE}. A server closes the connection after an unknown operation, so a client first reads
 * {@link #PATH} with getData.
 *
 * <p>The reply to that operation has the names, the Stat of their parent, and the int 1 if more children follow, or else 0. If Stats were
 * requested, each name then has the int 1 and its Stat, or 0 if the caller may not read that child.
 */
public final class PagedListing {
    /** The virtual znode of a server that has the operation. It is not below the chroot of a client. */
    public static final String PATH = "/keeper/synod_paged_listing";

    /** The data of that znode. */
    public static final Bytes VERSION = Paths.of("1");

    private PagedListing() {}
}
