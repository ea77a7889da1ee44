package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

final class LearnerOutboxTest {
    private static final ZabMemory MEMORY = ZabMemory.TINY;
    private static final QuorumPacket PACKET = new QuorumPacket(2, 1, Bytes.wrap(new byte[100]));

    private final RecordingPort port = new RecordingPort();
    private final LearnerOutbox outbox = new LearnerOutbox(1, port, MEMORY);
    private final Tree tree = new Tree();

    private void create(String path, int parentCreates) {
        Bytes data = Bytes.wrap(new byte[100]);
        tree.apply(
                new Txn.Create(tree.lastZxid() + 1, 5, Paths.of(path), data, Acl.READ_ONLY, 0, parentCreates, false),
                new Changes());
    }

    private void addState() {
        create("/a", 1);
        for (int i = 1; i <= 100; i++) {
            create("/a/" + i, i);
        }
        outbox.add(
                new SnapshotStreamWriter(new Sessions(Sessions.ZOOKEEPER_SECRET), tree, false),
                SnapshotStreamWriter.approximateBytes(tree));
        outbox.endInitialHistory(0);
    }

    private boolean confirm() {
        port.unconfirmed--;
        return outbox.onSent(0);
    }

    @Test
    void sendsTheStateOfOneMomentAsFastAsTheLearnerReads() throws MalformedBytesException {
        addState();
        long zxid = tree.lastZxid();
        long digest = CanonicalTree.of(tree, 0).digest();
        for (int i = 1; port.unconfirmed > 0; i++) {
            assertThat(outbox.unsentBytes()).isLessThanOrEqualTo(MEMORY.socketBytes());
            create("/a/new" + i, 100 + i);
            if (i <= 100) {
                tree.apply(new Txn.Delete(tree.lastZxid() + 1, 6, Paths.of("/a/" + i)), new Changes());
            }
            assertThat(confirm()).as("progress of the synchronization").isTrue();
        }

        ImportedState received = new ImportedState(zxid);
        SnapshotStreamReader reader = new SnapshotStreamReader(received, 1_000);
        reader.accept(port.written.toBytes());
        assertThat(reader.isComplete()).isTrue();
        assertThat(CanonicalTree.of(received.finish().state().tree(), 0).digest())
                .isEqualTo(digest);
    }

    @Test
    void proposalsContinueStepByStepDuringATransfer() {
        addState();
        while (!outbox.isFull()) {
            outbox.add(0, PACKET);
        }
        assertThat(outbox.excessBytes()).isNegative();
        for (int i = 0; i < 20; i++) {
            confirm();
        }
        assertThat(outbox.isFull()).isFalse();
    }

    @Test
    void laterPacketsAreNoProgressOfTheSynchronization() {
        outbox.endInitialHistory(0);
        outbox.add(0, PACKET);
        outbox.add(0, PACKET);
        assertThat(confirm()).isFalse();
    }

    @Test
    void openProposalsFollowTheInitialHistory() {
        QuorumPacket newLeader = new QuorumPacket(10, 1, null);
        QuorumPacket open = new QuorumPacket(2, 2, null);
        QuorumPacket later = new QuorumPacket(2, 3, null);
        outbox.addOpenProposal(0, open);
        outbox.add(0, newLeader);
        outbox.endInitialHistory(0);
        outbox.addOpenProposal(0, later);

        ByteWriter expected = new ByteWriter(64);
        List.of(newLeader, open, later).forEach(packet -> expected.write(packet.encoded()));
        assertThat(port.written.toBytes()).isEqualTo(expected.toBytes());
    }
}
