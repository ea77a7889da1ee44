package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.Record;
import synod.multipaxos.Value;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.snapshot.StateLoader;
import synod.replica.wire.peer.RecordCodec;

/**
 * Replays a recorded journal of each feature level. Each slot must give the same state as in the release that made the
 * recording. Otherwise servers of two releases would have different states after the same log.
 *
 * <p>{@code -Dsynod.rewrite=true} makes the recordings of levels that are not released yet again.
 */
final class ReplayTest {
    static final NodeId SELF = NodeId.of(1);
    static final Membership VOTERS = Membership.ofVoters(1, 2, 3);

    /** The highest level that is part of a release. The recordings up to this level must never change. */
    private static final int RELEASED = FeatureLevel.SIXTH;

    static final Path RECORDINGS = Path.of("src/test/resources/synod/replica/replay");
    private static final String DIGESTS = "digests.txt";

    /** The recorded files are text, so that changes of them can be reviewed and merged. */
    static final String BASE64 = ".base64";

    static IntStream levels() {
        return IntStream.rangeClosed(FeatureLevel.FIRST, FeatureLevel.SUPPORTED.highest());
    }

    @ParameterizedTest
    @MethodSource("levels")
    void eachSlotGivesTheRecordedState(int level) throws IOException {
        Path folder = RECORDINGS.resolve("level-" + level);
        if (Boolean.getBoolean("synod.rewrite") && level > RELEASED) {
            RecordedLog.write(folder);
            Files.write(folder.resolve(DIGESTS), replay(read(folder)));
        }
        assertThat(replay(read(folder)))
                .as("state after each slot; see \"A change of results\" in docs/internals/extending.md")
                .isEqualTo(Files.readAllLines(folder.resolve(DIGESTS)));
    }

    static Disk read(Path folder) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "journal-*")) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName()).replace(BASE64, "");
                byte[] bytes = Base64.getMimeDecoder().decode(Files.readAllBytes(file));
                disk.open(name).write(0, ByteBuffer.wrap(bytes));
            }
        }
        return disk;
    }

    /** Applies the chosen slots of a journal. Returns a line for each slot, with its kind and the digest of the state. */
    static List<String> replay(Disk disk) {
        TreeMap<Long, Value> accepted = new TreeMap<>();
        long[] chosen = {0};
        Journal.open(disk, JournalSettings.tiny(), (position, entry) -> {
            Record decoded = decode(entry);
            if (decoded instanceof Record.Accepted next) {
                accepted.put(next.slot(), next.value());
            } else if (decoded instanceof Record.ChosenUpTo next) {
                chosen[0] = next.slot();
            }
        });
        ReplicaSettings settings = ReplicaSettings.tiny(SELF, VOTERS);
        Services services = Services.all(settings.zookeeper());
        LogApplier applier = new StateLoader(settings.upgrade().levels(), services.hosted()).finish();
        applier.restoreMembership(VOTERS, true);
        OutgoingBatches none = new OutgoingBatches(SELF, 0, 1);
        List<String> lines = new ArrayList<>();
        accepted.headMap(chosen[0], true).forEach((slot, value) -> {
            String kind = switch (value) {
                case Value.Command command -> {
                    applier.apply(slot, command.bytes(), none);
                    yield "COMMAND";
                }
                case Value.Lead _ -> {
                    applier.beginLeadership(slot);
                    yield "LEAD";
                }
                case Value.Configure configure -> {
                    applier.changeMembership(slot, configure.membership());
                    yield "CONFIGURE";
                }
                case Value.NoOp _ -> {
                    applier.skip(slot);
                    yield "NO_OP";
                }
                case Value.Damaged _, Value.Superseded _ -> throw new AssertionError("slot " + slot + " is damaged");
            };
            lines.add(slot + " " + kind + " " + Long.toHexString(applier.digest()));
        });
        return lines;
    }

    private static Record decode(JournalRecord entry) {
        try {
            return RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
        } catch (MalformedBytesException e) {
            throw new AssertionError(entry.toString(), e);
        }
    }
}
