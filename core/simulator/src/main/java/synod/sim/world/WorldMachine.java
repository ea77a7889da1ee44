package synod.sim.world;

import java.util.SplittableRandom;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.host.SeededMachine;

/** A machine with the faults of the {@link FaultPlan} of its world. */
final class WorldMachine extends SeededMachine {
    private static final long LONGEST_STALL_NANOS = 2_000_000_000L;

    private final World world;
    private final SplittableRandom random;
    private final boolean mayLoseDisk;
    /** True if the kernel of this machine never loses a write. */
    boolean keepsPower;

    private DiskCondition disk = DiskCondition.IDEAL;

    WorldMachine(World world, SplittableRandom random, boolean mayLoseDisk) {
        super(world.timeline(), random, world.plan().driftPerMille());
        this.world = world;
        this.random = random;
        this.mayLoseDisk = mayLoseDisk;
    }

    @Override
    public long pauseInsideTurnNanos() {
        return world.pausesInsideTurn() ? random.nextLong(world.plan().longestPauseNanos()) : 0;
    }

    /** Only a network with partitions leaves a frame incomplete. */
    @Override
    public long stallInsideFrameNanos() {
        return world.plan().partitionMeanNanos() > 0 && random.nextInt(30) == 0
                ? random.nextLong(LONGEST_STALL_NANOS)
                : 0;
    }

    @Override
    public long fsyncNanos() {
        return world.drawFsyncNanos() + disk.drawFsyncNanos(random);
    }

    @Override
    public long firstFsyncNanos() {
        return disk.longestFsyncNanos();
    }

    void setDisk(DiskCondition condition) {
        disk = condition;
    }

    @Override
    public boolean failsFsync() {
        return !keepsPower && world.drawFailedFsync();
    }

    @Override
    public CrashStyle crashStyle() {
        return keepsPower ? CrashStyle.KEPT : world.drawCrashStyle();
    }

    @Override
    public boolean mayLoseDisk() {
        return mayLoseDisk;
    }

    @Override
    public DiskFaults diskFaults() {
        return mayLoseDisk ? world.plan().diskFaults() : DiskFaults.NONE;
    }
}
