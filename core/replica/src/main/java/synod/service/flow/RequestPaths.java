package synod.service.flow;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.flow.load.Lane;
import synod.service.flow.load.RequestCost;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.keeper.Listings;
import synod.service.zookeeper.tree.SubtreeDeletion;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.tree.WatchKind;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.RequestHeader;

/** Finds the lane, the cost and the paths of a request that waits. It costs what it would read, return or delete now. */
final class RequestPaths {
    private static final int MANY_CHILDREN = 256;
    private static final int NAMES_PER_UNIT = 64;
    private static final int BYTES_PER_NAME = 16;
    private static final int ANSWER_BYTES_PER_UNIT = 1_024;

    /** A child with its Stat and data, or a whole path, counts as this many names. */
    private static final int NAMES_PER_DETAIL = 8;

    /** The children in a full page with short names. */
    private static final int PAGE_CHILDREN = 16_384;

    private static final int DELETES_PER_UNIT = 8;

    /** Keeps the sums of a turn far from an overflow. */
    private static final int MAX_UNITS = 1 << 20;

    /** The length from which a request for many znodes is a bulk request, and a write is long. */
    private static final int LONG_BYTES = 32 << 10;

    private static final int PATH_AT = RequestHeader.LENGTH + Integer.BYTES;

    private static final RequestDecoder READS = new RequestDecoder(false);

    private final Tree tree;
    private final Watches watches;
    private final Znode znode = new Znode();
    private final Znode child = new Znode();

    // The client whose request is being classified.
    private List<Identity> identities = List.of();
    private long session;

    // Sums for the request that is being classified.
    private int parts;
    private long events;
    private long names;
    private long deleted;
    private long answerBytes;

    RequestPaths(Tree tree, Watches watches) {
        this.watches = watches;
        this.tree = tree;
    }

    /** Sets the lane and the cost of the first request of a client. */
    void classify(HeldClient client, Bytes frame, boolean isPrivileged) {
        int type = RequestCost.type(frame);
        measure(client.view, frame);
        long more = events / RequestCost.EVENTS_PER_UNIT
                + names / NAMES_PER_UNIT
                + answerBytes / ANSWER_BYTES_PER_UNIT
                + deleted / DELETES_PER_UNIT;
        client.units = (int) Math.min(MAX_UNITS, RequestCost.of(frame) + more);
        client.lane = isPrivileged || isVital(client.view, frame) ? Lane.VITAL : lane(type, frame);
    }

    /** Measures a request for {@link #parts} and {@link #answerBytes}. */
    void measure(ClientView client, Bytes frame) {
        identities = client.identities();
        session = client.session();
        parts = 0;
        events = 0;
        names = 0;
        deleted = 0;
        answerBytes = 0;
        int type = RequestCost.type(frame);
        Bytes body = frame.length() < RequestHeader.LENGTH ? Bytes.EMPTY : RequestHeader.body(frame);
        try {
            switch (type) {
                case OpCode.MULTI_READ, OpCode.LIST_WITH_STAT_AND_DATA, OpCode.LIST_RECURSIVE, OpCode.LIST_PAGE -> {
                    ClientRequest request = READS.decode(type, body, true, true);
                    if (request instanceof ClientRequest.MultiRead multi) {
                        multi.reads().forEach(this::measureRead);
                    } else if (request instanceof ClientRequest.Read read) {
                        measureRead(read);
                    } else if (request instanceof ClientRequest.ListPage page && mayRead(page.path())) {
                        int children = Math.min(Math.min(page.limit(), PAGE_CHILDREN), znode.numChildren());
                        names += (long) children * (page.withStats() ? NAMES_PER_DETAIL : 1);
                    }
                }
                case OpCode.MULTI, OpCode.REMOVE_RECURSIVE -> {
                    Request write = RequestDecoder.write(type, body);
                    (write instanceof Request.Multi multi ? multi.parts() : List.of(write)).forEach(this::measureWrite);
                }
                // The path says all about the other operations.
                default -> measurePart(path(frame), type);
            }
        } catch (MalformedBytesException e) {
            // The service refuses the request in order.
            parts = 1;
        }
    }

    /** Returns the number of operations in the request; at least 1. */
    int parts() {
        return Math.max(1, parts);
    }

