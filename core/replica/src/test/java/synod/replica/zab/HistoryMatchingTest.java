package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.wire.quorum.QuorumPacket;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.RestoredHistory;
import synod.zab.ServerState;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabMembers;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

final class HistoryMatchingTest {
    private static final NodeId LEADER = NodeId.of(2);
    private static final QuorumPacket DIFF = new QuorumPacket(13, Zxid.of(1, 1), null);

    /** Returns the epochs in a range, each with this many transactions of one branch. */
    private static EpochLineage lineage(int firstEpoch, int lastEpoch, int transactions, int branch) {
        EpochLineage lineage = new EpochLineage();
        for (int epoch = firstEpoch; epoch <= lastEpoch; epoch++) {
            for (int counter = 1; counter <= transactions; counter++) {
                lineage.add(new Transaction(Zxid.of(epoch, counter), Bytes.wrap(new byte[] {(byte) branch})));
            }
        }
        return lineage;
    }

    private static HistoryMatching server(EpochLineage applied) {
        RestoredHistory empty = new RestoredHistory(new ZabMembers(0, Membership.ofVoters(1, 2, 3)), 0, List.of(), 0);
        return new HistoryMatching(
                new Zab(NodeId.of(1), ZabSettings.tiny(), empty), ZabSettings.tiny(), applied, note -> {});
    }

    private static boolean follows(EpochLineage learner, EpochLineage leader) throws MalformedBytesException {
        return server(learner).admitsSync(LEADER, server(leader).withLineage(DIFF), 0, () -> true);
    }

    @Test
    void aLeaderNeedsAllAppliedTransactions() throws MalformedBytesException {
        assertThat(follows(lineage(1, 1, 5, 0), lineage(1, 3, 5, 0))).isTrue();
        assertThat(follows(lineage(1, 1, 5, 0), lineage(1, 3, 4, 0))).isFalse();
        assertThat(follows(lineage(1, 2, 5, 0), lineage(1, 1, 5, 0))).isFalse();
        assertThat(follows(lineage(1, 1, 5, 0), lineage(1, 1, 5, 1))).isFalse();
    }

    @Test
    void unknownEpochsAreNoDisagreement() throws MalformedBytesException {
        assertThat(server(lineage(1, 3, 5, 0)).admitsSync(LEADER, DIFF, 0, () -> true))
                .isTrue();
        assertThat(follows(new EpochLineage(), lineage(1, 3, 5, 0))).isTrue();
        assertThat(follows(lineage(1, 3, 5, 0), new EpochLineage())).isTrue();
        assertThat(follows(lineage(1, 1, 5, 0), lineage(1, EpochLineage.MAX_EPOCHS + 1, 1, 1)))
                .isTrue();
    }

    @Test
    void aRefusedLeaderGetsNoVoteForSomeTime() throws MalformedBytesException {
        HistoryMatching learner = server(lineage(1, 1, 5, 0));
        learner.admitsSync(LEADER, server(lineage(1, 1, 5, 1)).withLineage(DIFF), 0, () -> true);
        ElectionVote vote = new ElectionVote(LEADER.value(), 0, 1, 1);

        assertThat(learner.refused()).containsExactly(LEADER);
        assertThat(learner.admitsVote(new Message.Notification(ServerState.LOOKING, vote), 0))
                .isFalse();
        assertThat(learner.admitsVote(new Message.Notification(ServerState.FOLLOWING, vote), 0))
                .isTrue();
        assertThat(learner.admitsVote(new Message.Notification(ServerState.LOOKING, vote), Long.MAX_VALUE))
                .isTrue();
    }

    @Test
    void onlyALeaderWithAPrefixIsOutranked() throws MalformedBytesException {
        assertThat(outranks(lineage(1, 2, 5, 0), lineage(1, 1, 3, 0))).isTrue();
        assertThat(outranks(lineage(1, 1, 5, 0), lineage(1, 1, 5, 0))).isFalse();
        assertThat(outranks(lineage(1, 1, 5, 0), lineage(1, 1, 3, 1))).isFalse();
        assertThat(outranks(lineage(1, 1, 5, 0), lineage(1, 2, 3, 0))).isFalse();
        assertThat(outranks(lineage(2, 2, 5, 0), lineage(1, 1, 3, 0))).isFalse();
    }

    private static boolean outranks(EpochLineage learner, EpochLineage leader) throws MalformedBytesException {
        AtomicBoolean hasAdopted = new AtomicBoolean();
        server(learner).admitsSync(LEADER, server(leader).withLineage(DIFF), 0, () -> !hasAdopted.getAndSet(true));
        return hasAdopted.get();
    }

    @Test
    void theLineageFollowsTheSnapshotHeaderOfOlderReleases() throws MalformedBytesException {
        Bytes header = new ZabSnapshotHeader(ZabSnapshotHeader.Format.OWN, 7, lineage(1, 1, 5, 0)).encode();
        ZabSnapshotHeader older = ZabSnapshotHeader.decode(header.slice(0, 2 + Long.BYTES));

        assertThat(older.zxid()).isEqualTo(7);
        assertThat(follows(older.lineage(), lineage(1, 1, 5, 1))).isTrue();
        assertThat(follows(ZabSnapshotHeader.decode(header).lineage(), lineage(1, 1, 5, 1)))
                .isFalse();
    }
}
