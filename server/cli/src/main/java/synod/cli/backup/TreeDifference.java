package synod.cli.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Znode;

/**
 * Znode that differs between two states.
 *
 * @param change what happened to it from the first state to the second
 * @param path the path of the znode
 * @param fields the fields that differ; empty unless it was changed
 */
public record TreeDifference(Change change, Bytes path, List<String> fields) {
    /** Kinds of differences. */
    public enum Change {
        CREATED,
        CHANGED,
        DELETED
    }

    record Field(String name, ToLongFunction<Znode> value) {}

    /** The fields that are compared besides the data and the ACL. */
    static final List<Field> NUMBERS = List.of(
            new Field("czxid", Znode::czxid),
            new Field("mzxid", Znode::mzxid),
            new Field("pzxid", Znode::pzxid),
            new Field("ctime", Znode::ctime),
            new Field("mtime", Znode::mtime),
            new Field("version", Znode::version),
            new Field("cversion", Znode::cversion),
            new Field("aversion", Znode::aversion),
            new Field("ephemeralOwner", Znode::ephemeralOwner));

    /**
     * Compares two states. The members in {@code /zookeeper/config} are ignored, because each ensemble has its own.
     *
     * @param below only znodes at or below this path; the root for all
     */
    public static void between(ZooKeeperState before, ZooKeeperState after, Bytes below, Consumer<TreeDifference> to) {
        Znode one = new Znode();
        Znode other = new Znode();
        ZnodeVisit.of(before.tree(), path -> {
            if (isBelow(path, below)) {
                before.tree().find(path, one);
                if (!after.tree().find(path, other)) {
                    to.accept(new TreeDifference(Change.DELETED, path, List.of()));
                } else {
                    List<String> fields = fields(one, other);
                    if (!fields.isEmpty()) {
                        to.accept(new TreeDifference(Change.CHANGED, path, fields));
                    }
                }
            }
        });
        ZnodeVisit.of(after.tree(), path -> {
            if (isBelow(path, below) && !before.tree().find(path, other)) {
                to.accept(new TreeDifference(Change.CREATED, path, List.of()));
            }
        });
    }

    /** Returns true if a path is {@code below}, or in its subtree. The root has the empty path. */
    public static boolean isBelow(Bytes path, Bytes below) {
        if (path.equals(synod.tree.Paths.CONFIG)) {
            return false;
        }
        return below.length() <= 1
                || (path.length() >= below.length()
                        && path.slice(0, below.length()).equals(below)
                        && (path.length() == below.length() || path.at(below.length()) == '/'));
    }

    private static List<String> fields(Znode one, Znode other) {
        List<String> fields = new ArrayList<>();
        compare(fields, "data", Objects.equals(one.data(), other.data()));
        compare(fields, "acl", one.acl().equals(other.acl()));
        for (Field field : NUMBERS) {
            compare(
                    fields,
                    field.name(),
                    field.value().applyAsLong(one) == field.value().applyAsLong(other));
        }
        return fields;
    }

    private static void compare(List<String> fields, String name, boolean isEqual) {
        if (!isEqual) {
            fields.add(name);
        }
    }
}