    /** Returns the estimated length of the data and the names in the answer. */
    long answerBytes() {
        return answerBytes + names * BYTES_PER_NAME;
    }

    /** Returns the number of paths that a request would add to those that its connection watches. */
    int newWatches(long connection, Bytes frame) {
        int type = RequestCost.type(frame);
        return switch (type) {
            case OpCode.EXISTS,
                    OpCode.GET_DATA,
                    OpCode.GET_CHILDREN,
                    OpCode.GET_CHILDREN2,
                    OpCode.FILTERED_LIST,
                    OpCode.LIST_PAGE,
                    OpCode.LIST_WITH_STAT_AND_DATA -> newWatch(connection, frame);
            case OpCode.MULTI_READ -> newWatchesOfParts(connection, frame);
            case OpCode.ADD_WATCH -> watches.contains(WatchKind.ANY, path(frame), connection) ? 0 : 1;
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> restoredWatches(type, frame);
            default -> 0;
        };
    }

    private int newWatch(long connection, Bytes frame) {
        Bytes path = path(frame);
        int flagAt = PATH_AT + path.length();
        return flagAt < frame.length() && frame.at(flagAt) != 0 && !watches.contains(WatchKind.ANY, path, connection)
                ? 1
                : 0;
    }

    private int newWatchesOfParts(long connection, Bytes frame) {
        try {
            if (!(READS.decode(OpCode.MULTI_READ, RequestHeader.body(frame), true, true)
                    instanceof ClientRequest.MultiRead multi)) {
                return 0;
            }
            return (int) multi.reads().stream()
                    .filter(ClientRequest.Read::watch)
                    .map(ClientRequest.Read::path)
                    .distinct()
                    .filter(path -> !watches.contains(WatchKind.ANY, path, connection))
                    .count();
        } catch (MalformedBytesException e) {
            // The service refuses the request in order.
            return 0;
        }
    }

    private static int restoredWatches(int type, Bytes frame) {
        try {
            if (!(READS.decode(type, RequestHeader.body(frame)) instanceof ClientRequest.SetWatches set)) {
                return 0;
            }
            RearmedWatches lists = set.lists();
            // A path with several kinds of watches counts once.
            Set<Bytes> watched = new LinkedHashSet<>(lists.data());
            watched.addAll(lists.exists());
            watched.addAll(lists.children());
            watched.addAll(lists.persistent());
            watched.addAll(lists.persistentRecursive());
            return watched.size();
        } catch (MalformedBytesException e) {
            // The service refuses the request in order.
            return 0;
        }
    }

    /** Adds the watch events or the answer of one operation to the sums. */
    private void measurePart(Bytes path, int type) {
        parts++;
        switch (type) {
            case OpCode.GET_DATA -> answerBytes += mayRead(path) ? Math.max(0, znode.dataLength()) : 0;
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2, OpCode.FILTERED_LIST ->
                names += mayRead(path) ? znode.numChildren() : 0;
            case OpCode.GET_EPHEMERALS -> names += (long) NAMES_PER_DETAIL * tree.ephemeralsOf(session);
            case OpCode.SET_DATA -> events += watches.countEvents(path, false);
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.CREATE_IF_NOT_EXISTS,
                    OpCode.TRY_REMOVE -> events += watches.countEvents(path, true);
            default -> {
                // Other operations have short answers and cause no events.
            }
        }
    }

    private void measureRead(ClientRequest.Read read) {
        measurePart(read.path(), RequestEncoder.typeOf(read));
        if (read instanceof ClientRequest.ListDescendants list && mayRead(list.path())) {
            names += NAMES_PER_DETAIL * Math.min(Integer.toUnsignedLong(list.limit()), znode.descendants());
        } else if (read instanceof ClientRequest.ListChildren list && list.hasDetails() && mayRead(list.path())) {
            names += (long) NAMES_PER_DETAIL * znode.numChildren();
            if (list.withData()) {
                znode.allChildren(child, each -> {
                    answerBytes += Listings.isWanted(list, each) ? Math.max(0, each.dataLength()) : 0;
                    return true;
                });
            }
        }
    }

