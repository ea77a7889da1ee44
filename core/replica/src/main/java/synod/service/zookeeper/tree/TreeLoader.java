package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.MalformedSnapshotException;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.SiblingRun;
import synod.service.zookeeper.tree.storage.SnapshotInput;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * Builds a tree from the blocks of a snapshot. Blocks can have any length. {@link SnapshotCursor} describes the format.
 * For any input, the memory in use is limited by the number of bytes received. The result is the tree that was written,
 * or an error with the place of the damage.
 */
public final class TreeLoader {
    private static final int FIRST_DEPTH = 16;
    private static final int NOWHERE = -1;
    private static final byte[] NO_NAME = new byte[0];

    private final SnapshotInput in = new SnapshotInput();
    private final SiblingRun siblings = new SiblingRun();
    private final Tree tree;
    private final PathCursor walk;

    /** Receives the znodes instead of {@link #tree}; null to build the tree. */
    private @Nullable Consumer<StoredZnode> visitor;

    /** The depth of the last znode; {@code walk} is at its parent. {@link #NOWHERE} if there is none. */
    private int siblingsDepth = NOWHERE;

    /** The beginning of an item that is not complete yet. */
    private byte[] carry = new byte[0];

    /** The number of bytes before {@link #carry}. */
    private long position;

    private boolean hasHeader;
    private boolean isComplete;
    private boolean isBroken;
    private long zxid;
    private long runningDigest;
    private long znodes;
    private long content;
    private int placeholders;

    // The path of the last znode, and the length of the path at each depth.
    private byte[] path = new byte[256];
    private int[] pathLengths = new int[FIRST_DEPTH];
    private long[] pathDigests = new long[FIRST_DEPTH];
    private int depth = -1;

    /** Creates a loader that waits for the first block. */
    public TreeLoader() {
        tree = new Tree(placeholder(NO_NAME, 0, 0));
        walk = new PathCursor(tree.root, tree.memory);
        placeholders = 1;
    }

    /**
     * Passes the znodes to a visitor, and keeps only the access lists. Call it before the first block, and do not call {@link
     * #finish}. A znode can arrive before its parent, so the shape of the tree is not checked.
     */
    public void divertTo(Consumer<StoredZnode> znodes) {
        visitor = znodes;
    }

    /**
     * Reads the next block. The loader does not keep a reference to it.
     *
     * @return the number of bytes used: all of them, or fewer if the snapshot ended inside the block
     * @throws MalformedSnapshotException if the bytes are not a snapshot; the loader accepts nothing after that
     */
    public int accept(Bytes block) throws MalformedSnapshotException {
        if (isBroken) {
            throw new MalformedSnapshotException("malformed snapshot: an earlier block was refused");
        }
        isBroken = true;
        byte[] array = block.array();
        int at = block.offset();
        int end = at + block.length();
        if (carry.length > 0) {
            array = Arrays.copyOf(carry, carry.length + block.length());
            System.arraycopy(block.array(), block.offset(), array, carry.length, block.length());
            at = 0;
            end = array.length;
        }
        int begin = at;
        while (at < end && !isComplete) {
            in.start(array, at, end, position + (at - begin));
            if (!readItem()) {
                break;
            }
            at = in.at();
        }
        position += at - begin;
        isBroken = false;
        if (isComplete) {
            carry = new byte[0];
            return block.length() - (end - at);
        }
        carry = Arrays.copyOfRange(array, at, end);
        return block.length();
    }

    /** Returns the tree as far as it is loaded. Only its size may be used. */
    public Tree partial() {
        return tree;
    }

    /** Returns true if the end of the snapshot was read. */
    public boolean isComplete() {
        return isComplete;
    }

    /**
     * Returns the tree.
     *
     * @throws MalformedSnapshotException if the end of the snapshot was not read
     */
    public Tree finish() throws MalformedSnapshotException {
        if (!isComplete) {
            throw new MalformedSnapshotException(
                    "the snapshot ends at byte " + (position + carry.length) + ", before its last item");
        }
        return tree;
    }

