package synod.sim.world;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import synod.sim.disk.DiskFaults;
import synod.sim.host.NetworkFaults;

/**
 * Kinds and probabilities of the faults in one run. Each kind is off in about half of the runs, so that each also occurs
 * without the others.
 *
 * @param delayNanos the mean one-way delay of a message
 * @param delaySpread the variation of delays; 0 for none
 * @param lossPerMille lost messages, per thousand
 * @param repeatPerMille duplicated messages, per thousand
 * @param reorders true if a message can overtake an earlier one
 * @param pathCapacity the maximum number of messages in transit from one node to another
 * @param clogMeanNanos the mean time for which a path delivers nothing; 0 for no such delays
 * @param partitionMeanNanos the mean time between two partitions; 0 for none
 * @param asymmetric true if a partition may cut only one direction
 * @param silentCuts true if the nodes get no notification when a connection breaks
 * @param crashMeanNanos the mean time between two crashes; 0 for none
 * @param powerLossPerMille crashes that lose data without an fsync, per thousand
 * @param pauseMeanNanos the mean time between two pauses of a process; 0 for none
 * @param longestPauseNanos the maximum duration of a pause
 * @param driftPerMille the maximum difference in speed between two clocks, per thousand
 * @param wallJumps true if wall clocks jump by up to a day
 * @param fsyncNanos the mean duration of an fsync
 * @param slowDiskPerMille fsyncs that take a hundred times as long, per thousand
 * @param failedFsyncPerMillion failed fsyncs, per million
 * @param badDisks the number of nodes whose disks may lose or damage durable data
 * @param diskFaults the probabilities of faults on these disks
 * @param reformatPerMille restarts of these nodes with an empty disk, per thousand
 * @param fullDisks true if disks are temporarily full
 */
