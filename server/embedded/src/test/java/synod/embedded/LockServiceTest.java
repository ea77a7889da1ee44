package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.client.lock.FileState;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClient.State;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.LockServiceException.Reason;
import synod.testkit.Await;
import synod.testkit.Ports;

/** The lock service of embedded servers, with each fault. */
@Timeout(120)
class LockServiceTest {
    private static final String PORT = "synod.locks.port";
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : open) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        open.push(resource);
        return resource;
    }

    private SynodServer server() {
        return closing(SynodServer.builder().set(PORT, "0").start());
    }

    private LockClient connect(String servers, Duration lease) throws InterruptedException {
        return closing(LockClient.connect(
                LockClientSettings.of(servers).withLease(lease).withEarlyRenewal()));
    }

    private static void assertOutcomeIsUnknown(ThrowingCallable change) {
        assertThatExceptionOfType(LockServiceException.class)
                .isThrownBy(change)
                .extracting(LockServiceException::reason)
                .isEqualTo(Reason.UNKNOWN_OUTCOME);
    }

    @Test
    void serviceNeedsItsSetting() {
        SynodServer server = closing(SynodServer.start());
        assertThatIllegalStateException().isThrownBy(server::lockConnectString).withMessageContaining(PORT);
        assertThatIllegalStateException().isThrownBy(() -> server.expireHolder("lock"));
        assertThatIllegalStateException().isThrownBy(() -> server.loseNextLockReply("lock"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodServer.builder().set(PORT, "-1").start());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodEnsemble.builder().set(PORT, "2281").start())
                .withMessageContaining("0 for an ensemble");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodEnsemble.builder().set("synod.locks.address", "0.0.0.0"));
    }

    @Test
    @Tag("full")
    void lockSurvivesARestartOnItsPort() throws Exception {
        int port = Ports.free();
        SynodServer server =
                closing(SynodServer.builder().set(PORT, Integer.toString(port)).start());
        assertThat(server.lockConnectString()).isEqualTo("127.0.0.1:" + port);
        LockClient client = connect(server.lockConnectString(), LONG);
        String sequencer = client.acquire("lock").sequencer();
        server.restart();
        assertThat(client.isHeld(sequencer)).isTrue();
    }

    @Test
    @Tag("full")
    void expiryFreesTheLockAtOnceAndEndsOnlyItsHolders() throws Exception {
        SynodServer server = server();
        LockClient one = connect(server.lockConnectString(), LONG);
        LockClient two = connect(server.lockConnectString(), LONG);
        LockClient other = connect(server.lockConnectString(), LONG);
        one.acquire("jobs/report", LockOptions.SHARED, null);
        two.acquire("jobs/report", LockOptions.SHARED, null);
        HeldLock kept = other.acquire("jobs/other");
        assertThatIllegalArgumentException().isThrownBy(() -> server.expireHolder("jobs"));
        assertThatIllegalArgumentException().isThrownBy(() -> server.expireHolder("missing"));

        server.expireHolder("jobs/report");

        assertThat(other.tryAcquire("jobs/report", Duration.ZERO)).isPresent();
        Await.until(() -> one.state() == State.EXPIRED && two.state() == State.EXPIRED);
        assertThat(kept.isHeld()).isTrue();
    }

    @Test
    @Tag("full")
    void lostReplyHidesOneChangeThatHasHappened() throws Exception {
        SynodServer server = server();
        LockClient client = connect(server.lockConnectString(), LONG);
        client.write("files/one", new byte[1]);
        FileState stale = client.read("files/one").orElseThrow();
        client.write("files/one", new byte[2]);
        server.loseNextLockReply("files");
        client.write("files-not", new byte[1]);
        assertThatExceptionOfType(LockServiceException.class).isThrownBy(() -> client.write(stale, new byte[3]));
        assertThat(server.lostReplies()).isZero();

        // This request needs several frames.
        assertOutcomeIsUnknown(() -> client.write("files/one", new byte[200_000]));
        FileState written = client.read("files/one").orElseThrow();
        assertThat(written.generation()).isEqualTo(stale.generation() + 2);
        server.loseNextLockReply("/files/one");
        assertOutcomeIsUnknown(() -> client.delete(written));
        assertThat(client.read("files/one")).isEmpty();

        server.loseNextLockReply("lock");
        HeldLock lock = client.acquire("lock");
        server.loseNextLockReply("lock");
        lock.close();
        assertThat(server.lostReplies()).isEqualTo(4);
        assertThat(client.tryAcquire("lock", Duration.ZERO)).isPresent();
    }

    @Test
    @Tag("full")
    void pauseBeyondTheLeasePutsTheSessionInJeopardy() throws Exception {
        SynodServer server = server();
        LockClient client = connect(server.lockConnectString(), SHORT);
        HeldLock lock = client.acquire("lock");
        CompletableFuture<State> reported = new CompletableFuture<>();
        client.listen(reported::complete);
        server.pause();
        assertThat(reported.get()).isEqualTo(State.JEOPARDY);
        assertThat(lock.isHeld()).isFalse();
        server.resume();
        Await.until(() -> client.state() != State.JEOPARDY);
    }

    /** The first client has the master on its side at first, and must not find its way to the next one. */
    @Test
    @Tag("full")
    void partitionCutsOffOnlyTheClientsOfTheMinority() throws Exception {
        SynodEnsemble ensemble = closing(SynodEnsemble.builder().set(PORT, "0").start());
        int master = ensemble.leader();
        LockClient cutOff = connect(ensemble.lockConnectString(master), SHORT);
        LockClient inMajority = connect(ensemble.lockConnectString(master % 3 + 1), LONG);
        LockClient everywhere = connect(ensemble.lockConnectString(), LONG);
        HeldLock lost = cutOff.acquire("lost");
        String kept = everywhere.acquire("kept").sequencer();

        ensemble.partition(master);

        assertThat(inMajority.acquire("lost").token()).isGreaterThan(lost.token());
        assertThat(cutOff.state()).isEqualTo(State.JEOPARDY);
        assertThat(everywhere.isHeld(kept)).isTrue();
        ensemble.expireHolder("kept");
        assertThat(inMajority.isHeld(kept)).isFalse();
        ensemble.heal();
        Await.until(() -> cutOff.state() == State.EXPIRED);
        assertThat(connect(ensemble.lockConnectString(master), LONG).hasMaster())
                .isTrue();
    }
}
