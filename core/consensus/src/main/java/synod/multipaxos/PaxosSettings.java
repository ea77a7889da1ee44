package synod.multipaxos;

/**
 * Settings of the log. All members must have the same durations. The sizes may differ.
 *
 * @param heartbeatNanos interval of the leader's heartbeats while a lease, a read or a high load depends on them
 * @param idleHeartbeatNanos their interval otherwise; at least {@code heartbeatNanos}
 * @param electionTimeoutNanos the shortest time that a voter gives an election before it tries one of its own; the measured
 *     duration of a round is added
 * @param silenceNanos minimum time without a heartbeat after which a follower asks for another leader, unless the
 *     connection breaks; at least the election timeout
 * @param leaseNanos after it answers a heartbeat, a voter promises no other ballot for this time, unless the leader asks for
 *     less; at most the election timeout
 * @param driftPerMille maximum difference in speed between the clocks of two nodes, in thousandths; the leader's lease
 *     is shorter by this part
 * @param retransmitNanos time after which an unanswered message is repeated
 * @param windowSlots maximum number of proposals that are not chosen yet
 * @param windowBytes maximum size of the proposals that are not chosen yet; one value always fits
 * @param messageBytes approximate maximum size of a message; one value always fits
 * @param retainedBytes maximum size of the values in memory, up to which the node keeps chosen ones for peers that lag behind
 * @param hintSlots number of chosen slots after which the watermark is written to the journal; it is also written after
 *     {@code windowBytes}
 * @param unsavedBytes maximum size of the chosen values that are in no snapshot; further commands wait for a snapshot
 */