public record FaultPlan(
        long delayNanos,
        int delaySpread,
        int lossPerMille,
        int repeatPerMille,
        boolean reorders,
        int pathCapacity,
        long clogMeanNanos,
        long partitionMeanNanos,
        boolean asymmetric,
        boolean silentCuts,
        long crashMeanNanos,
        int powerLossPerMille,
        long pauseMeanNanos,
        long longestPauseNanos,
        int driftPerMille,
        boolean wallJumps,
        long fsyncNanos,
        int slowDiskPerMille,
        int failedFsyncPerMillion,
        int badDisks,
        DiskFaults diskFaults,
        int reformatPerMille,
        boolean fullDisks) {
    /** The faults that a run can leave out together. */
    public enum Group {
        /** Messages that are late, lost, repeated or out of order. */
        MESSAGES,
        PARTITIONS,
        CRASHES,
        PAUSES,
        CLOCKS,
        SLOW_DISKS,
        /** Failed fsyncs, and disks that lose or damage data. */
        BAD_DISKS,
        FULL_DISKS
    }

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    static FaultPlan draw(SplittableRandom random, int nodes) {
        long crashMean = mean(random, SECOND, 20 * SECOND);
        int mayFail = (nodes - 1) / 2;
        int badDisks = mayFail > 0 && random.nextInt(2) == 0 ? 1 + random.nextInt(mayFail) : 0;
        return new FaultPlan(
                (long) (MILLISECOND / 10 * Math.pow(2, random.nextDouble() * 9)),
                random.nextInt(4),
                random.nextBoolean() ? random.nextInt(301) : 0,
                random.nextBoolean() ? random.nextInt(501) : 0,
                random.nextBoolean(),
                random.nextBoolean() ? 2 + random.nextInt(19) : 10_000,
                random.nextBoolean() ? random.nextLong(5 * SECOND) : 0,
                mean(random, SECOND, 20 * SECOND),
                random.nextBoolean(),
                random.nextBoolean(),
                crashMean,
                random.nextBoolean() ? 500 : 0,
                mean(random, SECOND, 20 * SECOND),
                random.nextLong(100 * MILLISECOND, 12 * SECOND),
                random.nextBoolean() ? random.nextInt(10) : 0,
                random.nextBoolean(),
                (long) (MILLISECOND / 10 * Math.pow(2, random.nextDouble() * 7)),
                random.nextBoolean() ? random.nextInt(20) : 0,
                random.nextInt(4) == 0 ? random.nextInt(3_000) : 0,
                badDisks,
                drawDiskFaults(random),
                random.nextBoolean() ? 300 : 0,
                random.nextInt(4) == 0);
    }

    /** Draws the probabilities of disk faults: at most a tenth of all calls, and 0 for half of the kinds. */
    private static DiskFaults drawDiskFaults(SplittableRandom random) {
        int[] perMillion = new int[5];
        for (int i = 0; i < perMillion.length; i++) {
            perMillion[i] = random.nextBoolean() ? (int) Math.pow(10, 2 + 3 * random.nextDouble()) : 0;
        }
        return new DiskFaults(perMillion[0], perMillion[1], perMillion[2], perMillion[3], perMillion[4], 0, 0);
    }

    /** Returns a plan without faults and with usual delays. */
    static FaultPlan none() {
        return steady(MILLISECOND / 2, 1);
    }

    /** Returns a plan without faults, whose messages have this mean delay and variation. */
    static FaultPlan steady(long delayNanos, int delaySpread) {
        return new FaultPlan(
                delayNanos,
                delaySpread,
                0,
                0,
                false,
                100_000,
                0,
                0,
                false,
                false,
                0,
                0,
                0,
                MILLISECOND,
                0,
                false,
                MILLISECOND / 2,
                0,
                0,
                0,
                DiskFaults.NONE,
                0,
                false);
    }

    /** Returns a plan for workloads that cause their own faults. It has lost messages, slow disks and crashes that lose power. */
    public static FaultPlan ofMachines(long fsyncNanos, int badDisks) {
        return new FaultPlan(
                3 * MILLISECOND / 4,
                3,
                30,
                0,
                false,
                100_000,
                0,
                0,
                false,
                false,
                0,
                1_000,
                0,
                MILLISECOND,
                0,
                false,
                fsyncNanos,
                10,
                0,
                badDisks,
                DiskFaults.NONE,
                0,
                false);
    }

    /** Returns this plan without some groups of faults. */
    public FaultPlan without(Set<Group> groups) {
        Function<Group, FaultPlan> source = group -> groups.contains(group) ? none() : this;
        FaultPlan messages = source.apply(Group.MESSAGES);
        FaultPlan clocks = source.apply(Group.CLOCKS);
        FaultPlan slow = source.apply(Group.SLOW_DISKS);
        FaultPlan bad = source.apply(Group.BAD_DISKS);
        return new FaultPlan(
                messages.delayNanos,
                messages.delaySpread,
                messages.lossPerMille,
                messages.repeatPerMille,
                messages.reorders,
                messages.pathCapacity,
                messages.clogMeanNanos,
                source.apply(Group.PARTITIONS).partitionMeanNanos,
                asymmetric,
                silentCuts,
                source.apply(Group.CRASHES).crashMeanNanos,
                powerLossPerMille,
                source.apply(Group.PAUSES).pauseMeanNanos,
                longestPauseNanos,
                clocks.driftPerMille,
                clocks.wallJumps,
                slow.fsyncNanos,
                slow.slowDiskPerMille,
                bad.failedFsyncPerMillion,
                bad.badDisks,
                bad.diskFaults,
                bad.reformatPerMille,
                source.apply(Group.FULL_DISKS).fullDisks);
    }

    /** Returns the faults of the network. A reader of a byte stream is as often slow as a disk. */
    NetworkFaults network() {
        return new NetworkFaults(
                delayNanos,
                delaySpread,
                lossPerMille,
                lossPerMille,
                repeatPerMille,
                reorders,
                pathCapacity,
                clogMeanNanos,
                slowDiskPerMille,
                silentCuts);
    }

    private static long mean(SplittableRandom random, long min, long max) {
        return random.nextBoolean() ? random.nextLong(min, max) : 0;
    }
}
