package synod.sim.world;

import java.util.SplittableRandom;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.host.SeededMachine;

/** A machine with the faults of the {@link FaultPlan} of its world. */
final class WorldMachine extends SeededMachine {
    private final World world;
    private final SplittableRandom random;
    private final boolean mayLoseDisk;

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

    @Override
    public long fsyncNanos() {
        return world.drawFsyncNanos();
    }

    @Override
    public boolean failsFsync() {
        return world.drawFailedFsync();
    }

    @Override
    public CrashStyle crashStyle() {
        return world.drawCrashStyle();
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
