package synod.sim.world.locks;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.service.locks.state.Sequencer;
import synod.sim.host.ViolationException;
import synod.sim.world.World;

/**
 * Checks the holders of one lock at all sites. Two clients must never believe at the same time that they hold it. Each holder has a
 * newer sequencer and a fence version of its own. No resource accepts a write of a former holder.
 */
public final class LockLedger {

    private final List<LockHolder> holders = new ArrayList<>();
    private final List<GuardedZnode> znodes = new ArrayList<>();
    private final FencedResource resource = new FencedResource();
    private final Set<Integer> fenceVersions = new HashSet<>();
    private @Nullable Sequencer newest;
    private long acquisitions;

    /** All acquisitions up to this one are known to have ended. */
    private long ended;

    /** Starts a guarded znode and some holders at a site, and returns the holders. */
    public List<LockHolder> start(World site, int count, SplittableRandom random) {
        GuardedZnode znode = new GuardedZnode(site, random.split());
        znodes.add(znode);
        znode.run();
        List<LockHolder> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            LockHolder holder = new LockHolder(this, site, random.split());
            started.add(holder);
            holder.start();
        }
        holders.addAll(started);
        return started;
    }

    /** Returns how often any client has acquired the lock. */
    public long acquisitions() {
        return acquisitions;
    }

    /**
     * A client has acquired the lock. Returns the number of this acquisition.
     *
     * @param fence the version of the fence; -1 if the lock has none
     */
    long onHeld(LockHolder holder, Sequencer sequencer, int fence) {
        if (newest != null && !newest.isOlderThan(sequencer)) {
            throw new ViolationException("a new holder has " + sequencer + " after " + newest);
        }
        newest = sequencer;
        if (holders.stream().anyMatch(other -> other != holder && other.believesToHold())) {
            throw new ViolationException("a client gets the lock while another holds it, or during the lock delay");
        }
        if (fence != -1 && !fenceVersions.add(fence)) {
            throw new ViolationException("the fence version " + fence + " has a second holder, with " + sequencer);
        }
        ended = acquisitions;
        return ++acquisitions;
    }

    void onReleased(long acquisition) {
        ended = Math.max(ended, acquisition);
    }

    /** A write of an acquisition arrives at the resources. Returns true if the {@link FencedResource} accepts it. */
    boolean write(long acquisition, Sequencer sequencer, int fence) {
        znodes.forEach(znode -> znode.write(acquisition, fence, acquisition <= ended));
        return resource.write(acquisition, sequencer);
    }
}
