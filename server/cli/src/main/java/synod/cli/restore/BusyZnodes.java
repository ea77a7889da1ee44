package synod.cli.restore;

import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/**
 * The znodes whose changes have spoiled a walk. The next walk reads them first, with one atomic request. So a counter or a lock that
 * changes all the time does not prevent a consistent export.
 */
final class BusyZnodes {
    private static final int MAX_ZNODES = 500;

    /** The limits keep the request below the default jute.maxbuffer, and the reply below the server's limit. */
    private static final int MAX_PATH_CHARS = 128 << 10;

    private static final int MAX_DATA_BYTES = 2 << 20;

    /** The number of children that are listed for each znode. */
    private static final int PAGE = 100;

    /**
     * The znodes at one moment.
     *
     * @param zxid their newest change
     * @param ephemerals for some parents, the number of ephemeral children. Such a child can be gone before the walk finds it
     */
    record State(Map<String, Call.Data> znodes, long zxid, Map<String, Integer> ephemerals) {
        static final State EMPTY = new State(Map.of(), 0, Map.of());
    }

    /** The length of the data by path. */
    private final Map<String, Integer> lengths = new LinkedHashMap<>();

    private long pathChars;
    private long dataBytes;

    static long lastChange(Stat stat) {
        return Math.max(stat.mzxid(), stat.pzxid());
    }

    /** Remembers a znode if there is room for it. */
    void add(String path, int dataLength) {
        if (lengths.size() < MAX_ZNODES
                && pathChars + path.length() <= MAX_PATH_CHARS
                && dataBytes + dataLength <= MAX_DATA_BYTES
                && lengths.putIfAbsent(path, dataLength) == null) {
            pathChars += path.length();
            dataBytes += dataLength;
        }
    }

    State read(Client client) throws InterruptedException {
        List<String> paths = List.copyOf(lengths.keySet());
        try {
            return paths.isEmpty() ? State.EMPTY : read(client, paths);
        } catch (ServerErrorException | NotConnectedException e) {
            // ZooKeeper before 3.6 has no multi read. The walk is correct without it, and reports any other cause
            // itself.
            lengths.clear();
            pathChars = 0;
            dataBytes = 0;
            return State.EMPTY;
        }
    }

    private static State read(Client client, List<String> paths) throws InterruptedException {
        CompletableFuture<List<Optional<Call.Data>>> all = client.send(Call.dataOfAll(paths));
        // The lists follow without a round trip, because the holder of a lock may delete its znode at any time.
        List<CompletableFuture<Call.Page>> pages = client.sendAll(paths.stream()
                .map(path -> Call.page(path, "", PAGE, true, false))
                .toList());
        List<Optional<Call.Data>> values = Client.await(all, ChronoUnit.FOREVER.getDuration());
        Map<String, Call.Data> znodes = new HashMap<>();
        Map<String, Integer> ephemerals = new HashMap<>();
        long zxid = 0;
        for (int i = 0; i < paths.size(); i++) {
            Call.Data data = values.get(i).orElse(null);
            if (data != null) {
                znodes.put(paths.get(i), data);
                zxid = Math.max(zxid, lastChange(data.stat()));
                Call.Page page = Client.await(pages.get(i), ChronoUnit.FOREVER.getDuration());
                if (page.next() == null && page.stats().size() == page.names().size()) {
                    ephemerals.put(paths.get(i), ephemerals(page, data.stat()));
                }
            }
        }
        return new State(znodes, zxid, ephemerals);
    }

    /** Counts those that the parent already had. If one is gone, the walk misses a child, and fails. */
    private static int ephemerals(Call.Page page, Stat parent) {
        return (int) page.stats().values().stream()
                .filter(child -> child.ephemeralOwner() != 0 && child.czxid() <= parent.pzxid())
                .count();
    }
}
