package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** The calls that a new master holds back for a silent session, and those that it serves. */
class FailOverTest {
    private final LockServer server = new LockServer();
    private long dead;
    private long alive;
    private long file;

    private void start(int level) {
        server.level = level;
        server.lead();
        dead = server.open();
        file = server.command(dead, creation(dead, "/file")).value();
    }

    private void failOver() {
        server.lead();
        alive = server.call(LockOperation.OPEN_SESSION, 0, 7, LockRequest.openSession(60_000, Bytes.EMPTY))
                .value();
    }

    private static LockCommand creation(long session, String path) {
        return new LockCommand.Create(session, Paths.of(path), false, Lifetime.FOR_LOCK, Bytes.EMPTY, null);
    }

    private void cache(String path) {
        assertThat(server.read(dead, path, LockRequest.CACHE).mayCache()).isTrue();
    }

    /** Returns true if a command succeeds at once, and false if it waits. */
    private boolean passes(LockCommand command) {
        server.send(LockOperation.COMMAND, alive, 7, LockRequest.command(command));
        boolean hasReply = server.hasReply();
        if (hasReply) {
            assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
        }
        return hasReply;
    }

    private boolean writes() {
        return passes(new LockCommand.SetContent(alive, file, Paths.of("x"), LockCommand.ANY_GENERATION));
    }

    private LockStatus tryLock(long instance) {
        server.acquire(alive, instance, instance, 0);
        return server.reply().status();
    }

    @Test
    void onlyLockOfSilentSessionIsNotFree() {
        start(FeatureLevel.SECOND);
        server.acquire(dead, 1, file, 0);
        failOver();
        assertThat(tryLock(server.command(alive, creation(alive, "/free")).value()))
                .isEqualTo(LockStatus.OK);
        assertThat(tryLock(file)).isEqualTo(LockStatus.LOCKED);
        assertThat(writes()).isTrue();
    }

    @Test
    void writeWaitsUntilSilentReaderExpires() {
        start(FeatureLevel.SECOND);
        cache("/file");
        failOver();
        assertThat(writes()).isFalse();
        assertThat(passes(creation(alive, "/free"))).isTrue();
        assertThat(tryLock(file)).isEqualTo(LockStatus.OK);
        server.tick(11 * SECOND);
        assertThat(server.hasReply()).isFalse();
        server.tick(2 * SECOND);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    @Test
    void writeWaitsForEachSilentReader() {
        start(FeatureLevel.SECOND);
        cache("/file");
        long second = server.open();
        server.read(second, "/file", LockRequest.CACHE);
        failOver();
        assertThat(writes()).isFalse();
        server.keepAlive(dead, 1);
        assertThat(server.hasReply()).isFalse();
        server.keepAlive(second, 1);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    @Test
    void creationWaitsForCachedAbsenceAndCachedDirectory() {
        start(FeatureLevel.SECOND);
        server.command(dead, new LockCommand.Create(dead, Paths.of("/jobs"), true, false, Bytes.EMPTY, null));
        cache("/missing");
        cache("/jobs");
        failOver();
        assertThat(passes(creation(alive, "/missing"))).isFalse();
        assertThat(passes(creation(alive, "/jobs/one"))).isFalse();
        assertThat(passes(creation(alive, "/free"))).isTrue();
    }

    @Test
    void readerOfManyFilesDelaysWritesButNoNewLock() {
        start(FeatureLevel.SECOND);
        for (int i = 0; i < 300; i++) {
            server.command(dead, creation(dead, "/" + i));
            cache("/" + i);
        }
        cache("/file");
        failOver();
        assertThat(writes()).isFalse();
        assertThat(passes(creation(alive, "/free"))).isTrue();
    }

    @Test
    void logRecordsLimitedNumberOfPaths() {
        start(FeatureLevel.SECOND);
        long before = server.commands();
        for (int i = 0; i < 1_000; i++) {
            cache("/" + i);
        }
        assertThat(server.commands() - before).isEqualTo(257);
        failOver();
        assertThat(passes(creation(alive, "/999"))).isFalse();
    }

    @Test
    void sessionOfFirstLevelMayHaveCachedAndReleasedAnything() {
        start(FeatureLevel.FIRST);
        server.acquire(dead, 1, file, 0);
        server.level = FeatureLevel.SECOND;
        failOver();
        assertThat(tryLock(1)).as("the free lock of the root").isEqualTo(LockStatus.OK);
        assertThat(tryLock(file)).isEqualTo(LockStatus.TAKING_OVER);
        assertThat(writes()).isFalse();
    }

    @Test
    void silentSessionCanEnd() {
        start(FeatureLevel.SECOND);
        failOver();
        assertThat(server.command(dead, creation(dead, "/free")).status()).isEqualTo(LockStatus.TAKING_OVER);
        assertThat(server.command(dead, new LockCommand.EndSession(dead, false)).status())
                .isEqualTo(LockStatus.OK);
        assertThat(server.table.session(dead)).isNull();
    }

    @Test
    void waitingWriteDoesNotDelayItsSiblings() {
        start(FeatureLevel.SECOND);
        cache("/file");
        alive = server.open();
        assertThat(writes()).isFalse();
        assertThat(passes(creation(alive, "/free"))).isTrue();
    }
}
