package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.RequestBatch;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.ReplicaStart;
import synod.replica.snapshot.SnapshotHeader;
import synod.replica.snapshot.StateLoader;
import synod.replica.snapshot.StateSnapshot;
import synod.snapshot.SnapshotInfo;
import synod.wire.zookeeper.OpCode;

/**
 * Tests that commands and snapshots with any bytes are either read or refused with the documented exception. In a server,
 * checksums find most damage before these bytes are read.
 */
final class StateFuzzTest {
    private static final int ROUNDS = 20_000;
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final ReplicaSettings SETTINGS = ReplicaSettings.tiny(NodeId.of(1), THREE);

    private final SplittableRandom random = new SplittableRandom(20);

    /** The state machine of one server, with the last session that was created. */
    private static final class Machine implements WriteResults {
        final LogApplier applier;
        private final OutgoingBatches outgoing = new OutgoingBatches(NodeId.of(9), 1, 64);
        private long session;

        Machine() {
            Services services = new Services(SETTINGS.zookeeper());
            applier = new StateLoader(FeatureLevel.SUPPORTED, services.hosted()).finish();
            services.commands().setResults(this);
            apply(LogApplier.raise(FeatureLevel.FIRST));
        }

        void apply(Bytes command) {
            applier.apply(applier.appliedSlot() + 1, command, outgoing);
        }

        @Override
        public void onSessionCreated(long created, int timeoutMillis, long attachment) {
            session = created;
        }
    }

    private static Bytes command(int sequence, ByteWriter requests, int count) {
        ByteWriter out = new ByteWriter(256);
        LogApplier.beginBatches(out, 1_700_000_000_000L);
        new RequestBatch(NodeId.of(1), new Incarnation(1, 77), sequence, count, requests.toBytes()).encode(out);
        return out.toBytes();
    }

    private static Bytes createBody(String path) {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(Bytes.wrap(path.getBytes(StandardCharsets.UTF_8)));
        body.writeSized(Bytes.wrap(new byte[] {5, 6}));
        body.writeInt(1);
        body.writeInt(31);
        body.writeSized(Bytes.wrap("world".getBytes(StandardCharsets.UTF_8)));
        body.writeSized(Bytes.wrap("anyone".getBytes(StandardCharsets.UTF_8)));
        body.writeInt(0);
        return body.toBytes();
    }

    private static List<Bytes> commands() {
        ByteWriter sessions = new ByteWriter(64);
        RequestWriter.createSession(sessions, 4_000);
        RequestWriter.createSession(sessions, 5_000);
        long session = firstSession();
        ByteWriter creates = new ByteWriter(256);
        RequestWriter.operation(creates, false, 1, OpCode.CREATE, session, 1, Bytes.EMPTY, createBody("/a"));
        RequestWriter.operation(creates, true, 2, OpCode.CREATE, session, 1, Bytes.EMPTY, createBody("/a/b"));
        ByteWriter ends = new ByteWriter(64);
        RequestWriter.closeSession(ends, 3, session, 1);
        RequestWriter.expireSession(ends, 0, session, 1);
        RequestWriter.removeLapsed(ends, Bytes.wrap("/a".getBytes(StandardCharsets.UTF_8)), 4, 5);
        return List.of(command(1, sessions, 2), command(2, creates, 2), command(3, ends, 3));
    }

    private static long firstSession() {
        Machine machine = new Machine();
        ByteWriter sessions = new ByteWriter(64);
        RequestWriter.createSession(sessions, 4_000);
        machine.apply(command(1, sessions, 1));
        return machine.session;
    }

    private Bytes mutated(Bytes healthy) {
        byte[] bytes = healthy.toArray();
        int changes = 1 + random.nextInt(3);
        for (int i = 0; i < changes && bytes.length > 0; i++) {
            int at = random.nextInt(bytes.length);
            switch (random.nextInt(4)) {
                case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
                case 1 -> bytes[at] = (byte) random.nextInt(256);
                case 2 -> bytes = java.util.Arrays.copyOf(bytes, at);
                default -> {
                    for (int k = at; k < Math.min(at + 4, bytes.length); k++) {
                        bytes[k] = (byte) (random.nextBoolean() ? 0xff : 0x7f);
                    }
                }
            }
        }
        return Bytes.wrap(bytes);
    }

    @Test
    void everyCommandIsCarriedOutOrFoundToBreakARule() {
        List<Bytes> healthy = commands();
        int good = 0;
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            Machine machine = new Machine();
            int bad = random.nextInt(healthy.size());
            try {
                for (int i = 0; i < healthy.size(); i++) {
                    machine.apply(i == bad ? mutated(healthy.get(i)) : healthy.get(i));
                }
                good++;
            } catch (InvariantViolationException | UnusableStateException expected) {
                refused++;
            }
        }
        assertThat(good).isGreaterThan(ROUNDS / 10);
        assertThat(refused).isGreaterThan(ROUNDS / 10);
    }

    @Test
    @Tag("full")
    void everyImageIsReadOrRefused() {
        Machine machine = new Machine();
        List<Bytes> healthy = commands();
        machine.apply(healthy.get(0));
        machine.apply(healthy.get(1));
        List<Bytes> blocks = new ArrayList<>();
        StateSnapshot image = new StateSnapshot(machine.applier);
        while (!image.advance(1_000, block -> blocks.add(Bytes.wrap(block.toArray())))) {
            // Write the snapshot in small slices.
        }
        Bytes header = new SnapshotHeader(THREE, Bytes.EMPTY).encode();
        assertThat(blocks).hasSizeGreaterThan(2);
        int good = 0;
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            int bad = random.nextInt(blocks.size() + 2);
            try {
                ReplicaStart loader = new ReplicaStart(SETTINGS);
                Bytes head = bad == blocks.size() ? mutated(header) : header;
                loader.snapshot(SnapshotInfo.of(machine.applier.appliedSlot(), 1, head));
                for (int i = 0; i < blocks.size(); i++) {
                    loader.block(i == bad ? mutated(blocks.get(i)) : blocks.get(i));
                }
                good++;
            } catch (UnusableStateException expected) {
                assertThat(bad).as("a healthy image is read").isLessThanOrEqualTo(blocks.size());
                refused++;
            }
        }
        assertThat(good).isGreaterThan(ROUNDS / 100);
        assertThat(refused).isGreaterThan(ROUNDS / 10);
    }
}
