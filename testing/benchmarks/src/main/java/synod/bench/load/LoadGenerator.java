package synod.bench.load;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import synod.bench.system.BlockDevice;
import synod.bench.system.ProcessUsage;
import synod.kernel.Bytes;
import synod.tree.ErrorCode;

/**
 * Sends requests and measures the replies, with one thread. After each reply it sends the next request at once, so the number of
 * outstanding requests is constant. The next request uses the same session. If there are more sessions than outstanding requests,
 * the sessions take turns.
 */
public final class LoadGenerator implements AutoCloseable {
    /** Resources that were used until one moment. */
    private record Usage(double serverCpuSeconds, double ownCpuSeconds, long writtenBytes) {}

    private static final Bytes PARENT = ascii("/bench");
    private static final long LONGEST_LATENCY_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int DIGITS = 3;
    private static final int PERCENT = 100;

    /** Maximum length of a request or a reply without its path and value. */
    private static final int FRAME_OVERHEAD_BYTES = 192;

    /** Number of znodes that are created at once. */
    private static final int CREATED_TOGETHER = 256;

    /** Number of connections that are opened at once. The backlog of a server is limited. */
    private static final int OPENED_TOGETHER = 32;

    private static final int MAX_PARENTS = 12;

    /** Pause of a paced load. The timeout of a selector is too coarse. */
    private static final long NAP_NANOS = 100_000;

    /** Length of a slice of {@link #alternate}. It does not divide a second, so timers fire during the slices of both plans. */
    private static final long SLICE_MILLIS = 47;

    /** Far more than a compressor looks back. */
    private static final int NOISE_BYTES = 8 << 20;

    private final LoadPlan plan;
    private final int perSecond;
    private final Bytes payload;
    private final Bytes[] paths;
    private final Bytes[] parents;
    private final @Nullable KeeperRequests keeper;
    private final List<LoadConnection> connections = new ArrayList<>();
    private final Selector selector;
    private final Histogram latencies = new Histogram(LONGEST_LATENCY_NANOS, DIGITS);
    private long random = 0x9E37_79B9_7F4A_7C15L;
    private long issued;
    private long answered;
    private long inFlight;
    private int turn;
    private long now;
    private long beginNanos;

    /** Number of requests that were sent before {@link #beginNanos}. */
    private long issuedBefore;

    private boolean isIssuing;

    /** The source of the values of setData, if they must not compress. */
    private byte @Nullable [] noise;

    private LoadGenerator(LoadPlan plan, int perSecond) throws IOException {
        this.perSecond = perSecond;
        this.isIssuing = perSecond == 0;
        this.plan = plan;
        this.payload = Bytes.wrap(new byte[plan.scenario().payloadBytes(plan.payloadBytes())]);
        this.paths = new Bytes[plan.keys()];
        for (int i = 0; i < paths.length; i++) {
            paths[i] = ascii(String.format(Locale.ROOT, "/bench/k%06d", i));
        }
        this.parents = new Bytes[Math.min(connectionCount(plan), MAX_PARENTS)];
        for (int i = 0; i < parents.length; i++) {
            parents[i] = ascii("/bench/" + plan.run() + "-" + i);
        }
        this.keeper = plan.scenario().isOfKeeper()
                ? new KeeperRequests(plan.scenario(), "/bench/" + plan.run(), connectionCount(plan))
                : null;
        this.selector = Selector.open();
    }

    /**
     * Runs a plan.
     *
     * @throws IOException if a server cannot be reached, closes a connection, does not answer, or sends a wrong reply
     */
    public static LoadResult run(LoadPlan plan) throws IOException {
        return run(plan, 0);
    }

    /**
     * Runs a plan at a fixed rate. The scenario still limits the outstanding requests, so a slow server gets a lower rate.
     *
     * @param perSecond requests per second, or 0 for a new request after each reply
     */
    public static LoadResult run(LoadPlan plan, int perSecond) throws IOException {
        return run(plan, perSecond, null);
    }

    /** Runs a plan whose setData writes values that do not compress. */
    public static LoadResult runWithNoise(LoadPlan plan) throws IOException {
        byte[] noise = new byte[NOISE_BYTES + plan.scenario().payloadBytes(plan.payloadBytes())];
        new SplittableRandom(1).nextBytes(noise);
        return run(plan, 0, noise);
    }

    private static LoadResult run(LoadPlan plan, int perSecond, byte @Nullable [] noise) throws IOException {
        try (LoadGenerator generator = new LoadGenerator(plan, perSecond)) {
            generator.noise = noise;
            generator.makeZnodes();
            generator.connect();
            generator.prepare();
            return generator.load();
        }
    }

