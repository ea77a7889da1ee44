package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.sim.host.ViolationException;
import synod.sim.world.World;
import synod.tree.Paths;

/**
 * A client with a lock that nobody else wants. After the reply to a release, the lock must be
 * free for the next request, and its sequencer must be invalid for every client. The client also deletes its node, and the versions of the fence must still rise.
 */
final class SoleHolder implements LockConnection.Owner {
    private static final long MAX_PAUSE_NANOS = 200_000_000L;

    /** The sequencers of all confirmed releases of all such clients, oldest first. */
    private final List<Sequencer> releases;

    private final World world;
    private final SplittableRandom random;
    private final LockConnection connection;
    private long instance;
    private long handle = 1;

    /** The lock that the client is releasing; null if there is none. */
    private @Nullable Sequencer releasing;

    /** True if the present session has released its lock. */
    private boolean hasReleased;

    private boolean isPausing;
    private boolean deletes;

    /** The version of the fence at the last grant to the present session; -1 if there was none. */
    private int fence = -1;

    SoleHolder(List<Sequencer> releases, World world, SplittableRandom random) {
        this.releases = releases;
        this.world = world;
        this.random = random;
        this.connection = new LockConnection(world, random, this);
    }

    void connect() {
        connection.connect();
    }

    /** Each session has a lock of its own, because an earlier session can still hold its lock. */
    private Bytes path() {
        return Paths.of("/sole-" + connection.session());
    }

    @Override
    public void proceed() {
        if (isPausing) {
            return;
        }
        if (instance == 0) {
            create();
        } else if (releasing != null) {
            release(releasing);
        } else if (deletes) {
            delete();
        } else if (!releases.isEmpty() && random.nextBoolean()) {
            check(releases.get(releases.size() - 1 - random.nextInt(Math.min(2, releases.size()))));
        } else {
            acquire();
        }
    }

    private void create() {
        LockCommand create =
                new LockCommand.Create(connection.session(), path(), false, Lifetime.FOR_LOCK, Bytes.EMPTY, null);
        connection.request(
                LockOperation.COMMAND,
                LockRequest.command(create),
                0,
                created -> connection.request(LockOperation.READ, LockRequest.read(path(), 0), 0, found -> {
                    instance = found.value();
                    pause();
                }));
    }

    private void acquire() {
        LockCommand.Acquire acquire =
                new LockCommand.Acquire(connection.session(), handle, instance, Mode.EXCLUSIVE, false, 0, true);
        connection.request(LockOperation.ACQUIRE, LockRequest.acquire(acquire, 0), 0, reply -> {
            // After a switch of the sites, a cell grants no lock for some time. That is before the first grant of a
            // session.
            boolean mayBeDelayed = !hasReleased && world.nodes().get(0).hasMirrorPort();
            if (reply.status() == LockStatus.LOCKED && !mayBeDelayed) {
                throw new ViolationException("a lock is not free after its release was confirmed");
            }
            if (reply.status() == LockStatus.OK) {
                checkFence(reply);
                releasing = new Sequencer(path(), instance, reply.value(), Mode.EXCLUSIVE);
                connection.proceed();
            } else {
                // A late copy of a deletion can have removed the node.
                instance = reply.status() == LockStatus.NO_NODE ? 0 : instance;
                pause();
            }
        });
    }

    private void checkFence(LockReply reply) {
        try {
            reply.readPath();
            int next = reply.readFence();
            if (next != -1 && next <= fence) {
                throw new ViolationException("a fence has version " + next + " after version " + fence);
            }
            fence = Math.max(fence, next);
        } catch (MalformedBytesException e) {
            throw LockConnection.unreadable(e);
        }
    }

    private void delete() {
        Bytes fields = LockRequest.command(new LockCommand.Delete(connection.session(), instance));
        connection.request(LockOperation.COMMAND, fields, 0, reply -> {
            deletes = false;
            instance = 0;
            pause();
        });
    }

    private void release(Sequencer held) {
        Bytes fields = LockRequest.command(new LockCommand.Release(connection.session(), handle, instance));
        connection.request(LockOperation.COMMAND, fields, 0, reply -> {
            releases.add(held);
            hasReleased = true;
            releasing = null;
            handle++;
            deletes = random.nextInt(4) == 0;
            pause();
        });
    }

    private void check(Sequencer released) {
        connection.request(LockOperation.CHECK, LockRequest.check(released.encode()), 0, reply -> {
            if (reply.value() != 0) {
                throw new ViolationException(released + " is valid after its release was confirmed");
            }
            world.count("release checked");
            pause();
        });
    }

    private void pause() {
        isPausing = true;
        world.timeline().after(random.nextLong(MAX_PAUSE_NANOS), () -> {
            isPausing = false;
            connection.proceed();
        });
    }

    @Override
    public List<LockRequest.Handle> handles() {
        return releasing == null ? List.of(new LockRequest.Handle(instance, handle)) : List.of();
    }

    @Override
    public void onEvent(LockReply.Event event) {}

    @Override
    public void onSessionLost() {
        instance = 0;
        releasing = null;
        hasReleased = false;
        deletes = false;
        fence = -1;
    }
}
