package synod.sim.world.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.service.locks.state.Sequencer;
import synod.service.zookeeper.ClientRules;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/**
 * Clients that share a {@link FencedResource} and a {@link GuardedZnode} by means of the lock service, under faults.
 * Two clients must never believe at the
 * same time that they hold the lock, and the resource must never accept a write of a former holder. Other clients share a file,
 * and none of them may read an older content than that of a completed write. Each {@link SoleHolder} checks that a confirmed release stays in
 * effect. After the faults, every client must get the lock
 * again.
 */
public final class LockWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long RECOVERY_NANOS = 120 * SECOND;

    private static final int SOLE_HOLDERS = 2;

    private final SplittableRandom random;
    private final int holders;
    private final int readers;
    private final List<LockHolder> clients = new ArrayList<>();
    private final LockLedger ledger = new LockLedger();
    private final List<Sequencer> releases = new ArrayList<>();

    /** The generation of the newest content whose writer has the reply. */
    private long completedWrite;

    /**
     * @param holders the number of clients that want the same lock, at each site
     * @param readers the number of clients that share the file
     */
    public LockWorkload(long seed, int holders, int readers) {
        this.holders = holders;
        this.readers = readers;
        random = new SplittableRandom(seed ^ 0x10c4L);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 1, 40 * SECOND, 60 * SECOND, 5, true, true);
        return WorldRun.run(settings, seed, trace, new LockWorkload(seed, 4, 3));
    }

    /** The early check lets a planted bug test a fence on arrival. */
    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        ClientRules rules = usual.zookeeper().rules();
        return usual.withZooKeeper(usual.zookeeper().withRules(rules.with(rules.sasl(), null, true)));
    }

    @Override
    public Workload atMirror() {
        return new Workload() {
            @Override
            public void onFormed(World mirror) {
                ledger.start(mirror, holders, random);
            }
        };
    }

    long completedWrite() {
        return completedWrite;
    }

    void onWritten(long generation) {
        completedWrite = Math.max(completedWrite, generation);
    }

    /** A client has read the file, which had at least this generation when the read began. */
    void onRead(long generation, long completed, String source) {
        if (generation < completed) {
            throw new ViolationException("a client reads generation " + generation + " of the file " + source
                    + " after the write of generation " + completed);
        }
    }

    @Override
    public void onFormed(World formed) {
        clients.addAll(ledger.start(formed, holders, random));
        for (int i = 0; i < readers; i++) {
            new CacheClient(this, formed, random.split()).start();
        }
        for (int i = 0; i < SOLE_HOLDERS; i++) {
            SoleHolder.start(releases, formed, random.split());
        }
    }

    @Override
    public void onHealed(World healed) {
        List<Integer> before = clients.stream().map(LockHolder::acquired).toList();
        long end = healed.now() + RECOVERY_NANOS;
        for (int i = 0; i < clients.size(); i++) {
            while (clients.get(i).acquired() == before.get(i)) {
                if (healed.now() >= end) {
                    throw new ViolationException("client " + i + " does not get the lock after the faults");
                }
                healed.runUntil(healed.now() + SECOND / 10);
            }
        }
    }
}