    /**
     * Runs two plans at the same fixed rate, in alternating slices of {@value #SLICE_MILLIS} ms. The speed of a machine changes
     * from second to second, and such short slices give both plans the same speeds.
     *
     * <p>The times of the first plan apply to both. The processor time of a server includes the slices of the other one, so it
     * includes work that the server has put off. Work that a timer starts counts twice. The time of Java's compiler
     * does not count: it is no cost of a request, and in the first minutes it comes in bursts of several seconds.
     *
     * @return the result of each plan
     */
    public static List<LoadResult> alternate(LoadPlan onePlan, LoadPlan otherPlan, int perSecond) throws IOException {
        if (perSecond < 1) {
            throw new IllegalArgumentException("alternating slices need a rate above 0");
        }
        try (LoadGenerator one = new LoadGenerator(onePlan, perSecond);
                LoadGenerator other = new LoadGenerator(otherPlan, perSecond)) {
            List<LoadGenerator> both = List.of(one, other);
            for (LoadGenerator generator : both) {
                generator.makeZnodes();
                generator.connect();
                generator.prepare();
            }
            runSlices(one, other, onePlan.warmUpMillis());
            both.forEach(generator -> generator.latencies.reset());
            List<Usage> first = List.of(one.usageWithoutCompiler(), other.usageWithoutCompiler());
            long nanos = runSlices(one, other, onePlan.measureMillis());
            List<Usage> last = List.of(one.usageWithoutCompiler(), other.usageWithoutCompiler());
            List<LoadResult> results = new ArrayList<>();
            for (int i = 0; i < both.size(); i++) {
                LoadGenerator generator = both.get(i);
                Histogram measured = generator.latencies;
                results.add(generator.result(measured.getTotalCount(), measured, nanos, first.get(i), last.get(i)));
                generator.drain();
            }
            return results;
        }
    }

    /** Runs whole slices for at least the given time of each generator. Returns the nanoseconds of one generator's slices. */
    private static long runSlices(LoadGenerator one, LoadGenerator other, long millis) throws IOException {
        long slices = (millis + SLICE_MILLIS - 1) / SLICE_MILLIS;
        for (long i = 0; i < slices; i++) {
            one.runSlice();
            other.runSlice();
        }
        return TimeUnit.MILLISECONDS.toNanos(slices * SLICE_MILLIS);
    }