public record PaxosSettings(
        long heartbeatNanos,
        long idleHeartbeatNanos,
        long electionTimeoutNanos,
        long silenceNanos,
        long leaseNanos,
        int driftPerMille,
        long retransmitNanos,
        int windowSlots,
        long windowBytes,
        int messageBytes,
        long retainedBytes,
        int hintSlots,
        long unsavedBytes) {
    private static final long MILLISECOND = 1_000_000L;

    /** A slow link or a busy peer takes this many bytes between two retransmissions. */
    private static final int SLOW_BYTES = 64 << 10;

    private static final int MAX_TRANSFER_INTERVALS = 50;

    /** The unsaved values are on the disk. Their limit is about the heap, which is more than a snapshot can have. */
    private static final int UNSAVED_PER_BYTE = 80;

    private static final long MIN_UNSAVED_BYTES = 512L << 20;

    /** @throws IllegalArgumentException when a value is out of range, or two contradict each other */
    public PaxosSettings {
        positive("heartbeatNanos", heartbeatNanos);
        positive("leaseNanos", leaseNanos);
        positive("retransmitNanos", retransmitNanos);
        positive("windowSlots", windowSlots);
        positive("windowBytes", windowBytes);
        positive("messageBytes", messageBytes);
        positive("retainedBytes", retainedBytes);
        positive("hintSlots", hintSlots);
        positive("unsavedBytes", unsavedBytes);
        if (idleHeartbeatNanos < heartbeatNanos) {
            throw new IllegalArgumentException("idleHeartbeatNanos (" + idleHeartbeatNanos
                    + ") must not be shorter than heartbeatNanos (" + heartbeatNanos + ")");
        }
        if (electionTimeoutNanos < 2 * idleHeartbeatNanos) {
            throw new IllegalArgumentException("electionTimeoutNanos (" + electionTimeoutNanos
                    + ") must be at least twice the interval of heartbeats (" + idleHeartbeatNanos + ")");
        }
        if (silenceNanos < electionTimeoutNanos) {
            throw new IllegalArgumentException("silenceNanos (" + silenceNanos
                    + ") must not be shorter than electionTimeoutNanos (" + electionTimeoutNanos + ")");
        }
        if (leaseNanos > electionTimeoutNanos) {
            throw new IllegalArgumentException("leaseNanos (" + leaseNanos
                    + ") must not be longer than electionTimeoutNanos (" + electionTimeoutNanos + ")");
        }
        if (driftPerMille < 0 || driftPerMille >= 1000) {
            throw new IllegalArgumentException("driftPerMille must be 0 to 999, not " + driftPerMille);
        }
    }

    /** Returns the default settings of a server. */
    public static PaxosSettings defaults() {
        return new PaxosSettings(
                50 * MILLISECOND,
                100 * MILLISECOND,
                300 * MILLISECOND,
                1_500 * MILLISECOND,
                200 * MILLISECOND,
                10,
                100 * MILLISECOND,
                1024,
                8L << 20,
                1 << 20,
                96L << 20,
                1024,
                96L << 20);
    }

    /** Returns settings with very small limits, so that short tests reach them. */
    public static PaxosSettings tiny() {
        return new PaxosSettings(
                50 * MILLISECOND,
                100 * MILLISECOND,
                300 * MILLISECOND,
                300 * MILLISECOND,
                300 * MILLISECOND,
                10,
                100 * MILLISECOND,
                4,
                256,
                96,
                768,
                3,
                1 << 20);
    }

    /** Returns the same settings with sizes for which all values need about {@code bytes} of the heap, if the host reads its journal. */
    public PaxosSettings withMemory(long bytes) {
        // The window counts twice, and the tail keeps a quarter: see LogMemory.
        return withSizes(bytes / 8 * 3, bytes, Math.max(MIN_UNSAVED_BYTES, UNSAVED_PER_BYTE * bytes));
    }

    /** Returns the same settings, in which a silent leader gets no more time than an election. */
    public PaxosSettings withShortestSilence() {
        return new PaxosSettings(
                heartbeatNanos,
                idleHeartbeatNanos,
                electionTimeoutNanos,
                electionTimeoutNanos,
                leaseNanos,
                driftPerMille,
                retransmitNanos,
                windowSlots,
                windowBytes,
                messageBytes,
                retainedBytes,
                hintSlots,
                unsavedBytes);
    }

    /** Returns the same settings with other sizes. */
    public PaxosSettings withSizes(long window, long retained, long unsaved) {
        return new PaxosSettings(
                heartbeatNanos,
                idleHeartbeatNanos,
                electionTimeoutNanos,
                silenceNanos,
                leaseNanos,
                driftPerMille,
                retransmitNanos,
                windowSlots,
                window,
                messageBytes,
                retained,
                hintSlots,
                unsaved);
    }

    /**
     * Returns the additional time that a timer allows for moving this many bytes; 0 for a small message. A repetition
     * during this time would only queue up behind the first copy.
     */
    public long transferNanos(long bytes) {
        return Math.min(bytes / SLOW_BYTES, MAX_TRANSFER_INTERVALS) * retransmitNanos;
    }

    /** Returns the duration of the leader's lease on its own clock, from the time when it sent the heartbeat. */
    public long usableLeaseNanos() {
        return usableNanos(leaseNanos);
    }

    long usableNanos(long lease) {
        return lease - lease / 1000 * driftPerMille;
    }

    /**
     * Returns the time after which a leader without connections to a quorum steps down. It is longer than an election timeout: as long
     * as no other leader is elected, stepping down has no benefit.
     */
    public long quorumTimeoutNanos() {
        return 4 * electionTimeoutNanos;
    }

    /** Returns the longest time for which any node tolerates the silence of a peer whose connection is open. */
    public long longestSilenceNanos() {
        return Math.max(quorumTimeoutNanos(), 2 * silenceNanos);
    }

    /**
     * Returns the time for which a slot may stay open before its leader doubts that the voters in its reach can choose it. With the
     * defaults, it is about the time after which ZooKeeper's leader gives up a follower that does not acknowledge.
     */
    public long stalledSlotNanos() {
        return 32 * electionTimeoutNanos;
    }

    private static void positive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }
}
