package synod.it.differential;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.MultiHeader;
import synod.it.differential.Requests.Part;

/** Multi requests: all pairs of operations, every error at every position, and malformed requests. */
final class MultiScenes {
    private MultiScenes() {}

    static List<Scene> scenes() {
        return List.of(pairs(), failures(), reads(), shapes());
    }

    private record Named(String name, Part part) {}

    /** Returns every operation on one znode, which may or may not exist. */
    private static List<Named> operations(String path) {
        return List.of(
                new Named("create", new Part(OpCode.create, Requests.create(path))),
                new Named("create2 ephemeral", new Part(OpCode.create2, Requests.create(path, 1))),
                new Named("create sequential", new Part(OpCode.create, Requests.create(path, 2))),
                new Named("createContainer", new Part(OpCode.createContainer, Requests.create(path, 4))),
                new Named("create below", new Part(OpCode.create, Requests.create(path + "/b"))),
                new Named("delete", new Part(OpCode.delete, Requests.delete(path, -1))),
                new Named("delete of version 0", new Part(OpCode.delete, Requests.delete(path, 0))),
                new Named("setData", new Part(OpCode.setData, Requests.set(path, "m", -1))),
                new Named("setData of version 0", new Part(OpCode.setData, Requests.set(path, "m", 0))),
                new Named("check", new Part(OpCode.check, Requests.check(path, -1))),
                new Named("check of version 1", new Part(OpCode.check, Requests.check(path, 1))));
    }

    private static Scene pairs() {
        Scene scene = new Scene("two in a multi", 2);
        int number = 0;
        for (boolean isThere : new boolean[] {false, true}) {
            int count = operations("/").size();
            for (int i = 0; i < count; i++) {
                for (int j = 0; j < count; j++) {
                    String path = scene.at("/n" + number++);
                    Named first = operations(path).get(i);
                    Named second = operations(path).get(j);
                    String what = first.name() + ", then " + second.name() + (isThere ? ", of one that is there" : "");
                    if (isThere) {
                        scene.ask(0, "before " + what, OpCode.create, Requests.create(path));
                    }
                    scene.ask(0, what, OpCode.multi, Requests.multi(first.part(), second.part()));
                    scene.ask(1, "after " + what, OpCode.exists, Requests.exists(path, false));
                }
            }
        }
        return scene;
    }

