package synod.sim.world.zookeeper;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import synod.multipaxos.PaxosSettings;
import synod.replica.ReplicaSettings;
import synod.service.zookeeper.ClientLimits;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;

/**
 * Clients write and read values that are longer than the window of the log, a batch, a block of a snapshot and a segment of the
 * journal. A read must return a complete value that some client has written, and no older version than an earlier reply.
 */
public final class LargeValueWorkload implements Workload {

    /** A server limits its requests to this part of the memory for its log, and of that for replies. */
    private static final int SHARE = 4;

    private static final String PATH = "/large";

    private final SplittableRandom random;
    private final int maxBytes;

    /** The length of each value that was sent, by its first word. */
    private final Map<String, Integer> lengths = new HashMap<>();

    private final Map<Integer, String> versions = new HashMap<>();
    private boolean isStopped;

    /** Creates the clients of a seed. */
    public LargeValueWorkload(long seed, int maxBytes) {
        this.maxBytes = maxBytes;
        random = new SplittableRandom(seed ^ 0x1a26eL);
    }

    @Override
    public int longestValueBytes() {
        return maxBytes;
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        ClientLimits old = usual.zookeeper().limits();
        ClientLimits limits = new ClientLimits(
                old.stateBytes(),
                Math.max(old.replyBytes(), (long) SHARE * maxBytes),
                old.submittedBytes(),
                old.watchBytes(),
                old.identityBytes(),
                old.lockBytes());
        PaxosSettings paxos = usual.paxos();
        return new ReplicaSettings(
                usual.self(),
                usual.membership(),
                usual.leaderlessNanos(),
                paxos.withSizes(paxos.windowBytes(), paxos.retainedBytes(), (long) SHARE * maxBytes),
                usual.log(),
                usual.upgrade(),
                usual.snapshots(),
                usual.members(),
                usual.zookeeper().withLimits(limits),
                usual.flow());
    }

    /** A mirror needs the same limits. It has no clients of its own. */
    @Override
    public Workload atMirror() {
        return new LargeValueWorkload(random.nextLong(), maxBytes);
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().offer(1, (key, value) -> {
                if (isStopped) {
                    return;
                }
                if (client.isReader() || random.nextBoolean()) {
                    read(world, client);
                } else {
                    write(world, client, value);
                }
            });
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        isStopped = true;
    }

    private static String value(String word, int length) {
        return (word + " ").repeat(length / word.length()).substring(0, length);
    }

    private void write(World world, SimClient client, String word) {
        int length = random.nextInt(maxBytes / 10, maxBytes);
        lengths.put(word, length);
        if (versions.isEmpty()) {
            client.send(
                    new ClientRequest.Write(SimRequests.create(PATH, "", CreateMode.PERSISTENT)), ReplyHandler.NONE);
        }
        client.send(new ClientRequest.Write(SimRequests.setData(PATH, value(word, length), -1)), reply -> {
            if (reply.error() == 0) {
                world.count("large value written");
                onVersion(reply.readStat().version(), word);
            }
        });
    }

    private void read(World world, SimClient client) {
        int newest =
                versions.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        client.send(new ClientRequest.Sync(SimRequests.bytes(PATH)), ReplyHandler.NONE);
        client.send(new ClientRequest.GetData(SimRequests.bytes(PATH), false), reply -> {
            if (reply.error() != 0 && reply.error() != ErrorCode.NO_NODE.code()) {
                return;
            }
            String found = reply.error() == 0 ? reply.readString() : "";
            int version = reply.error() == 0 ? reply.readStat().version() : 0;
            if (version < newest) {
                throw new ViolationException(
                        client + " reads version " + version + " of a large value after " + newest);
            }
            if (version > 0) {
                world.count("large value read");
                check(version, found);
            }
        });
    }

    private void check(int version, String found) {
        String word = found.substring(0, Math.max(0, found.indexOf(' ')));
        Integer length = lengths.get(word);
        if (length == null || !found.equals(value(word, length))) {
            throw new ViolationException("no client has written version " + version + " of a large value");
        }
        onVersion(version, word);
    }

    private void onVersion(int version, String word) {
        String known = versions.putIfAbsent(version, word);
        if (known != null && !known.equals(word)) {
            throw new ViolationException("version " + version + " of a large value is both " + known + " and " + word);
        }
    }
}
