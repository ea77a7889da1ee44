package synod.client.lock;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;
import synod.locking.CallPort.NodeKind;
import synod.locking.NodeReads;
import synod.locking.Pending;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.ListRequest;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentRequest;

/** The calls of one client for files and directories. Thread-safe. */
final class NodeCalls {
    private static final int MAX_CONTENT_BYTES = 256 * 1024;

    private final MasterCalls calls;
    private final NodeReads<FileState> reads;

    /** Its owner can wait for a master, so a monitor would make other threads deaf to interrupts. */
    private final Lock uses = new ReentrantLock();

    NodeCalls(MasterCalls calls, NodeReads<FileState> reads) {
        this.calls = calls;
        this.reads = reads;
    }

    Optional<FileState> read(String path) throws InterruptedException {
        return CallerThreads.result(reads.read(path));
    }

    /** Reads a node, and asks for an event after its next change. */
    Optional<FileState> observe(String path) throws InterruptedException {
        return CallerThreads.result(reads.observe(path));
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
        if (mode == OpenMode.EXISTING) {
            return read(path).orElseThrow(() -> new LockServiceException(Reason.NO_NODE, "there is no node " + path));
        }
        NodeKind kind = new NodeKind(
                mode == OpenMode.DIRECTORY || mode == OpenMode.EPHEMERAL_DIRECTORY,
                mode == OpenMode.EPHEMERAL_FILE || mode == OpenMode.EPHEMERAL_DIRECTORY,
                false);
        return CallerThreads.result(reads.resolve(path, kind));
    }

    /** Keeps a node that is not permanent until {@link #unuse}. Returns false if it was deleted before. */
    boolean use(NodeMetadata node) throws InterruptedException {
        return alone(() -> reads.use(node.path(), node.instance()));
    }

    void unuse(long instance) throws InterruptedException {
        alone(() -> reads.unuse(instance));
    }

    private <T> T alone(Supplier<Pending<T>> procedure) throws InterruptedException {
        uses.lockInterruptibly();
        try {
            return CallerThreads.result(procedure.get());
        } finally {
            uses.unlock();
        }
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
