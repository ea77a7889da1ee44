package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.sim.world.locks.LockConnection;
import synod.tree.Paths;

/** A client of the lock service of a site, for directed tests. It has one request at a time, and repeats it until it has a reply. */
final class ScriptedLockClient implements LockConnection.Owner {
    private static final int WAIT_MILLIS = 300_000;

    /** A lock that the client has acquired. */
    record Grant(Sequencer sequencer, int fence) {}

    final LockConnection connection;

    /** True after the end of the first session. */
    boolean hasLostSession;

    /** The reply to the last request, or null. */
    @Nullable
    LockReply reply;

    private final Site site;
    private final List<LockRequest.Handle> handles = new ArrayList<>();
    private @Nullable Runnable request;

    ScriptedLockClient(Site site) {
        this.site = site;
        connection = new LockConnection(site.world, new SplittableRandom(site.sites.now()), this);
        connection.avoidLongDelays();
        connection.connect();
        site.sites.await("a session of the lock service", connection::isSafe);
    }

    private void send(LockOperation operation, Bytes fields) {
        reply = null;
        request = () -> connection.request(operation, fields, WAIT_MILLIS, answer -> {
            request = null;
            reply = answer;
        });
        connection.proceed();
    }

    LockReply awaitReply() {
        site.sites.await("a reply of the lock service", () -> reply != null);
        return Objects.requireNonNull(reply);
    }

    LockReply read(String path) {
        send(LockOperation.READ, LockRequest.read(Paths.of(path), 0));
        return awaitReply();
    }

    /** Sends the creation of a file. */
    void create(String path, String content) {
        send(
                LockOperation.COMMAND,
                LockRequest.command(new LockCommand.Create(
                        connection.session(), Paths.of(path), false, false, Paths.of(content), null)));
    }

    /** Sends a request for an exclusive lock with a fence. Creates its node if it is missing. */
    void ask(String path, int delayMillis) {
        create(path, "");
        assertThat(awaitReply().status()).isIn(LockStatus.OK, LockStatus.EXISTS);
        ask(read(path).value(), delayMillis);
    }

    /** Sends a request for the exclusive lock of a node, with a fence. */
    void ask(long instance, int delayMillis) {
        LockRequest.Handle handle = new LockRequest.Handle(instance, handles.size() + 1);
        handles.add(handle);
        LockCommand.Acquire acquire = new LockCommand.Acquire(
                connection.session(), handle.number(), handle.instance(), Mode.EXCLUSIVE, true, delayMillis, true);
        send(LockOperation.ACQUIRE, LockRequest.acquire(acquire, WAIT_MILLIS));
    }

    /** Waits for the lock of the last request. */
    Grant awaitGrant() {
        LockReply granted = awaitReply();
        assertThat(granted.status()).isEqualTo(LockStatus.OK);
        try {
            long instance = handles.get(handles.size() - 1).instance();
            return new Grant(
                    new Sequencer(granted.readPath(), instance, granted.value(), Mode.EXCLUSIVE), granted.readFence());
        } catch (MalformedBytesException e) {
            throw LockConnection.unreadable(e);
        }
    }

    Grant acquire(String path, int delayMillis) {
        ask(path, delayMillis);
        return awaitGrant();
    }

    @Override
    public void proceed() {
        if (request != null) {
            request.run();
        }
    }

    @Override
    public List<LockRequest.Handle> handles() {
        return handles;
    }

    @Override
    public void onEvent(LockReply.Event event) {}

    @Override
    public void onSessionLost() {
        hasLostSession = true;
        request = null;
    }
}
