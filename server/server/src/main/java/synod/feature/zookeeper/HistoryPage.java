package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.LogReplay;
import synod.server.api.JsonObject;
import synod.server.http.AdminArguments;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.tree.Paths;

/** Collects the newest changes before a cursor, up to a number and a size. */
final class HistoryPage implements History.Reader {
    private static final int MAX_CHANGES = 1_000;
    private static final long PAGE_BYTES = 4 << 20;
    private static final Pattern CURSOR = Pattern.compile("0x([0-7]?[0-9a-f]{1,15})-([0-9]{1,9})");

    /** A group continues across this many entries of other sessions. */
    private static final int LOOKS = 16;

    /** A longer pause ends a group. */
    private static final long PAUSE_MILLIS = 5_000;

    private static final int HIDDEN_BYTES = 100;

    /**
     * A change, or a group of creates or deletes by one session.
     *
     * @param first the oldest change
     * @param path the lowest path that contains all changes
     */
    record Entry(ZnodeChange first, Bytes path, long lastZxid, long lastMillis, int count) {
        boolean continuesWith(Entry later) {
            ZnodeChange next = later.first;
            return (first.before() == null || first.after() == null)
                    && (first.before() == null) == (next.before() == null)
                    && (first.after() == null) == (next.after() == null)
                    && next.timeMillis() - lastMillis <= PAUSE_MILLIS;
        }

        boolean hasAuthorOf(Entry other) {
            Caller one = first.caller();
            Caller two = other.first.caller();
            if (one == null || two == null || first.cause() != other.first.cause()) {
                return one == null && two == null && first.cause() == other.first.cause();
            }
            // Each write over HTTP has a session of its own.
            boolean hasToken = one.identities().stream()
                    .anyMatch(id -> Paths.text(id.scheme()).equals("token"));
            return hasToken ? one.identities().equals(two.identities()) : one.session() == two.session();
        }

        Entry with(Entry later) {
            Bytes common = path;
            while (!Paths.contains(common, later.path)) {
                common = Paths.parent(common);
            }
            return new Entry(first, common, later.lastZxid, later.lastMillis, count + later.count);
        }
    }

    private final int limit;
    private final long zxid;
    private final int part;
    private final boolean isGrouped;

    /** The entries of the proved periods, and of the running one. Both begin with the oldest. */
    private List<Entry> proved = new ArrayList<>();

    private List<Entry> running = new ArrayList<>();
    private long runningBytes;

    /** The paths that the reader has lost, in the proved periods and in the running one. */
    private final Set<String> hiddenLater = new HashSet<>();

    private final Set<String> hidden = new HashSet<>();
    private long hiddenBytes;

    /** The newest change for which the page had no room. */
    private @Nullable ZnodeChange older;

    private @Nullable ZnodeChange dropped;

    HistoryPage(AdminArguments arguments) {
        limit = arguments.number("limit", 100, 1, MAX_CHANGES);
        isGrouped = arguments.flag("group", false);
        Matcher cursor = CURSOR.matcher(arguments.text("before", "0x7fffffffffffffff-0"));
        if (!cursor.matches() || (isGrouped && arguments.has("before"))) {
            throw new IllegalArgumentException(
                    "before must be the field next of the previous answer, and excludes group");
        }
        zxid = Long.parseLong(cursor.group(1), 16);
        part = Integer.parseInt(cursor.group(2));
    }

    @Override
    public void onPeriod(long baseMillis) {
        running = new ArrayList<>();
        runningBytes = 0;
        dropped = null;
        hidden.clear();
    }

    @Override
    public void onChange(ZnodeChange change) {
        boolean isBefore = change.zxid() < zxid || (change.zxid() == zxid && change.part() < part);
        if (isBefore && !isHiddenLater(change.path())) {
            add(new Entry(change, change.path(), change.zxid(), change.timeMillis(), 1));
        }
    }

    private boolean isHiddenLater(Bytes path) {
        for (Bytes at = path; !hiddenLater.isEmpty(); at = Paths.parent(at)) {
            if (hiddenLater.contains(Paths.text(at))) {
                return true;
            }
            if (at.length() == 1) {
                break;
            }
        }
        return false;
    }

    private void add(Entry entry) {
        for (int i = running.size() - 1; isGrouped && i >= Math.max(0, running.size() - LOOKS); i--) {
            Entry earlier = running.get(i);
            if (earlier.hasAuthorOf(entry)) {
                if (!earlier.continuesWith(entry)) {
                    break;
                }
                running.set(i, earlier.with(entry));
                return;
            }
        }
        running.add(entry);
        runningBytes += entry.first.bytes();
        while (running.size() > limit || (runningBytes > PAGE_BYTES && running.size() > 1)) {
            dropped = running.remove(0).first;
            runningBytes -= dropped.bytes();
        }
    }

    /** This also applies after the cursor. The present tree cannot tell it, because the znode may be gone. */
    @Override
    public void onHidden(Bytes path) {
        running.removeIf(entry -> Paths.contains(path, entry.first.path()));
        runningBytes = running.stream().mapToLong(entry -> entry.first.bytes()).sum();
        hiddenBytes += hidden.add(Paths.text(path)) ? HIDDEN_BYTES + path.length() : 0;
    }

    @Override
    public long bytes() {
        return hiddenBytes;
    }

    @Override
    public boolean onProved(LogReplay.Result period) {
        // A group can begin in this period, and end in the next.
        proved.forEach(this::add);
        proved = running;
        older = dropped;
        hiddenLater.addAll(hidden);
        return older == null;
    }

    /** Returns the entries, newest first. */
    List<Entry> entries() {
        List<Entry> newestFirst = new ArrayList<>(proved);
        Collections.reverse(newestFirst);
        return newestFirst;
    }

    /** Returns the cursor for the older changes; null if there are none. */
    @Nullable
    String next() {
        return older == null ? null : JsonObject.hex(older.zxid()) + "-" + (older.part() + 1);
    }
}
