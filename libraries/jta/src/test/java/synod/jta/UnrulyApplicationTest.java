package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.transactions.xa.XaAnswer;
import synod.transactions.xa.XaEvent;

/** Callbacks that block, throw or call back, interrupted threads, and calls after {@code close}. */
@Timeout(120)
final class UnrulyApplicationTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private interface Code {
        void run() throws Exception;
    }

    private final MemoryRealm realm = new MemoryRealm();
    private final ScriptedResource a = realm.a;
    private final ScriptedResource b = realm.b;
    private final SynodTransactions manager = realm.manager("m", Duration.ofMinutes(10), a, b);

    UnrulyApplicationTest() throws SystemException {}

    @AfterEach
    void stop() {
        realm.close();
    }

    private void begin(SynodTransactions transactions) throws Exception {
        transactions.begin();
        a.enlist(transactions);
        b.enlist(transactions);
    }

    private static void synchronize(SynodTransactions transactions, Runnable before, IntConsumer after)
            throws Exception {
        Objects.requireNonNull(transactions.getTransaction()).registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                before.run();
            }

            @Override
            public void afterCompletion(int status) {
                after.accept(status);
            }
        });
    }

    /** Runs code on a virtual thread, and returns true if that is interrupted afterwards. */
    private static boolean endsInterrupted(Code code) throws Exception {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            code.run();
            return Thread.interrupted();
        });
        Thread.startVirtualThread(task);
        return task.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Fails as a socket does on a virtual thread with a pending interrupt. */
    private static void useSocket() throws XAException {
        if (Thread.currentThread().isInterrupted()) {
            throw new XAException(XAException.XAER_RMFAIL);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "end", "prepare", "commit"})
    void interruptDoesNotSplitACommit(String during) throws Exception {
        for (String call : List.of("end", "prepare", "commit")) {
            b.once.put(call, UnrulyApplicationTest::useSocket);
        }
        a.once.put(during, () -> Thread.currentThread().interrupt());
        assertThat(endsInterrupted(() -> {
                    begin(manager);
                    manager.commit();
                }))
                .isTrue();
        assertThat(realm.calls).contains("commit a", "commit b");
        assertThat(b.prepared).isEmpty();
    }

    @Test
    void rollbackOfAnInterruptedThreadReachesTheResources() throws Exception {
        a.once.put("rollback", () -> {
            useSocket();
            realm.calls.add("locks are free");
        });
        assertThat(endsInterrupted(() -> {
                    begin(manager);
                    Thread.currentThread().interrupt();
                    manager.rollback();
                }))
                .isTrue();
        assertThat(realm.calls).contains("locks are free");
    }

    @Test
    void interruptEndsTheWaitForASilentEnsemble() throws Exception {
        realm.afterDecision = () -> false;
        assertThat(endsInterrupted(() -> {
                    begin(manager);
                    Thread.currentThread().interrupt();
                    assertThatThrownBy(manager::commit).isInstanceOf(OutcomeUnknownException.class);
                    realm.isConnected = false;
                    begin(manager);
                    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
                }))
                .isTrue();
    }

    @Test
    void interruptedThreadStillRecoversAndCloses() throws Exception {
        begin(manager);
        manager.commit();
        a.once.put("scan", UnrulyApplicationTest::useSocket);
        assertThat(endsInterrupted(() -> {
                    Thread.currentThread().interrupt();
                    assertThat(manager.recover()).isTrue();
                    assertThat(manager.recoveryStatus().values())
                            .allMatch(status -> status.state() == RecoveryStatus.State.UP);
                    manager.close();
                }))
                .isTrue();
        assertThat(realm.calls).noneMatch(call -> call.startsWith("interrupted"));
    }

    @Test
    void errorAfterCompletionHidesNeitherTheOutcomeNorTheNextCallback() throws Exception {
        CompletableFuture<Integer> next = new CompletableFuture<>();
        begin(manager);
        synchronize(manager, () -> {}, _ -> {
            throw new NoClassDefFoundError("a listener");
        });
        synchronize(manager, () -> {}, next::complete);
        manager.commit();
        assertThat(next).isCompletedWithValue(Status.STATUS_COMMITTED);
    }

    @Test
    void callbackCannotEndItsOwnTransactionButMayRunAnother() throws Exception {
        begin(manager);
        CompletableFuture<Integer> inner = new CompletableFuture<>();
        synchronize(
                manager,
                () -> assertThatThrownBy(manager::commit).isInstanceOf(IllegalStateException.class),
                _ -> assertThatCode(() -> {
                            Transaction outer = manager.suspend();
                            begin(manager);
                            synchronize(manager, manager::recover, inner::complete);
                            manager.commit();
                            manager.resume(outer);
                        })
                        .doesNotThrowAnyException());
        manager.commit();
        assertThat(inner).isCompletedWithValue(Status.STATUS_COMMITTED);
        assertThat(realm.calls).filteredOn("commit b"::equals).hasSize(2);
        assertThat(manager.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
    }

    @Test
    @Tag("full")
    void callbackThatBlocksStopsNoOtherTimeout() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        List<CompletableFuture<Integer>> ends = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        manager.setTransactionTimeout(2);
        try {
            for (CompletableFuture<Integer> end : ends) {
                manager.begin();
                synchronize(manager, () -> {}, status -> {
                    end.complete(status);
                    released.join();
                });
                assertThat(manager.suspend()).isNotNull();
            }
            ends.forEach(end -> assertThat(end).succeedsWithin(WAIT).isEqualTo(Status.STATUS_ROLLEDBACK));
        } finally {
            released.complete(true);
        }
    }

    @Test
    void driverWithAMissingClassStopsOnlyItsOwnScan() {
        a.once.put("connect", () -> {
            throw new NoClassDefFoundError("a codec");
        });
        assertThat(manager.recover()).isFalse();
        assertThat(manager.recoveryStatus().values())
                .map(RecoveryStatus::state)
                .containsExactly(RecoveryStatus.State.DOWN, RecoveryStatus.State.UP);
        assertThat(manager.metrics().count(XaEvent.SCAN_FAILED)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoveryOutlivesAnErrorAndAnInterruptOfADriver(boolean isError) throws Exception {
        SynodTransactions busy = realm.manager(settings -> settings.recoveryInterval(Duration.ofMillis(1)), a);
        CompletableFuture<Boolean> scannedAgain = new CompletableFuture<>();
        XaAnswer.Order next = () -> scannedAgain.complete(true);
        a.once.put("scan", () -> {
            a.once.put("scan", next);
            if (isError) {
                throw new AssertionError("a bug of the driver");
            }
            Thread.currentThread().interrupt();
        });
        busy.startRecovery();
        assertThat(scannedAgain).succeedsWithin(WAIT);
    }

    @Test
    void afterCloseARunningTransactionRollsBackAndNothingStarts() throws Exception {
        begin(manager);
        synchronize(manager, manager::close, _ -> {});
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
        assertThat(realm.calls).contains("rollback a", "rollback b");
        assertThatThrownBy(manager::begin).isInstanceOf(SystemException.class).hasMessageContaining("closed");
        assertThatThrownBy(() -> new ScriptedResource("late", realm.calls).register(manager))
                .hasMessageContaining("closed");
        assertThat(manager.recoveryStatus().values())
                .allMatch(status -> status.state() == RecoveryStatus.State.UNKNOWN);
        assertThat(manager.metrics().active()).isZero();
    }
}
