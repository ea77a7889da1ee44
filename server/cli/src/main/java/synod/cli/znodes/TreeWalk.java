package synod.cli.znodes;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.cli.client.FailureHandler;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/**
 * Visits a subtree, each parent before its children, with many requests at a time. It forgets what it has visited, so a large tree fits a
 * small heap. It continues after a failover.
 */
public final class TreeWalk {
    /** The number of znodes that the walk looks ahead. */
    private static final int WINDOW = 256;

    /** The first page is short, because the walk holds one for each znode in its window. */
    private static final int FIRST_PAGE = 64;

    /** The order of the visits. */
    public enum Order {
        /** Depth first, with siblings in any order. It holds only a page of a wide directory. */
        UNSORTED,
        /** Depth first, with siblings sorted by name. */
        BY_NAME,
        /** Sorted by whole paths, where {@code /a-b} comes between {@code /a} and {@code /a/c}. */
        BY_PATH
    }

    /**
     * A visited znode.
     *
     * @param depth 0 for the root of the walk
     * @param stat null if the server has refused the znode; the walk then does not know its children
     * @param refusal the reason for that, or null
     */
    public record Znode(
            String path,
            int depth,
            @Nullable Stat stat,
            @Nullable ServerError refusal) {}

    /** Receives the znodes, except those that were found deleted. */
    public interface Visitor {
        void visit(Znode znode) throws InterruptedException;
    }

    /** A place in the order of the walk. No znode that it stands for has a lower key. */
    private sealed interface Place {
        String key();
    }

    /** A znode whose Stat and children are not known yet. */
    private record Unread(String key, String path, int depth) implements Place {}

    private record Ready(String key, Znode znode) implements Place {}

    /** The remaining children of a znode, of which {@code taken} came before. */
    private record Rest(String key, Unread parent, ChildList children, int taken) implements Place {}

    private final Client client;
    private final Progress progress;
    private final Order order;
    private final int maxDepth;
    private final PriorityQueue<Place> places = new PriorityQueue<>(Comparator.comparing(Place::key));
    private boolean skipsUnlistable;
    private long visited;
    private int unreadable;

    /** The znodes that were skipped for another reason than their ACL. */
    private final Map<ServerError, Unlisted> unlisted = new EnumMap<>(ServerError.class);

    private record Unlisted(String firstPath, long count) {}

    public TreeWalk(Client client, Progress progress, Order order) {
        this(client, progress, order, Integer.MAX_VALUE);
    }

    /** @param maxDepth the number of levels below the root */
    TreeWalk(Client client, Progress progress, Order order, int maxDepth) {
        this.client = client;
        this.progress = progress;
        this.order = order;
        this.maxDepth = maxDepth;
    }

    /**
     * Also continues after a znode that the server cannot list, such as a wide directory without paged listing. The caller must then call
     * {@link #reportUnlisted}.
     */
    TreeWalk skippingUnlistable() {
        skipsUnlistable = true;
        return this;
    }

    /**
     * Walks a subtree.
     *
     * @throws ServerErrorException if the root cannot be read, or another znode that the walk may not skip
     */
    public void run(String root, Visitor visitor) throws InterruptedException {
        places.add(new Unread(root, root, 0));
        try {
            while (!places.isEmpty()) {
                switch (places.element()) {
                    case Unread _ -> readAhead();
                    case Ready ready -> {
                        places.remove();
                        count(ready.znode);
                        visitor.visit(ready.znode);
                    }
                    case Rest rest -> {
                        places.remove();
                        takeChild(rest);
                    }
                }
            }
        } finally {
            // After an OutOfMemoryError, the warning needs this memory.
            places.clear();
            progress.end();
        }
    }

    private void count(Znode znode) {
        progress.at(++visited);
        ServerError refusal = znode.refusal;
        if (refusal == ServerError.NO_AUTH) {
            unreadable++;
        } else if (refusal != null) {
            unlisted.merge(
                    refusal, new Unlisted(znode.path, 1), (old, one) -> new Unlisted(old.firstPath, old.count + 1));
        }
    }

    /** Ends the walk after the current visit. */
    public void stop() {
        places.clear();
    }

    /** Returns the warning for a walk that has ended early; null if it had not begun. */
    @Nullable
    String earlyEndWarning() {
        return visited == 0
                ? null
                : "the result is incomplete: it ends after at most " + HumanText.count(visited, "znode", "znodes");
    }

    /** Returns true if the walk has skipped a znode for another reason than its ACL. */
    boolean hasUnlisted() {
        return !unlisted.isEmpty();
    }