    private void runSlice() throws IOException {
        now = System.nanoTime();
        beginNanos = now;
        issuedBefore = issued;
        turnUntil(now + TimeUnit.MILLISECONDS.toNanos(SLICE_MILLIS));
        while (inFlight > 0) {
            turn();
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (LoadConnection connection : connections) {
            connection.close();
        }
    }

    private void connect() throws IOException {
        LoadScenario scenario = plan.scenario();
        // The first server is the leader. The last one is a follower if there are several.
        int first = scenario == LoadScenario.FAR ? plan.servers().size() - 1 : 0;
        int count = connectionCount(plan);
        int frameBytes = payload.length()
                + paths[0].length()
                + parents[0].length()
                + (keeper == null ? FRAME_OVERHEAD_BYTES : KeeperRequests.FRAME_BYTES);
        for (int i = 0; i < count; i++) {
            int share = scenario.outstanding / count + (i < scenario.outstanding % count ? 1 : 0);
            connections.add(LoadConnection.connect(
                    i,
                    Math.max(1, share),
                    frameBytes,
                    plan.servers().get((first + i) % plan.servers().size())));
            if (i % OPENED_TOGETHER == OPENED_TOGETHER - 1 || i == count - 1) {
                for (LoadConnection each : connections.subList(i - i % OPENED_TOGETHER, i + 1)) {
                    each.awaitSession();
                }
            }
        }
    }

    private static int connectionCount(LoadPlan plan) {
        return plan.connections() == 0 ? plan.scenario().connections : plan.connections();
    }

    /** Returns true if some sessions have no outstanding request. */
    private boolean takesTurns() {
        return connections.size() > plan.scenario().outstanding;
    }

    /** Creates the znodes of the scenario, and waits until every server has them. */
    private void prepare() throws IOException {
        LoadConnection connection = connections.get(0);
        create(connection, PARENT);
        if (plan.scenario().isCreating()) {
            for (Bytes parent : parents) {
                create(connection, parent);
            }
        }
        if (keeper != null) {
            for (Bytes path : keeper.tree()) {
                connection.create(path, KeeperRequests.SMALL_VALUE);
                expect(connection.exchange(), 0, "create");
            }
        }
        for (LoadConnection each : connections) {
            each.sync();
            each.post();
        }
        for (LoadConnection each : connections) {
            expect(each.collect(), 0, "sync");
            each.channel().configureBlocking(false);
            each.channel().register(selector, SelectionKey.OP_READ, each);
        }
    }

    private void create(LoadConnection connection, Bytes path) throws IOException {
        connection.create(path, payload);
        int error = connection.exchange();
        if (error != ErrorCode.NODE_EXISTS.code()) {
            expect(error, 0, "create " + new String(path.toArray(), StandardCharsets.US_ASCII));
        }
    }

    /** Returns the index of the first missing znode. An interrupted run has created the first ones, because it works in order. */
    private int firstMissing(LoadConnection connection) throws IOException {
        int low = 0;
        int high = paths.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (exists(connection, paths[middle])) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Creates the znodes on a separate connection. A million znodes take longer than the timeout of the other sessions, which are
     * idle.
     */
    private void makeZnodes() throws IOException {
        if (plan.scenario().isCreating() || keeper != null) {
            return;
        }
        int frameBytes = payload.length() + paths[0].length() + FRAME_OVERHEAD_BYTES;
        try (LoadConnection maker = LoadConnection.open(
                connectionCount(plan),
                CREATED_TOGETHER,
                frameBytes,
                plan.servers().get(0))) {
            create(maker, PARENT);
            for (int made = firstMissing(maker); made < paths.length; ) {
                int end = Math.min(paths.length, made + CREATED_TOGETHER);
                for (; made < end; made++) {
                    maker.create(paths[made], payload);
                    maker.sent(now);
                }
                while (!maker.flush()) {
                    // A blocking socket accepts everything in the end.
                }
                while (maker.outstanding() > 0) {
                    maker.read((each, latencyNanos) -> {});
                }
            }
            maker.closeSession();
            expect(maker.exchange(), 0, "closeSession");
        }
    }

    private static boolean exists(LoadConnection connection, Bytes path) throws IOException {
        connection.getData(path, 0);
        int error = connection.exchange();
        if (error != ErrorCode.NO_NODE.code()) {
            expect(error, 0, "getData");
        }
        return error == 0;
    }

    private static void expect(int error, int due, String what) throws IOException {
        if (error != due) {
            throw new IOException(what + " was answered with error " + error);
        }
    }

    private LoadResult load() throws IOException {
        now = System.nanoTime();
        if (perSecond > 0) {
            beginNanos = now;
            issueDue();
        } else if (takesTurns()) {
            for (int i = 0; i < plan.scenario().outstanding; i++) {
                issueInRotation();
            }
        } else {
            for (LoadConnection connection : connections) {
                for (int i = 0; i < connection.share; i++) {
                    issue(connection);
                }
                flush(connection);
            }
        }
        turnUntil(now + TimeUnit.MILLISECONDS.toNanos(plan.warmUpMillis()));

        if (keeper != null) {
            keeper.endWarmUp();
        }
        latencies.reset();
        long before = answered;
        Usage first = usage();
        long begin = System.nanoTime();
        turnUntil(begin + TimeUnit.MILLISECONDS.toNanos(plan.measureMillis()));
        long end = System.nanoTime();
        Usage last = usage();
        long operations = answered - before;
        Histogram measured = latencies.copy();
        drain();
        return result(operations, measured, end - begin, first, last);
    }

    private LoadResult result(long operations, Histogram measured, long nanos, Usage first, Usage last) {
        return new LoadResult(
                operations,
                answered,
                nanos / 1e9,
                measured.getValueAtPercentile(50) / 1e3,
                measured.getValueAtPercentile(99) / 1e3,
                measured.getValueAtPercentile(99.9) / 1e3,
                measured.getMaxValue() / 1e3,
                last.serverCpuSeconds - first.serverCpuSeconds,
                last.ownCpuSeconds - first.ownCpuSeconds,
                last.writtenBytes - first.writtenBytes);
    }

    private Usage usage() throws IOException {
        return new Usage(
                ProcessUsage.cpuSeconds(plan.pids()),
                ProcessUsage.cpuSeconds(ProcessHandle.current().pid()),
                plan.device().isEmpty() ? 0 : new BlockDevice(Path.of(plan.device())).writtenBytes());
    }

    private Usage usageWithoutCompiler() throws IOException {
        Usage all = usage();
        double compiler =
                plan.pids().stream().mapToDouble(ProcessUsage::compilerSeconds).sum();
        return new Usage(all.serverCpuSeconds - compiler, all.ownCpuSeconds, all.writtenBytes);
    }

    private void turnUntil(long deadline) throws IOException {
        while (System.nanoTime() - deadline < 0) {
            if (perSecond == 0) {
                turn();
            } else {
                awaitReplyOrDue(deadline);
                readSelected();
                issueDue();
            }
        }
    }

    /** Polls only if the selector's timeout is too coarse. At a low rate, polls would cost as much as the servers' work. */
    private void awaitReplyOrDue(long deadline) throws IOException {
        long due = beginNanos + (long) ((issued - issuedBefore) * 1e9 / perSecond);
        long present = System.nanoTime();
        long nanos = Math.min(due - present, deadline - present);
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        if (inFlight == 0) {
            LockSupport.parkNanos(Math.max(NAP_NANOS, nanos));
        } else if (millis > 0) {
            selector.select(millis);
        } else {
            LockSupport.parkNanos(NAP_NANOS);
            selector.selectNow();
        }
    }

    /** Sends the requests that are due at the fixed rate. One session sends as many as it may, and then the next one. */
    private void issueDue() throws IOException {
        long due = issuedBefore + 1 + (long) ((now - beginNanos) / 1e9 * perSecond);
        for (int i = 0; i < connections.size() && issued < due; i++) {
            LoadConnection connection = connections.get(turn);
            turn = (turn + 1) % connections.size();
            while (issued < due && connection.outstanding() < connection.share) {
                issue(connection);
            }
            flush(connection);
        }
    }

    private void turn() throws IOException {
        if (selector.select(TimeUnit.NANOSECONDS.toMillis(STALL_NANOS)) == 0) {
            throw new IOException("no server answered anything for " + TimeUnit.NANOSECONDS.toSeconds(STALL_NANOS)
                    + " s with " + inFlight + " requests outstanding");
        }
        readSelected();
    }

    private void readSelected() throws IOException {
        now = System.nanoTime();
        for (SelectionKey key : selector.selectedKeys()) {
            LoadConnection connection = (LoadConnection) key.attachment();
            if (key.isReadable()) {
                connection.read(this::onReply);
            }
            flush(connection);
        }
        selector.selectedKeys().clear();
    }

    private void onReply(LoadConnection connection, long latencyNanos) throws IOException {
        latencies.recordValue(Math.min(latencyNanos, LONGEST_LATENCY_NANOS));
        answered++;
        inFlight--;
        if (isIssuing && takesTurns()) {
            issueInRotation();
        } else if (isIssuing) {
            issue(connection);
        }
    }

    /** Sends a request of the next session without an outstanding request. Such a session always exists. */
    private void issueInRotation() throws IOException {
        LoadConnection connection;
        do {
            connection = connections.get(turn);
            turn = (turn + 1) % connections.size();
        } while (connection.outstanding() > 0);
        issue(connection);
        flush(connection);
    }

    private void issue(LoadConnection connection) {
        issued++;
        inFlight++;
        if (keeper != null) {
            keeper.prepare(connection);
            connection.sent(now);
            return;
        }
        if (plan.scenario().isCreating()) {
            connection.create(fresh(parents[connection.number % parents.length], issued), payload);
            connection.sent(now);
            return;
        }
        long draw = draw();
        Bytes path = paths[(int) Long.remainderUnsigned(draw >>> 8, paths.length)];
        if (Long.remainderUnsigned(draw, PERCENT) < plan.scenario().readPercent) {
            connection.getData(path, payload.length());
        } else {
            // Each write changes the data, so that no server can skip it.
            int length = payload.length();
            Bytes value = noise == null ? payload : Bytes.wrap(noise, (int) (issued * length % NOISE_BYTES), length);
            connection.setData(path, value, issued);
        }
        connection.sent(now);
    }

    /** Returns an unused path: the parent and a number with eight digits. */
    private static Bytes fresh(Bytes parent, long number) {
        byte[] path = new byte[parent.length() + 9];
        System.arraycopy(parent.array(), parent.offset(), path, 0, parent.length());
        path[parent.length()] = '/';
        long rest = number;
        for (int i = path.length - 1; i > parent.length(); i--) {
            path[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return Bytes.wrap(path);
    }

    /** Returns a random number from Marsaglia's xorshift generator, which is very fast. */
    private long draw() {
        random ^= random << 13;
        random ^= random >>> 7;
        random ^= random << 17;
        return random;
    }

    private void flush(LoadConnection connection) throws IOException {
        SelectionKey key = connection.channel().keyFor(selector);
        int interest = connection.flush() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (key != null && key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }

    /** Waits for the outstanding replies and closes the sessions, so that the next run starts with an idle server. */
    private void drain() throws IOException {
        isIssuing = false;
        while (inFlight > 0) {
            turn();
        }
        for (SelectionKey key : selector.keys()) {
            key.cancel();
        }
        selector.selectNow();
        for (LoadConnection connection : connections) {
            connection.channel().configureBlocking(true);
            connection.closeSession();
            connection.post();
        }
        for (LoadConnection connection : connections) {
            expect(connection.collect(), 0, "closing the session");
        }
    }

    private static Bytes ascii(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}
