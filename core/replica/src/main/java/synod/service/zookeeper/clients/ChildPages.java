package synod.service.zookeeper.clients;

import java.util.List;
import java.util.function.Consumer;
import synod.kernel.ByteWriter;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.PagedListing;
import synod.wire.zookeeper.ReplyEncoder;

/** Measures and writes the pages of a {@link PagedListing}. The caller has checked the permission for the parent. */
final class ChildPages {
    /** A page ends before the child that would make it longer, unless that is its first one. */
    private static final int PAGE_BYTES = 256 << 10;

    /** A Stat and its marker. */
    private static final int STAT_BYTES = 72;

    private final long maxBytes;
    private final Znode child = new Znode();

    // Sums of the page that is being visited.
    private long bytes;
    private int count;

    /** @param longestBytes the maximum length of a reply */
    ChildPages(long longestBytes) {
        this.maxBytes = Math.min(PAGE_BYTES, longestBytes / 2);
    }

    /** Returns an upper bound for the length of the children in a page. */
    long measure(ClientRequest.ListPage page, Znode parent) {
        visit(page, parent, each -> {});
        return bytes;
    }

    /** Writes the record of a page. */
    void write(ByteWriter out, ClientRequest.ListPage page, Znode parent, List<Identity> identities) {
        int countAt = out.reserveInt();
        boolean isLast = visit(page, parent, each -> out.writeSized(each.name()));
        out.setInt(countAt, count);
        ReplyEncoder.stat(out, parent);
        out.writeInt(isLast ? 0 : 1);
        if (page.withStats()) {
            visit(page, parent, each -> {
                boolean isReadable = AccessControl.allows(each.acl(), Acl.READ, identities);
                out.writeInt(isReadable ? 1 : 0);
                if (isReadable) {
                    ReplyEncoder.stat(out, each);
                }
            });
        }
    }

    /** Returns true if no child follows the page. */
    private boolean visit(ClientRequest.ListPage page, Znode parent, Consumer<Znode> visitor) {
        bytes = 0;
        count = 0;
        return parent.childrenAfter(page.after(), child, each -> {
            int length = Integer.BYTES + each.name().length() + (page.withStats() ? STAT_BYTES : 0);
            if (count == page.limit() || (count > 0 && bytes + length > maxBytes)) {
                return false;
            }
            bytes += length;
            count++;
            visitor.accept(each);
            return true;
        });
    }
}
