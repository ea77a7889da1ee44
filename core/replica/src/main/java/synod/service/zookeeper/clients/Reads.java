package synod.service.zookeeper.clients;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ProtocolOptions;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.keeper.KeeperZnodes;
import synod.service.zookeeper.keeper.Listings;
import synod.service.zookeeper.tree.EarlyAclCheck;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/** Answers reads from the applied state of this server, with the checks in ZooKeeper's order. */
final class Reads {
    /** A longer reply to a multi read of ClickHouse is written in pieces. */
    private static final int WHOLE_BYTES = 1 << 20;

    /** The length of the frame, the xid, the zxid and the error. */
    private static final int REPLY_HEADER_BYTES = 20;

    private static final int PART_HEADER_BYTES = 9;
    private static final int STAT_BYTES = 68;

    private final ServerContext server;
    private final ReadMode mode;
    private final Tree tree;
    private final ClientWatches desk;
    private final Watches watches;
    private final Authentication authentication;
    private final EarlyAclCheck foresight;
    private final long longestBytes;
    private final ProtocolOptions.MultiReadLimits multiReadLimits;
    private final ReplySizes sizes;
    private final WatchBudget watchBudget;
    private final ClientPort port;
    private final Znode znode = new Znode();

    private final KeeperZnodes keeper;
    private final Listings listings;
    private final ChildPages pages;
    private final Replies replies;

    Reads(ServerContext server, ClientWatches desk, Authentication authentication, Replies replies) {
        this.server = server;
        this.replies = replies;
        ZooKeeperSettings settings = server.settings;
        this.port = server.held;
        this.tree = server.state.tree();
        this.keeper = server.keeper;
        this.mode = settings.reads();
        this.longestBytes = settings.limits().longestReplyBytes();
        this.multiReadLimits = settings.protocol().multiRead();
        this.sizes = new ReplySizes(tree, settings.limits());
        this.watchBudget = new WatchBudget(server.loans, desk.watches(), port);
        this.listings = new Listings(tree, longestBytes);
        this.pages = new ChildPages(longestBytes);
        this.desk = desk;
        this.watches = desk.watches();
        this.authentication = authentication;
        this.foresight = new EarlyAclCheck(tree);
    }

    ReplySizes sizes() {
        return sizes;
    }

    /** Returns false for a request that sets more watches again than there is room for. Clients ignore errors of that request. */
    boolean admits(ClientState connection, ClientRequest request) {
        return !(request instanceof ClientRequest.SetWatches set) || watchBudget.admitsAgain(connection, set.lists());
    }