    private static Scene failures() {
        Scene scene = new Scene("failures in a multi", 2);
        scene.auth(0, "alice:secret");
        List<ACL> mine = Requests.acl(31, "auth", "");
        scene.ask(0, "a znode of alice alone", OpCode.create, Requests.create(scene.at("/mine"), mine, 0));
        scene.ask(0, "a child of it", OpCode.create, Requests.create(scene.at("/mine/c")));
        scene.ask(0, "an ephemeral", OpCode.create, Requests.create(scene.at("/e"), 1));
        scene.ask(0, "a parent", OpCode.create, Requests.create(scene.at("/p")));
        scene.ask(0, "a child of the parent", OpCode.create, Requests.create(scene.at("/p/c")));
        List<Named> bad = List.of(
                new Named("create of a bad path", new Part(OpCode.create, Requests.create("bad"))),
                new Named("create below nothing", new Part(OpCode.create, Requests.create(scene.at("/no/x")))),
                new Named("create without permission", new Part(OpCode.create2, Requests.create(scene.at("/mine/x")))),
                new Named("create of what is there", new Part(OpCode.create, Requests.create(scene.at("/p")))),
                new Named("create below an ephemeral", new Part(OpCode.create, Requests.create(scene.at("/e/x")))),
                new Named(
                        "create with no list", new Part(OpCode.create, Requests.create(scene.at("/x"), List.of(), 0))),
                new Named(
                        "container below nothing",
                        new Part(OpCode.createContainer, Requests.create(scene.at("/no/x"), 4))),
                new Named("delete of nothing", new Part(OpCode.delete, Requests.delete(scene.at("/no"), -1))),
                new Named("delete of a parent", new Part(OpCode.delete, Requests.delete(scene.at("/p"), -1))),
                new Named("delete of a version", new Part(OpCode.delete, Requests.delete(scene.at("/p/c"), 5))),
                new Named(
                        "delete without permission", new Part(OpCode.delete, Requests.delete(scene.at("/mine/c"), -1))),
                new Named("delete of the root", new Part(OpCode.delete, Requests.delete("/", -1))),
                new Named("setData of nothing", new Part(OpCode.setData, Requests.set(scene.at("/no"), "x", -1))),
                new Named("setData of a version", new Part(OpCode.setData, Requests.set(scene.at("/p"), "x", 5))),
                new Named(
                        "setData without permission",
                        new Part(OpCode.setData, Requests.set(scene.at("/mine"), "x", -1))),
                new Named("setData of a bad path", new Part(OpCode.setData, Requests.set(scene.at("//"), "x", -1))),
                new Named("check of nothing", new Part(OpCode.check, Requests.check(scene.at("/no"), -1))),
                new Named("check of a version", new Part(OpCode.check, Requests.check(scene.at("/p"), 5))),
                new Named("check without permission", new Part(OpCode.check, Requests.check(scene.at("/mine"), -1))),
                new Named("check of a bad path", new Part(OpCode.check, Requests.check("", -1))));
        for (Named each : bad) {
            for (int place = 0; place < 3; place++) {
                List<Part> parts = new ArrayList<>(List.of(
                        new Part(OpCode.create2, Requests.create(scene.at("/tried"), 2)),
                        new Part(OpCode.setData, Requests.set(scene.at("/p"), "tried", -1))));
                parts.add(place, each.part());
                scene.ask(
                        1,
                        each.name() + " in place " + place,
                        OpCode.multi,
                        Requests.multi(parts.toArray(new Part[0])));
            }
        }
        scene.ask(0, "none of it was done", OpCode.getChildren2, Requests.children(scene.root(), false));
        scene.ask(0, "no data was set", OpCode.getData, Requests.get(scene.at("/p"), false));
        return scene;
    }

    private static Scene reads() {
        Scene scene = new Scene("reads together", 2);
        scene.auth(0, "alice:secret");
        scene.ask(0, "a znode", OpCode.create, Requests.create(scene.at("/a")));
        scene.ask(0, "its child", OpCode.create, Requests.create(scene.at("/a/c")));
        scene.ask(0, "one of alice", OpCode.create, Requests.create(scene.at("/m"), Ids.CREATOR_ALL_ACL, 0));
        List<Named> reads = new ArrayList<>();
        for (String path : List.of("/a", "/m", "/no", "/a/c", "/", "//")) {
            reads.add(new Named("data of " + path, new Part(OpCode.getData, Requests.get(scene.at(path), true))));
            reads.add(new Named(
                    "children of " + path, new Part(OpCode.getChildren, Requests.children(scene.at(path), true))));
        }
        for (int session = 0; session < 2; session++) {
            for (int i = 0; i < reads.size(); i++) {
                Named second = reads.get((i * 5 + 3) % reads.size());
                scene.ask(
                        session,
                        "s" + session + " reads the " + reads.get(i).name() + " and the " + second.name(),
                        OpCode.multiRead,
                        Requests.multi(reads.get(i).part(), second.part()));
            }
        }
        scene.ask(0, "no watch was set", OpCode.setData, Requests.set(scene.at("/a"), "1", -1));
        scene.ask(0, "nor one of children", OpCode.delete, Requests.delete(scene.at("/a/c"), -1));
        return scene;
    }

