package synod.service.locks.master;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.CellState;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStateCodec;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.service.locks.state.SigningKey;

/**
 * A reply of the lock service to its gateway. The cell state contains private keys, which the gateway must not pass on.
 *
 * <pre>
 * reply        = length:4  call:8  status:1  epoch:8  value:8  fields
 * keep alive   = count:4  (number:8  kind:1  length:4  path)*; the value is the lease in nanoseconds
 * acquire      = length:4  path  version of the fence:4; the value is the generation of the lock
 * read         = may cache:1  exists:1  (node  length:4  content)
 * list         = may cache:1  count:4  (content length:4  node)*
 * locks        = continue after:8  count:4  node*  count:4  (session:8  lease:8  label  count:4  principal*)*
 * usage        = count:4  {@link PrincipalUsage}*; the value is the number of omitted principals
 * keys         = cell state
 * check        = cell state; the value is 1 if the lock is held, otherwise 0
 * sequencer    = cell state length:4 sequencer
 * </pre>
 *
 * @param call the number in the request
 * @param epoch the leadership of the master; 0 if this server is not the master
 * @param value depends on the request
 * @param fields the bytes after the value
 */
public record LockReply(long call, LockStatus status, long epoch, long value, ByteReader fields) {
    private static final int EVENT_BYTES = 13;
    private static final int SESSION_BYTES = 24;

    /**
     * An event for the client.
     *
     * @param number counts the events of the session at this master
     */
    public record Event(long number, LockEventKind kind, Bytes path) {}

    /**
     * The state of a node.
     *
     * @param mayCache true if the client may keep it until the master invalidates it
     * @param node null if there is no node
     */
    public record NodeState(boolean mayCache, @Nullable LockNode node) {
        /** Returns the length of the content. */
        public int contentLength() {
            return node == null ? 0 : node.content().length();
        }
    }

    /** A node in a directory, without its content. */
    public record Child(LockNode node, int contentLength) {}

    /**
     * The nodes in a directory.
     *
     * @param mayCache true if the client may keep the list until the master invalidates the directory
     */
    public record Children(boolean mayCache, List<Child> nodes) {}

    /** A session that holds a lock or waits for one. */
    public record SessionState(long id, long leaseNanos, Bytes label, List<Bytes> principals) {}

    /**
     * Locks in use.
     *
     * @param next the instance after which the list continues; 0 if it is complete
     */
    public record Locks(long next, List<LockNode> nodes, List<SessionState> sessions) {}

    /** Reads a reply with its length. */
    public static LockReply decode(Bytes frame) throws MalformedBytesException {
        ByteReader in = new ByteReader(frame);
        in.readInt();
        return new LockReply(in.readLong(), LockStatus.of(in.readByte()), in.readLong(), in.readLong(), in);
    }

    /** Reads the fields of a KeepAlive. */
    public List<Event> readEvents() throws MalformedBytesException {
        int count = fields.readCount(EVENT_BYTES);
        List<Event> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            events.add(new Event(fields.readLong(), LockEventKind.of(fields.readByte()), fields.readSized()));
        }
        return events;
    }

    /** Reads the path of an acquired lock. */
    public Bytes readPath() throws MalformedBytesException {
        return fields.readSized();
    }

    /** Reads the version of the fence, which follows the path; -1 if there is no fence. */
    public int readFence() throws MalformedBytesException {
        return fields.readInt();
    }

    /** Reads the keys of the cell, oldest first. */
    public List<SigningKey> readKeys() throws MalformedBytesException {
        return CellState.read(fields).keys();
    }

    /** Reads the sequencer, which follows the keys. */
    public Sequencer readSequencer() throws MalformedBytesException {
        return Sequencer.decode(fields.readSized());
    }

    /** Reads the fields of a read. */
    public NodeState readNode() throws MalformedBytesException {
        boolean mayCache = fields.readBoolean();
        LockNode node = fields.readBoolean() ? LockStateCodec.readNode(fields) : null;
        return new NodeState(mayCache, node);
    }

    /** Reads the fields of a list. */
    public Children readChildren() throws MalformedBytesException {
        boolean mayCache = fields.readBoolean();
        int count = fields.readCount(1);
        List<Child> children = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int length = fields.readInt();
            children.add(new Child(LockStateCodec.readNodeWithoutContent(fields), length));
        }
        return new Children(mayCache, children);
    }

    /** Reads the usage of the principals. */
    public List<PrincipalUsage> readUsage() throws MalformedBytesException {
        List<PrincipalUsage> all = new ArrayList<>();
        for (int left = fields.readCount(1); left > 0; left--) {
            all.add(PrincipalUsage.read(fields));
        }
        return all;
    }

    /** Reads the fields of a list of locks. */
    public Locks readLocks() throws MalformedBytesException {
        long next = fields.readLong();
        int count = fields.readCount(1);
        List<LockNode> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nodes.add(LockStateCodec.readNodeWithoutContent(fields));
        }
        int clients = fields.readCount(SESSION_BYTES);
        List<SessionState> sessions = new ArrayList<>(clients);
        for (int i = 0; i < clients; i++) {
            long id = fields.readLong();
            long lease = fields.readLong();
            Bytes label = fields.readSized();
            int principals = fields.readCount(Integer.BYTES);
            List<Bytes> names = new ArrayList<>(principals);
            for (int j = 0; j < principals; j++) {
                names.add(fields.readSized());
            }
            sessions.add(new SessionState(id, lease, label, names));
        }
        return new Locks(next, nodes, sessions);
    }
}
