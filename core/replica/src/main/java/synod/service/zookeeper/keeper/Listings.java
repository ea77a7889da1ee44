package synod.service.zookeeper.keeper;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyEncoder;

/** Measures and writes the lists of children and of descendants. The caller has checked the permission for the listed znode itself. */
public final class Listings {
    private static final int STAT_BYTES = 68;

    private final Tree tree;
    private final long longestBytes;
    private final Znode parent = new Znode();
    private final Znode child = new Znode();

    // Sums of the list that is being measured or written.
    private long bytes;
    private int count;

    /** @param longestBytes the measuring of a list ends above this length */
    public Listings(Tree tree, long longestBytes) {
        this.tree = tree;
        this.longestBytes = longestBytes;
    }

    /** Returns an upper bound for the length of a list. It counts the children that are left out too, so it also bounds the work. */
    public long measure(ClientRequest.ListChildren list) {
        bytes = 0;
        if (tree.find(list.path(), parent)) {
            parent.allChildren(child, each -> {
                bytes += Integer.BYTES + each.name().length() + (list.withStats() ? STAT_BYTES : 0);
                bytes += list.withData() && isWanted(list, each) ? Integer.BYTES + each.dataLength() : 0;
                return bytes <= longestBytes;
            });
        }
        return bytes;
    }

    /** Returns true if the caller may read all children, or if the list shows only what getChildren shows. */
    public boolean mayRead(ClientRequest.ListChildren list, Znode listed, List<Identity> identities) {
        return (list.filter() == ClientRequest.ChildFilter.ALL && !list.hasDetails())
                || listed.allChildren(child, each -> AccessControl.allows(each.acl(), Acl.READ, identities));
    }

    /** Writes the record of a list. */
    public void write(ByteWriter out, ClientRequest.ListChildren list, Znode listed) {
        writeVector(out, list, listed, true, each -> out.writeSized(each.name()));
        ReplyEncoder.stat(out, listed);
        if (list.hasDetails()) {
            writeVector(out, list, listed, list.withStats(), each -> ReplyEncoder.stat(out, each));
            writeVector(out, list, listed, list.withData(), each -> each.writeData(out));
        }
    }

    private void writeVector(
            ByteWriter out, ClientRequest.ListChildren list, Znode listed, boolean isFilled, Consumer<Znode> element) {
        int countAt = out.reserveInt();
        count = 0;
        if (isFilled) {
            listed.allChildren(child, each -> {
                if (isWanted(list, each)) {
                    element.accept(each);
                    count++;
                }
                return true;
            });
        }
        out.setInt(countAt, count);
    }

    /** Returns true if the filter of a list takes this child. */
    public static boolean isWanted(ClientRequest.ListChildren list, Znode znode) {
        return switch (list.filter()) {
            case ALL -> true;
            case NOT_EPHEMERAL -> !znode.isEphemeral();
            case EPHEMERAL -> znode.isEphemeral();
        };
    }

    /** Returns an upper bound for the length of a list. It counts the children that are left out too, so it also bounds the work. */
    public long measure(ClientRequest.ListDescendants list, List<Identity> identities) {
        walk(list, identities, path -> {});
        return bytes;
    }

    /** Writes the record of a list whose measure is within the limit. */
    public void write(ByteWriter out, ClientRequest.ListDescendants list, List<Identity> identities) {
        int countAt = out.reserveInt();
        walk(list, identities, out::writeSized);
        out.setInt(countAt, count);
    }

    private void walk(ClientRequest.ListDescendants list, List<Identity> identities, Consumer<Bytes> sink) {
        bytes = 0;
        count = 0;
        long limit = Integer.toUnsignedLong(list.limit());
        ArrayDeque<Bytes> parents = new ArrayDeque<>();
        parents.add(list.path().equals(Paths.ROOT) ? Bytes.EMPTY : list.path());
        boolean goesOn = limit > 0;
        while (goesOn && !parents.isEmpty()) {
            Bytes prefix = parents.removeFirst();
            Predicate<Znode> visit = each -> {
                tree.work().add(WorkMeter.DESCENDANT, prefix.length());
                bytes += Integer.BYTES + prefix.length() + 1 + each.name().length();
                if (AccessControl.allows(each.acl(), Acl.READ, identities)) {
                    Bytes path = join(prefix, each.name());
                    sink.accept(path);
                    count++;
                    if (each.numChildren() > 0) {
                        parents.addLast(path);
                    }
                }
                return count < limit && bytes <= longestBytes;
            };
            goesOn = tree.find(prefix, parent) && parent.allChildren(child, visit);
        }
    }

    private static Bytes join(Bytes prefix, Bytes name) {
        ByteWriter path = new ByteWriter(prefix.length() + 1 + name.length());
        path.write(prefix);
        path.writeByte('/');
        path.write(name);
        return Bytes.wrap(path.array());
    }
}