    private static Scene shapes() {
        Scene scene = new Scene("malformed multis", 2);
        scene.ask(0, "an empty multi", OpCode.multi, Requests.multi());
        scene.ask(0, "an empty multiRead", OpCode.multiRead, Requests.multi());
        scene.ask(0, "a znode", OpCode.create, Requests.create(scene.at("/a")));
        Part good = new Part(OpCode.setData, Requests.set(scene.at("/a"), "done", -1));
        Part read = new Part(OpCode.getData, Requests.get(scene.at("/a"), false));
        for (int type : new int[] {
            OpCode.exists,
            OpCode.getACL,
            OpCode.setACL,
            OpCode.getChildren2,
            OpCode.sync,
            OpCode.ping,
            OpCode.multi,
            OpCode.reconfig,
            OpCode.multiRead,
            OpCode.closeSession,
            0,
            888,
            -2
        }) {
            Part odd = new Part(type, Requests.get(scene.at("/a"), false));
            scene.ask(0, "operation " + type + " in a multi", OpCode.multi, Requests.multi(good, odd));
            scene.ask(0, "operation " + type + " in a multiRead", OpCode.multiRead, Requests.multi(read, odd));
        }
        scene.ask(0, "a read in a multi", OpCode.multi, Requests.multi(good, read));
        scene.ask(0, "a write in a multiRead", OpCode.multiRead, Requests.multi(read, good));
        scene.ask(0, "a read alone in a multi", OpCode.multi, Requests.multi(read));
        scene.ask(0, "a write alone in a multiRead", OpCode.multiRead, Requests.multi(good));
        for (int flags : new int[] {-1, 5, 6, 7}) {
            Part odd = new Part(OpCode.create, Requests.create(scene.at("/f" + flags), flags));
            scene.ask(0, "flag " + flags + " in a multi", OpCode.multi, Requests.multi(good, odd));
        }
        scene.ask(0, "no end of a multi", OpCode.multi, new MultiHeader(OpCode.setData, false, -1), good.body());
        scene.ask(0, "no body in a multi", OpCode.multi, new MultiHeader(OpCode.setData, false, -1));
        scene.ask(0, "nothing at all in a multi", OpCode.multi);
        scene.ask(0, "nothing at all in a multiRead", OpCode.multiRead);
        scene.ask(
                0,
                "an error in the header of a part",
                OpCode.multi,
                new MultiHeader(OpCode.setData, false, -7),
                good.body(),
                new MultiHeader(-1, true, -1));
        scene.ask(
                0,
                "a last header with a type",
                OpCode.multi,
                new MultiHeader(OpCode.setData, false, -1),
                good.body(),
                new MultiHeader(OpCode.create, true, 0));
        scene.ask(
                0,
                "a part behind the end",
                OpCode.multi,
                new MultiHeader(OpCode.setData, false, -1),
                good.body(),
                new MultiHeader(-1, true, -1),
                new MultiHeader(OpCode.setData, false, -1),
                good.body(),
                new MultiHeader(-1, true, -1));
        Part[] many = new Part[200];
        for (int i = 0; i < many.length; i++) {
            many[i] = new Part(OpCode.create2, Requests.create(scene.at("/many-" + i)));
        }
        scene.ask(1, "two hundred in a multi", OpCode.multi, Requests.multi(many));
        scene.ask(0, "what was set", OpCode.getData, Requests.get(scene.at("/a"), false));
        scene.pipeline(
                0,
                "multis and others in a pipeline",
                Requests.request(
                        OpCode.multi, Requests.multi(new Part(OpCode.create, Requests.create(scene.at("/q"))))),
                Requests.request(
                        OpCode.multi, Requests.multi(new Part(OpCode.create, Requests.create(scene.at("/q"))))),
                Requests.request(OpCode.setData, Requests.set(scene.at("/q"), "1", 0)),
                Requests.request(
                        OpCode.multi, Requests.multi(new Part(OpCode.setData, Requests.set(scene.at("/q"), "2", 0)))),
                Requests.request(
                        OpCode.multiRead,
                        Requests.multi(new Part(OpCode.getData, Requests.get(scene.at("/q"), false)))),
                Requests.request(
                        OpCode.multi, Requests.multi(new Part(OpCode.delete, Requests.delete(scene.at("/q"), 1)))));
        return scene;
    }
}
