package synod.sim.world.guarantees;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.check.ClientHistory;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.TimeLimit;
import synod.replica.Node;
import synod.service.locks.master.LockService;
import synod.sim.world.World;
import synod.sim.world.locks.LockProcess;
import synod.sim.world.locks.SimLockClient;

/** Clients of the lock service that are cut off with their locks, one after the other, and a rival that waits for each of these locks. */
final class DyingLockHolders {
    private static final long MILLISECOND = 1_000_000L;
    private static final long FOR_EVER_NANOS = 86_400_000 * MILLISECOND;
    private static final LockKind WITHOUT_DELAY = new LockKind(false, 0, false);

    private final Clients all;
    private final World world;

    /** The present holder in the history. No session of ZooKeeper's protocol has such a small number. */
    private long number;

    private @Nullable LockProcess holder;
    private @Nullable SimLockClient session;
    private long heldSince;
    private boolean isDead;

    DyingLockHolders(Clients all) {
        this.all = all;
        this.world = all.world();
    }

    void start() {
        startHolder();
        LockProcess rival = new LockProcess(world, all.random().split(), false);
        rival.run(client -> client.repeat(400, () -> isDead ? tryToTake(rival, client) : Pending.done()));
    }

    private void startHolder() {
        number++;
        isDead = false;
        holder = null;
        LockProcess next = new LockProcess(world, all.random().split(), false);
        next.run(client -> client.repeat(1_000, () -> {
            if (holder != null) {
                if (all.random().nextInt(20) == 0) {
                    cutOffHolder();
                }
                return Pending.done();
            }
            return tryOnce(next, client).then(grant -> {
                holder = grant.isPresent() ? next : null;
                session = client;
                heldSince = world.now();
                return Pending.done();
            });
        }));
    }

    /** An admin ends the session of the holder. Then its link fails, so the news may not reach it. */
    void endHolder(Node node, long cutAfterNanos) {
        if (holder != null && !isDead) {
            LockService.revoke(
                    node.clientSide(LockService.ID),
                    Objects.requireNonNull(session).session().id().id());
            world.count("lock session ended by an admin");
            world.timeline().after(cutAfterNanos, this::cutOffHolder);
        }
    }

    void cutOffHolder() {
        if (holder != null && !isDead) {
            holder.mute();
            isDead = true;
            all.history().connected(number, 0, LockProcess.LEASE_MILLIS * MILLISECOND, world.now());
            // Its last KeepAlive waits at the master.
            all.history().died(number, true, world.now());
        }
    }

    private Pending<Done> tryToTake(LockProcess rival, SimLockClient client) {
        long asked = number;
        long askedAt = world.now();
        int locked = client.lockedAnswers();
        return tryOnce(rival, client).then(grant -> {
            if (grant.isEmpty()) {
                // The time can also be over without a master.
                if (client.lockedAnswers() > locked) {
                    all.history().seenAlive(asked, askedAt);
                }
                return Pending.done();
            }
            world.count("lock of a dead holder taken");
            boolean believes = Objects.requireNonNull(session).session().isSafe();
            all.history().held("lock " + number, "its holder", heldSince, believes ? ClientHistory.NEVER : world.now());
            all.history().held("lock " + number, "a rival", world.now(), world.now());
            Objects.requireNonNull(holder).stop(FOR_EVER_NANOS);
            startHolder();
            return client.locks().release(grant.get().handle());
        });
    }

    private Pending<Optional<Grant>> tryOnce(LockProcess process, SimLockClient client) {
        return client.locks().acquire("/dying-" + number, WITHOUT_DELAY, new TimeLimit(process.now(), 0));
    }
}
