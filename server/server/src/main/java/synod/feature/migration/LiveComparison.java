package synod.feature.migration;

import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;

/**
 * Compares the answers of all servers for each znode, while clients write. Answers that differ are asked for again: from the
 * first server, from the others, and from the first one again, each after a sync. If the two answers of the first server are
 * equal, the znode has not changed meanwhile, and all answers must be equal.
 */
final class LiveComparison {
    private static final int WINDOW = 64;
    private static final int ATTEMPTS = 5;
    private static final int SHOWN_DIFFERENCES = 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The members have another text on each server of Apache ZooKeeper. */
    private static final String CONFIG = "/zookeeper/config";

    /** Sends requests to one server. */
    interface Source {
        /** Asks for a znode. The result waits for the answers. */
        Pending ask(String path) throws InterruptedException;

        /** Waits until the server has all writes that are committed now. */
        void sync() throws InterruptedException;
    }

    /** Answers that are on their way. */
    interface Pending {
        View await() throws InterruptedException;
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
        AtomicLong printedAt = new AtomicLong(System.nanoTime());
        comparison.run(count -> {
            if (System.nanoTime() - printedAt.get() > PROGRESS_NANOS) {
                printedAt.set(System.nanoTime());
                out.println("  " + count + " znodes compared");
            }
            meanwhile.run();
        });
        out.println(comparison.summary());
        List<String> differences = comparison.differences();
        if (!differences.isEmpty()) {
            differences.stream().limit(SHOWN_DIFFERENCES).forEach(out::println);
            throw new StoppedException(
                    differences.size() + " znodes differ. Look at them with synod get and synod stat."
                            + " To repair a server, stop it and start it with an empty data folder while all others run");
        }
    }

    private static LiveComparison of(LiveEnsemble ensemble) {
        Map<String, Source> sources = new LinkedHashMap<>();
        ensemble.clients().forEach((address, client) -> sources.put(address, new ClientSource(client)));
        return new LiveComparison(sources);
    }

    /** Compares the whole tree. {@code progress} receives the number of equal znodes so far. */
    void run(LongConsumer progress) throws InterruptedException {
        ArrayDeque<String> waiting = new ArrayDeque<>(List.of("/"));
        while (!waiting.isEmpty()) {
            Map<String, List<Pending>> asked = new LinkedHashMap<>();
            while (!waiting.isEmpty() && asked.size() < WINDOW) {
                String path = waiting.removeLast();
                List<Pending> answers = new ArrayList<>();
                for (Source source : sources.values()) {
                    answers.add(source.ask(path));
                }
                asked.put(path, answers);
            }
            for (Map.Entry<String, List<Pending>> entry : asked.entrySet()) {
                String parent = entry.getKey().equals("/") ? "" : entry.getKey();
                compare(entry.getKey(), entry.getValue()).children.stream()
                        .map(name -> parent + "/" + name)
                        .filter(path -> !path.equals(CONFIG))
                        .forEach(waiting::add);
            }
            progress.accept(equal);
        }
    }

    private View compare(String path, List<Pending> answers) throws InterruptedException {
        View first = answers.get(0).await();
        for (Pending other : answers.subList(1, answers.size())) {
            if (!other.await().equals(first)) {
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
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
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
                differences.add(path + " differs between " + first + " and " + String.join(", ", others));
                return;
            }
        }
        changing++;
    }

    private View newest(String server, String path) throws InterruptedException {
        Source source = Objects.requireNonNull(sources.get(server));
        source.sync();
        return source.ask(path).await();
    }

    /** Returns one line for each znode that differs. */
    List<String> differences() {
        return differences;
    }

    /** Returns one sentence about the other znodes. */
    String summary() {
        return equal + " znodes are equal on " + sources.size() + " servers"
                + (changing == 0 ? "" : "; " + changing + " changed too often to be compared")
                + (unreadable == 0 ? "" : "; " + unreadable + " subtrees are not readable, see --auth") + ".";
    }

    private record ClientSource(Client client) implements Source {
        @Override
        public Pending ask(String path) throws InterruptedException {
            CompletableFuture<Call.Data> data = client.send(Call.data(path, false));
            CompletableFuture<Call.AccessList> acl = client.send(Call.acl(path));
            return () -> {
                try {
                    Call.Data found = Client.await(data, Long.MAX_VALUE);
                    byte[] bytes = found.data();
                    List<Object> content = List.of(
                            bytes == null ? "null" : Bytes.wrap(bytes),
                            found.stat(),
                            Client.await(acl, Long.MAX_VALUE).acl());
                    List<String> names = found.stat().numChildren() == 0
                            ? List.of()
                            : client.call(Call.children(path, false)).names();
                    return new View(content, names.stream().sorted().toList());
                } catch (ServerErrorException e) {
                    return View.of(e.code());
                }
            };
        }

        @Override
        public void sync() throws InterruptedException {
            client.call(Call.sync("/"));
        }
    }
}
