package synod.wire.zookeeper;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.RearmedWatches;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;

/**
 * A request of a client, decoded from the body of one frame. Paths and data are slices of that frame. A path may
 * contain any bytes, because the operation checks it and not the decoder.
 */
public sealed interface ClientRequest {
    /** A read that can be part of a {@link MultiRead}. */
    sealed interface Read extends ClientRequest {
        /** Returns the path of the znode. */
        Bytes path();

        /** Returns true if the read sets a one-shot watch. */
        boolean watch();
    }

    /** A write, to be ordered by the ensemble. */
    record Write(Request request) implements ClientRequest {}

    /** A write that is refused before it is ordered, because its arguments contradict each other. */
    record Refused(Reply reply) implements ClientRequest {}

    /** Reads the Stat of a znode, or NoNode. */
    record Exists(Bytes path, boolean watch) implements Read {}

    /** Reads the data and the Stat of a znode. */
    record GetData(Bytes path, boolean watch) implements Read {}

    /** Reads the access list and the Stat of a znode. */
    record GetAcl(Bytes path) implements ClientRequest {}

    /**
     * Reads the names of the children.
     *
     * @param withStat true if the reply ends with the Stat: getChildren2
     */
    record GetChildren(Bytes path, boolean watch, boolean withStat) implements Read {}

    /** The children that a {@link ListChildren} wants, in the order of their numbers in the protocol. */
    enum ChildFilter {
        ALL,
        NOT_EPHEMERAL,
        EPHEMERAL
    }

    /**
     * Reads the names of some children, and the Stat of their parent. The filter does not apply to the watch.
     *
     * @param hasDetails true if the reply ends with a list of Stats and a list of data; each is empty unless it is wanted
     */
    record ListChildren(
            Bytes path, boolean watch, ChildFilter filter, boolean hasDetails, boolean withStats, boolean withData)
            implements Read {}

    /**
     * Reads the paths of the descendants that the caller may read, level by level.
     *
     * @param limit the number of paths at which the list ends, unsigned
     */
    record ListDescendants(Bytes path, int limit) implements Read {
        @Override
        public boolean watch() {
            return false;
        }
    }

    /**
     * Reads the children that follow a name in the order of {@link synod.tree.Paths#compare}. See {@link PagedListing}.
     *
     * @param after empty for the first page; no child needs to have this name
     * @param limit the maximum number of children, at least 1
     */
    record ListPage(Bytes path, boolean watch, Bytes after, int limit, boolean withStats) implements ClientRequest {}

    /** One of the checks of a multi, sent alone. It is a read. */
    record Check(Request check) implements ClientRequest {}

    /** Reads the number of all descendants. */
    record GetAllChildrenNumber(Bytes path) implements ClientRequest {}

    /** Reads the paths of the session's ephemerals that begin with a prefix; all of them if the prefix is null. */
    record GetEphemerals(@Nullable Bytes prefix) implements ClientRequest {}

    /** Reads several znodes in one state. Each read has its own result. Watches count only for clients of ClickHouse Keeper. */
    record MultiRead(List<Read> reads) implements ClientRequest {}

    /** Waits until this server has all earlier writes. The reply contains the path, even if it is null. */
    record Sync(@Nullable Bytes path) implements ClientRequest {}

    /** Keeps the session open. */
    record Ping() implements ClientRequest {
        static final Ping INSTANCE = new Ping();
    }

    /** Ends the session. */
    record CloseSession() implements ClientRequest {
        static final CloseSession INSTANCE = new CloseSession();
    }

    /** Adds an identity to the connection. */
    record Auth(Bytes scheme, @Nullable Bytes credentials) implements ClientRequest {}

    /** Continues a SASL login. */
    record Sasl(Bytes token) implements ClientRequest {}

    /**
     * Sets the watches again after a reconnect.
     *
     * @param relativeZxid the last zxid that the client has seen; later changes trigger the watches immediately
     * @param endsInNull true if a list continues after a null element, where ZooKeeper stops with an error
     */
    record SetWatches(long relativeZxid, RearmedWatches lists, boolean endsInNull) implements ClientRequest {}

    /** Adds a persistent watch for a znode, or for a znode and everything below it. */
    record AddWatch(Bytes path, boolean recursive) implements ClientRequest {}

    /** Checks if the connection has such a watch. */
    record CheckWatches(Bytes path, WatchKind watchKind) implements ClientRequest {}

    /** Removes watches of the connection. */
    record RemoveWatches(Bytes path, WatchKind watchKind) implements ClientRequest {}

    /** Reads the identities of the connection. */
    record WhoAmI() implements ClientRequest {
        static final WhoAmI INSTANCE = new WhoAmI();
    }

    /** Changes the members of the ensemble. */
    record Reconfig(
            @Nullable Bytes joiningServers,
            @Nullable Bytes leavingServers,
            @Nullable Bytes newMembers,
            long currentConfiguration)
            implements ClientRequest {}

    /** A request for another service of the log. Only that service understands the body. */
    record ServiceCall(int service, Bytes body) implements ClientRequest {}

    /** An unknown operation. The server replies with Unimplemented and closes the connection. */
    record Unknown(int type) implements ClientRequest {}
}
