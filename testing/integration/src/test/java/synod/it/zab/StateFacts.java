package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.testkit.ServerProcess;
import synod.tree.Lifetime;
import synod.tree.Paths;

/** The znodes and sessions of a state, by keys such as "/a acl". It leaves out the member list, which each server takes from its configuration. */
record StateFacts(Map<String, String> values) {
    private static final int MAX_OPEN_READS = 900;
    private static final Pattern SESSION_LINE = Pattern.compile("(?m)^0x([0-9a-f]+)\t([0-9]+)ms$");

    StateFacts {
        values.keySet().removeIf(key -> key.startsWith("/zookeeper/config "));
    }

    /** Returns the facts of a state that Synod has loaded, in the format of {@link ApacheLoader}. */
    static StateFacts of(ZooKeeperState state) {
        Map<String, String> values = new HashMap<>(Map.of("last zxid", "" + state.zxid()));
        for (long id : state.sessions().ids()) {
            values.put(id + " session", "" + state.sessions().timeoutMillis(id));
        }
        TreeRows rows = state.tree().rows();
        for (Bytes next = Paths.ROOT; next != null; next = rows.next(next, true)) {
            ZnodeRow row = Objects.requireNonNull(rows.find(next));
            String path = next.equals(Paths.ROOT) ? "" : text(next);
            Bytes data = row.data();
            values.put(path + " data", data == null ? "null" : Arrays.toString(data.toArray()));
            values.put(path + " stat", Arrays.toString(new long[] {
                row.czxid(),
                row.mzxid(),
                row.ctime(),
                row.mtime(),
                row.version(),
                row.aversion(),
                Lifetime.inZooKeeper(row.lifetime())
            }));
            values.put(path + " cversion", "" + row.creates());
            values.put(path + " pzxid", "" + row.pzxid());
            values.put(
                    path + " acl",
                    row.acl().stream()
                            .map(entry -> entry.perms() + ":" + text(entry.scheme()) + ":" + text(entry.id()))
                            .toList()
                            .toString());
        }
        return new StateFacts(values);
    }

    private static String text(@Nullable Bytes bytes) {
        return new String(Objects.requireNonNull(bytes).toArray(), StandardCharsets.UTF_8);
    }

    /** Returns the znodes that the client's server shows. A failed read becomes a fact, because a znode can expire meanwhile. */
    static StateFacts servedTo(ZooKeeper client) throws InterruptedException {
        Map<String, String> values = new ConcurrentHashMap<>();
        Queue<String> waiting = new ConcurrentLinkedQueue<>(List.of("/"));
        Semaphore room = new Semaphore(MAX_OPEN_READS);
        AsyncCallback.ChildrenCallback addChildren = (code, path, context, children) -> {
            if (code == 0) {
                children.forEach(child -> waiting.add((path.equals("/") ? "" : path) + "/" + child));
            }
            room.release();
        };
        client.sync("/", (code, path, context) -> values.put("sync", "" + code), null);
        while (!waiting.isEmpty()) {
            for (String next = waiting.poll(); next != null; next = waiting.poll()) {
                room.acquire();
                client.getACL(
                        next,
                        new Stat(),
                        (code, path, context, acl, stat) -> values.put(path + " acl", code + " " + acl),
                        null);
                client.getData(
                        next,
                        false,
                        (code, path, context, data, stat) -> {
                            values.put(path + " data", code + " " + Arrays.toString(data));
                            if (code == 0) {
                                values.put(path + " pzxid", "" + stat.getPzxid());
                                stat.setPzxid(0);
                                values.put(path + " stat", stat.toString());
                            }
                            if (code == 0 && stat.getNumChildren() > 0) {
                                client.getChildren(path, false, addChildren, null);
                            } else {
                                room.release();
                            }
                        },
                        null);
            }
            room.acquire(MAX_OPEN_READS);
            room.release(MAX_OPEN_READS);
        }
        assertThat(values).containsKey("/zookeeper/quota stat");
        return new StateFacts(values);
    }

    /** Returns the sessions that a follower lists. */
    static StateFacts sessionsOf(ServerProcess follower) {
        Map<String, String> values = new HashMap<>();
        SESSION_LINE
                .matcher(follower.ask("dump").orElseThrow())
                .results()
                .forEach(line -> values.put(Long.parseUnsignedLong(line.group(1), 16) + " session", line.group(2)));
        return new StateFacts(values);
    }

    /** Returns only the sessions. It fails if there is none, because a comparison would then prove nothing. */
    StateFacts sessions() {
        Map<String, String> sessions = new HashMap<>(values);
        sessions.keySet().removeIf(key -> !key.endsWith(" session"));
        assertThat(sessions).isNotEmpty();
        return new StateFacts(sessions);
    }

    long zxid() {
        return Long.parseLong(Objects.requireNonNull(values.get("last zxid")));
    }

    /** Returns the first differences from another state, except in the keys that match a regular expression. */
    List<String> differencesFrom(StateFacts expected, String excused) {
        if (values.equals(expected.values)) {
            return List.of();
        }
        return Stream.concat(values.keySet().stream(), expected.values.keySet().stream())
                .filter(key -> !Objects.equals(values.get(key), expected.values.get(key)) && !key.matches(excused))
                .distinct()
                .sorted()
                .limit(10)
                .map(key -> key + " is " + values.get(key) + ", not " + expected.values.get(key))
                .toList();
    }
}
