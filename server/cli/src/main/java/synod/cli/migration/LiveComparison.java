package synod.cli.migration;

import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import synod.client.Client;
import synod.client.ServerError;
import synod.feature.migration.LiveServer;

/**
 * Compares the answers of all servers for each znode, while clients write. Answers that differ are asked for again: from the
 * first server, from the others, and from the first one again, each after a sync. If the two answers of the first server are
 * equal, the znode has not changed meanwhile, and all answers must be equal.
 */
final class LiveComparison {
    /** The znodes that are read at once. Apache ZooKeeper slows all clients down from 1,000 open requests on. */
    private static final int WINDOW = 400;

    private static final int ATTEMPTS = 5;

    /** Quota usage has no version, so it can change and return between two equal answers. Only a lasting difference counts. */
    private static final int USAGE_CONFIRMATIONS = 50;

    private static final int SHOWN_DIFFERENCES = 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The members have another text on each server of Apache ZooKeeper. */
    private static final String CONFIG = "/zookeeper/config";

    /** Sends requests to one server. */
    interface Source {
        /** Returns the answers for these znodes, in their order. */
        List<View> read(List<String> paths) throws InterruptedException;

        /** Waits until the server has all writes that are committed now. */
        void sync() throws InterruptedException;
    }

    /**
     * The answers of one server for a znode.
     *
     * @param content the data, the Stat and the access list; or the error
     * @param children in ascending order
     */
    record View(List<Object> content, List<String> children) {
        static View of(ServerError error) {
            return new View(List.of(error), List.of());
        }
    }

    private final Map<String, Source> sources;
    private final List<String> differences = new ArrayList<>();
    private long equal;
    private long changing;
    private long unreadable;

    /** @param sources by the address of their server */
    LiveComparison(Map<String, Source> sources) {
        this.sources = sources;
    }

    /**
     * Compares all servers, and prints the result.
     *
     * @param meanwhile runs often during the comparison
     * @throws StoppedException if they differ
     */
    static void requireEqual(LiveEnsemble ensemble, PrintWriter out, Runnable meanwhile) throws InterruptedException {
        LiveComparison comparison = of(ensemble);
        long total = ensemble.servers().get(0).znodes();
        out.println("Comparing about " + total + " znodes on all servers.");
        AtomicLong printedAt = new AtomicLong(System.nanoTime());
        comparison.run(count -> {
            if (System.nanoTime() - printedAt.get() > PROGRESS_NANOS) {
                printedAt.set(System.nanoTime());
                out.println("  " + count + " of about " + total + " znodes compared");
            }
            meanwhile.run();
        });
        out.println(comparison.summary());
        List<String> differences = comparison.differences();
        if (!differences.isEmpty()) {
            differences.stream().limit(SHOWN_DIFFERENCES).forEach(out::println);
            throw new StoppedException(
                    differences.size() + " znodes differ. Look at them with synod get and synod stat."
                            + " To repair a server, stop it and start it with an empty data directory while all others run"
                            + (differences.stream().anyMatch(line -> line.contains("/zookeeper_stats differs "))
                                    ? ". For a zookeeper_stats znode, delete it and create it again instead: all servers then recount that quota"
                                    : ""));
        }
    }

    private static LiveComparison of(LiveEnsemble ensemble) {
        Map<String, Source> sources = new LinkedHashMap<>();
        for (LiveServer server : ensemble.servers()) {
            String address = server.address().toString();
            Client client = Objects.requireNonNull(ensemble.clients().get(address));
            sources.put(address, new ZnodeReader(client, server.hasMultiRead()));
        }
        return new LiveComparison(sources);
    }

    /** Compares the whole tree. {@code progress} receives the number of equal znodes so far. */
    void run(LongConsumer progress) throws InterruptedException {
        ExecutorService readers = Executors.newFixedThreadPool(sources.size());
        try {
            ArrayDeque<String> waiting = new ArrayDeque<>(List.of("/"));
            while (!waiting.isEmpty()) {
                List<String> paths = new ArrayList<>();
                while (!waiting.isEmpty() && paths.size() < WINDOW) {
                    paths.add(waiting.removeLast());
                }
                List<List<View>> answers = readFromAll(paths, readers);
                for (int i = 0; i < paths.size(); i++) {
                    String parent = paths.get(i).equals("/") ? "" : paths.get(i);
                    for (String name : compare(paths.get(i), answers, i).children) {
                        String path = parent + "/" + name;
                        if (!path.equals(CONFIG)) {
                            waiting.add(path);
                        }
                    }
                }
                progress.accept(equal);
            }
        } finally {
            readers.shutdownNow();
        }
    }

    /** Returns the answers of each server. The servers work at the same time. */
    private List<List<View>> readFromAll(List<String> paths, ExecutorService readers) throws InterruptedException {
        List<Future<List<View>>> running = new ArrayList<>();
        sources.values().forEach(source -> running.add(readers.submit(() -> source.read(paths))));
        List<List<View>> answers = new ArrayList<>();
        for (Future<List<View>> each : running) {
            try {
                answers.add(each.get());
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
            }
        }
        return answers;
    }

    private View compare(String path, List<List<View>> answers, int index) throws InterruptedException {
        View first = answers.get(0).get(index);
        for (List<View> other : answers.subList(1, answers.size())) {
            if (!other.get(index).equals(first)) {
                compareAgain(path);
                return first;
            }
        }
        if (first.equals(View.of(ServerError.NO_AUTH))) {
            unreadable++;
        } else {
            equal++;
        }
        return first;
    }

    private void compareAgain(String path) throws InterruptedException {
        String first = sources.keySet().iterator().next();
        boolean isUsage = path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats");
        int needed = isUsage ? USAGE_CONFIRMATIONS : 1;
        int confirmed = 0;
        for (int attempt = 0; attempt < ATTEMPTS + confirmed; attempt++) {
            View before = newest(first, path);
            List<String> others = new ArrayList<>();
            for (String server : sources.keySet()) {
                if (!server.equals(first) && !newest(server, path).equals(before)) {
                    others.add(server);
                }
            }
            if (others.isEmpty()) {
                equal++;
                return;
            }
            // A missing znode may have existed between the two answers. Its parent shows a real difference.
            if (newest(first, path).equals(before) && !before.equals(View.of(ServerError.NO_NODE))) {
                confirmed++;
            }
            if (confirmed == needed) {
                differences.add(path + " differs between " + first + " and " + String.join(", ", others));
                return;
            }
        }
        changing++;
    }

    private View newest(String server, String path) throws InterruptedException {
        Source source = Objects.requireNonNull(sources.get(server));
        source.sync();
        return source.read(List.of(path)).get(0);
    }

    /** Returns one line for each znode that differs. */
    List<String> differences() {
        return differences;
    }

    /** Returns one sentence about the other znodes. */
    String summary() {
        return equal + " znodes are equal on " + sources.size() + " servers"
                + (changing == 0 ? "" : "; " + changing + " changed too often to be compared")
                + (unreadable == 0
                        ? ""
                        : "; " + unreadable + (unreadable == 1 ? " subtree is" : " subtrees are")
                                + " not readable, see --auth")
                + ".";
    }
}