    private void measureWrite(Request write) {
        if (!(write instanceof Request.DeleteRecursive delete)) {
            measurePart(write.path(), RequestEncoder.typeOf(write));
            return;
        }
        parts++;
        // The tree refuses a subtree above the limit by its counter, without a visit.
        long limit = Math.min(Integer.toUnsignedLong(delete.limit()), SubtreeDeletion.MAX_ZNODES);
        long below = tree.find(delete.path(), znode) ? znode.descendants() : 0;
        if (below < limit) {
            deleted += below;
            // The estimate is that the watchers of the root also watch its descendants.
            events += watches.countEvents(delete.path(), true) + below * watches.countEvents(delete.path(), false);
        }
    }

    /** Looks up a znode, and returns true if the client may read it. */
    private boolean mayRead(Bytes path) {
        return tree.find(path, znode) && AccessControl.allows(znode.acl(), Acl.READ, identities);
    }

    private Lane lane(int type, Bytes frame) {
        if (names > MANY_CHILDREN) {
            return Lane.BULK;
        }
        if (OpCode.isWrite(type) || type == OpCode.SYNC || type == OpCode.RECONFIG || type == OpCode.SERVICE_CALL) {
            return frame.length() > LONG_BYTES || deleted > MANY_CHILDREN ? Lane.LONG_WRITE : Lane.WRITE;
        }
        return switch (type) {
            case OpCode.GET_EPHEMERALS -> Lane.BULK;
            case OpCode.MULTI_READ, OpCode.SET_WATCHES, OpCode.SET_WATCHES2 ->
                frame.length() > LONG_BYTES ? Lane.BULK : Lane.READ;
            default -> Lane.READ;
        };
    }

    /** Returns true for requests that keep or end a session. */
    static boolean isVital(int type) {
        return type == OpCode.PING || type == OpCode.CLOSE_SESSION || type == OpCode.AUTH || type == OpCode.SASL;
    }

    /** Returns true for requests that keep or end a session, or release a lock. */
    boolean isVital(ClientView client, Bytes frame) {
        return isVital(RequestCost.type(frame)) || isRelease(client, frame);
    }

    /** Returns true for the end of a session, and for the delete of an ephemeral znode by its owner. */
    boolean isRelease(ClientView client, Bytes frame) {
        int type = RequestCost.type(frame);
        return type == OpCode.CLOSE_SESSION
                || ((type == OpCode.DELETE || type == OpCode.TRY_REMOVE) && owns(client, path(frame)));
    }

    private boolean owns(ClientView client, Bytes path) {
        return client.session() != 0 && tree.find(path, znode) && znode.ephemeralOwner() == client.session();
    }

    /** Returns the path at the start of a request; empty if there is none. */
    private static Bytes path(Bytes frame) {
        if (frame.length() < PATH_AT) {
            return Bytes.EMPTY;
        }
        int length = (frame.at(PATH_AT - 4) & 0xff) << 24
                | (frame.at(PATH_AT - 3) & 0xff) << 16
                | (frame.at(PATH_AT - 2) & 0xff) << 8
                | (frame.at(PATH_AT - 1) & 0xff);
        return length < 0 || length > frame.length() - PATH_AT ? Bytes.EMPTY : frame.slice(PATH_AT, length);
    }

    /** Calls {@code visitor} with the path and the type of each operation of a request. */
    static void forEach(Bytes frame, ObjIntConsumer<Bytes> visitor) {
        int type = RequestCost.type(frame);
        if (type != OpCode.MULTI && type != OpCode.MULTI_READ) {
            visitor.accept(path(frame), type);
            return;
        }
        try {
            if (type == OpCode.MULTI_READ) {
                if (READS.decode(type, RequestHeader.body(frame), true, true)
                        instanceof ClientRequest.MultiRead multi) {
                    multi.reads().forEach(read -> visitor.accept(read.path(), RequestEncoder.typeOf(read)));
                }
            } else if (RequestDecoder.write(type, RequestHeader.body(frame)) instanceof Request.Multi multi) {
                multi.parts().forEach(part -> visitor.accept(part.path(), RequestEncoder.typeOf(part)));
            }
        } catch (MalformedBytesException e) {
            // The service refuses the request in order.
            visitor.accept(Bytes.EMPTY, type);
        }
    }
}
