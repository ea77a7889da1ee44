package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.multipaxos.LeaderTerm;
import synod.multipaxos.Lineage;
import synod.multipaxos.Message;
import synod.paxos.Ballot;
import synod.replica.log.LogNote;
import synod.replica.log.LogSettings;
import synod.replica.wire.peer.PeerMessage;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.locks.state.LockTable;

/** A state that was damaged in the memory of one server (Paxos Made Live 6.2; acceptance test 11). */
class DivergenceTest {
    private record AnyTurn(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    private static LockTable locks(Ensemble.Node node) {
        return LockService.table(node.replica().clientSide(LockService.ID));
    }

    @Test
    void nextComparisonFindsWrongLockStateAndServerRebuildsIt() throws MalformedBytesException {
        Ensemble ensemble = Ensemble.of(1, 2, 3);
        ensemble.runUntilServing();
        TestClient client = TestClient.connect(ensemble, ensemble.leader(), 4_000);
        for (int i = 0; i < 200; i++) {
            client.create("/before" + i, "", 0);
        }
        Ensemble.Node victim = ensemble.follower();
        damage(victim);

        for (int i = 0; i < LogSettings.TINY.digestSlots(); i++) {
            client.create("/after" + i, "", 0);
        }
        ensemble.runUntil("the server discards its state", () -> !victim.hasWrongState);

        ensemble.runUntil(
                "it has the state of the others",
                () -> victim.status().digest() == ensemble.leader().status().digest());
        assertThat(victim.notes).hasAtLeastOneElementOfType(LogNote.Diverged.class);
        assertThat(locks(victim).sessions()).isEmpty();
    }

    @Test
    void idleEnsembleFindsWrongStateWithinSeconds() throws MalformedBytesException {
        Ensemble ensemble = Ensemble.of(1, 2, 3);
        ensemble.runUntilServing();
        Ensemble.Node victim = ensemble.follower();
        ensemble.run(1_000);
        damage(victim);
        ensemble.run(5_500);
        assertThat(victim.notes).hasAtLeastOneElementOfType(LogNote.Diverged.class);
        ensemble.runUntilServing();
        assertThat(locks(victim).sessions()).isEmpty();
    }

    private static void damage(Ensemble.Node victim) throws MalformedBytesException {
        ByteWriter stray = new ByteWriter(64);
        LockCommandCodec.write(stray, 1, new LockCommand.OpenSession(7, false, List.of(), Bytes.EMPTY, 1_000));
        locks(victim).apply(new AnyTurn(1, 0, 1, 1), new ByteReader(stray.toBytes()));
        victim.hasWrongState = true;
    }

    @Test
    void serverStopsServingWhileAVoterWorksInAQuorumOfOtherMembers() {
        Ensemble ensemble = Ensemble.of(1, 2, 3);
        ensemble.runUntilServing();
        Ensemble.Node other = ensemble.follower();
        other.crash();
        ensemble.run(500);
        Ensemble.Node leader = ensemble.leader();
        Lineage branch = new Lineage(List.of(new LeaderTerm(1, new Ballot(9, 4), List.of(), 2)), false);
        leader.receive(
                other.id,
                new PeerMessage.Paxos(new Message.LineageReport(branch, 9, 1, true, null, true), branch.id()));
        ensemble.run(200);
        assertThat(leader.status().serving()).isFalse();
        assertThat(leader.replica().divergedPeers()).containsExactly(other.id);
        ensemble.runUntilServing();
    }
}
