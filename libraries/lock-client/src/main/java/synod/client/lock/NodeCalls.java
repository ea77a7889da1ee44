package synod.client.lock;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;
import synod.locks.v1.CloseNodeRequest;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.ListRequest;
import synod.locks.v1.ReadReply;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentRequest;

/** The calls of one client for files and directories, with their cache. Thread-safe. */
final class NodeCalls {
    private static final int MAX_CONTENT_BYTES = 256 * 1024;

    final NodeCache cache = new NodeCache();

    private final MasterCalls calls;

    /** The last known nodes of locks. They can be outdated, because the master refuses a request for a deleted node. */
    final NodeCache lockNodes = new NodeCache();

    /** The number of handles of each open node that is not permanent. */
    private final Map<Long, Integer> used = new ConcurrentHashMap<>();

    NodeCalls(MasterCalls calls) {
        this.calls = calls;
    }

    Optional<FileState> read(String path) throws InterruptedException {
        NodeCache.Result cached = calls.isSafe() ? cache.find(path) : null;
        return cached == null
                ? fetch(ReadRequest.newBuilder().setPath(path).setCache(true))
                : Optional.ofNullable(cached.state());
    }

    /** Reads a node, and asks for an event after its next change. */
    Optional<FileState> observe(String path) throws InterruptedException {
        return fetch(ReadRequest.newBuilder().setPath(path).setObserve(true).setCache(true));
    }

    private Optional<FileState> fetch(ReadRequest.Builder request) throws InterruptedException {
        long before = cache.events();
        ReadReply reply = calls.repeat(
                (stub, session) -> stub.read(request.setSession(session).build()));
        FileState state = reply.hasNode()
                ? new FileState(
                        NodeMetadata.of(reply.getNode()),
                        reply.getContent().toByteArray(),
                        reply.getNode().getForLock())
                : null;
        if (reply.getMayCache()) {
            cache.add(request.getPath(), new NodeCache.Result(state), before);
        }
        return Optional.ofNullable(state);
    }

    /** Returns the nodes in a directory; none if it is missing. */
    List<NodeMetadata> list(String path) throws InterruptedException {
        ListRequest.Builder request = ListRequest.newBuilder().setPath(path);
        try {
            return calls
                    .repeat((stub, session) ->
                            stub.list(request.setSession(session).build()))
                    .getNodesList()
                    .stream()
                    .map(NodeMetadata::of)
                    .toList();
        } catch (LockServiceException e) {
            if (e.reason() != Reason.NO_NODE) {
                throw e;
            }
            return List.of();
        }
    }

    /** Returns a node. Creates it if it is missing and the mode permits that. */
    FileState resolve(String path, OpenMode mode) throws InterruptedException {
        while (true) {
            Optional<FileState> found = read(path);
            if (found.isPresent()) {
                return found.get();
            }
            if (mode == OpenMode.EXISTING) {
                throw new LockServiceException(Reason.NO_NODE, "there is no node " + path);
            }
            create(path, mode, false);
        }
    }

    /**
     * Returns the node of a lock, and creates it if it is missing. The master does not record these reads. So this client never delays
     * other locks, however many names it has used before it fails.
     */
    NodeMetadata resolveLock(String path) throws InterruptedException {
        NodeCache.Result known = lockNodes.find(path);
        FileState node = known == null ? null : known.state();
        while (node == null) {
            node = fetch(ReadRequest.newBuilder().setPath(path)).orElse(null);
            if (node == null) {
                create(path, OpenMode.FILE, true);
            } else {
                lockNodes.add(path, new NodeCache.Result(node), lockNodes.events());
            }
        }
        return node.metadata();
    }

    /**
     * Creates a node, unless it exists. This does not read the parent: while a failed client has a directory in its cache, all
     * changes in the directory wait.
     */
    private void create(String path, OpenMode mode, boolean isForLock) throws InterruptedException {
        CreateRequest.Builder request = CreateRequest.newBuilder()
                .setPath(path)
                .setForLock(isForLock)
                .setIsDirectory(mode == OpenMode.DIRECTORY || mode == OpenMode.EPHEMERAL_DIRECTORY)
                .setIsEphemeral(mode == OpenMode.EPHEMERAL_FILE || mode == OpenMode.EPHEMERAL_DIRECTORY);
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                calls.repeat((stub, session) ->
                        stub.create(request.setSession(session).build()));
                return;
            } catch (LockServiceException e) {
                if (e.reason() == Reason.EXISTS) {
                    return;
                }
                if (e.reason() != Reason.NO_DIRECTORY || !isFirst) {
                    throw e;
                }
                create(path.substring(0, path.lastIndexOf('/')), OpenMode.DIRECTORY, isForLock);
            }
        }
    }

    /** Keeps a node that is not permanent until {@link #unuse}. Returns false if it was deleted before. */
    synchronized boolean use(NodeMetadata node) throws InterruptedException {
        // Count it first, so that a master that takes over meanwhile learns of it.
        used.merge(node.instance(), 1, Integer::sum);
        boolean isUsed = false;
        try {
            isUsed = fetch(ReadRequest.newBuilder()
                            .setPath(node.path())
                            .setUse(true)
                            .setCache(true))
                    .filter(state -> state.instance() == node.instance())
                    .isPresent();
            return isUsed;
        } finally {
            if (!isUsed) {
                countDown(node.instance());
            }
        }
    }

    private boolean countDown(long instance) {
        return used.computeIfPresent(instance, (key, count) -> count == 1 ? null : count - 1) == null;
    }

    synchronized void unuse(long instance) throws InterruptedException {
        if (countDown(instance)) {
            CloseNodeRequest.Builder request = CloseNodeRequest.newBuilder().setNode(instance);
            calls.repeat((stub, session) ->
                    stub.closeNode(request.setSession(session).build()));
        }
    }

    Collection<Long> used() {
        return List.copyOf(used.keySet());
    }

    /** Refuses a long content here, because the server does not read messages that are much longer. */
    static ByteString content(byte[] content) {
        if (content.length > MAX_CONTENT_BYTES) {
            throw new LockServiceException(
                    Reason.TOO_LONG, "a file has at most " + MAX_CONTENT_BYTES + " bytes, not " + content.length);
        }
        return ByteString.copyFrom(content);
    }

    long write(long instance, ByteString content, @Nullable Long expected, ByteString sequencer)
            throws InterruptedException {
        SetContentRequest.Builder request = SetContentRequest.newBuilder()
                .setNode(instance)
                .setContent(content)
                .setSequencer(sequencer);
        if (expected != null) {
            request.setExpectedGeneration(expected);
        }
        return calls.once((stub, session) ->
                        stub.setContent(request.setSession(session).build()))
                .getGeneration();
    }

    void setAccess(long instance, AccessNames names, ByteString sequencer) throws InterruptedException {
        SetAccessRequest.Builder request = SetAccessRequest.newBuilder()
                .setNode(instance)
                .setAccess(names.message())
                .setSequencer(sequencer);
        calls.once((stub, session) -> stub.setAccess(request.setSession(session).build()));
    }

    void delete(long instance, ByteString sequencer) throws InterruptedException {
        DeleteRequest.Builder request =
                DeleteRequest.newBuilder().setNode(instance).setSequencer(sequencer);
        calls.once((stub, session) -> stub.delete(request.setSession(session).build()));
    }
}
