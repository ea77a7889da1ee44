package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.DiskFile;
import synod.journal.JournalScan;
import synod.journal.MemoryDisk;
import synod.kernel.Note;
import synod.multipaxos.JournalNote;
import synod.replica.catchup.CatchUpNote;
import synod.replica.log.OrderedLog;
import synod.replica.snapshot.SnapshotNote;
import synod.wire.zookeeper.OpCode;

/** Tests servers whose log is much longer than their memory for it, with the sizes of a server with 128 MB. */
@Tag("full")
final class CatchUpTest {
    private static final int VALUE_BYTES = 50_000;

    /** This many values are three times the memory of the log. */
    private static final int MANY = 160;

    private Ensemble ensemble = Ensemble.of(1, 2, 3);
    private int written;

    private TestClient start() {
        RealSizes.restart(ensemble, 128 << 20, settings -> settings);
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        writer.create("/n", "", 0);
        return writer;
    }

    private static String value(int number) {
        return "<" + number + ">" + "v".repeat(VALUE_BYTES);
    }

    private void write(TestClient writer, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(writer.set("/n", value(++written), -1).error()).isZero();
            requireLimits();
        }
        ensemble.run(100);
    }

    private void requireLimits() {
        for (Ensemble.Node node : ensemble.all()) {
            if (node.isUp()) {
                OrderedLog log = node.replica().log();
                assertThat(log.memory().maxBytes()).isLessThan(3 << 20);
                assertThat(log.memory().bytes()).isLessThan(log.memory().maxBytes() + 2 * VALUE_BYTES);
            }
        }
    }

    private void requireLastValue() {
        ensemble.runUntil("all serve", () -> {
            requireLimits();
            return ensemble.all().stream()
                    .allMatch(node -> !node.isUp() || node.status().serving());
        });
        ensemble.run(200);
        List<Ensemble.Node> running =
                ensemble.all().stream().filter(Ensemble.Node::isUp).toList();
        assertThat(running.stream().map(node -> node.replica().stateDigest()).distinct())
                .hasSize(1);
        assertThat(TestClient.data(
                        TestClient.connect(ensemble, running.get(0), 8_000).get("/n", false)))
                .isEqualTo(value(written));
    }

    private long count(Class<? extends Note> kind) {
        return ensemble.all().stream()
                .flatMap(node -> node.notes.stream())
                .filter(kind::isInstance)
                .count();
    }

    private static void restart(Ensemble.Node node) {
        node.crash();
        node.start();
    }

    /** Changes a byte of a value in the journal. */
    private static void damage(Ensemble.Node node, int number) {
        for (String name :
                node.disk.list().stream().filter(JournalScan::isSegment).toList()) {
            try (DiskFile file = node.disk.open(name)) {
                ByteBuffer content = ByteBuffer.allocate((int) file.size());
                file.read(0, content);
                int at = new String(content.array(), StandardCharsets.ISO_8859_1).indexOf("<" + number + ">vvv");
                if (at >= 0) {
                    file.write(at + 100, ByteBuffer.wrap(new byte[] {'w'}));
                    return;
                }
            }
        }
        throw new AssertionError("the journal of " + node + " lacks value " + number);
    }

    @Test
    void aVoterThatWasAwayNeedsNoSnapshot() {
        TestClient writer = start();
        Ensemble.Node away = ensemble.follower();
        away.crash();
        write(writer, MANY);

        away.start();

        requireLastValue();
        assertThat(count(CatchUpNote.ServedFromJournal.class)).isPositive();
        assertThat(count(SnapshotNote.class)).isZero();
    }

    @Test
    void aRestartedServerServesTheSlotsBeforeItsSnapshot() {
        TestClient writer = start();
        Ensemble.Node away = ensemble.follower();
        away.crash();
        write(writer, MANY);
        RealSizes.takeSnapshots(ensemble);
        ensemble.run(50);
        ensemble.all().stream().filter(Ensemble.Node::isUp).forEach(CatchUpTest::restart);

        away.start();

        requireLastValue();
        assertThat(count(SnapshotNote.SnapshotFetchBegun.class)).isZero();
    }

    @Test
    void aShortSnapshotReplacesALongJournal() {
        TestClient writer = start();
        Ensemble.Node away = ensemble.follower();
        away.crash();
        write(writer, 3 * MANY);
        RealSizes.takeSnapshots(ensemble);
        ensemble.run(50);

        away.start();

        requireLastValue();
        assertThat(count(SnapshotNote.SnapshotFetched.class)).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRestartAppliesTheJournalWithinTheMemory(int voters) {
        ensemble = voters == 1 ? Ensemble.of(1) : ensemble;
        write(start(), MANY);

        ensemble.all().forEach(CatchUpTest::restart);

        requireLastValue();
        assertThat(count(CatchUpNote.class) + count(SnapshotNote.class)).isZero();
    }

    @Test
    void serversRepairDifferentDamagedValuesForEachOther() {
        write(start(), MANY);
        ensemble.all().forEach(Ensemble.Node::crash);
        damage(ensemble.node(1), 10);
        damage(ensemble.node(2), 20);
        damage(ensemble.node(1), 30);

        ensemble.node(1).start();
        ensemble.node(2).start();

        ensemble.runUntilServing();
        requireLastValue();
        assertThat(count(CatchUpNote.Unreadable.class)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void aValueThatIsDamagedOnAllSourcesLeadsToASnapshot() {
        TestClient writer = start();
        Ensemble.Node away = ensemble.follower();
        away.crash();
        write(writer, MANY);
        ensemble.all().stream().filter(Ensemble.Node::isUp).forEach(node -> damage(node, 10));

        away.start();

        requireLastValue();
        assertThat(count(JournalNote.SnapshotWanted.class)).isPositive();
        assertThat(count(SnapshotNote.SnapshotFetched.class)).isOne();
    }

    /** The former leader has a value in its journal that was never chosen, and gets the chosen one only in a snapshot. */
    @Test
    void aValueThatASnapshotHasReplacedIsNotServed() {
        TestClient writer = start();
        write(writer, 1);
        // Each disk records all slots so far as chosen, so the late server will ask for exactly the replaced one.
        ensemble.run(2_500);
        Ensemble.Node former = ensemble.leader();
        Ensemble.Node late = ensemble.follower();
        former.cut = true;
        writer.send(OpCode.CREATE, TestClient.createBody("/never", "", 0));
        ensemble.run(20);
        former.crash();
        former.cut = false;
        MemoryDisk before = copyOf(late);
        ensemble.run(2_000);
        write(TestClient.connect(ensemble, ensemble.leader(), 8_000), 3 * MANY);
        RealSizes.takeSnapshots(ensemble);
        ensemble.run(50);
        former.start();
        requireLastValue();
        assertThat(former.notes).anyMatch(SnapshotNote.SnapshotFetched.class::isInstance);

        // Only the former leader can answer.
        ensemble.all().stream().filter(node -> node != former).forEach(Ensemble.Node::crash);
        late.disk = before;
        late.start();

        requireLastValue();
        assertThat(late.notes).anyMatch(SnapshotNote.SnapshotFetched.class::isInstance);
        assertThat(former.notes).noneMatch(CatchUpNote.ServedFromJournal.class::isInstance);
    }

    private static MemoryDisk copyOf(Ensemble.Node node) {
        MemoryDisk copy = new MemoryDisk();
        for (String name : node.disk.list()) {
            try (DiskFile from = node.disk.open(name);
                    DiskFile to = copy.open(name)) {
                ByteBuffer content = ByteBuffer.allocate((int) from.size());
                from.read(0, content);
                to.write(0, content.flip());
            }
        }
        return copy;
    }
}
