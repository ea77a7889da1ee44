package synod.it.differential;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SyncRequest;
import synod.it.differential.Requests.Part;

/** Every operation with unusual paths, and the names of sequential znodes. */
final class PathScenes {
    private PathScenes() {}

    static List<Scene> scenes() {
        return List.of(odd(), empty(), absent(), sequences());
    }

    private static Scene odd() {
        Scene scene = new Scene("odd paths", 2);
        scene.ask(0, "a znode to begin from", OpCode.create, Requests.create(scene.at("/a")));
        Map<String, String> paths = new LinkedHashMap<>();
        paths.put("no slash", "a");
        paths.put("a slash at the end", scene.at("/"));
        paths.put("a slash behind a znode", scene.at("/a/"));
        paths.put("two slashes", scene.at("//a"));
        paths.put("two slashes at the end", scene.at("/a//"));
        paths.put("one dot", scene.at("/."));
        paths.put("two dots", scene.at("/.."));
        paths.put("a dot inside", scene.at("/./a"));
        paths.put("dots inside", scene.at("/a/../a"));
        paths.put("a dot first", scene.at("/.a"));
        paths.put("a dot last", scene.at("/a."));
        paths.put("three dots", scene.at("/..."));
        paths.put("a blank", scene.at("/ "));
        paths.put("a zero", scene.at("/a\u0000b"));
        paths.put("a control character", scene.at("/a\u0001"));
        paths.put("the last control character", scene.at("/a\u001f"));
        paths.put("a delete character", scene.at("/a\u007f"));
        paths.put("the last of the second controls", scene.at("/a\u009f"));
        paths.put("a no-break space", scene.at("/a\u00a0"));
        paths.put("an accent", scene.at("/\u00e9"));
        paths.put("a Chinese sign", scene.at("/\u4e2d"));
        paths.put("the last before the surrogates", scene.at("/\ud7ff"));
        paths.put("half a pair", scene.at("/\ud83d"));
        paths.put("a whole pair", scene.at("/\ud83d\ude00"));
        paths.put("private use", scene.at("/\ue000"));
        paths.put("the last of private use", scene.at("/\uf8ff"));
        paths.put("the first behind private use", scene.at("/\uf900"));
        paths.put("a special", scene.at("/\ufff0"));
        paths.put("no character", scene.at("/\uffff"));
        paths.put("a relative path with a slash", "a/b");
        paths.put("only slashes", "//");
        paths.forEach((what, path) -> askEverything(scene, what, path));
        return scene;
    }

    private static void askEverything(Scene scene, String what, String path) {
        ask(scene, what, OpCode.create2, "", Requests.create(path));
        ask(scene, what, OpCode.create, " sequential", Requests.create(path, 2));
        ask(scene, what, OpCode.createContainer, "", Requests.create(path, 4));
        ask(scene, what, OpCode.setData, "", Requests.set(path, "1", -1));
        ask(scene, what, OpCode.setACL, "", Requests.setAcl(path, Ids.OPEN_ACL_UNSAFE, -1));
        ask(scene, what, OpCode.exists, "", Requests.exists(path, false));
        ask(scene, what, OpCode.getData, "", Requests.get(path, false));
        ask(scene, what, OpCode.getACL, "", new GetACLRequest(path));
        ask(scene, what, OpCode.getChildren, "", Requests.children(path, false));
        ask(scene, what, OpCode.getChildren2, "", Requests.children(path, false));
        ask(scene, what, OpCode.getAllChildrenNumber, "", new GetAllChildrenNumberRequest(path));
        ask(scene, what, OpCode.getEphemerals, "", new GetEphemeralsRequest(path));
        ask(scene, what, OpCode.sync, "", new SyncRequest(path));
        ask(scene, what, OpCode.addWatch, "", new AddWatchRequest(path, 0));
        ask(scene, what, OpCode.checkWatches, "", new CheckWatchesRequest(path, 4));
        ask(scene, what, OpCode.removeWatches, "", new RemoveWatchesRequest(path, 4));
        part(scene, what, OpCode.check, Requests.check(path, -1));
        part(scene, what, OpCode.setData, Requests.set(path, "2", -1));
        part(scene, what, OpCode.delete, Requests.delete(path, 99));
        ask(scene, what, OpCode.delete, "", Requests.delete(path, -1));
        part(scene, what, OpCode.create, Requests.create(path));
        ask(
                scene,
                what,
                OpCode.multiRead,
                "",
                Requests.multi(
                        new Part(OpCode.getData, Requests.get(path, false)),
                        new Part(OpCode.getChildren, Requests.children(path, false))));
    }

