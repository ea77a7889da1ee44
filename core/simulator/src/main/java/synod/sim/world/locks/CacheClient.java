package synod.sim.world.locks;

import static synod.sim.world.locks.LockProcess.MILLISECOND;

import java.util.SplittableRandom;
import synod.locking.CallPort.NodeKind;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.World;
import synod.tree.Paths;

/** An application with two threads that read and write one file of the lock service. Its client keeps the file in a cache. */
final class CacheClient {
    private static final String FILE = "/file";
    private static final NodeKind PERMANENT = new NodeKind(false, false, false);

    private final LockWorkload locks;
    private final World world;
    private final LockProcess process;

    /** 0 until the application has read the file. */
    private long instance;

    CacheClient(LockWorkload locks, World world, SplittableRandom random) {
        this.locks = locks;
        this.world = world;
        this.process = new LockProcess(world, random, true);
    }

    void start() {
        process.run(client -> {
            client.repeat(50, () -> read(client));
            client.repeat(1_600, () -> write(client));
        });
    }

    private Pending<Done> read(SimLockClient client) {
        long completed = locks.completedWrite();
        Pending<LockNode> result = client.nodes().resolve(FILE, PERMANENT);
        boolean isCached = result.isFinished();
        return result.then(file -> {
            if (LockNode.checksum(file.content()) != file.checksum()) {
                throw new ViolationException("the content of a file does not match its checksum");
            }
            instance = file.instance();
            locks.onRead(file.contentGeneration(), completed, isCached ? "from a cache" : "from the master");
            if (!isCached) {
                return process.pauseUpTo(150);
            }
            world.judge(Check.FRESH_CACHE);
            world.count("file read from a cache");
            if (process.isUnlucky(1_000)) {
                process.stop(process.random.nextLong(8_000 * MILLISECOND));
            }
            return Pending.done();
        });
    }

    private Pending<Done> write(SimLockClient client) {
        if (instance == 0) {
            return Pending.done();
        }
        long session = client.session().id().id();
        return client.change(new LockCommand.SetContent(session, instance, Paths.of("x"), LockCommand.ANY_GENERATION))
                .then(reply -> {
                    locks.onWritten(reply.value());
                    return Pending.done();
                });
    }
}
