package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.locking.CallPort;
import synod.locking.Pending;
import synod.locking.Refusal;
import synod.locking.TimeLimit;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.sim.world.locks.LockProcess;
import synod.sim.world.locks.SimLockClient;
import synod.tree.Paths;

/** An application with one session of the lock service of a site, for directed tests. It has one call at a time. */
final class ScriptedLockClient {
    /** A lock that the client has acquired. */
    record Grant(Sequencer sequencer, int fence) {}

    /** The answer of a master. */
    record Reply(LockStatus status, long value, CallPort.@Nullable Grant grant) {}

    final LockProcess process;

    /** The reply to the last call, or null. */
    @Nullable
    Reply reply;

    private final Site site;
    private final SimLockClient client;
    private String lockPath = "/";

    ScriptedLockClient(Site site) {
        this(site, false);
    }

    ScriptedLockClient(Site site, boolean isSuper) {
        this.site = site;
        List<SimLockClient> sessions = new ArrayList<>();
        process = new LockProcess(site.world, new SplittableRandom(site.sites.now()), false);
        if (isSuper) {
            process.becomeSuperUser();
        }
        process.run(sessions::add);
        site.sites.await("a session of the lock service", process::isSafe);
        client = sessions.get(0);
    }

    boolean hasLostSession() {
        return !client.isOpen();
    }

    private void expect(Pending<Reply> result) {
        reply = null;
        result.recover(refusal -> refusal.is(Refusal.Kind.EXPIRED)
                        ? Pending.refused(refusal)
                        : Pending.of(new Reply(LockStatus.valueOf(refusal.status()), 0, null)))
                .map(answer -> reply = answer);
    }

    private void send(LockOperation operation, Bytes fields) {
        expect(client.ask(operation, fields).map(answer -> new Reply(answer.status(), answer.value(), null)));
    }

    Reply awaitReply() {
        site.sites.await("a reply of the lock service", () -> reply != null);
        return Objects.requireNonNull(reply);
    }

    Reply read(String path) {
        send(LockOperation.READ, LockRequest.read(Paths.of(path), 0));
        return awaitReply();
    }

    /** Sends the creation of a file. */
    void create(String path, String content) {
        send(
                LockOperation.COMMAND,
                LockRequest.command(new LockCommand.Create(
                        client.session().id().id(), Paths.of(path), false, false, Paths.of(content), null)));
    }

    /** Runs a command of this session, and returns its status. */
    LockStatus run(LongFunction<LockCommand> ofSession) {
        send(
                LockOperation.COMMAND,
                LockRequest.command(ofSession.apply(client.session().id().id())));
        return awaitReply().status();
    }

    /** Sends a request for an exclusive lock with a fence. Creates its node if it is missing. */
    void ask(String path, int delayMillis) {
        create(path, "");
        assertThat(awaitReply().status()).isIn(LockStatus.OK, LockStatus.EXISTS);
        lockPath = path;
        ask(read(path).value(), delayMillis);
    }

    /** Sends a request for the exclusive lock of a node, with a fence. */
    void ask(long instance, int delayMillis) {
        expect(client.locks()
                .acquire(instance, new CallPort.LockKind(false, delayMillis, true), TimeLimit.NONE)
                .map(grant -> new Reply(LockStatus.OK, 0, grant.orElseThrow())));
    }

    /** Waits for the lock of the last request. */
    Grant awaitGrant() {
        Reply granted = awaitReply();
        assertThat(granted.status()).isEqualTo(LockStatus.OK);
        CallPort.Grant grant = Objects.requireNonNull(granted.grant());
        return new Grant(SimLockClient.sequencer(lockPath, grant), grant.fenceVersion());
    }

    Grant acquire(String path, int delayMillis) {
        ask(path, delayMillis);
        return awaitGrant();
    }
}
