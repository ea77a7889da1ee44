package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.multipaxos.ConsensusNote;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;
import synod.sim.world.identity.AllowedLosses.Reason;

/** The limits of each excuse. No server runs, so all writes belong to the ensemble 0. */
final class AllowedLossesTest {
    private final IdentityWorld world = new IdentityWorld(1, MemberPolicy.STRICT, Durability.Mode.DISK, null);
    private final AllowedLosses losses = new AllowedLosses(world);
    private final SimHost host = world.deploy("a", 1).host(1);

    private void elect() {
        world.pass(IdentityWorld.SECOND);
        host.leaderBallot = host.leaderBallot.next(1, 0);
        losses.onNote(host, new ConsensusNote.Elected(host.leaderBallot, 1));
    }

    private void commit(int write) {
        world.pass(IdentityWorld.SECOND);
        losses.onCommitted(write, host);
        host.files.data.shown.set(write);
    }

    private SimDirectory snapshot() {
        host.files.data.format(host.number);
        return host.files.data.copy();
    }

    @Test
    void restoreExcusesOnlyWritesBetweenItsSnapshotAndTheNextElection() {
        elect();
        commit(0);
        SimDirectory snapshot = snapshot();
        commit(1);
        losses.onReplacing(host, snapshot);
        commit(2);
        elect();
        commit(3);
        losses.onDiscarded(host.files.data);

        assertThat(losses.of(0, 0)).isNull();
        assertThat(losses.of(1, 0)).isEqualTo(Reason.DISK_ROLLBACK);
        assertThat(losses.of(2, 0)).isEqualTo(Reason.DISK_ROLLBACK);
        assertThat(losses.of(3, 0)).isNull();
    }

    @Test
    void cloneAndEmptyDiskExcuseNothing() {
        SimDirectory snapshot = snapshot();
        commit(0);

        losses.onReplacing(world.deploy("b", 1).host(1), snapshot);
        losses.onReplacing(host, host.files.empty());

        assertThat(losses.of(0, 0)).isNull();
    }

    @Test
    void restoreAcrossAMemberChangeExcusesNewWritesOfADiscardedSide() {
        SimDirectory snapshot = snapshot();
        elect();
        losses.onNote(host, new ConsensusNote.MembershipChanged(2, Membership.ofVoters(1)));
        losses.onReplacing(host, snapshot);
        elect();
        commit(0);
        assertThat(losses.of(0, 0)).isNull();

        losses.onDiscarded(host.files.data);

        assertThat(losses.of(0, 0)).isEqualTo(Reason.SPLIT_BRAIN);
    }

    @Test
    void recoveryExcusesOnlyWritesThatItHasNotKept() {
        commit(0);
        BitSet kept = (BitSet) host.files.data.shown.clone();
        commit(1);

        losses.onRecovered(0, 7, kept);

        assertThat(losses.of(0, 7)).isNull();
        assertThat(losses.of(1, 7)).isEqualTo(Reason.FORCED_RECOVERY);
    }
}
