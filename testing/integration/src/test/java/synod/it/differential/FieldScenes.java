package synod.it.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import synod.it.differential.Requests.Part;
import synod.kernel.Bytes;

/**
 * Sends every request with each of its strings, buffers and lists null or empty, and cut off before each of its fields.
 */
final class FieldScenes {
    private static final String USER = "user1:+7K83PhyQ3ijGj0ADmljf0quVwQ=";

    private FieldScenes() {}

    /**
     * A request with all its fields.
     *
     * @param name the operation, with a suffix if there are several requests of it
     */
    private record Row(String name, int type, List<Record> body) {
        Row(String name, int type, Record... body) {
            this(name, type, List.of(body));
        }
    }

    static List<Scene> scenes() {
        return List.of(nullAndEmpty("null and empty fields", false), greetings());
    }

    /** Returns scenes that stop an Apache ensemble: they contain truncated writes, and null lists in a multi. */
    static List<Scene> alone() {
        return List.of(nullAndEmpty("null and empty fields of parts", true), absent());
    }

    /** Returns scenes for servers that allow a time to live. */
    static List<Scene> extended() {
        Scene scene = prepared("null and empty fields of createTTL");
        Row row = new Row("createTTL", OpCode.createTTL, Requests.createTtl(scene.at("/new"), 5, 3_600_000));
        FieldRecorder.nullAndEmpty(framed(row)).forEach((what, frame) -> ask(scene, row, what, frame));
        return List.of(scene);
    }

