package synod.cli.mirror;

import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.service.zookeeper.access.InheritedAcls;
import synod.tree.Acl;
import synod.tree.Stat;

/**
 * Makes the persistent znodes of an old ensemble of ZooKeeper equal to those of the Synod ensemble that has replaced it. It uses
 * only the client protocol. It compares instead of repeating changes, so it can stop at any point and needs no position.
 *
 * <p>It never deletes or overwrites the only copy of a write. Each of its multis also sets the znode {@link #MARKER}, which shows the
 * zxids of other clients since the switch.
 */
public final class WriteBack {
    public static final String MARKER = "/synod-write-back";

    /** A switch skips twice as many epochs. */
    private static final long MIN_EPOCH_DISTANCE = 1 << 15;

    /** A restore or a promotion skips at least twice as many epochs. */
    private static final long MAX_ELECTIONS = 1 << 14;

    /** Takes the place of a list that ZooKeeper refuses. Only the super user has access then. */
    private static final List<AccessRule> CLOSED = List.of(new AccessRule(0, "world", "anyone"));

    /** A version that no access list has. */
    private static final int NO_VERSION = -2;

    private static final int MAX_NAMED = 20;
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

    /** Finds the zxid of ZooKeeper at the switch. */
    public interface SwitchZxid {
        /** Returns the zxid; 0 if it is unknown. */
        long find() throws InterruptedException;
    }

