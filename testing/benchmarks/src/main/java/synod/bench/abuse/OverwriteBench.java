package synod.bench.abuse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;
import synod.bench.load.BlockingClient;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.RequestEncoder;

/**
 * Fills three servers with large values, and overwrites them in random order. Each write leaves garbage in the old generation, which
 * the collector must find in the little room that a full heap has left.
 *
 * @param folder the parent of the servers' folders
 * @param length the time of the overwrites
 */
public record OverwriteBench(List<String> javaOptions, Path folder, Duration length) {
    /** Label of the only result of which more is better. */
    public static final String RATE = "writes per second";

    private static final String LONGEST = "longest write, s";
    private static final String FULL_COLLECTIONS = "full collections of all servers";
    private static final String ELECTIONS = "elections";

    /** The labels of all results. */
    public static final List<String> LABELS = List.of(RATE, LONGEST, FULL_COLLECTIONS, ELECTIONS);

    private static final int VALUE_BYTES = 20_000;
    private static final int OUTSTANDING = 16;
    private static final int SILENCE_MILLIS = 40_000;

    /**
     * Starts three servers, and reports each result with its label.
     *
     * @param maxValues the number of values to create, unless the servers refuse one earlier
     * @return the number of values
     */
    public int run(Contender system, int maxValues, ObjDoubleConsumer<String> results)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(javaOptions);
        options.add("-Xlog:gc");
        byte[] noise = new byte[VALUE_BYTES];
        new SplittableRandom(1).nextBytes(noise);
        Bytes value = Bytes.wrap(noise);
        try (RunningEnsemble ensemble = RunningEnsemble.start(system, 3, folder, options, List.of());
                BlockingClient client = BlockingClient.withExactErrors()) {
            try {
                client.connect(ensemble.address(ensemble.leader()), SILENCE_MILLIS);
                client.openSession(SILENCE_MILLIS);
                int values = fill(client, value, maxValues);
                long epoch = client.lastZxid() >>> Integer.SIZE;
                long collections = fullCollections(ensemble);
                overwrite(client, value, values, results);
                results.accept(FULL_COLLECTIONS, (double) (fullCollections(ensemble) - collections));
                results.accept(ELECTIONS, (double) ((client.lastZxid() >>> Integer.SIZE) - epoch));
                return values;
            } catch (IOException e) {
                throw new IOException(system.title() + ": " + e + "\n" + ensemble.logTails(), e);
            }
        }
    }

    private static int fill(BlockingClient client, Bytes value, int maxValues) throws IOException {
        int values = 0;
        boolean isFull = false;
        while (!isFull && values < maxValues) {
            int batch = Math.min(OUTSTANDING, maxValues - values);
            for (int i = 0; i < batch; i++) {
                client.add(new ClientRequest.Write(
                        new Request.Create(path(values + i), value, Acl.OPEN, CreateMode.PERSISTENT, false)));
            }
            client.flush();
            for (int i = 0; i < batch; i++) {
                int error = client.receive(1);
                isFull |= error == ErrorCode.QUOTA_EXCEEDED.code();
                if (!isFull) {
                    requireSuccess(error);
                    values++;
                }
            }
        }
        return values;
    }

    private void overwrite(BlockingClient client, Bytes value, int values, ObjDoubleConsumer<String> results)
            throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        long begin = System.nanoTime();
        long now = begin;
        long longest = 0;
        long writes = 0;
        while (now - begin < length.toNanos()) {
            long sent = now;
            for (int i = 0; i < OUTSTANDING; i++) {
                client.add(new ClientRequest.Write(
                        new Request.SetData(path(random.nextInt(values)), value, RequestEncoder.ANY_VERSION)));
            }
            client.flush();
            for (int i = 0; i < OUTSTANDING; i++) {
                requireSuccess(client.receive(1));
            }
            writes += OUTSTANDING;
            now = System.nanoTime();
            longest = Math.max(longest, now - sent);
        }
        results.accept(RATE, writes / ((now - begin) / 1e9));
        results.accept(LONGEST, longest / 1e9);
    }

    private static long fullCollections(RunningEnsemble ensemble) throws IOException {
        long count = 0;
        for (int i = 0; i < ensemble.size(); i++) {
            try (Stream<String> lines = Files.lines(ensemble.log(i))) {
                count += lines.filter(line -> line.contains("Pause Full")).count();
            }
        }
        return count;
    }

    private static Bytes path(int number) {
        return Paths.of("/value" + number);
    }

    private static void requireSuccess(int error) throws IOException {
        if (error != ErrorCode.OK.code()) {
            throw new IOException("a write has failed with error " + error);
        }
    }
}
