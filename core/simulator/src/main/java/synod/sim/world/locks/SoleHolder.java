package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.TimeLimit;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.Sequencer;
import synod.sim.host.ViolationException;
import synod.sim.world.World;

/**
 * A session with a lock that no other one wants. After the reply to a release, the lock must be free for the next request, and its
 * sequencer must be invalid for every client. The application also deletes its node, and the versions of the fence must still rise.
 */
final class SoleHolder {
    private static final LockKind WITH_FENCE = new LockKind(false, 0, true);

    /** The sequencers of all confirmed releases of all such sessions, oldest first. */
    private final List<Sequencer> releases;

    private final LockProcess process;
    private final World world;
    private final SimLockClient client;

    /** Each session has a lock of its own, because an earlier session can still hold its lock. */
    private final String path;

    private boolean hasAcquired;

    /** The version of the fence at the last grant; -1 if there was none. */
    private int fence = -1;

    private SoleHolder(List<Sequencer> releases, LockProcess process, SimLockClient client) {
        this.releases = releases;
        this.process = process;
        this.world = process.world;
        this.client = client;
        this.path = "/sole-" + client.session().id().id();
    }

    /** Starts a process with one such session after the other. */
    static void start(List<Sequencer> releases, World world, SplittableRandom random) {
        LockProcess process = new LockProcess(world, random, true);
        process.run(client -> client.repeat(200, new SoleHolder(releases, process, client)::step));
    }

    private Pending<Done> step() {
        return !releases.isEmpty() && process.random.nextBoolean()
                ? check(releases.get(releases.size() - 1 - process.random.nextInt(Math.min(2, releases.size()))))
                : acquire();
    }

    private Pending<Done> acquire() {
        // After a switch of the sites, a cell grants no lock for some time. That is before the first grant of a
        // session.
        boolean mayBeDelayed = !hasAcquired && world.countOf("planned promotion") > 0;
        boolean isFree = !mayBeDelayed && !process.hasBackgroundWork();
        int locked = client.lockedAnswers();
        return client.locks()
                .acquire(path, WITH_FENCE, new TimeLimit(process.now(), 0))
                .then(grant -> {
                    if (isFree && client.lockedAnswers() > locked) {
                        throw new ViolationException("a lock is not free after its release was confirmed");
                    }
                    return grant.isPresent() ? release(grant.get()) : Pending.done();
                });
    }

    private Pending<Done> release(Grant grant) {
        hasAcquired = true;
        int next = grant.fenceVersion();
        if (next != -1 && next <= fence) {
            throw new ViolationException("a fence has version " + next + " after version " + fence);
        }
        fence = Math.max(fence, next);
        boolean waits = client.session().isSafe();
        return client.locks().release(grant.handle()).then(done -> {
            if (waits && client.isOpen()) {
                releases.add(SimLockClient.sequencer(path, grant));
            }
            return process.random.nextInt(4) == 0 ? delete(grant.handle().node()) : Pending.done();
        });
    }

    private Pending<Done> delete(long instance) {
        return client.change(new LockCommand.Delete(client.session().id().id(), instance))
                .map(reply -> Done.DONE);
    }

    private Pending<Done> check(Sequencer released) {
        return client.ask(LockOperation.CHECK, LockRequest.check(released.encode()))
                .then(reply -> {
                    if (reply.value() != 0) {
                        throw new ViolationException(released + " is valid after its release was confirmed");
                    }
                    world.count("release checked");
                    return Pending.done();
                });
    }
}
