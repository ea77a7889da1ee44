package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.access.InheritedAcls;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Txn;

/**
 * The tree with all transactions that are prepared and not applied yet. The leader of a protocol that orders
 * transactions prepares requests against it. A protocol that orders requests leaves it empty. A multi is prepared on a
 * fork, which is discarded if a part fails.
 */
public final class OutstandingChanges {
    private final Tree tree;
    private final @Nullable OutstandingChanges base;

    /** The parts of the multi that is prepared on this fork; empty if this is no fork. */
    final List<Request> multi;

    private final TreeMap<Bytes, Node> nodes = new TreeMap<>(BytesComparator.BY_BYTES);
    /** The changes in order, so that confirming one costs no more than adding it. */
    private final ArrayDeque<Put> puts = new ArrayDeque<>();

    /** True once a change has created a znode with the mark of {@link InheritedAcls}. */
    private boolean hasCreatedMark;

    /** Creates an empty list of changes for {@code tree}. */
    public OutstandingChanges(Tree tree) {
        this(tree, null, List.of());
    }

    private OutstandingChanges(Tree tree, @Nullable OutstandingChanges base, List<Request> multi) {
        this.multi = multi;
        this.tree = tree;
        this.base = base;
    }

    /** Returns a layer above this one. Changes in the layer do not affect this one. */
    OutstandingChanges fork(List<Request> parts) {
        return new OutstandingChanges(tree, this, parts);
    }

    /** Returns true if there are no outstanding changes. */
    public boolean isEmpty() {
        return nodes.isEmpty() && (base == null || base.isEmpty());
    }

    /** Adds a transaction that was prepared against this object. */
    public void push(Txn txn) {
        switch (txn) {
            case Txn.Create create -> pushCreate(create);
            case Txn.Delete delete -> pushDelete(txn.zxid(), delete.path());
            case Txn.SetData set ->
                put(set.zxid(), set.path(), required(set.path()).withData(set.version(), set.data()));
            case Txn.SetAcl set ->
                put(set.zxid(), set.path(), required(set.path()).withAcl(set.acl(), set.aversion()));
            case Txn.Multi multi -> multi.parts().forEach(this::push);
            case Txn.CloseSession closeSession -> {
                for (Bytes path : closeSession.paths()) {
                    pushDelete(txn.zxid(), path);
                }
            }
            case Txn.Configure configure -> {
                Bytes data = configure.data();
                put(txn.zxid(), Paths.CONFIG, required(Paths.CONFIG).withData(-1, data));
            }
            case Txn.DeleteSubtree deleteSubtree -> deleteSubtree.paths().forEach(path -> pushDelete(txn.zxid(), path));
            case Txn.Check _, Txn.Failed _, Txn.MultiFailed _, Txn.Unchanged _ -> {
                // These change no znode.
            }
        }
    }

    private void pushCreate(Txn.Create create) {
        hasCreatedMark |= InheritedAcls.isMarked(create.acl());
        Bytes parent = Paths.parent(create.path());
        Node before = required(parent);
        put(create.zxid(), parent, before.withChildren(before.children + 1, create.parentCreates()));
        put(
                create.zxid(),
                create.path(),
                new Node(true, true, 0, 0, 0, 0, create.lifetime(), create.acl(), length(create.data()), 0));
    }

    private void pushDelete(long zxid, Bytes path) {
        Bytes parent = Paths.parent(path);
        Node before = required(parent);
        put(zxid, parent, before.withChildren(before.children - 1, before.creates));
        put(zxid, path, Node.ABSENT);
    }

    /** Removes the transaction with this zxid and all earlier ones, because the tree has applied them. */
    public void confirm(long zxid) {
        while (!puts.isEmpty() && puts.getFirst().zxid <= zxid) {
            Bytes path = puts.removeFirst().path;
            Node node = nodes.get(path);
            if (node != null && node.zxid <= zxid) {
                nodes.remove(path);
            }
        }
    }

    /** Removes all changes, because they will never be applied. */
    public void drop() {
        nodes.clear();
        puts.clear();
    }

