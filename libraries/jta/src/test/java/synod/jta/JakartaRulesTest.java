package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules of Jakarta Transactions. */
final class JakartaRulesTest {
    private final MemoryRealm realm = new MemoryRealm();
    private final List<String> calls = realm.calls;
    private final SynodTransactions manager;

    JakartaRulesTest() throws SystemException {
        manager = realm.manager("m", realm.a, realm.b);
    }

    @AfterEach
    void stop() {
        realm.close();
    }

    private SynodTransaction begin() throws Exception {
        manager.begin();
        realm.a.enlist(manager);
        realm.b.enlist(manager);
        calls.clear();
        return Objects.requireNonNull(manager.transaction());
    }

    private Synchronization listener(String name, Callable<?> before) {
        return new Synchronization() {
            @Override
            public void beforeCompletion() {
                calls.add("before " + name);
                try {
                    before.call();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }

            @Override
            public void afterCompletion(int status) {
                calls.add("after " + name + " " + status);
                if (name.equals("failing")) {
                    throw new IllegalStateException("expected by the test");
                }
            }
        };
    }

    private static <T> T inOtherThread(Callable<T> action) throws Exception {
        FutureTask<T> task = new FutureTask<>(action);
        new Thread(task).start();
        return task.get();
    }

    @Test
    void c81_transactionsDoNotNest() throws Exception {
        begin();
        assertThatThrownBy(manager::begin).isInstanceOf(NotSupportedException.class);
    }

    @Test
    void c82_onlyTheThreadOfATransactionEndsIt() throws Exception {
        assertThatThrownBy(manager::commit).isInstanceOf(IllegalStateException.class);
        SynodTransaction transaction = begin();
        inOtherThread(() -> assertThatThrownBy(manager::commit).isInstanceOf(IllegalStateException.class));
        manager.commit();
        assertThatThrownBy(transaction::rollback).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void c83_statusFollowsTheSpecification() throws Exception {
        List<Integer> seen = new ArrayList<>();
        begin().registerSynchronization(listener("s", () -> seen.add(manager.getStatus())));
        realm.a.once.put("prepare", () -> seen.add(manager.getStatus()));
        realm.a.once.put("commit", () -> seen.add(manager.getStatus()));
        manager.commit();
        seen.add(manager.getStatus());
        assertThat(seen)
                .containsExactly(
                        Status.STATUS_ACTIVE,
                        Status.STATUS_PREPARING,
                        Status.STATUS_COMMITTING,
                        Status.STATUS_NO_TRANSACTION);
        assertThat(calls).endsWith("after s " + Status.STATUS_COMMITTED);
    }

    @Test
    void c84_markedTransactionRollsBack() throws Exception {
        begin().registerSynchronization(listener("s", () -> 0));
        manager.setRollbackOnly();
        assertThat(manager.getStatus()).isEqualTo(Status.STATUS_MARKED_ROLLBACK);
        assertThatThrownBy(() -> realm.a.enlist(manager)).isInstanceOf(RollbackException.class);
        assertThatThrownBy(manager::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("setRollbackOnly");
        assertThat(calls)
                .containsExactly("fail a", "fail b", "rollback a", "rollback b", "after s " + Status.STATUS_ROLLEDBACK);
    }

    @Test
    void c85_synchronizationsRunInTheirOrder() throws Exception {
        SynodTransaction transaction = begin();
        manager.registerInterposedSynchronization(listener("interposed", () -> 0));
        transaction.registerSynchronization(listener("first", () -> {
            transaction.registerSynchronization(listener("late", () -> 0));
            return 0;
        }));
        realm.a.once.put(
                "prepare",
                () -> assertThatThrownBy(() -> transaction.registerSynchronization(listener("never", () -> 0)))
                        .isInstanceOf(IllegalStateException.class));
        manager.commit();
        assertThat(calls)
                .containsExactly(
                        "before first",
                        "before late",
                        "before interposed",
                        "end a",
                        "end b",
                        "prepare a",
                        "prepare b",
                        "decide",
                        "commit a",
                        "commit b",
                        "after interposed 3",
                        "after first 3",
                        "after late 3");
    }

    @Test
    void c86_beforeCompletionBelongsToACommit() throws Exception {
        begin().registerSynchronization(listener("s", () -> 0));
        manager.rollback();
        assertThat(calls).doesNotContain("before s");
        begin().registerSynchronization(listener("s", () -> {
            throw new SQLException("flush");
        }));
        assertThatThrownBy(manager::commit)
                .isInstanceOf(RollbackException.class)
                .hasRootCauseMessage("flush");
        assertThat(calls).contains("rollback a", "rollback b").doesNotContain("prepare a");
    }

    @Test
    void failureOfACallbackIsTheCauseAlsoAfterItsSetRollbackOnly() throws Exception {
        begin().registerSynchronization(listener("s", () -> {
            manager.setRollbackOnly();
            throw new SQLException("flush");
        }));
        assertThatThrownBy(manager::commit)
                .isInstanceOf(RollbackException.class)
                .hasRootCauseMessage("flush");
    }

    @Test
    void c86_rollbackInACallbackPreventsTheCommit() throws Exception {
        SynodTransaction transaction = begin();
        transaction.registerSynchronization(listener("s", () -> {
            assertThatThrownBy(manager::rollback).isInstanceOf(IllegalStateException.class);
            return assertThat(manager.getTransaction()).isSameAs(transaction);
        }));
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    }

    @Test
    void c88_callbacksHaveTheTransactionThatCommits() throws Exception {
        SynodTransaction outer = begin();
        outer.registerSynchronization(
                listener("s", () -> assertThat(manager.getTransaction()).isSameAs(outer)));
        manager.suspend();
        manager.begin();
        Transaction inner = manager.getTransaction();
        outer.commit();
        assertThat(calls).contains("before s");
        assertThat(manager.getTransaction()).isSameAs(inner);
    }

    @Test
    void c88_threadLearnsThatAnotherHasEndedItsTransaction() throws Exception {
        for (boolean beginsAtOnce : new boolean[] {true, false}) {
            SynodTransaction transaction = begin();
            inOtherThread(() -> {
                transaction.commit();
                return 0;
            });
            assertThat(manager.getStatus()).isEqualTo(Status.STATUS_COMMITTED);
            if (!beginsAtOnce) {
                assertThatThrownBy(manager::rollback).isInstanceOf(IllegalStateException.class);
            }
        }
        assertThat(manager.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
    }

    @ParameterizedTest
    @CsvSource({"40001, true", "23505, true", "40003, false", "08006, false", "HY000, false"})
    void c91_stateOfTheErrorTellsIfASingleBranchHasRolledBack(String state, boolean isRolledBack) throws Exception {
        ScriptedResource other = new ScriptedResource("c", calls);
        other.kind = ResourceKind.OTHER;
        other.register(manager);
        other.once.put("onePhase", () -> {
            throw RecoverableResource.unavailable(new SQLException("refused", state));
        });
        manager.begin();
        other.enlist(manager);
        assertThatThrownBy(manager::commit)
                .isInstanceOf(isRolledBack ? RollbackException.class : OutcomeUnknownException.class);
        assertThat(calls).endsWith("rollback c");
    }

    @Test
    void c87_failedAfterCompletionChangesNothing() throws Exception {
        SynodTransaction transaction = begin();
        transaction.registerSynchronization(listener("failing", () -> 0));
        transaction.registerSynchronization(listener("next", () -> 0));
        manager.commit();
        assertThat(calls).endsWith("after failing 3", "after next 3");
    }

    @Test
    void c88_suspendedTransactionContinuesInAnotherThread() throws Exception {
        begin();
        Transaction suspended = manager.suspend();
        manager.begin();
        assertThatThrownBy(() -> manager.resume(suspended)).isInstanceOf(IllegalStateException.class);
        manager.commit();
        inOtherThread(() -> {
            manager.resume(suspended);
            manager.commit();
            return 0;
        });
        assertThat(calls).startsWith("end a").contains("commit a", "commit b");
        assertThatThrownBy(() -> manager.resume(suspended)).isInstanceOf(InvalidTransactionException.class);
    }

    @Test
    void c89_connectionHasOneBranch() throws Exception {
        begin();
        realm.a.enlist(manager);
        manager.commit();
        assertThat(calls).containsOnlyOnce("prepare a").doesNotContain("start a");
    }

    @Test
    void c90_delistUsesOnlyCallsThatTheDriverHas() throws Exception {
        ScriptedResource full = new ScriptedResource("c", calls);
        full.kind = ResourceKind.DERBY;
        full.register(manager);
        SynodTransaction transaction = begin();
        for (int flag : new int[] {XAResource.TMSUSPEND, XAResource.TMSUCCESS, XAResource.TMFAIL}) {
            full.enlist(manager);
            realm.a.enlist(manager);
            assertThat(transaction.delistResource(full.of(manager), flag)).isTrue();
            assertThat(transaction.delistResource(realm.a.of(manager), flag)).isTrue();
        }
        assertThat(calls).containsExactly("start c", "suspend c", "resume c", "end c", "join c", "fail c", "fail a");
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    }

    @Test
    void c91_singleResourceNeedsNoDecision() throws Exception {
        manager.begin();
        realm.a.enlist(manager);
        manager.commit();
        assertThat(calls).containsExactly("start a", "end a", "onePhase a");
    }

    @ParameterizedTest
    @CsvSource({"beforeCompletion, false", "prepare, false", "decision, true", "commit, true"})
    void c92_timeoutCountsOnlyBeforeTheDecision(String step, boolean commits) throws Exception {
        SynodTransaction transaction = begin();
        Predicate<String> at = now -> {
            if (now.equals(step)) {
                transaction.expire();
            }
            return true;
        };
        transaction.registerSynchronization(listener("s", () -> at.test("beforeCompletion")));
        realm.b.once.put("prepare", () -> assertThat(at.test("prepare")).isTrue());
        realm.afterDecision = () -> at.test("decision");
        realm.a.once.put("commit", () -> assertThat(at.test("commit")).isTrue());
        if (commits) {
            manager.commit();
        } else {
            assertThatThrownBy(manager::commit)
                    .isInstanceOf(RollbackException.class)
                    .hasMessageContaining("timeout");
        }
        assertThat(calls)
                .contains(commits ? "commit b" : "rollback b")
                .doesNotContain(commits ? "rollback a" : "decide");
    }

    @Test
    void c97_resourceThatRecoveryCannotFindIsRefused() throws Exception {
        SynodTransaction transaction = begin();
        assertThatThrownBy(() -> transaction.enlistResource(new ScriptedResource("c", calls)))
                .isInstanceOf(SystemException.class)
                .hasMessageContaining("register");
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    }

    @Test
    void c98_registryKeepsValuesPerTransaction() throws Exception {
        assertThat(manager.getTransactionKey()).isNull();
        assertThat(manager.getTransactionStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
        assertThatThrownBy(() -> manager.getResource("k")).isInstanceOf(IllegalStateException.class);
        manager.begin();
        Object key = manager.getTransactionKey();
        manager.putResource("k", "v");
        assertThat(manager.getResource("k")).isEqualTo("v");
        manager.commit();
        manager.begin();
        assertThat(manager.getResource("k")).isNull();
        assertThat(manager.getTransactionKey()).isNotNull().isNotEqualTo(key);
        manager.setRollbackOnly();
        assertThat(manager.getRollbackOnly()).isTrue();
    }

    @Test
    void r9_beginIsRefusedAtTheLimit() throws Exception {
        for (int i = 0; i < 3; i++) {
            manager.begin();
            manager.suspend();
        }
        assertThatThrownBy(manager::begin).isInstanceOf(SystemException.class).hasMessageContaining("maxActive");
        assertThatThrownBy(() -> manager.setTransactionTimeout(-1)).isInstanceOf(SystemException.class);
    }
}
