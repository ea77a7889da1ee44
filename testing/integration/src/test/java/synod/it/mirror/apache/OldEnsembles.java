package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Starts, fills and reads ensembles of Apache ZooKeeper. It uses only the client of that product. */
final class OldEnsembles {
    static final String LOGIN = "digest:super:secret";
    static final int TICK_MILLIS = 2_000;

    private OldEnsembles() {}

    /** Returns the Java option that makes {@link #LOGIN} the super user. */
    static String superUser() {
        return "-Dzookeeper.DigestAuthenticationProvider.superDigest=" + digest("super:secret");
    }

    private static String digest(String login) {
        try {
            return DigestAuthenticationProvider.generateDigest(login);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns servers of a version such as 3.4 that are not started yet. */
    static Cluster prepare(String version, int size) {
        Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, size), List.of("tickTime=" + TICK_MILLIS));
        cluster.useApacheRelease(version);
        cluster.servers().forEach(server -> server.addJavaOptions(List.of(superUser(), "-Dzookeeper.forceSync=no")));
        return cluster;
    }

    /** Starts servers of a version such as 3.4. */
    static Cluster start(String version, int size) {
        Cluster cluster = prepare(version, size).startAndWait();
        assertThat(cluster.servers().get(0).ask("srvr").orElseThrow()).contains("version: " + version + ".");
        return cluster;
    }

    static ZooKeeper connectAsSuperUser(String servers) {
        ZooKeeper client = Clients.connect(servers, 30_000, event -> {});
        client.addAuthInfo("digest", bytes("super:secret"));
        return client;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a list in which ZooKeeper's client may search for null. */
    static List<ACL> acl(ACL... entries) {
        return Arrays.asList(entries);
    }

    static ACL user(String name) {
        return new ACL(Perms.ALL, new Id("digest", digest(name + ":password")));
    }

    /** Creates znodes of all kinds, and {@code count} plain ones below {@code /many}. */
    static void fill(ZooKeeper client, int count) throws KeeperException, InterruptedException {
        for (String path : List.of("/many", "/queue", "/owned", "/busy", "/名字 é", "/zookeeper/quota/busy")) {
            client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        for (String name : List.of("limits", "stats")) {
            byte[] value = bytes(name.equals("limits") ? "count=1000000,bytes=-1" : "count=0,bytes=0");
            client.create("/zookeeper/quota/busy/zookeeper_" + name, value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        client.create("/null", null, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create(
                "/secret",
                bytes("secret"),
                acl(user("bob"), new ACL(Perms.READ, new Id("ip", "10.0.0.1"))),
                CreateMode.PERSISTENT);
        // Tools that copy without ADMIN leave such entries.
        client.create("/blank", null, acl(new ACL(Perms.ALL, new Id("digest", "bob:x"))), CreateMode.PERSISTENT);
        client.create("/owned/super", bytes("mine"), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        for (int i = 0; i < 3; i++) {
            client.create("/long" + i, new byte[700_000], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.delete(client.create("/queue/n-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL), 0);
        }
        List<Op> creates = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String path = "/many/" + i / 500 + (i % 500 == 0 ? "" : "/" + i);
            creates.add(Op.create(path, bytes(path.repeat(6)), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            if (creates.size() == 500 || i == count - 1) {
                client.multi(creates);
                creates.clear();
            }
        }
    }

    /** Returns the Stat, the access list and the data of each znode, except the list of members. */
    static SortedMap<String, String> read(ZooKeeper client) {
        SortedMap<String, String> znodes = new TreeMap<>();
        CompletableFuture<Integer> synced = new CompletableFuture<>();
        client.sync("/", (code, path, context) -> synced.complete(code), null);
        assertThat(synced.join()).isZero();
        List<String> paths = new ArrayList<>(List.of("/"));
        for (int done = 0; done < paths.size(); ) {
            List<String> group = List.copyOf(paths.subList(done, Math.min(paths.size(), done + 500)));
            List<String> found = Collections.synchronizedList(new ArrayList<>());
            List<CompletableFuture<String>> texts =
                    group.stream().map(path -> read(client, path, found)).toList();
            for (int i = 0; i < group.size(); i++) {
                znodes.put(group.get(i), texts.get(i).join());
            }
            found.remove("/zookeeper/config");
            paths.addAll(found);
            done += group.size();
        }
        return znodes;
    }

    private static CompletableFuture<String> read(ZooKeeper client, String path, List<String> children) {
        CompletableFuture<String> acl = new CompletableFuture<>();
        CompletableFuture<String> text = new CompletableFuture<>();
        String prefix = path.equals("/") ? path : path + "/";
        client.getChildren(
                path,
                false,
                (int code, String same, Object context, List<String> names) -> {
                    if (code == 0) {
                        names.forEach(name -> children.add(prefix + name));
                    }
                },
                null);
        client.getACL(
                path,
                new Stat(),
                (code, same, context, list, stat) -> acl.complete(
                        code != 0
                                ? "error " + code
                                : list.stream()
                                        .map(entry -> entry.getPerms() + ":"
                                                + entry.getId().getScheme() + ":"
                                                + entry.getId().getId())
                                        .collect(Collectors.joining(","))),
                null);
        client.getData(
                path,
                false,
                (code, same, context, data, stat) -> {
                    if (code == 0) {
                        text.complete(describe(path, stat, acl.getNow(""), data));
                    } else {
                        text.completeExceptionally(KeeperException.create(KeeperException.Code.get(code), path));
                    }
                },
                null);
        return text;
    }

    /** Returns a znode as text. */
    static String describe(String path, Stat stat, String acl, byte @Nullable [] data) {
        if (path.equals("/zookeeper")) {
            // Version 3.4 has no child named config.
            stat.setCversion(stat.getCversion() + stat.getNumChildren());
            stat.setNumChildren(0);
        }
        String shown = data == null
                ? "null"
                : data.length > 200
                        ? "#" + Arrays.hashCode(data)
                        : HexFormat.of().formatHex(data);
        return stat.toString().strip() + " " + acl + " " + shown;
    }

    /** Compares two large trees, and shows only the first differences. */
    static void assertEqual(Map<String, String> mirror, Map<String, String> source) {
        TreeSet<String> paths = new TreeSet<>(source.keySet());
        paths.addAll(mirror.keySet());
        assertThat(paths.stream()
                        .filter(path -> !source.getOrDefault(path, "").equals(mirror.get(path)))
                        .limit(5)
                        .map(path -> path + "\nsource " + source.get(path) + "\nmirror " + mirror.get(path)))
                .isEmpty();
    }
}
