package synod.multipaxos;

/** The last report of the host about the disks of this replica, and the decisions that follow from it. */
final class OwnDisk {
    private final PaxosSettings settings;
    private DiskPressure pressure = DiskPressure.NONE;
    private boolean isStalled;
    private boolean isOutOfSpace;

    /** The time since which a needed command finds no room; {@link Long#MAX_VALUE} while there is room. */
    private long blockedSince = Long.MAX_VALUE;

    OwnDisk(PaxosSettings settings) {
        this.settings = settings;
    }

    void onChanged(Event.DiskChanged event) {
        pressure = event.pressure();
        isStalled = event.isStalled();
        isOutOfSpace = event.isOutOfSpace();
    }

    /** Measures the time without room. Due after each event. */
    void onLog(long now, boolean isMemoryFull) {
        boolean isBlocked = isMemoryFull || isAtLeast(DiskPressure.BLOCKED);
        blockedSince = isBlocked ? Math.min(blockedSince, now) : Long.MAX_VALUE;
    }

    boolean isAtLeast(DiskPressure level) {
        return pressure.compareTo(level) >= 0;
    }

    /** Returns true if the journal completes no write. An election that counted on this replica would then hold up all others. */
    boolean isStalled() {
        return isStalled;
    }

    boolean isOutOfSpace() {
        return isOutOfSpace;
    }

    boolean canWrite(long now) {
        return !isStalled && (blockedSince == Long.MAX_VALUE || now - blockedSince < settings.longestSilenceNanos());
    }

    /** Returns false for a message with commands that have no room. The leader repeats proposals, and the learner asks again. */
    boolean admits(Message message) {
        if (message instanceof Message.Accept accept && isAtLeast(DiskPressure.BEHIND)) {
            return accept.values().stream().noneMatch(value -> value instanceof Value.Command);
        }
        if (message instanceof Message.Learned learned && isAtLeast(DiskPressure.BLOCKED)) {
            return learned.entries().stream().noneMatch(entry -> entry.value() instanceof Value.Command);
        }
        return true;
    }
}
