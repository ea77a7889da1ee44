package synod.sim.world.backup;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.replica.EnsembleSeed;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.backup.WriteLedger.Saved;
import synod.sim.world.tokens.TokenWorkload;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Stat;
import synod.wire.zookeeper.ClientRequest;

/**
 * The only workload of a new ensemble that is seeded from a backup. Its client must read the saved znodes and write with later zxids. The
 * old sessions must end, and the old members must be gone.
 */
final class SeededEnsemble implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final String OWN = "/after-the-seed";

    private final World old;
    private final WriteLedger ledger;
    private final BackupFile backup;
    private final EnsembleSeed seed;
    private final Map<String, Saved> read = new TreeMap<>();
    private boolean hasWritten;
    private boolean isEphemeralGone;

    private SeededEnsemble(World old, WriteLedger ledger, BackupFile backup) {
        this.old = old;
        this.ledger = ledger;
        this.backup = backup;
        this.seed = EnsembleSeed.check(backup.open(), backup.name());
    }

    /** Runs a world of its own with one or three voters, sometimes with faults. */
    static void run(World old, WriteLedger ledger, BackupFile backup, SplittableRandom random) {
        WorldSettings settings = new WorldSettings(
                random.nextBoolean() ? 1 : 3, 1, 2 * SECOND, 60 * SECOND, 8, random.nextInt(4) == 0, true);
        List<Workload> workloads = List.of(new SeededEnsemble(old, ledger, backup));
        WorldResult result =
                new World(settings, random.nextLong(), line -> old.trace(null, "seeded:" + line), workloads).run();
        old.mix(result.fingerprint(), result.events());
        if (result.failure() != null) {
            throw new ViolationException("in the ensemble from " + backup.name() + ": " + result.failure());
        }
    }

    @Override
    public long seededSlot() {
        return seed.slot();
    }

    @Override
    public int longestValueBytes() {
        return old.workloads.longestValueBytes();
    }

    @Override
    public void onCreated(World world) {
        for (SimServer node : world.nodes()) {
            if (seed.readOnly().isEmpty()) {
                EnsembleSeed.plant(backup.open(), backup.name(), node.disk(), EnsembleSeed.Options.CLONE);
            } else {
                old.count("seed made writable");
                EnsembleSeed.plant(backup.open(), backup.name(), node.disk(), EnsembleSeed.Options.CLONE.writable());
            }
        }
        SimClient client = world.clients().get(0);
        List<String> paths = ledger.paths();
        client.script().offer(2, (key, value) -> read(client, paths.get(key % paths.size())));
        client.script().offer(1, (key, value) -> write(client, value));
        client.script().offer(1, (key, value) -> lookForRemains(client));
    }

    private void read(SimClient client, String path) {
        client.send(new ClientRequest.GetData(SimRequests.bytes(path), false), reply -> {
            if (reply.error() == 0) {
                Bytes data = reply.readBuffer();
                Stat stat = reply.readStat();
                judge(path, Saved.of(data, stat.mzxid(), stat.version()));
            } else if (reply.error() == ErrorCode.NO_NODE.code()) {
                judge(path, Saved.NEW);
            }
        });
    }

    private void judge(String path, Saved found) {
        old.judge(Check.NEW_ENSEMBLE);
        backup.rule().accept(Map.of(path, found));
        Saved before = read.put(path, found);
        if (before != null && !before.equals(found)) {
            throw new ViolationException(path + " changes from " + before + " to " + found + " without a write");
        }
    }

    private void write(SimClient client, String value) {
        Request request = client.script().random().nextBoolean()
                ? SimRequests.create(OWN, value, CreateMode.PERSISTENT)
                : SimRequests.delete(OWN);
        client.send(new ClientRequest.Write(request), reply -> {
            if (reply.error() == 0) {
                hasWritten = true;
                if (reply.zxid() <= backup.passedZxid()) {
                    throw new ViolationException("a write gets the zxid " + Long.toHexString(reply.zxid())
                            + ", but clients have seen " + Long.toHexString(backup.passedZxid()));
                }
            }
        });
    }

    private void lookForRemains(SimClient client) {
        client.send(
                new ClientRequest.Exists(SimRequests.bytes(ledger.ephemeral()), false),
                reply -> isEphemeralGone |= reply.error() == ErrorCode.NO_NODE.code());
        client.send(new ClientRequest.GetData(Paths.CONFIG, false), reply -> {
            String lines = reply.error() == 0 ? reply.readString() : "";
            if (lines.contains("server.")) {
                throw new ViolationException("clients read the members of the old ensemble: " + lines);
            }
        });
    }

    @Override
    public void onHealed(World world) {
        world.await("the client writes", 60 * SECOND, () -> hasWritten);
        TokenWorkload.requireOwnTokens(world);
        world.await("the old sessions end", 60 * SECOND, () -> isEphemeralGone);
        world.await(
                "the client reads all saved znodes",
                60 * SECOND,
                () -> read.size() == ledger.paths().size());
    }
}
