package synod.sim.zab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.Transaction;
import synod.zab.ZabRule;
import synod.zab.Zxid;

/** Tests that the checker finds violated rules. */
class ZabCheckerTest {
    private static final Transaction FIRST = new Transaction(Zxid.of(1, 1), Bytes.EMPTY);
    private static final Transaction SECOND = new Transaction(Zxid.of(1, 2), Bytes.EMPTY);
    private static final ReplicaState AFTER_FIRST = ReplicaState.EMPTY.apply(FIRST);

    private final ZabChecker checker = new ZabChecker(Membership.ofVoters(1, 2, 3));
    private final ZabDisk[] disks = {new ZabDisk(), new ZabDisk(), new ZabDisk()};

    @BeforeEach
    void proposeTwoTransactions() {
        for (int i = 0; i < disks.length; i++) {
            checker.add(NodeId.of(i + 1), disks[i]);
        }
        checker.onProposed(FIRST);
        checker.onProposed(SECOND);
    }

    private static void assertBroken(ZabRule rule, ThrowingCallable action) {
        assertThatThrownBy(action).hasMessageContaining(rule.id() + " " + rule.name());
    }

    private void store(int disk, Record... records) {
        for (Record written : records) {
            checker.onWritten(disk, disks[disk], written);
            disks[disk].write(written, null);
        }
        disks[disk].sync(disks[disk].size());
    }

    @Test
    void commitNeedsAQuorumOfDisks() {
        store(0, new Record.Appended(FIRST));
        disks[1].write(new Record.Appended(FIRST), null);
        assertBroken(ZabRule.COMMIT_NEEDS_QUORUM, () -> checker.onDelivered(1, AFTER_FIRST, FIRST));
        disks[1].sync(1);
        checker.onDelivered(1, AFTER_FIRST, FIRST);
    }

    @Test
    void deliveredHistoriesAreEqual() {
        store(0, new Record.Appended(FIRST), new Record.Appended(SECOND));
        store(1, new Record.Appended(FIRST), new Record.Appended(SECOND));
        checker.onDelivered(1, AFTER_FIRST, FIRST);
        assertBroken(
                ZabRule.PREFIX_CONSISTENCY, () -> checker.onDelivered(2, ReplicaState.EMPTY.apply(SECOND), SECOND));
    }

    @Test
    void deliveredTransactionStaysOnAQuorum() {
        store(0, new Record.Appended(FIRST));
        store(1, new Record.Appended(FIRST));
        checker.onDelivered(1, AFTER_FIRST, FIRST);
        assertBroken(ZabRule.COMMITTED_NOT_TRUNCATED, () -> store(0, new Record.Truncated(0)));
        store(2, new Record.Appended(FIRST));
        store(0, new Record.Truncated(0));
    }

    @Test
    void zxidsAreUniqueAndTransactionsProposed() {
        assertBroken(ZabRule.ZXID_UNIQUE, () -> checker.onProposed(FIRST));
        Transaction unknown = new Transaction(Zxid.of(2, 1), Bytes.EMPTY);
        assertBroken(ZabRule.INTEGRITY, () -> store(0, new Record.Appended(unknown)));
    }

    @Test
    void epochHasOneLeaderWithAllDeliveredTransactions() {
        store(0, new Record.Appended(FIRST));
        store(1, new Record.Appended(FIRST));
        checker.onDelivered(1, AFTER_FIRST, FIRST);
        checker.onEstablished(1, 2, AFTER_FIRST);
        assertBroken(ZabRule.ONE_LEADER_PER_EPOCH, () -> checker.onEstablished(2, 2, AFTER_FIRST));
        assertBroken(ZabRule.COMMITTED_SURVIVES, () -> checker.onEstablished(2, 3, ReplicaState.EMPTY));
    }

    @Test
    void answersWaitForTheDisk() {
        Message transaction = new Message.Ack(1, FIRST.zxid());
        Message newLeader = new Message.Ack(1, Zxid.of(1, 0));
        assertBroken(ZabRule.EPOCHS_GROW, () -> checker.onSent(0, disks[0], newLeader));
        store(0, new Record.AcceptedEpoch(1));
        assertBroken(ZabRule.NEW_LEADER_DURABLE, () -> checker.onSent(0, disks[0], newLeader));
        store(0, new Record.CurrentEpoch(1));
        checker.onSent(0, disks[0], newLeader);
        assertBroken(ZabRule.ACK_DURABLE, () -> checker.onSent(0, disks[0], transaction));
        store(0, new Record.Appended(FIRST));
        checker.onSent(0, disks[0], transaction);
    }
}
