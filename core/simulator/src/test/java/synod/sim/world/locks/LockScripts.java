package synod.sim.world.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.CallPort.NodeKind;
import synod.locking.Pending;
import synod.locking.TimeLimit;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.World;

/** Situations of the lock service that random runs rarely reach. Each script returns the first error, or null. */
public final class LockScripts {
    private static final long SECOND = 1_000_000_000L;
    private static final long LIMIT_NANOS = 10 * SECOND;

    private LockScripts() {}

    /** A write arrives after its holder has released the lock. Nobody waits, so no next holder raises the fence. */
    public static @Nullable String writeAfterARelease(long seed) {
        World world = ScriptedWorlds.withRealLimits(seed);
        SplittableRandom random = new SplittableRandom(seed);
        return ScriptedWorlds.run(world, () -> {
            GuardedZnode znode = new GuardedZnode(world, random.split());
            znode.run();
            List<SimLockClient> sessions = new ArrayList<>();
            new LockProcess(world, random.split(), false).run(sessions::add);
            world.runUntil(world.now() + 2 * SECOND);
            world.await("a session of the lock service", LIMIT_NANOS, () -> !sessions.isEmpty());
            SimLockClient client = sessions.getFirst();

            Grant grant = await(world, "the lock", acquire(client));
            znode.write(1, grant.fenceVersion(), false);
            world.await("the write of the holder", LIMIT_NANOS, () -> world.countOf("guarded write accepted") == 1);

            await(world, "the release", client.locks().release(grant.handle()));
            znode.write(1, grant.fenceVersion(), true);
            world.await(
                    "the refusal of the late write", LIMIT_NANOS, () -> world.countOf("guarded write refused") == 1);
        });
    }

    private static Pending<Grant> acquire(SimLockClient client) {
        return client.nodes()
                .resolve(LockHolder.PATH, new NodeKind(false, false, false))
                .then(node -> client.locks().acquire(node.instance(), new LockKind(false, 0, true), TimeLimit.NONE))
                .map(grant -> grant.orElseThrow());
    }

    private static <T> T await(World world, String what, Pending<T> call) {
        List<T> results = new ArrayList<>();
        call.map(results::add);
        world.await(what, LIMIT_NANOS, () -> !results.isEmpty());
        return results.getFirst();
    }
}