    /** Returns true if the answer must wait for a read barrier. */
    boolean needsBarrier(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Sync _ -> true;
            case ClientRequest.Read _,
                    ClientRequest.GetAcl _,
                    ClientRequest.GetAllChildrenNumber _,
                    ClientRequest.GetEphemerals _,
                    ClientRequest.MultiRead _,
                    ClientRequest.ListPage _,
                    ClientRequest.Check _ -> mode != ReadMode.LOCAL;
            case ClientRequest.Write _,
                    ClientRequest.Refused _,
                    ClientRequest.Ping _,
                    ClientRequest.CloseSession _,
                    ClientRequest.Auth _,
                    ClientRequest.Sasl _,
                    ClientRequest.SetWatches _,
                    ClientRequest.AddWatch _,
                    ClientRequest.CheckWatches _,
                    ClientRequest.RemoveWatches _,
                    ClientRequest.WhoAmI _,
                    ClientRequest.Reconfig _,
                    ClientRequest.ServiceCall _,
                    ClientRequest.Unknown _ -> false;
        };
    }

    /**
     * Appends the answer to a request that is neither a write nor about the connection itself.
     *
     * @return false if the connection must end instead, because the reply to a multi read would be too long
     */
    boolean answer(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest request) {
        switch (request) {
            case ClientRequest.GetData getData -> answerData(connection, out, xid, zxid, getData);
            case ClientRequest.Exists exists -> exists(connection, out, xid, zxid, exists);
            case ClientRequest.GetChildren getChildren -> answerChildren(connection, out, xid, zxid, getChildren);
            // The answer always has this xid, also if the request had another one.
            case ClientRequest.Ping _ -> ReplyEncoder.done(out, Xid.PING, zxid);
            case ClientRequest.Sync sync -> ReplyEncoder.synced(out, xid, zxid, sync.path());
            case ClientRequest.Refused refused -> refuse(connection, out, xid, zxid, refused.reply());
            case ClientRequest.GetAcl getAcl -> answerAcl(connection, out, xid, zxid, getAcl);
            case ClientRequest.GetAllChildrenNumber getAllChildrenNumber ->
                answerAllChildrenNumber(connection, out, xid, zxid, getAllChildrenNumber);
            case ClientRequest.GetEphemerals getEphemerals ->
                answerEphemerals(connection, out, xid, zxid, getEphemerals);
            case ClientRequest.MultiRead multiRead -> {
                return multiRead(connection, out, xid, zxid, multiRead);
            }
            case ClientRequest.ListChildren list -> answerList(connection, out, xid, zxid, list);
            case ClientRequest.ListDescendants list -> answerList(connection, out, xid, zxid, list);
            case ClientRequest.ListPage listPage -> answerPage(connection, out, xid, zxid, listPage);
            case ClientRequest.Check check -> {
                Caller caller = new Caller(connection.session, connection.identities());
                ReplyEncoder.failed(out, xid, zxid, tree.check(check.check(), caller));
            }
            case ClientRequest.SetWatches set -> {
                desk.setAgain(connection, set);
                ReplyEncoder.failed(out, xid, zxid, set.endsInNull() ? ErrorCode.MARSHALLING_ERROR : ErrorCode.OK);
            }
            case ClientRequest.AddWatch add -> {
                WatchKind kind = add.recursive() ? WatchKind.PERSISTENT_RECURSIVE : WatchKind.PERSISTENT;
                ErrorCode refusal = watch(connection, kind, add.path());
                if (refusal == ErrorCode.OK) {
                    ReplyEncoder.watchAdded(out, xid, zxid);
                } else {
                    ReplyEncoder.failed(out, xid, zxid, refusal);
                }
            }
            case ClientRequest.CheckWatches check -> {
                boolean found = watches.contains(check.watchKind(), check.path(), connection.id);
                ReplyEncoder.failed(out, xid, zxid, found ? ErrorCode.OK : ErrorCode.NO_WATCHER);
            }
            case ClientRequest.RemoveWatches remove -> {
                boolean found = watches.remove(remove.watchKind(), remove.path(), connection.id);
                ReplyEncoder.failed(out, xid, zxid, found ? ErrorCode.OK : ErrorCode.NO_WATCHER);
            }
            case ClientRequest.WhoAmI _ -> ReplyEncoder.whoAmI(out, xid, zxid, authentication.shown(connection));
            case ClientRequest.Reconfig _ -> {
                if (!tree.find(Paths.CONFIG, znode)) {
                    throw new InvariantViolationException("the tree has no znode for the members");
                }
                ReplyEncoder.data(out, xid, zxid, znode);
            }
            case ClientRequest.Write _,
                    ClientRequest.CloseSession _,
                    ClientRequest.Auth _,
                    ClientRequest.Sasl _,
                    ClientRequest.ServiceCall _,
                    ClientRequest.Unknown _ -> throw new InvariantViolationException("no answer to " + request);
        }
        return true;
    }

    /** Reports the length of an answer if it is too long for a Java client, or almost. ClickHouse has no such limit. */
    void onAnswered(ClientState connection, ClientRequest request, int frameBytes) {
        if (frameBytes < ClientNote.LongReply.MIN_BYTES || connection.isKeeperClient) {
            return;
        }
        ClientRequest first =
                request instanceof ClientRequest.MultiRead multi ? multi.reads().get(0) : request;
        Bytes path = first instanceof ClientRequest.Read read ? read.path().compact() : Bytes.EMPTY;
        port.note(new ClientNote.LongReply(
                connection.session, connection.address(), request.getClass(), path, frameBytes - Integer.BYTES));
    }

    private void refuse(ClientState connection, ByteWriter out, int xid, long zxid, Reply reply) {
        if (connection.acceptsRefusals && reply.equals(Reply.Failed.of(ErrorCode.THROTTLED_OP))) {
            ClientState.Retry retry = Objects.requireNonNullElse(connection.retry, ClientState.Retry.WITHOUT_ESTIMATE);
            ReplyEncoder.refused(out, xid, zxid, retry.afterMillis(), retry.overloadStep());
        } else {
            ReplyEncoder.written(out, xid, zxid, connection.codes.shown(reply));
        }
    }

    /** Returns the error with which the present access lists would refuse a write, or OK. */
    ErrorCode refusal(ClientState connection, Request request) {
        return foresight.refusal(request, connection.identities());
    }

    private void answerData(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.GetData read) {
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ);
        if (refusal == ErrorCode.OK && read.watch()) {
            refusal = watch(connection, WatchKind.DATA, read.path());
        }
        if (refusal == ErrorCode.OK) {
            ReplyEncoder.data(out, xid, zxid, znode);
            server.meter.onRead(read.path(), znode.dataLength());
            return;
        }
        Bytes ofServer = refusal == ErrorCode.NO_NODE && !read.watch() ? keeper.data(read.path()) : null;
        if (ofServer == null) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
        } else {
            ReplyEncoder.data(out, xid, zxid, ofServer);
        }
    }

    /** Sets a watch, or returns the error if there is no room for it. */
    private ErrorCode watch(ClientState connection, WatchKind kind, Bytes path) {
        if (!watchBudget.admits(connection, kind, path)) {
            return connection.codes.atOwnLimit(ErrorCode.QUOTA_EXCEEDED);
        }
        watches.add(kind, path.compact(), connection.id);
        return ErrorCode.OK;
    }

    private ErrorCode tooLong(ClientState connection) {
        port.note(new ClientNote.LimitReached(ClientLimit.REPLY_LENGTH, connection.address(), longestBytes));
        return connection.codes.ofLongReply();
    }

    private void answerEphemerals(
            ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.GetEphemerals read) {
        Bytes wanted = read.prefix() == null || isAll(read.prefix()) ? Bytes.EMPTY : read.prefix();
        List<Bytes> paths = tree.ephemerals(connection.session, wanted);
        if (ReplySizes.of(paths) > longestBytes) {
            ReplyEncoder.failed(out, xid, zxid, tooLong(connection));
        } else {
            ReplyEncoder.ephemerals(out, xid, zxid, paths);
        }
    }

    private void exists(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.Exists read) {
        if (hasNul(read.path())) {
            ReplyEncoder.failed(out, xid, zxid, ErrorCode.BAD_ARGUMENTS);
            return;
        }
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ);
        if (refusal == ErrorCode.NO_AUTH) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        if (read.watch() && watch(connection, WatchKind.DATA, read.path()) != ErrorCode.OK) {
            refusal = connection.codes.atOwnLimit(ErrorCode.QUOTA_EXCEEDED);
        }
        if (refusal == ErrorCode.OK) {
            ReplyEncoder.exists(out, xid, zxid, znode);
            server.meter.onRead(read.path(), 0);
        } else {
            ReplyEncoder.failed(out, xid, zxid, refusal);
        }
    }

    private void answerChildren(
            ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.GetChildren read) {
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ);
        if (refusal == ErrorCode.OK && !sizes.fitsChildren(znode)) {
            refusal = tooLong(connection);
        }
        if (refusal == ErrorCode.OK && read.watch()) {
            refusal = watch(connection, WatchKind.CHILDREN, read.path());
        }
        if (refusal != ErrorCode.OK) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        int namesAt = out.length() + REPLY_HEADER_BYTES;
        ReplyEncoder.children(out, xid, zxid, znode, read.withStat());
        count(read, out.length() - namesAt);
    }

    private void answerPage(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.ListPage page) {
        ErrorCode refusal = lookUp(connection, page.path(), Acl.READ);
        if (refusal == ErrorCode.OK && pages.measure(page, znode) > longestBytes) {
            refusal = tooLong(connection);
        }
        if (refusal == ErrorCode.OK && page.watch()) {
            refusal = watch(connection, WatchKind.CHILDREN, page.path());
        }
        if (refusal != ErrorCode.OK) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        int start = ReplyEncoder.begin(out, xid, zxid);
        pages.write(out, page, znode, connection.identities());
        ReplyEncoder.end(out, start);
        server.meter.onRead(page.path(), out.length() - start - REPLY_HEADER_BYTES);
    }

    /** Counts a successful read of the znode that was looked up last. Its result has this length, without a header. */
    private void count(ClientRequest.Read read, int length) {
        int counted = switch (read) {
            case ClientRequest.GetData _ -> znode.dataLength();
            case ClientRequest.Exists _ -> 0;
            case ClientRequest.GetChildren children ->
                length - Integer.BYTES * (1 + znode.numChildren()) - (children.withStat() ? STAT_BYTES : 0);
            case ClientRequest.ListChildren _, ClientRequest.ListDescendants _ -> length;
        };
        server.meter.onRead(read.path(), counted);
    }

    private void answerAcl(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.GetAcl read) {
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ | Acl.ADMIN);
        if (refusal != ErrorCode.OK) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        List<Acl> shown = AccessControl.shown(znode.acl(), connection.identities());
        if (connection.acceptsRefusals) {
            ReplyEncoder.aclAndLifetime(out, xid, zxid, shown, znode, znode.lifetime());
        } else {
            ReplyEncoder.acl(out, xid, zxid, shown, znode);
        }
    }

    private void answerAllChildrenNumber(
            ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.GetAllChildrenNumber read) {
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ);
        if (refusal != ErrorCode.OK) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        // ZooKeeper stores the root below the empty path, so the root itself is also a descendant of that path.
        int count = read.path().length() == 0 ? znode.descendants() + 1 : znode.descendants();
        ReplyEncoder.allChildrenNumber(out, xid, zxid, count);
    }

    private boolean multiRead(
            ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.MultiRead request) {
        ClientNote exceeded = exceededLimit(connection, request.reads());
        if (exceeded != null) {
            port.note(exceeded);
            ReplyEncoder.failed(out, xid, zxid, ErrorCode.BAD_ARGUMENTS);
            return true;
        }
        long bound = sizes.of(connection, request);
        if (bound > sizes.longestMultiRead(connection)) {
            ClientLimit limit = connection.isKeeperClient ? ClientLimit.BATCH_LENGTH : ClientLimit.REPLY_LENGTH;
            port.note(new ClientNote.LimitReached(limit, connection.address(), sizes.longestMultiRead(connection)));
            if (maySplit(connection, request)) {
                return false;
            }
            ReplyEncoder.failed(out, xid, zxid, connection.codes.ofLongReply());
            return true;
        }
        int start = ReplyEncoder.beginMultiRead(out, xid, zxid);
        if (connection.isKeeperClient && bound > WHOLE_BYTES) {
            writeInPieces(connection, out, start, request.reads());
            return true;
        }
        for (ClientRequest.Read read : request.reads()) {
            // ZooKeeper ignores the watches of the parts.
            boolean watches = read.watch() && (connection.isKeeperClient || read instanceof ClientRequest.ListChildren);
            writeCountedPart(connection, out, read, admit(connection, read, watches));
        }
        ReplyEncoder.endMultiRead(out, start);
        return true;
    }

    /**
     * Returns true if the client may split a batch after a lost connection. ZooKeeper sends a reply of any length, and its Java client
     * then closes the connection. Pulsar relies on that, and fails all parts after a code. It would repeat a single part for ever.
     */
    private static boolean maySplit(ClientState connection, ClientRequest.MultiRead request) {
        return request.reads().size() > 1 && !connection.isKeeperClient && !connection.acceptsRefusals;
    }

    /** Returns the limit at which a multi read gets BadArguments, or null. */
    private @Nullable ClientNote exceededLimit(ClientState connection, List<ClientRequest.Read> reads) {
        if (!ClientLimits.admitsParts(reads.size(), connection.identities().size())) {
            return new ClientNote.LimitReached(ClientLimit.PARTS, connection.address(), ClientLimits.ACL_CHECKS);
        }
        int maxParts = multiReadLimits.maxParts();
        if (maxParts > 0 && reads.size() > maxParts) {
            return new ClientNote.LimitReached(ClientLimit.MULTI_READ_PARTS, connection.address(), maxParts);
        }
        int maxBytes = multiReadLimits.maxBytes();
        long bytes = 0;
        // A longer reply is refused anyway, so the measuring ends there.
        for (int i = 0; maxBytes > 0 && i < reads.size() && bytes <= sizes.longestMultiRead(connection); i++) {
            ClientRequest.Read read = reads.get(i);
            bytes += lookUp(connection, read.path(), Acl.READ) == ErrorCode.OK ? sizes.ofContent(read, znode) : 0;
            if (bytes > maxBytes) {
                return new ClientNote.LimitReached(ClientLimit.MULTI_READ_BYTES, connection.address(), maxBytes);
            }
        }
        return null;
    }

    /** Writes the parts twice, because the length of a frame comes first. The heap holds only one piece at a time. */
    private void writeInPieces(ClientState connection, ByteWriter out, int start, List<ClientRequest.Read> reads) {
        ErrorCode[] results = new ErrorCode[reads.size()];
        ByteWriter part = new ByteWriter(256);
        ReplyEncoder.endOfParts(part);
        int length = out.length() - start - Integer.BYTES + part.length();
        for (int i = 0; i < results.length; i++) {
            results[i] = admit(connection, reads.get(i), reads.get(i).watch());
            part.reset();
            writePart(connection, part, reads.get(i), results[i]);
            length += part.length();
        }
        out.setInt(start, length);
        for (int i = 0; i < results.length; i++) {
            tree.find(reads.get(i).path(), znode);
            writeCountedPart(connection, out, reads.get(i), results[i]);
            replies.onPiece(connection, out);
        }
        ReplyEncoder.endOfParts(out);
        tree.work().add(0, length);
        replies.onPieces(connection, length);
    }

    private void writeCountedPart(ClientState connection, ByteWriter out, ClientRequest.Read read, ErrorCode refusal) {
        int resultAt = out.length() + PART_HEADER_BYTES;
        writePart(connection, out, read, refusal);
        if (refusal == ErrorCode.OK) {
            count(read, out.length() - resultAt);
        }
    }

    /** Writes one result of a multi read, for the znode that was looked up last. */
    private void writePart(ClientState connection, ByteWriter out, ClientRequest.Read read, ErrorCode refusal) {
        if (refusal != ErrorCode.OK && connection.isKeeperClient) {
            ReplyEncoder.multiReadFailed(out, RequestEncoder.typeOf(read), refusal);
        } else if (refusal != ErrorCode.OK) {
            ReplyEncoder.multiReadFailed(out, refusal);
        } else {
            switch (read) {
                case ClientRequest.GetData _ -> ReplyEncoder.multiReadData(out, znode);
                case ClientRequest.GetChildren children ->
                    ReplyEncoder.multiReadChildren(out, znode, children.withStat());
                case ClientRequest.Exists _ -> {
                    ReplyEncoder.multiReadResult(out, OpCode.EXISTS);
                    ReplyEncoder.stat(out, znode);
                }
                case ClientRequest.ListChildren _, ClientRequest.ListDescendants _ -> {
                    ReplyEncoder.multiReadResult(out, RequestEncoder.typeOf(read));
                    writeList(connection, out, read);
                }
            }
        }
    }

    private void answerList(ClientState connection, ByteWriter out, int xid, long zxid, ClientRequest.Read read) {
        ErrorCode refusal = lookUp(connection, read.path(), Acl.READ);
        if (refusal == ErrorCode.OK) {
            refusal = sizes.of(connection, read) > longestBytes
                    ? tooLong(connection)
                    : admit(connection, read, read.watch());
        }
        if (refusal != ErrorCode.OK) {
            ReplyEncoder.failed(out, xid, zxid, refusal);
            return;
        }
        int start = ReplyEncoder.begin(out, xid, zxid);
        writeList(connection, out, read);
        ReplyEncoder.end(out, start);
        count(read, out.length() - start - REPLY_HEADER_BYTES);
    }

    private void writeList(ClientState connection, ByteWriter out, ClientRequest.Read read) {
        switch (read) {
            case ClientRequest.ListChildren list -> listings.write(out, list, znode);
            case ClientRequest.ListDescendants list -> listings.write(out, list, connection.identities());
            case ClientRequest.GetData _, ClientRequest.Exists _, ClientRequest.GetChildren _ ->
                throw new InvariantViolationException("no list answers " + read);
        }
    }

    /** Looks up the znode of a list or of a part, checks the permissions, and sets the watch as the single request would. */
    private ErrorCode admit(ClientState connection, ClientRequest.Read read, boolean setsWatch) {
        boolean isExists = read instanceof ClientRequest.Exists;
        ErrorCode refusal =
                isExists && hasNul(read.path()) ? ErrorCode.BAD_ARGUMENTS : lookUp(connection, read.path(), Acl.READ);
        if (refusal == ErrorCode.OK
                && read instanceof ClientRequest.ListChildren list
                && !listings.mayRead(list, znode, connection.identities())) {
            return ErrorCode.NO_AUTH;
        }
        if (setsWatch && (refusal == ErrorCode.OK || (isExists && refusal == ErrorCode.NO_NODE))) {
            WatchKind kind = isExists || read instanceof ClientRequest.GetData ? WatchKind.DATA : WatchKind.CHILDREN;
            return watch(connection, kind, read.path()) == ErrorCode.OK
                    ? refusal
                    : connection.codes.atOwnLimit(ErrorCode.QUOTA_EXCEEDED);
        }
        return refusal;
    }

    /** Looks up a znode, and checks that the caller has one of the wanted permissions. */
    private ErrorCode lookUp(ClientState connection, Bytes path, int wanted) {
        if (!tree.find(path, znode)) {
            return ErrorCode.NO_NODE;
        }
        return AccessControl.allows(znode.acl(), wanted, connection.identities()) ? ErrorCode.OK : ErrorCode.NO_AUTH;
    }

    private static boolean hasNul(Bytes path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.at(i) == 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the prefix is blank or the root, which asks for everything. */
    private static boolean isAll(Bytes prefix) {
        if (prefix.length() == 1 && prefix.at(0) == '/') {
            return true;
        }
        for (int i = 0; i < prefix.length(); i++) {
            if (prefix.at(i) != ' ' && prefix.at(i) != '\t') {
                return false;
            }
        }
        return true;
    }
}
