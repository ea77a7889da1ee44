package synod.locking;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.locking.CallPort.NodeKind;
import synod.locking.CallPort.Wish;
import synod.locking.Pending.Done;
import synod.locking.Refusal.Kind;

/** Reads nodes through the cache, creates missing ones, and counts those that the master must keep. */
public final class NodeReads<N> {
    private static final NodeKind FOR_LOCK = new NodeKind(false, false, true);

    final NodeCache<N> cache = new NodeCache<>();

    /** The last known instances of the nodes of locks. They can be outdated, because the master refuses a request for a deleted node. */
    final NodeCache<Long> lockNodes = new NodeCache<>();

    private final CallPort<N> port;
    private final ClientSession session;
    private final CallRetries calls;

    /** The number of handles of each open node that is not permanent. */
    private final Map<Long, Integer> used = new TreeMap<>();

    NodeReads(CallPort<N> port, ClientSession session, CallRetries calls) {
        this.port = port;
        this.session = session;
        this.calls = calls;
    }

    /** Reads a node, from the cache if possible. The result is empty if there is no such node. */
    public Pending<Optional<N>> read(String path) {
        NodeCache.Result<N> cached = session.isSafe() ? cache.find(path) : null;
        return cached == null ? fetch(path, Wish.CACHE, TimeLimit.NONE) : Pending.of(cached.node());
    }

    /** Reads a node, and asks for an event after its next change. */
    public Pending<Optional<N>> observe(String path) {
        return fetch(path, Wish.CACHE_AND_OBSERVE, TimeLimit.NONE);
    }

    private Pending<Optional<N>> fetch(String path, Wish wish, TimeLimit limit) {
        long before = cache.events();
        return calls.repeat(limit, attempt -> port.read(attempt, path, wish)).map(read -> {
            if (read.mayCache()) {
                cache.add(path, read.node(), before);
            }
            return read.node();
        });
    }

    /** Returns a node, and creates it if it is missing. */
    public Pending<N> resolve(String path, NodeKind kind) {
        return Pending.repeat(() -> read(path)
                .then(found -> found.isPresent()
                        ? Pending.of(found.get())
                        : create(path, kind, TimeLimit.NONE).then(created -> Pending.again())));
    }

    /**
     * Returns the instance of the node of a lock, and creates that node if it is missing. The master does not record these reads. So this client never delays
     * other locks, however many names it has used before it fails.
     */
    Pending<Long> resolveLock(String path, TimeLimit limit) {
        NodeCache.Result<Long> known = lockNodes.find(path);
        if (known != null) {
            return Pending.of(known.node().orElseThrow());
        }
        return Pending.<Long>repeat(() -> fetch(path, Wish.NOTHING, limit)
                        .then(found -> found.isPresent()
                                ? Pending.of(found.map(port::instance))
                                : create(path, FOR_LOCK, limit))
                        .then(instance -> instance.isPresent() ? Pending.of(instance.get()) : Pending.again()))
                .map(instance -> {
                    lockNodes.add(path, Optional.of(instance), lockNodes.events());
                    return instance;
                });
    }

    /**
     * Creates a node with the directories above it, unless it exists. This does not read the parent: while a failed client has a
     * directory in its cache, all changes in the directory wait.
     *
     * @return the new instance; empty if the node exists
     */
    private Pending<Optional<Long>> create(String path, NodeKind kind, TimeLimit limit) {
        return createOne(path, kind, limit)
                .recover(refusal -> refusal.is(Kind.NO_DIRECTORY)
                        ? create(
                                        path.substring(0, path.lastIndexOf('/')),
                                        new NodeKind(true, false, kind.isForLock()),
                                        limit)
                                .then(done -> createOne(path, kind, limit))
                        : Pending.refused(refusal));
    }

    private Pending<Optional<Long>> createOne(String path, NodeKind kind, TimeLimit limit) {
        return calls.repeat(limit, attempt -> port.create(attempt, path, kind))
                .map(Optional::of)
                .recover(refusal -> refusal.is(Kind.EXISTS) ? Pending.of(Optional.empty()) : Pending.refused(refusal));
    }

    /**
     * Keeps a node that is not permanent until {@link #unuse}. The result is false if it was deleted before. The caller must not run
     * these two procedures at the same time.
     */
    public Pending<Boolean> use(String path, long instance) {
        // Count it first, so that a master that takes over meanwhile learns of it.
        count(instance, 1);
        return fetch(path, Wish.CACHE_AND_USE, TimeLimit.NONE)
                .handle(
                        found -> {
                            boolean isUsed = found.isPresent() && port.instance(found.get()) == instance;
                            if (!isUsed) {
                                count(instance, -1);
                            }
                            return Pending.of(isUsed);
                        },
                        refusal -> {
                            count(instance, -1);
                            return Pending.refused(refusal);
                        });
    }

    /** Ends one use of a node. After the last one, the master may delete it. */
    public Pending<Done> unuse(long instance) {
        return count(instance, -1) == 0 ? calls.repeat(attempt -> port.closeNode(attempt, instance)) : Pending.done();
    }

    private synchronized int count(long instance, int change) {
        int count = used.merge(instance, change, Integer::sum);
        if (count == 0) {
            used.remove(instance);
        }
        return count;
    }

    synchronized List<Long> used() {
        return List.copyOf(used.keySet());
    }
}
