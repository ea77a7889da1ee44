package synod.sim.multipaxos;

/** Kind of a simulated fault. About half of all runs are without a given kind. The order is part of the random choices. */
public enum FaultKind {
    /** A message is lost. */
    LOSS,
    /** A message arrives twice. */
    REPETITION,
    /** A connection is full and loses further messages. */
    OVERFLOW,
    /** A connection delivers nothing for some time, and then everything. */
    CLOG,
    /** Messages need a long, random time. */
    DELAY,
    /** Connections are cut: between two groups, to one node, or between random pairs. */
    PARTITION,
    /** Connections are cut in one direction only. */
    ONE_WAY_PARTITION,
    /** A process crashes between two effects. The operating system still writes its data to the disk. */
    KILL,
    /** A machine loses power between two effects. Only a part of the data that was not synced remains. */
    POWER_LOSS,
    /** A process is paused, possibly during a turn. */
    PAUSE,
    /** A process stops regularly, after it has transferred its leadership. */
    HAND_OVER,
    /** A disk is empty when its node restarts. */
    LOST_DISK,
    /** Durable data is lost: the value of a record, or a whole record. */
    BIT_ROT,
    /** An fsync fails, and the process ends. */
    FAILED_FSYNC,
    /** An fsync needs a long time. */
    SLOW_DISK,
    /** Clocks run at different speeds, within the configured limit. */
    CLOCK_DRIFT
}
