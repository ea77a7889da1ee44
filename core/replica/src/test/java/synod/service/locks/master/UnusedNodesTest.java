package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockFences;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockTableLoader;
import synod.tree.Paths;

/** The master deletes the nodes that exist only for locks. */
class UnusedNodesTest {
    private final LockServer server = new LockServer();
    private long session;
    private long lastHandle;

    @BeforeEach
    void open() {
        server.level = FeatureLevel.SECOND;
        server.lead();
        session = server.open();
    }

    private long create(String path, Lifetime lifetime) {
        return server.command(
                        session, new LockCommand.Create(session, Paths.of(path), false, lifetime, Bytes.EMPTY, null))
                .value();
    }

    /** Returns the generation of the lock. */
    private long lockOnce(long instance) {
        LockCommand.Acquire acquire =
                new LockCommand.Acquire(session, ++lastHandle, instance, Mode.EXCLUSIVE, false, 0, false);
        long generation = server.call(LockOperation.ACQUIRE, session, 7, LockRequest.acquire(acquire, 0))
                .value();
        server.command(session, new LockCommand.Release(session, lastHandle, instance));
        return generation;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            server.keepAlive(session, Long.MAX_VALUE);
            server.tick(SECOND);
        }
    }

    @Test
    void nodeStaysForMinuteAfterItsLastUseAndGenerationsContinue() throws MalformedBytesException {
        long instance = create("/order", Lifetime.FOR_LOCK);
        lockOnce(instance);
        pass(50);
        assertThat(lockOnce(instance)).isEqualTo(2);
        pass(50);
        assertThat(server.table.node(instance)).isNotNull();
        pass(11);
        assertThat(server.table.node(instance)).isNull();
        assertThat(lockOnce(create("/order", Lifetime.FOR_LOCK))).isEqualTo(3);

        server.read(session, "/order", LockRequest.CACHE);
        List<Bytes> blocks = new ArrayList<>();
        assertThat(server.table.snapshot().write(100, blocks::add)).isTrue();
        LockTableLoader loader = new LockTableLoader(LockFences.NONE);
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        assertThat(loader.finish().digest()).isEqualTo(server.table.digest());
    }

    @Test
    void newMasterContinues() {
        long instance = create("/order", Lifetime.FOR_LOCK);
        server.lead();
        pass(61);
        assertThat(server.table.node(instance)).isNull();
    }

    @Test
    void nodesWithAnotherPurposeStay() {
        long permanent = create("/permanent", Lifetime.PERMANENT);
        long held = create("/held", Lifetime.FOR_LOCK);
        server.acquire(session, 1, held, 0);
        long written = create("/written", Lifetime.FOR_LOCK);
        server.command(session, new LockCommand.SetContent(session, written, Bytes.EMPTY, LockCommand.ANY_GENERATION));
        long listed = create("/listed", Lifetime.FOR_LOCK);
        server.command(session, new LockCommand.SetAcl(session, listed, AclNames.OPEN, LockCommand.ANY_GENERATION));
        long open = create("/open", Lifetime.FOR_LOCK);
        server.read(session, "/open", LockRequest.USE);
        pass(130);
        assertThat(List.of(permanent, held, written, listed, open)).allMatch(node -> server.table.node(node) != null);
    }

    @Test
    void manyNamesLeaveLimitedNumberOfNodes() {
        for (int i = 0; i < 2 * UnusedNodes.MAX_KEPT; i++) {
            lockOnce(create("/order-" + i, Lifetime.FOR_LOCK));
        }
        pass(2);
        assertThat(server.table.nodes()).hasSize(UnusedNodes.MAX_KEPT + 2);
        pass(61);
        assertThat(server.table.nodes()).hasSize(2);
    }
}
