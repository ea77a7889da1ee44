package synod.feature.mirror;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Makes the persistent znodes of an old ensemble of ZooKeeper equal to those of the Synod ensemble that has replaced it. It uses
 * only the client protocol. It compares instead of repeating changes, so it can stop at any point and needs no position.
 *
 * <p>Each of its multis also sets the znode {@link #MARKER}. A znode that is newer than the marker was written by somebody else,
 * so clients have returned to the old ensemble, and their writes must stay.
 */
public final class WriteBack {
    public static final String MARKER = "/synod-write-back";

    /** A switch skips twice as many epochs. */
    private static final long MIN_EPOCH_DISTANCE = 1 << 15;

    private static final int WINDOW = 64;
    private static final int MULTI_PARTS = 500;
    private static final int MULTI_BYTES = 256 << 10;
    private static final Set<String> RESERVED = Set.of("/zookeeper", "/synod", MARKER);

    /** A znode has changed between two requests. A comparison of all znodes repairs this. */
    public static final class ChangedMeanwhileException extends Exception {
        private static final long serialVersionUID = 1L;

        ChangedMeanwhileException(String message) {
            super(message);
        }
    }

    /** The write-back must not continue. The message is for the user, and may contain any character of a path. */
    public static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException(String message) {
            super(message);
        }
    }

    private record Znode(Call.Data value, List<AccessRule> acl) {
        Stat stat() {
            return value.stat();
        }
    }

    private record Asked(CompletableFuture<Call.Data> value, CompletableFuture<Call.AccessList> acl) {
        static Asked of(Client client, String path) throws InterruptedException {
            return new Asked(client.send(Call.data(path, false)), client.send(Call.acl(path)));
        }

        @Nullable
        Znode await() throws InterruptedException {
            Call.Data data = orNull(value);
            Call.AccessList list = orNull(acl);
            return data == null || list == null ? null : new Znode(data, list.acl());
        }
    }

    private record Write(Call<?> call, int bytes) {}

    /** The differences, by path. In this order a parent comes before its children. */
    private static final class Plan {
        final TreeMap<String, Write> deletes = new TreeMap<>();
        final TreeMap<String, Write> values = new TreeMap<>();
        final TreeMap<String, List<AccessRule>> acls = new TreeMap<>();
        final TreeMap<String, Long> counters = new TreeMap<>();
    }

    private final Client synod;
    private final Client old;

    public WriteBack(Client synod, Client old) {
        this.synod = synod;
        this.old = old;
    }

    private static <T> @Nullable T orNull(CompletableFuture<T> reply) throws InterruptedException {
        try {
            return Client.await(reply, Long.MAX_VALUE);
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return null;
        }
    }

    /** Checks that Synod has replaced this very ensemble, and creates the marker if it is missing. */
    public void begin() throws InterruptedException {
        long distance = (synod.call(Call.sync("/")) >>> 32) - (old.call(Call.sync("/")) >>> 32);
        if (distance < MIN_EPOCH_DISTANCE) {
            throw new StoppedException(synod.servers() + " has not taken over from " + old.servers()
                    + ". Run synod mirror switch first, or check the order of --server and --to");
        }
        if (orNull(old.send(Call.exists(MARKER, false))) != null) {
            return;
        }
        List<String> tops = children(old, "/");
        boolean isRelated = tops.isEmpty();
        for (String path : tops) {
            Stat one = orNull(old.send(Call.exists(path, false)));
            Stat other = orNull(synod.send(Call.exists(path, false)));
            isRelated |= one != null && other != null && one.czxid() == other.czxid() && one.ctime() == other.ctime();
        }
        if (!isRelated) {
            throw new StoppedException(
                    "no znode below the root of " + old.servers() + " was copied to Synod. Check --to. To"
                            + " overwrite that ensemble anyway, create the znode " + MARKER + " there");
        }
        old.call(Call.createWithoutStat(MARKER, null, AccessRule.OPEN));
    }

    /**
     * Makes some znodes equal. Returns the number of differences.
     *
     * @param isRecursive true to include all their descendants
     * @throws StoppedException if somebody else has written to the old ensemble
     */
    public int equalize(Collection<String> paths, boolean isRecursive)
            throws InterruptedException, ChangedMeanwhileException {
        synod.call(Call.sync("/"));
        old.call(Call.sync("/"));
        Stat marker = orNull(old.send(Call.exists(MARKER, false)));
        if (marker == null) {
            throw new StoppedException(
                    "somebody has deleted " + MARKER + " at " + old.servers() + ", so the write-back ends");
        }
        Plan plan = compare(paths, isRecursive, marker.mzxid());
        int version = write(plan.deletes.descendingMap().values(), marker.version());
        version = write(plan.values.values(), version);
        for (Map.Entry<String, List<AccessRule>> acl : plan.acls.entrySet()) {
            old.call(Call.setAcl(acl.getKey(), acl.getValue(), -1));
        }
        for (Map.Entry<String, Long> counter : plan.counters.entrySet()) {
            version = raiseCounter(counter.getKey(), counter.getValue(), version);
        }
        return plan.deletes.size() + plan.values.size() + plan.acls.size();
    }

    private Plan compare(Collection<String> paths, boolean isRecursive, long markerZxid) throws InterruptedException {
        Plan plan = new Plan();
        ArrayDeque<String> waiting = new ArrayDeque<>(paths);
        waiting.removeIf(WriteBack::isReserved);
        while (!waiting.isEmpty()) {
            Map<String, List<Asked>> asked = new LinkedHashMap<>();
            while (!waiting.isEmpty() && asked.size() < WINDOW) {
                String path = waiting.removeLast();
                asked.put(path, List.of(Asked.of(synod, path), Asked.of(old, path)));
            }
            for (Map.Entry<String, List<Asked>> entry : asked.entrySet()) {
                String path = entry.getKey();
                Znode found = entry.getValue().get(0).await();
                Znode wanted = found != null && found.stat().ephemeralOwner() == 0 ? found : null;
                Znode present = entry.getValue().get(1).await();
                if (present != null && present.stat().mzxid() > markerZxid) {
                    throw new StoppedException("another client has written " + path + " at " + old.servers()
                            + ", so the write-back ends. To overwrite its changes, delete " + MARKER
                            + " there and start again");
                }
                compare(path, wanted, present, plan);
                Set<String> below = new HashSet<>();
                if (isRecursive && wanted != null && wanted.stat().numChildren() > 0) {
                    below.addAll(children(synod, path));
                }
                if ((isRecursive || wanted == null)
                        && present != null
                        && present.stat().numChildren() > 0) {
                    below.addAll(children(old, path));
                }
                waiting.addAll(below);
            }
        }
        return plan;
    }

    private static void compare(String path, @Nullable Znode wanted, @Nullable Znode present, Plan plan) {
        Znode kept = present;
        if (present != null && (wanted == null || present.stat().ephemeralOwner() != 0)) {
            plan.deletes.put(path, new Write(Call.delete(path, -1), path.length()));
            kept = null;
        }
        if (wanted == null) {
            return;
        }
        byte[] data = wanted.value().data();
        int bytes = path.length() + wanted.stat().dataLength();
        if (kept == null) {
            plan.values.put(path, new Write(Call.createWithoutStat(path, data, wanted.acl()), bytes));
        } else if (!Arrays.equals(data, kept.value().data())) {
            plan.values.put(path, new Write(Call.set(path, data, -1), bytes));
        }
        if (kept != null && !wanted.acl().equals(kept.acl())) {
            plan.acls.put(path, wanted.acl());
        }
        if (counter(wanted.stat()) > (kept == null ? 0 : counter(kept.stat()))) {
            plan.counters.put(path, counter(wanted.stat()));
        }
    }

    /** Returns the suffix of the next sequential child, without its sign. */
    private static long counter(Stat stat) {
        return Integer.toUnsignedLong(stat.cversion() + stat.numChildren()) >>> 1;
    }

    /** Creates and deletes a child until the counter is reached. Otherwise ZooKeeper would give out sequential names again. */
    private int raiseCounter(String parent, long wanted, int markerVersion)
            throws InterruptedException, ChangedMeanwhileException {
        String child = child(parent, "synod-write-back-counter");
        List<Write> pair = List.of(
                new Write(Call.createWithoutStat(child, null, AccessRule.OPEN), child.length()),
                new Write(Call.delete(child, -1), child.length()));
        int version = markerVersion;
        for (long left = wanted - counter(old.call(Call.exists(parent, false))); left > 0; ) {
            // The pairs fit into one multi, so the child is never visible.
            int pairs = (int) Math.min(left, Math.min(MULTI_PARTS, MULTI_BYTES / child.length()) / 2);
            version = commit(
                    Collections.nCopies(pairs, pair).stream()
                            .flatMap(List::stream)
                            .toList(),
                    version);
            left -= pairs;
        }
        return version;
    }

    /** Sends writes in multis of limited size. Returns the new version of the marker. */
    private int write(Collection<Write> writes, int markerVersion)
            throws InterruptedException, ChangedMeanwhileException {
        int version = markerVersion;
        List<Write> parts = new ArrayList<>();
        int bytes = 0;
        for (Write write : writes) {
            if (!parts.isEmpty() && (parts.size() == MULTI_PARTS || bytes + write.bytes() > MULTI_BYTES)) {
                version = commit(parts, version);
                parts.clear();
                bytes = 0;
            }
            parts.add(write);
            bytes += write.bytes();
        }
        return parts.isEmpty() ? version : commit(parts, version);
    }

    private int commit(List<Write> parts, int markerVersion) throws InterruptedException, ChangedMeanwhileException {
        List<Call<?>> calls = new ArrayList<>(List.of(Call.set(MARKER, null, markerVersion)));
        parts.forEach(part -> calls.add(part.call()));
        List<ReplyDecoder.PartResult> results = old.call(Call.multi(calls));
        for (int i = 0; i < results.size(); i++) {
            ServerError error = ServerError.of(results.get(i).error());
            if (error != ServerError.OK) {
                String text = "ZooKeeper has refused a write to " + calls.get(i).path() + ": " + error;
                if (i == 0) {
                    throw new StoppedException(text + ". Does another write-back run?");
                }
                if (error == ServerError.NO_NODE
                        || error == ServerError.NODE_EXISTS
                        || error == ServerError.NOT_EMPTY) {
                    throw new ChangedMeanwhileException(text);
                }
                throw new StoppedException(text + ". The login must be that of its super user");
            }
        }
        return markerVersion + 1;
    }

    private static List<String> children(Client client, String parent) throws InterruptedException {
        return Stream.ofNullable(orNull(client.send(Call.children(parent, false))))
                .flatMap(children -> children.names().stream())
                .map(name -> child(parent, name))
                .filter(path -> !isReserved(path))
                .toList();
    }

    private static String child(String parent, String name) {
        return (parent.equals("/") ? "" : parent) + "/" + name;
    }

    private static boolean isReserved(String path) {
        int slash = path.indexOf('/', 1);
        return RESERVED.contains(slash < 0 ? path : path.substring(0, slash));
    }
}
