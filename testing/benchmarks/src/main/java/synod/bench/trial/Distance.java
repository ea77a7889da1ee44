package synod.bench.trial;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.LongStream;
import synod.bench.conditions.DataCenter;
import synod.bench.load.BlockingClient;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Measures single requests at three servers that are apart. Each client is next to its server. */
public final class Distance {
    /** The requests, each with its title. */
    public enum Operation {
        LEADER_WRITE("write at the leader"),
        FOLLOWER_WRITE("write at a follower"),
        LEADER_EVENT("event at a follower, write at the leader"),
        FOLLOWER_EVENT("event at a follower, write at the other"),
        LEADER_SYNC("`sync` at the leader"),
        FOLLOWER_SYNC("`sync` at a follower"),
        SESSION("new session at a follower");

        public final String title;

        Operation(String title) {
            this.title = title;
        }
    }

    public static final List<Integer> ROUND_TRIPS_MILLIS = List.of(2, 40);

    /** The servers remember the earlier round trips for a while. */
    private static final int ADAPTATION_MILLIS = 3_200;

    private static final int SERVERS = 3;
    private static final int WRITES_PER_SECOND = 1_000;

    /** Each operation is repeated for this time, which gives the longest ones about ten samples. */
    private static final long NANOS = 800_000_000L;

    private static final Bytes PATH = Bytes.wrap("/distance".getBytes(StandardCharsets.UTF_8));
    private static final Bytes LOAD_PATH = Bytes.wrap("/distance-load".getBytes(StandardCharsets.UTF_8));
    private static final ClientRequest WRITE = new ClientRequest.Write(new Request.SetData(PATH, Bytes.EMPTY, -1));

    private final RunningEnsemble ensemble;

    private Distance(RunningEnsemble ensemble) {
        this.ensemble = ensemble;
    }

    /** Returns the name of a figure. */
    public static String label(int roundTripMillis, boolean hasLoad, Operation operation) {
        return roundTripMillis + " ms" + (hasLoad ? " with load: " : ": ") + operation.title;
    }

    /** Starts the servers, and reports the median of each {@link #label} in milliseconds. */
    public static void measure(
            Contender system, Path folder, List<String> javaOptions, ObjDoubleConsumer<String> figures)
            throws IOException, InterruptedException {
        DataCenter place = new DataCenter(SERVERS, 0, 0);
        try (RunningEnsemble ensemble = RunningEnsemble.startIn(place, system, SERVERS, folder, javaOptions)) {
            Distance distance = new Distance(ensemble);
            distance.warmUp();
            for (int millis : ROUND_TRIPS_MILLIS) {
                place.setRoundTrip(millis);
                Thread.sleep(ADAPTATION_MILLIS);
                distance.measureAll(millis, false, figures);
                distance.measureUnderLoad(millis, figures);
            }
        }
    }

    private void warmUp() throws IOException {
        try (BlockingClient client = BlockingClient.open(server(0))) {
            for (Bytes path : List.of(PATH, LOAD_PATH)) {
                Request create = new Request.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT, -1, false);
                check(client.call(new ClientRequest.Write(create)));
            }
        }
        WarmUp.run(ensemble);
        for (Operation operation : Operation.values()) {
            medianMillis(operation);
        }
    }

    private void measureUnderLoad(int millis, ObjDoubleConsumer<String> figures)
            throws IOException, InterruptedException {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<?> load = new FutureTask<>(
                () -> PacedLoad.run(server(2), 4, WRITES_PER_SECOND, _ -> LOAD_PATH, _ -> !isOver.get()));
        Thread.ofPlatform().name("load").daemon().start(load);
        try {
            measureAll(millis, true, figures);
        } finally {
            isOver.set(true);
        }
        try {
            load.get();
        } catch (ExecutionException e) {
            throw new IOException("the load has failed: " + e.getCause(), e);
        }
    }

    private void measureAll(int millis, boolean hasLoad, ObjDoubleConsumer<String> figures) throws IOException {
        for (Operation operation : Operation.values()) {
            figures.accept(label(millis, hasLoad, operation), medianMillis(operation));
        }
    }

    private double medianMillis(Operation operation) throws IOException {
        int place = switch (operation) {
            case LEADER_WRITE, LEADER_EVENT, LEADER_SYNC -> 0;
            case FOLLOWER_WRITE, FOLLOWER_EVENT, FOLLOWER_SYNC, SESSION -> 2;
        };
        LongStream.Builder samples = LongStream.builder();
        try (BlockingClient client = BlockingClient.open(server(place));
                BlockingClient watcher = BlockingClient.open(server(1))) {
            for (long end = System.nanoTime() + NANOS; System.nanoTime() - end < 0; ) {
                samples.add(nanosOf(operation, client, watcher));
            }
        }
        long[] sorted = samples.build().sorted().toArray();
        return sorted[sorted.length / 2] / 1e6;
    }

    private long nanosOf(Operation operation, BlockingClient client, BlockingClient watcher) throws IOException {
        return switch (operation) {
            case LEADER_WRITE, FOLLOWER_WRITE -> nanosOf(client, WRITE);
            case LEADER_SYNC, FOLLOWER_SYNC -> nanosOf(client, new ClientRequest.Sync(PATH));
            case LEADER_EVENT, FOLLOWER_EVENT -> nanosOfEvent(client, watcher);
            case SESSION -> {
                long began = System.nanoTime();
                BlockingClient.open(server(1)).close();
                yield System.nanoTime() - began;
            }
        };
    }

    private static long nanosOf(BlockingClient client, ClientRequest request) throws IOException {
        long began = System.nanoTime();
        check(client.call(request));
        return System.nanoTime() - began;
    }

    private static long nanosOfEvent(BlockingClient writer, BlockingClient watcher) throws IOException {
        check(watcher.call(new ClientRequest.Exists(PATH, true)));
        long began = System.nanoTime();
        writer.send(WRITE, 1);
        watcher.receiveEvent();
        long nanos = System.nanoTime() - began;
        check(writer.receive(1));
        return nanos;
    }

    /** Returns the leader for 0, and a follower for 1 and 2. */
    private InetSocketAddress server(int place) {
        return ensemble.address((ensemble.leader() + place) % SERVERS);
    }

    private static void check(int error) throws IOException {
        if (error != 0) {
            throw new IOException("a request has failed with the error " + error);
        }
    }
}