    private static List<Row> rows(Scene scene) {
        String path = scene.at("/a");
        String fresh = scene.at("/new");
        List<String> paths = List.of(path, scene.at("/b"));
        List<Row> rows = new ArrayList<>();
        rows.add(new Row("create", OpCode.create, Requests.create(fresh)));
        rows.add(new Row("create2", OpCode.create2, Requests.create(fresh)));
        rows.add(new Row("createContainer", OpCode.createContainer, Requests.create(fresh, 4)));
        rows.add(new Row("create, sequential", OpCode.create, Requests.create(scene.at("/s/"), 2)));
        rows.add(new Row("create with two entries", OpCode.create, Requests.create(fresh, twoEntries(), 0)));
        rows.add(new Row("create for its creator", OpCode.create, Requests.create(fresh, Ids.CREATOR_ALL_ACL, 0)));
        rows.add(new Row(
                "create for a digest", OpCode.create, Requests.create(fresh, Requests.acl(31, "digest", USER), 0)));
        rows.add(new Row(
                "create for an address", OpCode.create, Requests.create(fresh, Requests.acl(31, "ip", "::1"), 0)));
        rows.add(new Row(
                "create for the super user", OpCode.create, Requests.create(fresh, Requests.acl(1, "super", "x"), 0)));
        rows.add(new Row("delete", OpCode.delete, Requests.delete(path, 99)));
        rows.add(new Row("exists", OpCode.exists, Requests.exists(path, true)));
        rows.add(new Row("getData", OpCode.getData, Requests.get(path, true)));
        rows.add(new Row("setData", OpCode.setData, Requests.set(path, "data", -1)));
        rows.add(new Row("getACL", OpCode.getACL, new GetACLRequest(path)));
        rows.add(new Row("setACL", OpCode.setACL, Requests.setAcl(path, Ids.OPEN_ACL_UNSAFE, -1)));
        rows.add(new Row("setACL for its creator", OpCode.setACL, Requests.setAcl(path, Ids.CREATOR_ALL_ACL, -1)));
        rows.add(new Row("getChildren", OpCode.getChildren, Requests.children(path, true)));
        rows.add(new Row("getChildren2", OpCode.getChildren2, Requests.children(path, true)));
        rows.add(new Row("getAllChildrenNumber", OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path)));
        rows.add(new Row("getEphemerals", OpCode.getEphemerals, new GetEphemeralsRequest(path)));
        rows.add(new Row("sync", OpCode.sync, new SyncRequest(path)));
        rows.add(new Row("check", OpCode.check, Requests.check(path, 5)));
        rows.add(new Row("addWatch", OpCode.addWatch, new AddWatchRequest(path, 0)));
        rows.add(new Row("checkWatches", OpCode.checkWatches, new CheckWatchesRequest(path, 1)));
        rows.add(new Row("removeWatches", OpCode.removeWatches, new RemoveWatchesRequest(path, 1)));
        rows.add(new Row("setWatches", OpCode.setWatches, new SetWatches(0, paths, paths, paths)));
        rows.add(new Row("setWatches2", OpCode.setWatches2, new SetWatches2(0, paths, paths, paths, paths, paths)));
        rows.add(new Row("reconfig", OpCode.reconfig, new ReconfigRequest("server.9=a:1:2;3", "1", "x", -1)));
        rows.add(new Row("whoAmI", OpCode.whoAmI));
        rows.add(new Row("auth", OpCode.auth, Requests.auth("digest", "user1:pass1")));
        rows.add(new Row("auth by address", OpCode.auth, Requests.auth("ip", "127.0.0.1")));
        rows.add(new Row("sasl", OpCode.sasl, new GetSASLRequest(Scene.utf8("token"))));
        return rows;
    }

    private static List<Row> rowsOfParts(Scene scene) {
        String path = scene.at("/a");
        String fresh = scene.at("/new");
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(
                "multi",
                OpCode.multi,
                Requests.multi(
                        new Part(OpCode.create, Requests.create(fresh, Ids.CREATOR_ALL_ACL, 0)),
                        new Part(OpCode.create2, Requests.create(fresh + "2")),
                        new Part(OpCode.setData, Requests.set(path, "data", -1)),
                        new Part(OpCode.check, Requests.check(path, -1)),
                        new Part(OpCode.delete, Requests.delete(fresh + "2", -1)))));
        rows.add(new Row(
                "multiRead",
                OpCode.multiRead,
                Requests.multi(
                        new Part(OpCode.getData, Requests.get(path, false)),
                        new Part(OpCode.getChildren, Requests.children(path, false)))));
        return rows;
    }

    private static List<ACL> twoEntries() {
        return Requests.acl(31, "world", "anyone", 1, "auth", "");
    }

    private static Record[] framed(Row row) {
        List<Record> frame = new ArrayList<>(List.of(new RequestHeader(4_000 + row.type(), row.type())));
        frame.addAll(row.body());
        return frame.toArray(new Record[0]);
    }

    private static Scene nullAndEmpty(String name, boolean isOfParts) {
        Scene scene = prepared(name);
        for (Row row : isOfParts ? rowsOfParts(scene) : rows(scene)) {
            FieldRecorder.nullAndEmpty(framed(row)).forEach((what, frame) -> ask(scene, row, what, frame));
        }
        return scene;
    }

    private static Scene absent() {
        Scene scene = prepared("frames that end before a field");
        List<Row> rows = new ArrayList<>(rows(scene));
        rows.addAll(rowsOfParts(scene));
        for (Row row : rows) {
            FieldRecorder.absent(framed(row)).forEach((what, frame) -> {
                if (frame.length >= 8) {
                    // Another scene tests frames without a complete header.
                    ask(scene, row, what, frame);
                }
            });
        }
        return scene;
    }

    private static Scene prepared(String name) {
        Scene scene = new Scene(name, 2);
        scene.auth(0, "user1:pass1");
        scene.ask(0, "a znode", OpCode.create, Requests.create(scene.at("/a")));
        scene.ask(0, "another znode", OpCode.create, Requests.create(scene.at("/b")));
        scene.ask(0, "a parent", OpCode.create, Requests.create(scene.at("/s")));
        return scene;
    }

    /** Sends one request of an authenticated session on a new connection, and then reads all data that it may have changed. */
    private static void ask(Scene scene, Row row, String what, byte[] frame) {
        String name = row.name() + " with " + what;
        scene.sendFrame(0, name, row.type(), frame);
        if (row.type() == OpCode.auth || row.type() == OpCode.sasl) {
            scene.ask(0, "whoAmI after " + name, OpCode.whoAmI);
        }
        scene.reconnect(0, "s0 comes back after " + name, 0);
        scene.ask(0, "s0 says who it is after " + name, OpCode.auth, Requests.auth("digest", "user1:pass1"));
        if (isWrite(row.type())) {
            for (String path : List.of("/a", "/new")) {
                scene.ask(0, path + " after " + name, OpCode.getData, Requests.get(scene.at(path), false));
                scene.ask(
                        0, "the list of " + path + " after " + name, OpCode.getACL, new GetACLRequest(scene.at(path)));
            }
            scene.ask(0, "/new is removed after " + name, OpCode.delete, Requests.delete(scene.at("/new"), -1));
        }
    }

    private static boolean isWrite(int type) {
        return switch (type) {
            case OpCode.create,
                    OpCode.create2,
                    OpCode.createContainer,
                    OpCode.createTTL,
                    OpCode.setData,
                    OpCode.setACL,
                    OpCode.multi -> true;
            default -> false;
        };
    }

    private static Scene greetings() {
        Scene scene = new Scene("fields of handshakes", 1);
        Action.Identity nobody = new Action.Identity(1, Bytes.wrap(new byte[16]), 0);
        for (String what : variants(true, nobody).keySet()) {
            scene.add(
                    0,
                    "a new session with " + what,
                    new Action.Connect(0, Action.ConnectMode.PROBE, who -> frame(true, who, what)));
        }
        for (String what : variants(false, nobody).keySet()) {
            String name = "the session comes back with " + what;
            scene.add(0, name, new Action.Connect(0, Action.ConnectMode.AFTER_BREAK, who -> frame(false, who, what)));
            scene.reconnect(0, "s0 comes back after " + name, 0);
        }
        return scene;
    }

    private static Bytes frame(boolean isNew, Action.Identity who, String variant) {
        return Bytes.wrap(Objects.requireNonNull(variants(isNew, who).get(variant)));
    }

    private static Map<String, byte[]> variants(boolean isNew, Action.Identity who) {
        Record request = new ConnectRequest(
                0, 0, 5_000, isNew ? 0 : who.id(), who.password().toArray(), false);
        Map<String, byte[]> variants = FieldRecorder.nullAndEmpty(request);
        variants.putAll(FieldRecorder.absent(request));
        return variants;
    }
}