    /** Reads one item. Returns false and changes nothing if the item is incomplete. */
    private boolean readItem() throws MalformedSnapshotException {
        if (!hasHeader) {
            return readHeader();
        }
        int kind = in.readByte();
        return switch (kind) {
            case SnapshotCursor.ACL -> readAcl();
            case SnapshotCursor.ZNODE -> readZnode();
            case SnapshotCursor.ASIDE -> readAside();
            case SnapshotCursor.THROUGH -> readThrough();
            case SnapshotCursor.END -> readEnd();
            default -> throw in.malformed("unknown kind of item: " + kind);
        };
    }

    private boolean readHeader() throws MalformedSnapshotException {
        int magic = in.readInt();
        int version = in.readInt();
        zxid = in.readLong();
        runningDigest = in.readLong();
        if (in.isShort()) {
            return false;
        }
        if (magic != SnapshotCursor.MAGIC) {
            throw in.malformed("this is not the snapshot of a tree");
        }
        if (version != SnapshotCursor.VERSION) {
            throw in.malformed(
                    "unknown format version " + version + "; this release reads version " + SnapshotCursor.VERSION);
        }
        if (zxid < 0) {
            throw in.malformed("negative zxid");
        }
        hasHeader = true;
        return true;
    }

    private boolean readAcl() throws MalformedSnapshotException {
        int id = in.readVarint();
        int count = in.readVarint();
        List<Acl> list = new ArrayList<>();
        for (int i = 0; i < count && !in.isShort(); i++) {
            int perms = in.readInt();
            Bytes scheme = in.readBytes();
            Bytes aclId = in.readBytes();
            if (!in.isShort()) {
                list.add(new Acl(perms, Bytes.wrap(scheme.toArray()), Bytes.wrap(aclId.toArray())));
            }
        }
        if (in.isShort()) {
            return false;
        }
        if (list.isEmpty() || !tree.acls.define(id, List.copyOf(list))) {
            throw in.malformed("invalid number of an ACL: " + id);
        }
        content += AclTable.digest(id, list);
        return true;
    }

