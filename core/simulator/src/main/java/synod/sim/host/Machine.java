package synod.sim.host;

import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;

/** The clock, the processor and the disk of one server. By default, nothing takes time and nothing fails. */
public interface Machine {
    /** Returns the monotonic clock, in nanoseconds. */
    long nanos();

    /** Returns the virtual time that passes until {@link #nanos} reaches a deadline. */
    default long nanosUntil(long deadline) {
        return Math.max(0, deadline - nanos());
    }

    /** Returns the wall clock, in milliseconds since 1970. */
    long wallMillis();

    /** Draws 64 random bits for the node. */
    long coin();

    /** Returns an empty disk. */
    SimDisk newDisk();

    /** Returns false if the simulation decides when the node gets a tick. */
    default boolean hasTimer() {
        return true;
    }

    /** Draws the time from an input to the turn of the event loop that handles it. */
    default long wakeUpNanos() {
        return 0;
    }

    /** Returns the processor time that the present turn has taken so far. The clock does not include it yet. */
    default long workNanos() {
        return 0;
    }

    /** Draws the time for which the process stands still after an input of a turn; usually 0. */
    default long pauseInsideTurnNanos() {
        return 0;
    }

    /** Draws the time for which the end of a client's large frame is late; usually 0. */
    default long stallInsideFrameNanos() {
        return 0;
    }

    /** Draws the time to read or write a piece of a snapshot. */
    default long blockNanos() {
        return 0;
    }

    /** Draws the duration of an fsync. */
    default long fsyncNanos() {
        return 0;
    }

    /** Returns the duration of the fsync that a server measures during its start. */
    default long firstFsyncNanos() {
        return 0;
    }

    /** Decides that an fsync of the journal fails. */
    default boolean failsFsync() {
        return false;
    }

    /** Draws the fate of the writes without an fsync, for a process that crashes. */
    default CrashStyle crashStyle() {
        return CrashStyle.KEPT;
    }

    /** Returns true if the disk may lose or damage durable data. */
    default boolean mayLoseDisk() {
        return false;
    }

    /** Returns true if an operator has given the machine an earlier copy of a disk. */
    default boolean hasRestoredDisk() {
        return false;
    }

    /** Returns the present probabilities of the faults of the disk. */
    default DiskFaults diskFaults() {
        return DiskFaults.NONE;
    }
}