    /** Returns the future znode at this path, or null if it does not differ from the tree. */
    @Nullable
    Node node(Bytes path) {
        Node node = nodes.get(path);
        return node != null || base == null ? node : base.node(path);
    }

    /** Returns false if no znode has the mark of {@link InheritedAcls}. */
    boolean hasMarks() {
        return hasCreatedMark || tree.hasInheritedAcls();
    }

    /**
     * Returns true if a znode or an ancestor has the mark of {@link InheritedAcls}. All outstanding changes must be parts of one multi,
     * which cannot change the ACL of an existing znode.
     */
    boolean isBelowMark(Bytes path) {
        Bytes above = path;
        for (Node node = node(above); node != null && node.isNew; node = node(above)) {
            if (InheritedAcls.isMarked(node.acl)) {
                return true;
            }
            above = Paths.parent(above);
        }
        return tree.rows().firstMatch(Paths.ROOT, above, InheritedAcls::isMarked) != null;
    }

    /** Returns the changes of a fork below a path that is not the root. Only ZAB has other outstanding changes. */
    Map<Bytes, Node> below(Bytes path) {
        if (base != null && !base.isEmpty()) {
            throw new InvariantViolationException("a recursive delete follows transactions that are not applied");
        }
        return nodes.subMap(append(path, '/'), append(path, (char) ('/' + 1)));
    }

    private static Bytes append(Bytes path, char last) {
        ByteWriter out = new ByteWriter(path.length() + 1);
        out.write(path);
        out.writeByte(last);
        return out.toBytes();
    }

    /** Returns the ephemerals that a session will own, in ascending order of their paths. */
    List<Bytes> ephemerals(long session) {
        List<Bytes> applied = tree.ephemerals(session, Bytes.EMPTY);
        if (isEmpty()) {
            return applied;
        }
        Map<Bytes, Boolean> paths = new TreeMap<>(BytesComparator.BY_BYTES);
        for (Bytes path : applied) {
            paths.put(path, true);
        }
        collectEphemerals(session, paths);
        return List.copyOf(paths.keySet());
    }

    private void collectEphemerals(long session, Map<Bytes, Boolean> paths) {
        if (base != null) {
            base.collectEphemerals(session, paths);
        }
        for (Map.Entry<Bytes, Node> entry : nodes.entrySet()) {
            if (entry.getValue().exists && Lifetime.owner(entry.getValue().owner) == session) {
                paths.put(entry.getKey(), true);
            } else {
                paths.remove(entry.getKey());
            }
        }
    }

    private Node required(Bytes path) {
        Node node = node(path);
        if (node == null) {
            node = RequestValidator.nodeOf(tree, tree.walk, path);
        }
        if (node == null) {
            throw new InvariantViolationException(
                    "an outstanding change refers to a missing znode: " + Znode.text(path));
        }
        return node;
    }

    private void put(long zxid, Bytes path, Node node) {
        nodes.put(path, node.at(zxid));
        puts.addLast(new Put(zxid, path));
    }

    private static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }

    private record Put(long zxid, Bytes path) {}

    /** The properties of a znode that the checks need, with the zxid of the change. It {@code isNew} if an outstanding change creates it. */
    record Node(
            boolean exists,
            boolean isNew,
            int version,
            int aversion,
            int children,
            int creates,
            long owner,
            List<Acl> acl,
            int dataLength,
            long zxid) {
        static final Node ABSENT = new Node(false, false, 0, 0, 0, 0, 0, Acl.OPEN, 0, 0);

        Node at(long newZxid) {
            return new Node(exists, isNew, version, aversion, children, creates, owner, acl, dataLength, newZxid);
        }

        Node withData(int newVersion, @Nullable Bytes data) {
            return new Node(exists, isNew, newVersion, aversion, children, creates, owner, acl, length(data), zxid);
        }

        Node withAcl(List<Acl> newAcl, int newAversion) {
            return new Node(exists, isNew, version, newAversion, children, creates, owner, newAcl, dataLength, zxid);
        }

        Node withChildren(int newChildren, int newCreates) {
            return new Node(exists, isNew, version, aversion, newChildren, newCreates, owner, acl, dataLength, zxid);
        }
    }
}
