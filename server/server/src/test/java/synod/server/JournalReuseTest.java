package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.journal.JournalSettings;
import synod.server.process.HostEnvironment;
import synod.testkit.ZooCfg;

/** A new segment is written twice, first with zeros. So the history must not keep the journal from using its old ones again. */
@Tag("full")
final class JournalReuseTest extends ApiTestCase {
    private static final int VALUE_BYTES = 1_000_000;

    /** The short first segments add up to one. The next three are prepared before the first of them is trimmed. */
    private static final int NEW_SEGMENTS = 4;

    @Test
    void journalReusesItsFirstFullSegmentWhileTheHistoryHasAllChanges() throws IOException {
        List<String> reused = new CopyOnWriteArrayList<>();
        Server server = start(
                ZooCfg.of(folder).with("snapCount=20\n"),
                new HostEnvironment(disk -> new WatchedDisk(disk, reused), System::currentTimeMillis));
        await(server::isServing);
        ok(server, operator, "POST tree/a", "gold");
        String restore = "POST restore/a?at=" + ok(server, viewer, "GET tree/a").field("czxid");

        byte[] value = new byte[VALUE_BYTES];
        long mostBytes = (NEW_SEGMENTS + 2L) * JournalSettings.defaults().segmentBytes();
        for (long bytes = 0; reused.isEmpty() && bytes < mostBytes; bytes += VALUE_BYTES) {
            assertThat(ask(server, operator, "PUT tree/a?version=-1", value).status())
                    .isEqualTo(200);
        }

        assertThat(reused).isNotEmpty();
        assertThat(ok(server, operator, restore).field("limitedBy")).isEqualTo("start");
        assertThat(ok(server, viewer, "GET tree/a").field("data")).isEqualTo("gold");
    }

    /** Notes the trimmed segments that become segments again. */
    private record WatchedDisk(Disk disk, List<String> reused) implements Disk {
        @Override
        public void rename(String from, String to) {
            disk.rename(from, to);
            if (from.startsWith("journal-retired-")) {
                reused.add(from);
            }
        }

        @Override
        public boolean retire(String name, @Nullable String reusable) {
            return disk.retire(name, reusable);
        }

        @Override
        public List<String> list() {
            return disk.list();
        }

        @Override
        public DiskFile open(String name) {
            return disk.open(name);
        }

        @Override
        public @Nullable DiskFile openExisting(String name) {
            return disk.openExisting(name);
        }

        @Override
        public boolean exists(String name) {
            return disk.exists(name);
        }

        @Override
        public void delete(String name) {
            disk.delete(name);
        }

        @Override
        public void fsyncDirectory() {
            disk.fsyncDirectory();
        }

        @Override
        public long freeBytes() {
            return disk.freeBytes();
        }
    }
}
