package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.AppliedBatches;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.RequestBatch;
import synod.replica.log.StateMachines;
import synod.service.zookeeper.access.IdentityList;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Reply;
import synod.wire.zookeeper.OpCode;

/** Tests that zxids still increase if the lower half is full, also across the next leadership. */
final class ZxidCarryTest {
    private static final long LAST_OF_EPOCH_FIVE = 5L << 32 | 0xffff_ffffL;

    private final List<Long> zxids = new ArrayList<>();
    private final ZooKeeperState state =
            new ZooKeeperState(new Tree(), new Sessions(Bytes.EMPTY), LAST_OF_EPOCH_FIVE - 3, 0);
    private final ZooKeeperCommands commands = new ZooKeeperCommands(state);
    private final LogApplier applier = new LogApplier(
            StateMachines.of(commands), new AppliedBatches(), 0, 5, FeatureLevel.FIRST, FeatureLevel.SUPPORTED);
    private final OutgoingBatches outgoing = new OutgoingBatches(NodeId.of(9), 1, 64);
    private long session;

    private final class Results implements WriteResults {
        @Override
        public void onSessionCreated(long created, int timeoutMillis, long attachment) {
            session = created;
        }

        @Override
        public void onOperation(int xid, int type, long zxid, Reply reply, Changes changes) {
            assertThat(reply).isNotInstanceOf(Reply.Failed.class);
            zxids.add(zxid);
        }
    }

    private static Bytes command(int sequence, ByteWriter requests, int count) {
        ByteWriter out = new ByteWriter(256);
        LogApplier.beginBatches(out, 1_700_000_000_000L);
        new RequestBatch(NodeId.of(1), new Incarnation(1, 77), sequence, count, requests.toBytes()).encode(out);
        return out.toBytes();
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Bytes sequential() {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(bytes("/s"));
        body.writeSized(Bytes.EMPTY);
        body.writeInt(1);
        body.writeInt(31);
        body.writeSized(bytes("world"));
        body.writeSized(bytes("anyone"));
        body.writeInt(2);
        return body.toBytes();
    }

    private void create(int slot, int sequence) {
        ByteWriter requests = new ByteWriter(256);
        RequestWriter.operation(
                requests, false, sequence, OpCode.CREATE2, session, 1, IdentityList.encode(List.of()), sequential());
        applier.apply(slot, command(sequence, requests, 1), outgoing);
    }

    @Test
    void itGoesOnAsOneNumber() {
        commands.setResults(new Results());
        applier.restoreMembership(Membership.ofVoters(1, 2, 3), true);
        ByteWriter sessions = new ByteWriter(64);
        RequestWriter.createSession(sessions, 4_000);
        applier.apply(1, command(1, sessions, 1), outgoing);
        long first = state.zxid();
        for (int slot = 2; slot <= 7; slot++) {
            create(slot, slot);
        }
        assertThat(zxids).containsExactly(first + 1, first + 2, first + 3, first + 4, first + 5, first + 6);
        assertThat(zxids).contains(LAST_OF_EPOCH_FIVE, 6L << 32);

        applier.beginLeadership(8);
        assertThat(state.zxid()).isEqualTo(7L << 32);
        create(9, 8);
        assertThat(zxids.get(6)).isEqualTo((7L << 32) + 1);
    }
}
