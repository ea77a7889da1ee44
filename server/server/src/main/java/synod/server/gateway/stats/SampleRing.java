package synod.server.gateway.stats;

import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * The newest samples of one period. Each request becomes a sample with the same probability, which falls when the load rises. So
 * the samples cover the period at any load, and the sum of their weights is an unbiased estimate.
 */
public final class SampleRing {
    /** With its other fields, a sample then has about 128 bytes. */
    static final int PATH_BYTES = 96;

    /** The probability is set again this often in a period. */
    private static final int STEPS = 10;

    private final long windowNanos;
    private final long startNanos;
    private final SplittableRandom random;

    /** The number of samples for one step. The ring has room for one step more, for bursts. */
    private final int budget;

    private final long[] times;
    private final long[] sessions;
    private final int[] weights;
    private final int[] lengths;
    private final Bytes[] addresses;
    private final @Nullable String[] logins;
    private final TrafficSample.Kind[] kinds;
    private final byte[] pathLengths;
    private final byte[] paths;
    private long added;

    private long stepEndNanos;
    private long estimateInStep;
    private int weight = 1;

    /** The logarithm of the probability that a request becomes no sample. */
    private double logOfMiss;

    /** The number of requests up to the next sample. */
    private int gap = 1;

    public SampleRing(int capacity, long windowNanos, long now, SplittableRandom random) {
        this.windowNanos = windowNanos;
        this.startNanos = now;
        this.random = random;
        this.budget = capacity / (STEPS + 1);
        this.stepEndNanos = now + windowNanos / STEPS;
        times = new long[capacity];
        sessions = new long[capacity];
        weights = new int[capacity];
        lengths = new int[capacity];
        addresses = new Bytes[capacity];
        logins = new @Nullable String[capacity];
        kinds = new TrafficSample.Kind[capacity];
        pathLengths = new byte[capacity];
        paths = new byte[capacity * PATH_BYTES];
    }

    /** Copies the samples of another ring. */
    public SampleRing(SampleRing other, boolean withPaths) {
        windowNanos = other.windowNanos;
        startNanos = other.startNanos;
        random = other.random;
        budget = other.budget;
        added = other.added;
        times = other.times.clone();
        sessions = other.sessions.clone();
        weights = other.weights.clone();
        lengths = other.lengths.clone();
        addresses = other.addresses.clone();
        logins = other.logins.clone();
        kinds = other.kinds.clone();
        pathLengths = other.pathLengths.clone();
        paths = withPaths ? other.paths.clone() : new byte[0];
    }

    /** Counts a request. Returns true if the caller must {@link #add} it. */
    public boolean isDue(long now) {
        if (now - stepEndNanos >= 0) {
            beginStep(now);
        }
        return --gap == 0;
    }

    private void beginStep(long now) {
        boolean wasIdle = now - stepEndNanos >= windowNanos / STEPS;
        setWeight(wasIdle ? 1 : weightFor(estimateInStep));
        estimateInStep = 0;
        stepEndNanos = now + windowNanos / STEPS;
        drawGap();
    }

    private int weightFor(long requests) {
        return (int) Math.max(1, (requests + budget - 1) / budget);
    }

    private void setWeight(int requestsPerSample) {
        weight = requestsPerSample;
        logOfMiss = Math.log1p(-1.0 / weight);
    }

    /** Draws from the geometric distribution, which equals one random decision for each request. */
    private void drawGap() {
        gap = weight == 1 ? 1 : 1 + (int) (Math.log(1 - random.nextDouble()) / logOfMiss);
    }

    /** Adds a sample and returns its index. The caller then sets its path. */
    public int add(TrafficSample.Kind kind, Bytes address, @Nullable String login, long session, int length, long now) {
        int at = (int) (added++ % times.length);
        times[at] = now;
        sessions[at] = session;
        weights[at] = weight;
        lengths[at] = length;
        addresses[at] = address;
        logins[at] = login;
        kinds[at] = kind;
        estimateInStep += weight;
        if (estimateInStep > 2L * budget * weight) {
            // The load has risen within this step.
            setWeight(4 * weight);
        }
        drawGap();
        return at;
    }

    /** Stores the path of a sample, or its longest ancestor that fits. */
    public void setPath(int sample, byte[] array, int offset, int length) {
        int kept = Math.min(length, PATH_BYTES);
        while (kept > 0 && kept < length && array[offset + kept] != '/') {
            kept--;
        }
        pathLengths[sample] = (byte) kept;
        if (kept > 0) {
            System.arraycopy(array, offset, paths, sample * PATH_BYTES, kept);
        }
    }

    /** Adds the length of a reply, unless the index is -1 or the sample has been replaced. */
    public void addBytes(int sample, long session, int length) {
        if (sample >= 0 && sessions[sample] == session) {
            lengths[sample] += length;
        }
    }

    /** Returns the time that the samples cover. It is shorter than the period after a start, and after a steep rise of the load. */
    public long coveredNanos(long now) {
        long oldest = added > times.length ? times[(int) (added % times.length)] : startNanos;
        return Math.max(1, Math.min(windowNanos, now - oldest));
    }

    /** Visits the samples of the period that ends now. */
    public void forEach(long now, Consumer<TrafficSample> visitor) {
        for (int i = 0; i < Math.min(added, times.length); i++) {
            if (now - times[i] <= windowNanos) {
                Bytes path = paths.length == 0 ? Bytes.EMPTY : Bytes.wrap(paths, i * PATH_BYTES, pathLengths[i]);
                visitor.accept(new TrafficSample(
                        kinds[i], addresses[i], logins[i], sessions[i], path, lengths[i], weights[i]));
            }
        }
    }
}
