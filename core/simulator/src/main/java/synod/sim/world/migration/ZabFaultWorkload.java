package synod.sim.world.migration;

import java.util.SplittableRandom;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.QuorumPacket;
import synod.sim.host.SimServer;
import synod.sim.host.SimSocket;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.zab.Message;
import synod.zab.Zxid;

/**
 * Faults that aim at servers with ZAB. They crash between two steps of their disks and soon return, some with an empty disk.
 * They also pause, lose their connections, and get visits from strangers.
 */
public final class ZabFaultWorkload implements Workload {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int STRANGER = 50;

    private final SplittableRandom random;
    private boolean hasFaults = true;

    /** Creates the faults of a seed. */
    public ZabFaultWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x2abfaL);
    }

    @Override
    public void onFormed(World world) {
        world.timeline().after(100 * MILLISECOND, () -> {
            if (hasFaults) {
                if (world.nodes().stream().allMatch(server -> server.replica() == null)) {
                    addFaults(world);
                }
                onFormed(world);
            }
        });
    }

    private void addFaults(World world) {
        for (SimServer server : world.nodes()) {
            if (!server.isUp()) {
                if (random.nextInt(8) == 0) {
                    if (server.mayLoseDisk() && random.nextInt(4) == 0) {
                        world.count("wipe");
                        world.exchangeDisk(server, server.newDisk());
                    }
                    server.start();
                }
            } else if (random.nextInt(25) == 0) {
                server.crashAfter(1 + random.nextInt(100));
            } else if (random.nextInt(200) == 0) {
                world.count("pause");
                server.pause(random.nextLong(10 * SECOND));
            }
        }
        if (random.nextInt(5) == 0) {
            addStranger(world, world.nodes().get(random.nextInt(world.nodes().size())));
        }
        if (random.nextInt(20) == 0 && world.network().breakStream()) {
            world.count("break");
        }
    }

    /** A server that is not a member connects and sends packets that make no sense. */
    private void addStranger(World world, SimServer target) {
        world.count("stranger");
        SimSocket socket = SimSocket.pair(world.timeline(), () -> MILLISECOND, () -> MILLISECOND);
        target.accept(socket.other());
        ByteWriter out = new ByteWriter(256);
        Message hello = new Message.LearnerInfo(world.nextConnection(), random.nextInt(20), random.nextBoolean());
        new QuorumMessageCodec(STRANGER, () -> null).encode(hello, false).write(out);
        for (int i = random.nextInt(10); i > 0; i--) {
            byte[] data = new byte[random.nextInt(30)];
            random.nextBytes(data);
            long zxid = random.nextBoolean() ? random.nextLong() : Zxid.of(random.nextInt(20), random.nextInt(50));
            new QuorumPacket(1 + random.nextInt(20), zxid, Bytes.wrap(data)).write(out);
        }
        socket.write(out.toBytes());
        world.timeline().after(random.nextLong(SECOND), () -> socket.close("the stranger leaves"));
    }

    @Override
    public void onFaultsEnded(World world) {
        hasFaults = false;
        world.nodes().forEach(server -> server.crashAfter(Long.MAX_VALUE));
    }
}
