package synod.service.flow.load;

import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;

/** Measures the load of this server. Each signal is smoothed over about a second. */
@SuppressWarnings("EnumOrdinal") // The indexes never leave this object.
public final class ServerLoad {
    private static final long MILLISECOND = 1_000_000L;
    private static final double SECOND = 1e9;
    private static final long TURN_NANOS = 100 * MILLISECOND;
    private static final long COMMIT_NANOS = 250 * MILLISECOND;
    private static final int USUAL_COMMITS = 10;
    private static final double SLOTS = 5_000;
    private static final double MAX = 2;

    private final OrderedLog log;
    private final LogApplier applier;
    private final TurnWork work;
    private final WriteWindow writes;
    private final double[] values = new double[LoadSignal.values().length];
    private final double[] fromHost = new double[LoadSignal.values().length];

    /** The last journal record at some moment, and that moment, while it is not durable. */
    private long marked;

    private long markedNanos;
    private long sampledNanos;

    /** The highest counted signal of the last measurement, without smoothing. */
    private double latest;

    public ServerLoad(OrderedLog log, LogApplier applier, TurnWork work, WriteWindow writes, long now) {
        this.log = log;
        this.applier = applier;
        this.work = work;
        this.writes = writes;
        this.sampledNanos = now;
    }

    /** Sets a signal that only the host of the replica can measure. */
    public void onHost(LoadSignal signal, double value) {
        fromHost[signal.ordinal()] = value;
    }

    /** Measures all signals. */
    public void sample(long now, boolean isLeading) {
        double passed = now - sampledNanos;
        sampledNanos = now;
        double part = passed / (SECOND + passed);
        mark(now);
        // A slow disk or processor is no reason to delay requests, unless the clients send more than the server can
        // answer.
        boolean isCrowded = writes.isCrowded();
        double journal = isCrowded ? journalNanos() / SECOND : 0;
        double loop = (double) work.takeLongestBusy() / TURN_NANOS;
        long usual = Math.max(COMMIT_NANOS, USUAL_COMMITS * writes.base());
        long slowest = writes.takeLongest(now);
        double commit = isCrowded ? (double) slowest / usual : 0;
        latest = Math.max(Math.max(loop, commit), isLeading ? journal : 0);
        set(LoadSignal.JOURNAL, journal, part);
        set(LoadSignal.LOOP, loop, part);
        set(LoadSignal.COMMIT, commit, part);
        set(LoadSignal.LOG, (log.chosenUpTo() - applier.appliedSlot()) / SLOTS, part);
        set(LoadSignal.MEMORY, fromHost[LoadSignal.MEMORY.ordinal()], part);
        set(LoadSignal.HEAP, fromHost[LoadSignal.HEAP.ordinal()], part);
    }

    private void set(LoadSignal signal, double value, double part) {
        int at = signal.ordinal();
        values[at] += (Math.max(0, Math.min(MAX, value)) - values[at]) * part;
    }

    private void mark(long now) {
        if (marked != 0 && log.durableUpTo() >= marked) {
            marked = 0;
        }
        if (marked == 0 && log.persistedUpTo() > log.durableUpTo()) {
            marked = log.persistedUpTo();
            markedNanos = now;
        }
    }

    public double of(LoadSignal signal) {
        return values[signal.ordinal()];
    }

    public double latest() {
        return latest;
    }

    /**
     * Returns the load for the choice of the step. A full heap and a long way to the end of the log can last for ever, and delays would not
     * change them. Delays even increase the memory of requests, and the part that is in the log shows as latency. So these three are only metrics.
     */
    public double counted(LoadSignal signal) {
        return signal == LoadSignal.HEAP || signal == LoadSignal.LOG || signal == LoadSignal.MEMORY ? 0 : of(signal);
    }

    /** Returns the age of the oldest record that was not durable at the last measurement. */
    long journalNanos() {
        return marked == 0 ? 0 : sampledNanos - markedNanos;
    }

    /**
     * Returns the highest signal. The ensemble does not wait for the disk of a single follower, so that counts only for a leader.
     */
    public LoadSignal highest(boolean isLeading) {
        LoadSignal highest = LoadSignal.LOOP;
        for (LoadSignal signal : LoadSignal.values()) {
            boolean counts = isLeading || signal != LoadSignal.JOURNAL;
            highest = counts && counted(signal) > counted(highest) ? signal : highest;
        }
        return highest;
    }
}
