package synod.service.zookeeper.clients;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.keeper.Listings;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.wire.zookeeper.ClientRequest;

/** Finds an upper bound for the length of the reply to a read, without building the reply. */
final class ReplySizes {
    /** The header and the stat of a reply, or of one of its parts. */
    static final int FIXED_BYTES = 96;

    /** A list of children whose simple bound is longer is measured name by name. */
    private static final int ROUGH_BYTES = 16 << 10;

    private final Tree tree;
    private final long longestBytes;
    private final long longestBatchBytes;
    private final Znode znode = new Znode();
    private final Listings listings;
    private final ChildPages pages;

    private long nameBytes;

    ReplySizes(Tree tree, ClientLimits limits) {
        this.longestBytes = limits.longestReplyBytes();
        this.longestBatchBytes = limits.longestBatchBytes();
        this.tree = tree;
        this.listings = new Listings(tree, longestBytes);
        this.pages = new ChildPages(longestBytes);
    }

    /** Returns the maximum length of the reply to a multi read. The measuring ends above it. */
    long longestMultiRead(ClientState connection) {
        return connection.isKeeperClient ? longestBatchBytes : longestBytes;
    }

    /** Returns true if a read visits so much that even its measuring must wait for room in a turn. */
    boolean isLarge(ClientState connection, ClientRequest request) {
        return steps(connection, request) > tree.work().smallSteps();
    }

    /** Estimates the work of a read from the counters of its znodes, and visits no children. */
    private long steps(ClientState connection, ClientRequest request) {
        return switch (request) {
            case ClientRequest.GetData _, ClientRequest.Exists _, ClientRequest.Ping _ -> 0;
            case ClientRequest.GetChildren list -> children(list.path());
            case ClientRequest.ListChildren list -> children(list.path());
            case ClientRequest.ListDescendants list ->
                tree.find(list.path(), znode)
                        ? WorkMeter.DESCENDANT * Math.min(Integer.toUnsignedLong(list.limit()), znode.descendants())
                        : 0;
            case ClientRequest.ListPage page -> Math.min(page.limit(), children(page.path()));
            case ClientRequest.GetEphemerals _ -> tree.ephemeralsOf(connection.session);
            case ClientRequest.SetWatches set -> {
                // Persistent watches also need a search for their missed events.
                boolean searches = !set.lists().persistent().isEmpty()
                        || !set.lists().persistentRecursive().isEmpty();
                yield searches
                        ? tree.work().smallSteps() + 1
                        : (long) WorkMeter.LOOKUP * ClientWatches.count(set.lists());
            }
            case ClientRequest.MultiRead multi -> {
                long sum = 0;
                for (int i = 0; i < multi.reads().size() && sum <= tree.work().smallSteps(); i++) {
                    sum += WorkMeter.LOOKUP + steps(connection, multi.reads().get(i));
                }
                yield sum;
            }
            case ClientRequest.Write _,
                    ClientRequest.Refused _,
                    ClientRequest.GetAcl _,
                    ClientRequest.Check _,
                    ClientRequest.GetAllChildrenNumber _,
                    ClientRequest.Sync _,
                    ClientRequest.CloseSession _,
                    ClientRequest.Auth _,
                    ClientRequest.Sasl _,
                    ClientRequest.AddWatch _,
                    ClientRequest.CheckWatches _,
                    ClientRequest.RemoveWatches _,
                    ClientRequest.WhoAmI _,
                    ClientRequest.Reconfig _,
                    ClientRequest.ServiceCall _,
                    ClientRequest.Unknown _ -> 0;
        };
    }

    private int children(Bytes path) {
        return tree.find(path, znode) ? znode.numChildren() : 0;
    }

    /** Returns the bound for the present tree. */
    long of(ClientState connection, ClientRequest request) {
        return FIXED_BYTES
                + switch (request) {
                    case ClientRequest.GetData getData -> ofData(getData.path());
                    case ClientRequest.GetChildren getChildren -> ofChildren(getChildren.path());
                    case ClientRequest.GetAcl getAcl ->
                        tree.find(getAcl.path(), znode) ? TreeMemory.of(znode.acl()) : 0;
                    case ClientRequest.ListChildren listChildren -> listings.measure(listChildren);
                    case ClientRequest.ListDescendants listDescendants ->
                        listings.measure(listDescendants, connection.identities());
                    case ClientRequest.ListPage listPage -> ofPage(listPage);
                    case ClientRequest.MultiRead multiRead -> ofParts(connection, multiRead.reads());
                    case ClientRequest.GetEphemerals _ -> of(tree.ephemerals(connection.session, Bytes.EMPTY));
                    case ClientRequest.WhoAmI _ ->
                        connection.encodedIdentities().length();
                    // These replies are short, or not much longer than their requests.
                    case ClientRequest.Write _,
                            ClientRequest.Refused _,
                            ClientRequest.Exists _,
                            ClientRequest.Check _,
                            ClientRequest.GetAllChildrenNumber _,
                            ClientRequest.Sync _,
                            ClientRequest.Ping _,
                            ClientRequest.CloseSession _,
                            ClientRequest.Auth _,
                            ClientRequest.Sasl _,
                            ClientRequest.SetWatches _,
                            ClientRequest.AddWatch _,
                            ClientRequest.CheckWatches _,
                            ClientRequest.RemoveWatches _,
                            ClientRequest.Reconfig _,
                            ClientRequest.ServiceCall _,
                            ClientRequest.Unknown _ -> 0;
                };
    }

    /** Returns the length of a list of paths. */
    static long of(List<Bytes> paths) {
        long sum = 0;
        for (Bytes path : paths) {
            sum += Integer.BYTES + path.length();
        }
        return sum;
    }

    /** Returns true if a list of the children of a znode is not longer than a reply may be. */
    boolean fitsChildren(Znode parent) {
        return roughly(parent) <= longestBytes || exactly(parent) <= longestBytes;
    }

    /** Returns the length of the value, or of the list of children, that a part of a multi read returns for its znode. */
    long ofContent(ClientRequest.Read read, Znode found) {
        if (read instanceof ClientRequest.GetChildren) {
            return exactly(found);
        }
        return read instanceof ClientRequest.GetData ? found.dataLength() : 0;
    }

    private long ofData(Bytes path) {
        return tree.find(path, znode) ? znode.dataLength() : 0;
    }

    private long ofChildren(Bytes path) {
        if (!tree.find(path, znode)) {
            return 0;
        }
        long rough = roughly(znode);
        return rough <= ROUGH_BYTES ? rough : exactly(znode);
    }

    private long ofPage(ClientRequest.ListPage page) {
        return tree.find(page.path(), znode) ? pages.measure(page, znode) : 0;
    }

    private long roughly(Znode parent) {
        return (long) parent.numChildren() * (Integer.BYTES + tree.longestName());
    }

    private long exactly(Znode parent) {
        nameBytes = 0;
        parent.children((array, offset, length) -> nameBytes += Integer.BYTES + length);
        return nameBytes;
    }

    private long ofParts(ClientState connection, List<ClientRequest.Read> reads) {
        long sum = 0;
        long longest = longestMultiRead(connection);
        for (int i = 0; i < reads.size() && sum <= longest; i++) {
            ClientRequest.Read read = reads.get(i);
            long part = read instanceof ClientRequest.GetChildren
                    ? FIXED_BYTES + (tree.find(read.path(), znode) ? exactly(znode) : 0)
                    : of(connection, read);
            // Each part is built in the heap as a whole.
            sum += part > longestBytes ? Math.max(part, longest) : part;
        }
        return sum;
    }
}