    /** Prints one warning for each such reason, and returns the exit code, because a script must not take a part for the whole. */
    int reportUnlisted(VerbContext context) {
        context.out().flush();
        unlisted.forEach((refusal, znodes) -> context.warn("the result is incomplete: the server cannot list "
                + HumanText.inline(znodes.firstPath)
                + (znodes.count == 1 ? "" : " and " + HumanText.count(znodes.count - 1, "other znode", "other znodes"))
                + " (" + refusal.apiName() + ")"
                + ": see its log"));
        return hasUnlisted() ? FailureHandler.REFUSED : 0;
    }

    /** Returns the number of visited znodes. */
    long visited() {
        return visited;
    }

    /** Returns the number of visited znodes that the session may not read. */
    int unreadable() {
        return unreadable;
    }

    private void takeChild(Rest rest) throws InterruptedException {
        ChildList.Child child = rest.children.next();
        if (child == null) {
            return;
        }
        String path = ShellPaths.child(rest.parent.path, child.name());
        // The position among the siblings, as two characters, makes the order of the keys depth first.
        String key = order == Order.BY_PATH ? path : rest.parent.key + (char) (rest.taken >>> 16) + (char) rest.taken;
        int depth = rest.parent.depth + 1;
        Stat stat = child.stat();
        boolean isKnown = stat != null && (stat.numChildren() == 0 || depth == maxDepth);
        places.add(isKnown ? new Ready(key, new Znode(path, depth, stat, null)) : new Unread(key, path, depth));
        places.add(new Rest(key + '\0', rest.parent, rest.children, rest.taken + 1));
    }

    /** Reads all unread znodes in the window with one round trip. */
    private void readAhead() throws InterruptedException {
        List<Place> ready = new ArrayList<>();
        List<Unread> unread = new ArrayList<>();
        while (ready.size() + unread.size() < WINDOW && !places.isEmpty()) {
            switch (places.remove()) {
                case Rest rest -> takeChild(rest);
                case Unread znode -> unread.add(znode);
                case Ready next -> ready.add(next);
            }
        }
        places.addAll(ready);
        List<CompletableFuture<Object>> replies =
                client.sendAll(unread.stream().map(this::firstRead).toList());
        for (int i = 0; i < unread.size(); i++) {
            Unread znode = unread.get(i);
            try {
                Object reply = await(znode, replies.get(i));
                if (reply instanceof Call.Page page) {
                    onPage(znode, page);
                } else {
                    places.add(new Ready(znode.key, new Znode(znode.path, znode.depth, (Stat) reply, null)));
                }
            } catch (ServerErrorException e) {
                if (znode.depth == 0 || !maySkip(e.code())) {
                    throw e;
                }
                if (e.code() != ServerError.NO_NODE) {
                    places.add(new Ready(znode.key, new Znode(znode.path, znode.depth, null, e.code())));
                }
            }
        }
    }

    private boolean maySkip(ServerError refusal) {
        return switch (refusal) {
            case NO_NODE, NO_AUTH -> true;
            // These do not depend on the znode.
            case SESSION_EXPIRED, THROTTLED -> false;
            default -> skipsUnlistable;
        };
    }

    /** Reads the first page, or only the Stat on the last level. */
    @SuppressWarnings("unchecked") // A call only produces its reply.
    private Call<Object> firstRead(Unread znode) {
        Call<?> call =
                znode.depth == maxDepth ? Call.exists(znode.path) : Call.page(znode.path, "", FIRST_PAGE, true, false);
        return (Call<Object>) call;
    }

    /** Waits for a reply. After a lost connection or a refusal by a busy server, it asks again within the client's retry budget. */
    private Object await(Unread znode, CompletableFuture<Object> reply) throws InterruptedException {
        try {
            return Client.await(reply, ChronoUnit.FOREVER.getDuration());
        } catch (NotConnectedException | ServerErrorException e) {
            if (e instanceof ServerErrorException refused && refused.code() != ServerError.THROTTLED) {
                throw e;
            }
            return client.call(firstRead(znode));
        }
    }

    private void onPage(Unread znode, Call.Page page) {
        places.add(new Ready(znode.key, new Znode(znode.path, znode.depth, page.stat(), null)));
        if (!page.names().isEmpty()) {
            String key = order == Order.BY_PATH && znode.depth > 0 ? znode.key + '/' : znode.key + '\0';
            places.add(new Rest(key, znode, new ChildList(client, znode.path, page, order != Order.UNSORTED), 0));
        }
    }
}
