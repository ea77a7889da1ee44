package synod.replica.wire.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Acl;

/**
 * Reads the state that a leader sends after a SNAP packet, or the state in a snapshot file of ZooKeeper. The stream has no
 * frame, and its parts arrive in any pieces.
 *
 * <pre>
 * sessions = int count | (long id, int timeout)*
 * lists    = int count | (long key, access list)*
 * znodes   = (path, data, long key, figures)* | path "/"
 * end      = the text "BenWasHere"; not in a file
 * </pre>
 *
 * <p>The memory in use is limited by the bytes that have arrived.
 */
public final class SnapshotStreamReader {
    /** Receives the parts of the state. */
    public interface Sink {
        /** Receives a session. */
        void onSession(long id, int timeoutMillis) throws MalformedBytesException;

        /** Receives a znode. Its parent came before. Its ACL can be {@link UnresolvedAcls#PLACEHOLDER}. */
        void onZnode(StoredZnode node) throws MalformedBytesException;
    }

    private enum Part {
        SESSION_COUNT,
        SESSIONS,
        LIST_COUNT,
        LISTS,
        ZNODES,
        SIGNATURE,
        COMPLETE
    }

    private static final long OPEN_KEY = -1;
    static final Bytes LAST_PATH = synod.tree.Paths.ROOT;
    static final Bytes SIGNATURE = synod.tree.Paths.of("BenWasHere");

    private final Sink sink;
    private final StreamWindow in;
    private final boolean isFile;
    private final LongMap<List<Acl>> lists = new LongMap<>();
    private final UnreadBytes unread = new UnreadBytes();
    private Part part = Part.SESSION_COUNT;
    private int left;

    /** @param maxBytes maximum length of a path, of the data of a znode, and of other texts */
    public SnapshotStreamReader(Sink sink, int maxBytes) {
        this(sink, maxBytes, false);
    }

    /**
     * @param maxBytes maximum length of a path, of the data of a znode, and of other texts
     * @param isFile true if the state comes from a file
     */
    public SnapshotStreamReader(Sink sink, int maxBytes, boolean isFile) {
        this.isFile = isFile;
        this.sink = sink;
        this.in = new StreamWindow(maxBytes);
    }

    /** Returns true if the end of the state was read. */
    public boolean isComplete() {
        return part == Part.COMPLETE;
    }

    /**
     * Reads the next bytes of the connection.
     *
     * @return the number of bytes used: all of them, or fewer if the state ended inside
     * @throws MalformedBytesException if the bytes are not the state of a ZooKeeper server
     */
    public int accept(Bytes received) throws MalformedBytesException {
        Bytes joined = unread.join(received);
        byte[] array = joined.array();
        int at = joined.offset();
        int end = at + joined.length();
        while (part != Part.COMPLETE) {
            in.start(array, at, end);
            readItem();
            if (in.isShort()) {
                break;
            }
            at = in.at();
        }
        if (part == Part.COMPLETE) {
            unread.keep(Bytes.EMPTY);
            return received.length() - (end - at);
        }
        unread.keep(Bytes.wrap(array, at, end - at));
        return received.length();
    }

    /** Reads one item. If it is not complete yet, nothing changes. */
    private void readItem() throws MalformedBytesException {
        switch (part) {
            case SESSION_COUNT, LIST_COUNT -> {
                int count = in.readInt();
                if (in.isShort()) {
                    return;
                }
                if (count < 0) {
                    throw new MalformedBytesException("the state has a count of " + count);
                }
                left = count;
                part = part == Part.SESSION_COUNT ? Part.SESSIONS : Part.LISTS;
                skipEmpty();
            }
            case SESSIONS -> {
                long id = in.readLong();
                int timeoutMillis = in.readInt();
                if (!in.isShort()) {
                    sink.onSession(id, timeoutMillis);
                    left--;
                    skipEmpty();
                }
            }
            case LISTS -> readList();
            case ZNODES -> readZnode();
            case SIGNATURE -> {
                Bytes signature = in.readBuffer();
                if (!in.isShort()) {
                    if (signature == null || !SIGNATURE.equals(signature)) {
                        throw new MalformedBytesException("the state does not end with its signature");
                    }
                    part = Part.COMPLETE;
                }
            }
            case COMPLETE -> throw new IllegalStateException("the state is complete");
        }
    }

    private void skipEmpty() {
        if (left == 0) {
            part = part == Part.SESSIONS ? Part.LIST_COUNT : Part.ZNODES;
        }
    }

    private void readList() throws MalformedBytesException {
        long key = in.readLong();
        int count = in.readInt();
        List<Acl> list = new ArrayList<>();
        for (int i = 0; i < count && !in.isShort(); i++) {
            int perms = in.readInt();
            Bytes scheme = in.readBuffer();
            Bytes id = in.readBuffer();
            list.add(new Acl(perms, orEmpty(scheme), orEmpty(id)));
        }
        if (!in.isShort()) {
            lists.put(key, List.copyOf(list));
            left--;
            skipEmpty();
        }
    }

    private static Bytes orEmpty(@Nullable Bytes text) {
        return text == null ? Bytes.EMPTY : Bytes.wrap(text.toArray());
    }

    private void readZnode() throws MalformedBytesException {
        Bytes path = in.readBuffer();
        if (in.isShort()) {
            return;
        }
        if (path != null && LAST_PATH.equals(path)) {
            part = isFile ? Part.COMPLETE : Part.SIGNATURE;
            return;
        }
        Bytes data = in.readBuffer();
        long key = in.readLong();
        long czxid = in.readLong();
        long mzxid = in.readLong();
        long ctime = in.readLong();
        long mtime = in.readLong();
        int version = in.readInt();
        int creates = in.readInt();
        int aversion = in.readInt();
        long lifetime = in.readLong();
        long pzxid = in.readLong();
        if (in.isShort()) {
            return;
        }
        List<Acl> acl =
                key == OPEN_KEY ? Acl.OPEN : Objects.requireNonNullElse(lists.find(key), UnresolvedAcls.PLACEHOLDER);
        if (path == null) {
            throw new MalformedBytesException("a znode has no path");
        }
        sink.onZnode(new StoredZnode(
                path, data, acl, czxid, mzxid, ctime, mtime, version, creates, aversion, lifetime, pzxid));
    }
}