    private static void ask(Scene scene, String what, int type, String how, Record... body) {
        scene.ask(0, Requests.called(type) + how + " with " + what, type, body);
    }

    private static void part(Scene scene, String what, int type, Record body) {
        scene.ask(
                0,
                Requests.called(type) + " in a multi with " + what,
                OpCode.multi,
                Requests.multi(new Part(type, body), new Part(OpCode.check, Requests.check(scene.root(), -1))));
    }

    private static Scene empty() {
        Scene scene = new Scene("the empty path", 1);
        askEverything(scene, "nothing", "");
        return scene;
    }

    @SuppressWarnings("NullAway") // These requests contain a null path on purpose.
    private static Scene absent() {
        Scene scene = new Scene("null paths", 1);
        String path = null;
        String what = "null";
        ask(scene, what, OpCode.create2, "", Requests.create(path));
        ask(scene, what, OpCode.delete, "", Requests.delete(path, -1));
        ask(scene, what, OpCode.setData, "", Requests.set(path, "1", -1));
        ask(scene, what, OpCode.setACL, "", Requests.setAcl(path, Ids.OPEN_ACL_UNSAFE, -1));
        ask(scene, what, OpCode.exists, "", Requests.exists(path, false));
        ask(scene, what, OpCode.getData, "", Requests.get(path, false));
        ask(scene, what, OpCode.getACL, "", new GetACLRequest(path));
        ask(scene, what, OpCode.getChildren, "", Requests.children(path, false));
        ask(scene, what, OpCode.getChildren2, "", Requests.children(path, false));
        ask(scene, what, OpCode.getAllChildrenNumber, "", new GetAllChildrenNumberRequest(path));
        ask(scene, what, OpCode.getEphemerals, "", new GetEphemeralsRequest(path));
        part(scene, what, OpCode.check, Requests.check(path, -1));
        part(scene, what, OpCode.setData, Requests.set(path, "2", -1));
        part(scene, what, OpCode.delete, Requests.delete(path, 99));
        part(scene, what, OpCode.create, Requests.create(path));
        return scene;
    }

    private static Scene sequences() {
        Scene scene = new Scene("sequential names", 2);
        String[] prefixes = {"/", "/s", "/s-", "/.", "/..", "/a/", "/a/.", "/\u00e9", "/0000000009"};
        scene.ask(0, "a parent", OpCode.create, Requests.create(scene.at("/a")));
        for (String prefix : prefixes) {
            for (int flags : new int[] {2, 3, 0, 1}) {
                scene.ask(
                        flags % 2,
                        "a child with flag " + flags + " and prefix " + prefix,
                        OpCode.create2,
                        Requests.create(scene.at(prefix), flags));
            }
        }
        for (String name : List.of("0000000001", "s0000000005", "never")) {
            scene.ask(0, "delete of " + name, OpCode.delete, Requests.delete(scene.at("/" + name), -1));
            scene.ask(
                    0,
                    "a sequential child after the delete of " + name,
                    OpCode.create,
                    Requests.create(scene.at("/n"), 2));
        }
        scene.ask(
                0,
                "a failed multi uses no number",
                OpCode.multi,
                Requests.multi(
                        new Part(OpCode.create, Requests.create(scene.at("/m"), 2)),
                        new Part(OpCode.create, Requests.create(scene.at("/a")))));
        scene.ask(
                0,
                "a multi uses two",
                OpCode.multi,
                Requests.multi(
                        new Part(OpCode.create, Requests.create(scene.at("/m"), 2)),
                        new Part(OpCode.create2, Requests.create(scene.at("/m"), 2))));
        scene.pipeline(
                0,
                "many in a pipeline",
                Requests.request(OpCode.create, Requests.create(scene.at("/p"), 2)),
                Requests.request(OpCode.delete, Requests.delete(scene.at("/a"), 7)),
                Requests.request(OpCode.create, Requests.create(scene.at("/p"), 2)),
                Requests.request(OpCode.create2, new CreateRequest(scene.at("/p"), null, Ids.OPEN_ACL_UNSAFE, 2)),
                Requests.request(OpCode.getChildren, Requests.children(scene.root(), false)));
        scene.ask(1, "what has come of it", OpCode.getChildren2, Requests.children(scene.root(), false));
        return scene;
    }
}
