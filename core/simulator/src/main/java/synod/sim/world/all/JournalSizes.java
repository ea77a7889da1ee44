package synod.sim.world.all;

import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Gives each server other sizes for the segments and the buffer of its journal. A segment of one page never has a hole, and a run
 * seldom fills one of a real server. The sizes between them have both.
 */
final class JournalSizes implements Workload {
    static final String HOLE = "fsync of a journal with a hole";

    private final SplittableRandom random;

    /** A server keeps its sizes, because it reuses only segments of its present length. */
    private final Map<NodeId, JournalSettings> drawn = new TreeMap<>();

    private @Nullable World created;

    JournalSizes(long seed) {
        random = new SplittableRandom(seed ^ 0x401e5L);
    }

    @Override
    public void onCreated(World world) {
        created = world;
    }

    @Override
    public Workload atMirror() {
        return new JournalSizes(random.nextLong());
    }

    @Override
    public JournalSettings journal(SimServer node, JournalSettings usual) {
        return drawn.computeIfAbsent(node.id, id -> {
            int segmentBytes = 8_192 << random.nextInt(5);
            // Only groups of a quarter of the buffer leave a hole, so most buffers are short.
            int bufferBytes = 256 << random.nextInt(random.nextInt(4) == 0 ? 10 : 2);
            return new JournalSettings(segmentBytes, bufferBytes, usual.maxBodyBytes(), usual.identity());
        });
    }

    @Override
    public void onForced(SimServer node, long position) {
        countIfHole(node, HOLE);
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        countIfHole(node, "crash with a hole in the journal");
    }

    private void countIfHole(SimServer node, String effect) {
        if (node.disk().hasHole()) {
            Objects.requireNonNull(created).count(effect);
        }
    }
}
