package synod.distribution;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * A program that fills the server on this host until it refuses, and then overwrites and reads the data. Garbage, snapshots and the
 * buffers of many open requests need memory too.
 */
final class Filler {
    static final int VALUE_BYTES = 20_000;

    private static final int OPEN_REQUESTS = 500;
    private static final int PASSES = 3;

    private final ZooKeeper client;
    private final byte[] value = new byte[VALUE_BYTES];
    private final List<CompletableFuture<Code>> open = new ArrayList<>();

    private Filler(ZooKeeper client) {
        this.client = client;
        new Random(1).nextBytes(value);
    }

    public static void main(String[] args) throws Exception {
        ZooKeeper client = new ZooKeeper("127.0.0.1:2181", 40_000, event -> {});
        Filler filler = new Filler(client);
        int rounds = 0;
        while (filler.create(rounds)) {
            rounds++;
        }
        for (int round = 0; round < PASSES * rounds; round++) {
            filler.overwriteAndRead(round % rounds);
        }
        client.close();
    }

    /** Returns false if the server is full. */
    private boolean create(int round) {
        for (String path : paths(round)) {
            IntConsumer reply = nextReply();
            client.create(
                    path,
                    value,
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, at, none, name) -> reply.accept(code),
                    null);
        }
        // ZooKeeper's client gets this code in the place of QuotaExceeded.
        return !awaitReplies(Code.OK, Code.SYSTEMERROR).contains(Code.SYSTEMERROR);
    }

    private void overwriteAndRead(int round) {
        for (String path : paths(round)) {
            IntConsumer written = nextReply();
            client.setData(path, value, -1, (code, at, none, stat) -> written.accept(code), null);
        }
        for (String path : paths(round)) {
            IntConsumer read = nextReply();
            client.getData(path, false, (code, at, none, data, stat) -> read.accept(code), null);
        }
        awaitReplies(Code.OK);
    }

    private static List<String> paths(int round) {
        List<String> paths = new ArrayList<>();
        for (int i = 0; i < OPEN_REQUESTS; i++) {
            paths.add("/n" + (round * OPEN_REQUESTS + i));
        }
        return paths;
    }

    private IntConsumer nextReply() {
        CompletableFuture<Code> reply = new CompletableFuture<>();
        open.add(reply);
        return code -> reply.complete(Code.get(code));
    }

    private List<Code> awaitReplies(Code... allowed) {
        List<Code> codes = open.stream().map(CompletableFuture::join).distinct().toList();
        open.clear();
        if (!List.of(allowed).containsAll(codes)) {
            throw new IllegalStateException("the server has answered " + codes);
        }
        return codes;
    }
}
