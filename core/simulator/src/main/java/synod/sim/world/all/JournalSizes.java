package synod.sim.world.all;

import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Gives each server other sizes for the segments and the buffer of its journal. A segment of one page is never prepared or
 * filled in steps, and a run seldom reaches the end of a real one.
 */
final class JournalSizes implements Workload {
    static final String START = "start with longer segments";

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
        Objects.requireNonNull(created).count(START);
        return drawn.computeIfAbsent(node.id, id -> {
            int segmentBytes = 8_192 << random.nextInt(5);
            // Most buffers are so short that a group overflows them.
            int bufferBytes = 256 << random.nextInt(random.nextInt(4) == 0 ? 10 : 2);
            return new JournalSettings(segmentBytes, bufferBytes, usual.maxBodyBytes(), usual.identity());
        });
    }
}
