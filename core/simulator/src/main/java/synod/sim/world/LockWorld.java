package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.service.locks.state.Sequencer;
import synod.service.zookeeper.ClientRules;

/**
 * Clients that share a {@link FencedResource} and a {@link GuardedZnode} by means of the lock service, under faults.
 * Two clients must never believe at the
 * same time that they hold the lock, and the resource must never accept a write of a former holder. Other clients share a file,
 * and none of them may read an older content than that of a completed write. Each {@link SoleHolder} checks that a confirmed release stays in
 * effect. After the faults, every client must get the lock
 * again.
 */
public final class LockWorld implements WorldVariant, LockHolder.Checker {
    private static final long SECOND = 1_000_000_000L;
    private static final long RECOVERY_NANOS = 120 * SECOND;
    private static final int CLIENTS = 4;
    private static final int READERS = 3;
    private static final int SOLE_HOLDERS = 2;

    private final SplittableRandom random;
    private final List<LockHolder> clients = new ArrayList<>();
    private final FencedResource resource = new FencedResource();
    private final List<Sequencer> releases = new ArrayList<>();
    private @Nullable World world;
    private long acquisitions;
    private @Nullable GuardedZnode znode;
    private @Nullable Sequencer newest;

    /** All acquisitions up to this one are known to have ended. */
    private long ended;

    /** The generation of the newest content whose writer has the reply. */
    private long completedWrite;

    private LockWorld(long seed) {
        random = new SplittableRandom(seed ^ 0x10c4L);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 1, 40 * SECOND, 60 * SECOND, 5, true, true);
        return new World(settings, seed, trace, new LockWorld(seed)).run();
    }

    /** The early check lets a planted bug test a fence on arrival. */
    @Override
    public ReplicaSettings settings(SimNode node, ReplicaSettings usual) {
        ClientRules rules = usual.zookeeper().rules();
        return usual.withZooKeeper(usual.zookeeper().withRules(rules.with(rules.sasl(), null, true)));
    }

    @Override
    public void onReleased(long acquisition) {
        ended = Math.max(ended, acquisition);
    }

    @Override
    public long onHeld(LockHolder holder, Sequencer sequencer) {
        count("lock acquired");
        if (newest != null && !newest.isOlderThan(sequencer)) {
            throw new ViolationException("a new holder has " + sequencer + " after " + newest);
        }
        newest = sequencer;
        for (LockHolder other : clients) {
            if (other != holder && other.believesToHold()) {
                throw new ViolationException("a client gets the lock while another holds it, or during the lock delay");
            }
        }
        ended = acquisitions;
        return ++acquisitions;
    }

    @Override
    public void write(long holder, Sequencer sequencer, int fence) {
        if (znode != null) {
            znode.write(holder, fence, holder <= ended);
        }
        count(resource.write(holder, sequencer) ? "fenced write accepted" : "fenced write refused");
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

    private void count(String effect) {
        if (world != null) {
            world.count(effect);
        }
    }

    @Override
    public void onFormed(World formed) {
        world = formed;
        znode = new GuardedZnode(formed, random.split());
        znode.run();
        for (int i = 0; i < CLIENTS; i++) {
            LockHolder client = new LockHolder(this, formed, random.split());
            clients.add(client);
            client.connect();
        }
        for (int i = 0; i < READERS; i++) {
            new CacheClient(this, formed, random.split()).connect();
        }
        for (int i = 0; i < SOLE_HOLDERS; i++) {
            new SoleHolder(releases, formed, random.split()).connect();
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
