package synod.feature.mirror;

import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Position;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** The JSON objects of the change stream and of {@code mirror log}. Their layout follows the envelope of Debezium. */
final class ChangeEvents {
    private ChangeEvents() {}

    /** Returns true if a row is an event. A row about the children of a znode only repeats the event of the child. */
    static boolean isEvent(ZnodeRow row, Bytes subtree) {
        return row.kind() != ZnodeRow.Kind.CHILDREN
                && Paths.contains(subtree, row.path())
                && !Paths.contains(Paths.CONFIG, row.path());
    }

    /** Returns one of the {@code parts} events of a transaction. Its id ends with {@code index}. */
    static Map<String, @Nullable Object> change(
            ChangeEntry entry, ZnodeRow row, int index, int part, int parts, boolean hasValues) {
        String op = switch (row.kind()) {
            case CREATE -> "c";
            case DATA, PUT, ACL, CHILDREN -> "u";
            case DELETE -> "d";
            case RESET -> "reset";
        };
        Map<String, @Nullable Object> event = begin(op, entry.position() + "/" + index);
        event.put("path", Paths.text(row.path()));
        if (op.equals("u")) {
            event.put("what", row.kind() == ZnodeRow.Kind.ACL ? "acl" : "data");
        }
        event.put("ts_ms", entry.timeMillis());
        Map<String, @Nullable Object> source = source(entry.position(), false);
        source.put("part", part);
        source.put("parts", parts);
        event.put("source", source);
        event.put("after", op.equals("c") || op.equals("u") ? znode(row, hasValues) : null);
        event.put(
                "before",
                switch (row.kind()) {
                    case DATA -> Map.of("version", row.version() - 1);
                    case ACL, CHILDREN, DELETE -> Map.of("version", row.version());
                    case CREATE, PUT, RESET -> null;
                });
        return event;
    }

    /** Returns true if the access list can have changed. A mirror of ZooKeeper does not know which part of a znode has. */
    static boolean mayChangeAcl(ZnodeRow row) {
        return row.kind() == ZnodeRow.Kind.ACL || (row.kind() == ZnodeRow.Kind.PUT && row.aversion() != 0);
    }

    /** Returns the event for a reader that may no longer read a znode: a deletion, without the fields of the znode. */
    static Map<String, @Nullable Object> closed(ChangeEntry entry, Bytes path, int index, int part, int parts) {
        Map<String, @Nullable Object> event =
                change(entry, ZnodeRow.of(ZnodeRow.Kind.DELETE, path), index, part, parts, false);
        event.put("what", "acl");
        event.put("before", null);
        return event;
    }

    /** Returns a znode of the first copy. It has no id, because a reader cannot continue within the copy. */
    static Map<String, @Nullable Object> read(Position position, ZnodeRow row, boolean hasValues) {
        Map<String, @Nullable Object> event = begin("r", null);
        event.put("path", Paths.text(row.path()));
        event.put("ts_ms", row.mtime());
        event.put("source", source(position, true));
        event.put("after", znode(row, hasValues));
        event.put("before", null);
        return event;
    }

    /** Returns an object with only the operation and the id. */
    static Map<String, @Nullable Object> begin(String op, @Nullable String id) {
        Map<String, @Nullable Object> event = new LinkedHashMap<>();
        event.put("op", op);
        if (id != null) {
            event.put("id", id);
        }
        return event;
    }

    private static Map<String, @Nullable Object> source(Position position, boolean isCopy) {
        Map<String, @Nullable Object> source = new LinkedHashMap<>();
        source.put("formation", HexFormat.of().toHexDigits(position.formation()));
        source.put("zxid", hex(position.zxid()));
        source.put("snapshot", isCopy);
        return source;
    }

    static Map<String, @Nullable Object> znode(ZnodeRow row, boolean hasValues) {
        Map<String, @Nullable Object> znode = new LinkedHashMap<>();
        Bytes data = row.data();
        if (hasValues && row.kind().hasData()) {
            znode.put("data", data == null ? null : Base64.getEncoder().encodeToString(data.toArray()));
        }
        znode.put("version", row.version());
        znode.put("cversion", 2 * row.creates() - row.children());
        znode.put("aversion", row.aversion());
        znode.put("ephemeral", row.isEphemeral());
        return znode;
    }

    static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }
}