    private boolean readZnode() throws MalformedSnapshotException {
        int znodeDepth = in.readVarint();
        Bytes packed = in.readBytes();
        if (in.isShort()) {
            return false;
        }
        byte[] record = checked(packed);
        descend(znodeDepth, record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record));
        place(currentPath(), record, siblingsDepth == depth);
        siblingsDepth = depth;
        count(pathDigests[depth], record);
        if (visitor == null && depth > 0 && !mayHaveIndex()) {
            readSiblings();
        }
        return true;
    }

    /** Returns true if this znode or its siblings can be quotas, guards, or the list of members. */
    private boolean mayHaveIndex() {
        Bytes full = currentPath();
        return depth > 1 && (Paths.isWithin(full, Paths.ZOOKEEPER) || Paths.isWithin(full, Paths.SYNOD));
    }

    /** Reads the persistent siblings that follow the last znode. The result is the same as with one item at a time. */
    private void readSiblings() throws MalformedSnapshotException {
        Directory parent = walk.becomeDirectory();
        while (true) {
            siblings.load(in, SnapshotCursor.ZNODE, depth, zxid, tree.acls, parent);
            int count = siblings.length();
            if (count == 0) {
                return;
            }
            parent.descendants += count;
            walk.countBelowAncestors(count);
            tree.countLoaded(pathLengths[depth - 1] + 1, siblings);
            znodes += count;
            content += ContentDigest.siblings(pathDigests[depth - 1], siblings);
            byte[] last = siblings.record(count - 1);
            descend(depth, last, ZnodeRecord.nameAt(last), ZnodeRecord.nameLength(last));
        }
    }

    private boolean readThrough() throws MalformedSnapshotException {
        int znodeDepth = in.readVarint();
        Bytes name = in.readBytes();
        if (in.isShort()) {
            return false;
        }
        if (znodeDepth == 0) {
            throw in.malformed("the root occurs again");
        }
        descend(znodeDepth, name.array(), name.offset(), name.length());
        siblingsDepth = NOWHERE;
        if (visitor == null && !walk.to(currentPath())) {
            throw in.malformed("missing znode");
        }
        return true;
    }

    /** Sets the path to a child of the last znode one level up. */
    private void descend(int znodeDepth, byte[] name, int offset, int length) throws MalformedSnapshotException {
        if (znodeDepth > depth + 1 || (znodeDepth == 0 && depth >= 0)) {
            // The first znode of the walk is missing if the root was written out of order.
            if (znodeDepth != 1 || depth >= 0) {
                throw in.malformed("a znode of depth " + znodeDepth + " follows one of depth " + depth);
            }
            pathLengths[0] = 0;
            pathDigests[0] = ContentDigest.root();
        }
        if (znodeDepth == 0) {
            if (length != 0) {
                throw in.malformed("the root must not have a name");
            }
            pathDigests[0] = ContentDigest.root();
        } else {
            if (!Paths.isValidName(name, offset, length)) {
                throw in.malformed("a znode has an invalid name");
            }
            if (znodeDepth == pathLengths.length) {
                pathLengths = Arrays.copyOf(pathLengths, 2 * znodeDepth);
                pathDigests = Arrays.copyOf(pathDigests, 2 * znodeDepth);
            }
            int at = pathLengths[znodeDepth - 1];
            if (path.length - at < length + 1) {
                path = Arrays.copyOf(path, Math.max(2 * path.length, at + length + 1));
            }
            path[at] = '/';
            System.arraycopy(name, offset, path, at + 1, length);
            pathLengths[znodeDepth] = at + 1 + length;
            pathDigests[znodeDepth] = ContentDigest.child(pathDigests[znodeDepth - 1], name, offset, length);
        }
        depth = znodeDepth;
    }

    private Bytes currentPath() {
        return depth == 0 ? Paths.ROOT : Bytes.wrap(path, 0, pathLengths[depth]);
    }

    private boolean readAside() throws MalformedSnapshotException {
        Bytes parent = in.readBytes();
        Bytes packed = in.readBytes();
        if (in.isShort()) {
            return false;
        }
        byte[] record = checked(packed);
        int nameLength = ZnodeRecord.nameLength(record);
        boolean isRoot = parent.length() == 0;
        if (isRoot ? nameLength != 0 : !Paths.isValid(parent)) {
            throw in.malformed("invalid path of a parent");
        }
        if (!isRoot && !Paths.isValidName(record, ZnodeRecord.nameAt(record), nameLength)) {
            throw in.malformed("a znode has an invalid name");
        }
        Bytes full = Paths.ROOT;
        if (!isRoot) {
            int prefix = parent.length() == 1 ? 0 : parent.length();
            byte[] joined = Arrays.copyOf(
                    Arrays.copyOfRange(parent.array(), parent.offset(), parent.offset() + prefix),
                    prefix + 1 + nameLength);
            joined[prefix] = '/';
            System.arraycopy(record, ZnodeRecord.nameAt(record), joined, prefix + 1, nameLength);
            full = Bytes.wrap(joined);
            reserve(full);
        }
        siblingsDepth = NOWHERE;
        place(full, record, false);
        count(ContentDigest.path(full), record);
        return true;
    }

    /** Creates placeholders for ancestors that have not arrived yet. */
    private void reserve(Bytes full) throws MalformedSnapshotException {
        if (visitor != null || walk.toParent(full)) {
            return;
        }
        for (int end = 1; end < full.length(); end++) {
            if (full.at(end) == '/') {
                Bytes ancestor = full.slice(0, end);
                if (!walk.to(ancestor)) {
                    int name = Paths.lastSlash(ancestor) + 1;
                    walk.toParent(ancestor);
                    insert(ancestor, placeholder(full.array(), full.offset() + name, end - name));
                    placeholders++;
                }
            }
        }
    }

    private byte[] placeholder(byte[] array, int offset, int length) {
        ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
        figures.begin(0, 0, 0, AclTable.OPEN_ID);
        byte[] record = ZnodeRecord.pack(figures, array, offset, length, Bytes.EMPTY);
        record[0] |= (byte) ZnodeRecord.PLACEHOLDER;
        return record;
    }

    /** Reads a packed znode and checks it. */
    private byte[] checked(Bytes packed) throws MalformedSnapshotException {
        byte[] record = packed.toArray();
        if (!ZnodeRecord.isCanonical(record)) {
            throw in.malformed("damaged znode");
        }
        if (!tree.acls.contains(ZnodeRecord.acl(record))) {
            throw in.malformed("a znode refers to a missing ACL");
        }
        if (ZnodeRecord.isNewerThan(record, zxid)) {
            throw in.malformed("a znode is newer than the snapshot");
        }
        return record;
    }

    /**
     * Adds a znode to its parent or puts it into its placeholder. {@code walk} is at the parent afterwards.
     *
     * @param isSibling true if {@code walk} is at the parent already
     */
    private void place(Bytes full, byte[] record, boolean isSibling) throws MalformedSnapshotException {
        if (visitor != null) {
            visitor.accept(stored(full, record));
            return;
        }
        if (full.length() == 1) {
            walk.to(full);
            fill(full, record);
        } else {
            if (!isSibling && !walk.toParent(full)) {
                throw in.malformed("a znode is stored before its parent: " + Znode.text(full));
            }
            if (walk.toChild(full)) {
                walk.to(full);
                fill(full, record);
                walk.toParent(full);
            } else {
                insert(full, record);
            }
        }
        // Copy the path, because the buffer is reused for the next one.
        boolean isKept = ZnodeRecord.owner(record) != Lifetime.STAYS;
        tree.countLoaded(isKept ? Bytes.wrap(full.toArray()) : full, record);
    }

    private StoredZnode stored(Bytes full, byte[] record) {
        return new StoredZnode(
                full.length() == 1 ? Bytes.EMPTY : Bytes.wrap(full.toArray()),
                ZnodeRecord.data(record),
                tree.acls.list(ZnodeRecord.acl(record)),
                ZnodeRecord.czxid(record),
                ZnodeRecord.mzxid(record),
                ZnodeRecord.ctime(record),
                ZnodeRecord.mtime(record),
                ZnodeRecord.version(record),
                ZnodeRecord.creates(record),
                ZnodeRecord.aversion(record),
                ZnodeRecord.owner(record),
                ZnodeRecord.pzxid(record));
    }

    /** Puts the znode into the placeholder at the position of {@code walk}. */
    private void fill(Bytes full, byte[] record) throws MalformedSnapshotException {
        if (!ZnodeRecord.isPlaceholder(walk.record())) {
            throw in.malformed("a znode is stored twice: " + Znode.text(full));
        }
        if (Lifetime.isSession(ZnodeRecord.owner(record))) {
            throw in.malformed("an ephemeral znode has children: " + Znode.text(full));
        }
        walk.replaceRecord(record);
        placeholders--;
    }

    /** Adds a znode to the parent at the position of {@code walk}. */
    private void insert(Bytes full, byte[] record) throws MalformedSnapshotException {
        if (Lifetime.isSession(ZnodeRecord.owner(walk.record()))) {
            throw in.malformed("an ephemeral znode has children: " + Znode.text(full));
        }
        Directory parent = walk.becomeDirectory();
        walk.toChild(full);
        parent.insert(walk.child, record);
        parent.descendants++;
        walk.countBelowAncestors(1);
    }

    private void count(long pathDigest, byte[] record) {
        znodes++;
        content += ContentDigest.znode(pathDigest, record);
    }

    private boolean readEnd() throws MalformedSnapshotException {
        long expectedZnodes = in.readLong();
        long expectedContent = in.readLong();
        if (in.isShort()) {
            return false;
        }
        if (expectedZnodes != znodes) {
            throw in.malformed("expected " + expectedZnodes + " znodes, found " + znodes);
        }
        if (visitor != null) {
            isComplete = true;
            return true;
        }
        if (placeholders != 0) {
            throw in.malformed(placeholders + " znodes are missing");
        }
        if (expectedContent != content || !tree.acls.isAllCounted()) {
            throw in.malformed("wrong digest of the content");
        }
        if (!walk.to(Paths.ZOOKEEPER) || !walk.to(Paths.QUOTA) || !walk.to(Paths.CONFIG)) {
            throw in.malformed("a reserved znode is missing");
        }
        tree.restore(zxid, runningDigest);
        isComplete = true;
        return true;
    }
}
