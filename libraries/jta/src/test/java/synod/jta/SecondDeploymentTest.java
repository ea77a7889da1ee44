package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.transactions.xa.XaEvent;

/** Rule J4: managers that share a realm and the names of their resources, but not the resources. */
final class SecondDeploymentTest {
    private final MemoryRealm realm = new MemoryRealm();
    private final ScriptedResource a = realm.a;
    private final ScriptedResource b = realm.b;
    private final ScriptedResource otherA = other("a");
    private final ScriptedResource otherB = other("b");

    private ScriptedResource other(String name) {
        ScriptedResource resource = new ScriptedResource(name, realm.calls);
        resource.url = "tcp://staging/" + name;
        resource.isRecording = false;
        return resource;
    }

    @AfterEach
    void stop() {
        realm.close();
    }

    /** Commits at a, and leaves the branch at b prepared. */
    private void halt(SynodTransactions owner) throws Exception {
        b.fail("commit", XAException.XAER_RMFAIL);
        commitAndClose(owner);
    }

    private void commitAndClose(SynodTransactions owner) throws Exception {
        try (owner) {
            owner.begin();
            a.enlist(owner);
            b.enlist(owner);
            owner.commit();
        } finally {
            realm.calls.clear();
        }
    }

    private void assertFinishesNothing(SynodTransactions stranger) {
        assertThat(stranger.recover()).isFalse();
        assertThat(stranger.metrics().count(XaEvent.FINISHED_BY_ABSENCE)).isZero();
        assertThat(stranger.metrics().count(XaEvent.RESOURCE_MISMATCH)).isPositive();
        assertThat(stranger.metrics().damaged()).isOne();
        assertThat(realm.entries()).hasSize(1);
    }

    private void assertRestartCommits() throws Exception {
        assertThat(realm.manager("restarted", a, b).recover()).isTrue();
        assertThat(realm.calls).containsExactly("commit b");
        assertThat(realm.entries()).isEmpty();
    }

    @Test
    void absenceAtAnotherDatabaseProvesNothing() throws Exception {
        halt(realm.manager("owner", a, b));
        assertFinishesNothing(realm.manager("staging", otherA, otherB));
        assertRestartCommits();
    }

    @Test
    void commitAtACopyOfTheDatabaseProvesNothing() throws Exception {
        halt(realm.manager("owner", a, b));
        otherB.prepared.addAll(b.prepared);
        assertFinishesNothing(realm.manager("staging", otherA, otherB));
        assertRestartCommits();
    }

    @Test
    void oneDifferentResourceRevealsADeploymentWhoseOtherUrlIsTheSame() throws Exception {
        otherB.url = b.url;
        halt(realm.manager("owner", a, b));
        assertFinishesNothing(realm.manager("staging", otherA, otherB));
        assertRestartCommits();
    }

    @Test
    void resourceWithoutAUrlReliesOnTheOthers() throws Exception {
        b.url = "";
        otherB.url = "";
        halt(realm.manager("owner", a, b));
        SynodTransactions starting = realm.manager("staging", otherB);
        assertThat(starting.recover()).isFalse();
        assertThat(starting.metrics().count(XaEvent.RESOURCE_MISSING)).isOne();
        otherA.register(starting);
        assertFinishesNothing(starting);
        assertRestartCommits();
    }

    @Test
    void heuristicResultKeepsItsFingerprint() throws Exception {
        b.fail("commit", XAException.XA_HEURRB);
        assertThatThrownBy(() -> commitAndClose(realm.manager("owner", a, b)))
                .hasMessageContaining("HEURISTIC_ROLLBACK");
        realm.send(new RegistryCommand.Forget(realm.entries().getFirst().id(), "", "repaired"), 0);
        assertFinishesNothing(realm.manager("staging", otherB));
        assertThat(realm.manager("restarted", a, b).recover()).isTrue();
        assertThat(realm.calls).containsExactly("forget b");
    }

    @Test
    void movedDatabaseFreesItsLocksAndWaitsForTheOperator() throws Exception {
        String former = b.url;
        halt(realm.manager("owner", a, b));
        b.url = "tcp://new-host/b";
        SynodTransactions restarted = realm.manager("restarted", a, b);
        assertFinishesNothing(restarted);
        assertThat(realm.calls).containsExactly("commit b");
        GlobalId id = realm.entries().getFirst().id();
        realm.send(
                new RegistryCommand.Relocate(
                        id, "b", ResourceFingerprint.ofUrl(former), ResourceFingerprint.ofUrl(b.url), "moved"),
                0);
        assertThat(restarted.recover()).isTrue();
        assertThat(realm.entries()).isEmpty();
    }

    @Test
    void settingReplacesTheUrl() throws Exception {
        otherB.url = b.url;
        halt(realm.manager(settings -> settings.fingerprint("b", "production"), a, b));
        assertFinishesNothing(realm.manager(settings -> settings.fingerprint("b", "staging"), a, otherB));
        b.url = "tcp://sidecar/b";
        assertThat(realm.manager(settings -> settings.fingerprint("b", "production"), a, b)
                        .recover())
                .isTrue();
        assertThatThrownBy(() -> realm.manager(settings -> settings.fingerprint("b", " ")))
                .hasMessage("the fingerprint of b is empty");
    }

    @Test
    void decisionWithoutFingerprintsIsFinishedByAnyManager() throws Exception {
        GlobalId id = new GlobalId(
                realm.send(new RegistryCommand.Open("old", 0), 99)
                        .epochs()
                        .getFirst()
                        .id(),
                1);
        realm.send(new RegistryCommand.Decide(id, List.of(new BranchRecord(0, "b", BranchState.PENDING, "731"))), 99);
        assertThat(realm.manager("new", a, b).recover()).isTrue();
        assertThat(realm.entries()).isEmpty();
    }
}