    /**
     * The effect of one comparison.
     *
     * @param changes the number of repaired differences
     * @param closed the znodes whose access lists ZooKeeper refuses, with those lists. Only its super user can read them there
     */
    public record Result(int changes, SortedMap<String, List<AccessRule>> closed) {}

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
            if (data == null || list == null) {
                return null;
            }
            // ZooKeeper refuses the mark of inherited ACLs, and an empty list allows everything there.
            List<AccessRule> rules = list.acl().stream()
                    .filter(rule -> !InheritedAcls.MARK.equals(Acl.of(rule.permissions(), rule.scheme(), rule.id())))
                    .toList();
            return new Znode(data, rules.isEmpty() ? AccessRule.OPEN : rules);
        }
    }

    /**
     * One part of a multi.
     *
     * @param created the znode, if the call creates one
     */
    private record Write(Call<?> call, int bytes, @Nullable Znode created) {}

    private record AclChange(List<AccessRule> wanted, Znode present) {}

    /** The differences, by path. In this order a parent comes before its children. */
    private static final class Plan {
        final TreeMap<String, Write> deletes = new TreeMap<>();
        final TreeMap<String, Write> values = new TreeMap<>();
        final TreeMap<String, AclChange> acls = new TreeMap<>();
        final TreeMap<String, Long> counters = new TreeMap<>();

        /** The znodes at which the plan would destroy a write of another client. */
        final TreeSet<String> foreign = new TreeSet<>();

        final Set<List<AccessRule>> refusedAcls = new HashSet<>();
        final TreeMap<String, List<AccessRule>> closed = new TreeMap<>();
    }

    private final Client synod;
    private final Client old;
    private WriteBackMarker marker = new WriteBackMarker(WriteBackMarker.ABSENT, 0, List.of(0L));

    public WriteBack(Client synod, Client old) {
        this.synod = synod;
        this.old = old;
    }

    private static <T> @Nullable T orNull(CompletableFuture<T> reply) throws InterruptedException {
        try {
            return Client.await(reply, ChronoUnit.FOREVER.getDuration());
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return null;
        }
    }

    /**
     * Checks that Synod has replaced this very ensemble. It writes nothing.
     *
     * @param switchZxid only the first write-back needs it
     */
    public void begin(SwitchZxid switchZxid) throws InterruptedException {
        long oldZxid = old.call(Call.sync("/"));
        if ((synod.call(Call.sync("/")) >>> 32) - (oldZxid >>> 32) < MIN_EPOCH_DISTANCE) {
            throw new StoppedException(synod.servers() + " has not taken over from " + old.servers()
                    + ". Run synod mirror switch first, or check the order of --server and --to");
        }
        readMarker();
        if (marker.version() != WriteBackMarker.ABSENT) {
            return;
        }
        List<String> tops = children(old, "/");
        boolean isRelated = tops.isEmpty();
        for (String path : tops) {
            Stat one = orNull(old.send(Call.exists(path)));
            Stat other = orNull(synod.send(Call.exists(path)));
            isRelated |= one != null && other != null && one.czxid() == other.czxid() && one.ctime() == other.ctime();
        }
        if (!isRelated) {
            throw new StoppedException("no znode below the root of " + old.servers() + " was copied to Synod. It has "
                    + named(tops) + ". Check --to. To overwrite that ensemble anyway, create the znode " + MARKER
                    + " there");
        }
        long zxid = switchZxid.find();
        marker = new WriteBackMarker(WriteBackMarker.ABSENT, 0, List.of(zxid <= oldZxid ? zxid : 0));
    }

    private void readMarker() throws InterruptedException {
        Call.Data found = orNull(old.send(Call.data(MARKER, false)));
        if (found != null) {
            marker = WriteBackMarker.of(found.data(), found.stat());
        } else if (marker.version() != WriteBackMarker.ABSENT) {
            throw new StoppedException(
                    "somebody has deleted " + MARKER + " at " + old.servers() + ", so the write-back ends");
        }
    }

    /**
     * Makes all znodes equal.
     *
     * @param overwritten receives each znode of another client before its loss; null to keep those, and to stop
     * @throws StoppedException if ZooKeeper can have the only copy of a write
     */
    public Result equalizeAll(@Nullable Consumer<String> overwritten)
            throws InterruptedException, ChangedMeanwhileException {
        long oldZxid = old.call(Call.sync("/"));
        readMarker();
        if (overwritten != null) {
            marker = new WriteBackMarker(marker.version(), 0, marker.bounds());
        }
        checkSynod();
        Plan plan = compare(List.of("/"), true);
        checkSynod();
        if (overwritten == null) {
            requireNoForeign(plan);
        } else {
            plan.foreign.forEach(overwritten);
        }
        marker = new WriteBackMarker(marker.version(), marker.synodZxid(), List.of(oldZxid));
        if (marker.version() == WriteBackMarker.ABSENT) {
            old.call(Call.createWithoutStat(MARKER, marker.data(), AccessRule.OPEN));
            readMarker();
        } else {
            commit(List.of(), plan);
        }
        return carryOut(plan);
    }

    /**
     * Makes some znodes equal, after {@link #equalizeAll}.
     *
     * @throws StoppedException if ZooKeeper can have the only copy of a write
     */
    public Result equalize(Collection<String> paths) throws InterruptedException, ChangedMeanwhileException {
        old.call(Call.sync("/"));
        readMarker();
        checkSynod();
        Plan plan = compare(paths, false);
        checkSynod();
        requireNoForeign(plan);
        return carryOut(plan);
    }

    /** Waits until Synod's server is current. If the ensemble has lost writes, ZooKeeper has their only copy. */
    private void checkSynod() throws InterruptedException {
        long zxid = synod.call(Call.sync("/"));
        long known = marker.synodZxid();
        if (known != 0 && (zxid < known || (zxid >>> 32) - (known >>> 32) >= MAX_ELECTIONS)) {
            throw new StoppedException(
                    synod.servers() + " was restored, promoted or replaced since the last write-back, so "
                            + old.servers() + " can have newer data. To overwrite that, add --overwrite");
        }
        marker = new WriteBackMarker(marker.version(), zxid, marker.bounds());
    }

    private void requireNoForeign(Plan plan) {
        if (plan.foreign.isEmpty()) {
            return;
        }
        String cause = marker.bounds().get(0) == 0
                ? "the state of ZooKeeper at the switch is unknown, so another client can have written "
                : "another client has written ";
        throw new StoppedException(cause + named(plan.foreign) + " at " + old.servers()
                + ". The write-back ends, and leaves these znodes alone. Copy them to Synod and start again, or add"
                + " --overwrite to lose them");
    }

    private static String named(Collection<String> paths) {
        return paths.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (paths.size() > MAX_NAMED ? " and " + (paths.size() - MAX_NAMED) + " more" : "");
    }

    private Result carryOut(Plan plan) throws InterruptedException, ChangedMeanwhileException {
        write(plan.deletes.descendingMap().values(), plan);
        write(plan.values.values(), plan);
        int changes = plan.deletes.size() + plan.values.size();
        for (Map.Entry<String, AclChange> acl : plan.acls.entrySet()) {
            changes += changeAcl(acl.getKey(), acl.getValue(), plan) ? 1 : 0;
        }
        for (Map.Entry<String, Long> counter : plan.counters.entrySet()) {
            raiseCounter(counter.getKey(), counter.getValue(), plan);
        }
        return new Result(changes, plan.closed);
    }

    /** Returns false if the znode is closed already, and stays so. */
    private boolean changeAcl(String path, AclChange change, Plan plan)
            throws InterruptedException, ChangedMeanwhileException {
        int version = change.present().stat().aversion();
        if (!plan.refusedAcls.contains(change.wanted()) && setAcl(path, change.wanted(), version)) {
            return true;
        }
        plan.refusedAcls.add(change.wanted());
        plan.closed.put(path, change.wanted());
        // The old list can allow more than the new one.
        return !change.present().acl().equals(CLOSED) && setAcl(path, CLOSED, version);
    }

    /** Returns false if ZooKeeper refuses the list. */
    private boolean setAcl(String path, List<AccessRule> acl, int version)
            throws InterruptedException, ChangedMeanwhileException {
        try {
            old.call(Call.setAcl(path, acl, version));
            return true;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.INVALID_ACL) {
                fail(path, e.code());
            }
            return false;
        }
    }

    private static void fail(String path, ServerError error) throws ChangedMeanwhileException {
        String text = "ZooKeeper has refused a write to " + path + ": " + error.apiName();
        switch (error) {
            case NO_NODE, NODE_EXISTS, NOT_EMPTY, BAD_VERSION -> throw new ChangedMeanwhileException(text);
            case NO_AUTH -> throw new StoppedException(text + ". The login must be that of its super user");
            case QUOTA_EXCEEDED -> throw new StoppedException(text + ". Raise the quota at ZooKeeper");
            default -> throw new StoppedException(text);
        }
    }

    private Plan compare(Collection<String> paths, boolean isRecursive) throws InterruptedException {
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
                compare(path, wanted, present, plan);
                if (!isRecursive && present != null && present.acl().equals(CLOSED)) {
                    // Otherwise each event of a closed znode would repeat the refusal.
                    plan.acls.remove(path);
                }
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

    private void compare(String path, @Nullable Znode wanted, @Nullable Znode present, Plan plan)
            throws InterruptedException {
        if (present != null && isForeign(wanted, present)) {
            plan.foreign.add(path);
        }
        Znode kept = present;
        if (present != null && (wanted == null || present.stat().ephemeralOwner() != 0)) {
            plan.deletes.put(path, new Write(Call.delete(path, present.stat().version()), path.length(), null));
            kept = null;
        }
        if (wanted == null) {
            return;
        }
        byte[] data = wanted.value().data();
        int bytes = path.length() + wanted.stat().dataLength();
        if (kept == null) {
            requireWhole(path, wanted.acl());
            plan.values.put(path, new Write(Call.createWithoutStat(path, data, wanted.acl()), bytes, wanted));
        } else if (!Arrays.equals(data, kept.value().data())) {
            plan.values.put(path, new Write(Call.set(path, data, kept.stat().version()), bytes, null));
        }
        if (kept != null && !wanted.acl().equals(kept.acl())) {
            requireWhole(path, wanted.acl());
            plan.acls.put(path, new AclChange(wanted.acl(), kept));
        }
        if (counter(wanted.stat()) > (kept == null ? 0 : counter(kept.stat()))) {
            plan.counters.put(path, counter(wanted.stat()));
        }
    }

    /** Returns true if ZooKeeper has a write of another client that Synod lacks. */
    private boolean isForeign(@Nullable Znode wanted, Znode present) {
        boolean isWritten = marker.isForeign(present.stat().mzxid());
        if (wanted == null || present.stat().ephemeralOwner() != 0) {
            return isWritten;
        }
        // A new access list has no zxid. Before the first write-back, its version shows the side that has changed it.
        boolean hasNewAcl = marker.version() == WriteBackMarker.ABSENT
                && present.stat().czxid() == wanted.stat().czxid()
                && present.stat().aversion() >= wanted.stat().aversion();
        return (isWritten
                        && !Arrays.equals(wanted.value().data(), present.value().data()))
                || ((isWritten || hasNewAcl) && !wanted.acl().equals(present.acl()));
    }

    /** Without ADMIN, a server shows {@code x} instead of each hash. A write that cannot succeed shows if the list really has that text. */
    private void requireWhole(String path, List<AccessRule> acl) throws InterruptedException {
        if (acl.stream()
                .noneMatch(rule -> rule.scheme().equals("digest") && rule.id().endsWith(":x"))) {
            return;
        }
        try {
            synod.call(Call.setAcl(path, acl, NO_VERSION));
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.BAD_VERSION && e.code() != ServerError.NO_NODE) {
                throw e;
            }
        }
    }

    /** Returns the suffix of the next sequential child, without its sign. */
    private static long counter(Stat stat) {
        return Integer.toUnsignedLong(stat.cversion() + stat.numChildren()) >>> 1;
    }

    /** Creates and deletes a child until the counter is reached. Otherwise ZooKeeper would give out sequential names again. */
    private void raiseCounter(String parent, long wanted, Plan plan)
            throws InterruptedException, ChangedMeanwhileException {
        String child = child(parent, "synod-write-back-counter");
        List<Write> pair = List.of(
                new Write(Call.createWithoutStat(child, null, AccessRule.OPEN), child.length(), null),
                new Write(Call.delete(child, -1), child.length(), null));
        for (long left = wanted - counter(old.call(Call.exists(parent))); left > 0; ) {
            // The pairs fit into one multi, so the child is never visible.
            int pairs = (int) Math.min(left, Math.min(MULTI_PARTS, MULTI_BYTES / child.length()) / 2);
            commit(
                    Collections.nCopies(pairs, pair).stream()
                            .flatMap(List::stream)
                            .toList(),
                    plan);
            left -= pairs;
        }
    }

    /** Sends writes in multis of limited size. */
    private void write(Collection<Write> writes, Plan plan) throws InterruptedException, ChangedMeanwhileException {
        List<Write> parts = new ArrayList<>();
        int bytes = 0;
        for (Write write : writes) {
            if (!parts.isEmpty() && (parts.size() == MULTI_PARTS || bytes + write.bytes() > MULTI_BYTES)) {
                commit(parts, plan);
                parts.clear();
                bytes = 0;
            }
            parts.add(write);
            bytes += write.bytes();
        }
        if (!parts.isEmpty()) {
            commit(parts, plan);
        }
    }

    /** Sends one multi with the marker. It repeats the multi for each new access list that ZooKeeper refuses. */
    private void commit(List<Write> parts, Plan plan) throws InterruptedException, ChangedMeanwhileException {
        if (marker.isFull()) {
            throw new ChangedMeanwhileException("ZooKeeper has had many other transactions, such as new sessions");
        }
        while (true) {
            List<Call<?>> calls = new ArrayList<>(List.of(Call.set(MARKER, marker.data(), marker.version())));
            parts.forEach(part -> calls.add(callOf(part, plan)));
            int failed;
            ServerError error;
            try {
                marker = marker.written(Objects.requireNonNull(
                        old.call(Call.multi(calls)).getFirst().stat()));
                return;
            } catch (ServerErrorException e) {
                failed = e.operationIndex().orElseThrow(() -> e);
                error = e.code();
            }
            if (failed == 0) {
                throw new StoppedException("ZooKeeper has refused a write to " + MARKER + ": " + error.apiName()
                        + ". Does another write-back run?");
            }
            Znode created = parts.get(failed - 1).created();
            if (error != ServerError.INVALID_ACL || created == null || !plan.refusedAcls.add(created.acl())) {
                fail(calls.get(failed).path(), error);
            }
        }
    }

    private static Call<?> callOf(Write write, Plan plan) {
        Znode created = write.created();
        if (created == null || !plan.refusedAcls.contains(created.acl())) {
            return write.call();
        }
        plan.closed.put(write.call().path(), created.acl());
        return Call.createWithoutStat(write.call().path(), created.value().data(), CLOSED);
    }

    private static List<String> children(Client client, String parent) throws InterruptedException {
        try {
            return client.children(parent).names().stream()
                    .map(name -> child(parent, name))
                    .filter(path -> !isReserved(path))
                    .toList();
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return List.of();
        }
    }

    private static String child(String parent, String name) {
        return (parent.equals("/") ? "" : parent) + "/" + name;
    }

    private static boolean isReserved(String path) {
        int slash = path.indexOf('/', 1);
        return RESERVED.contains(slash < 0 ? path : path.substring(0, slash));
    }
}
