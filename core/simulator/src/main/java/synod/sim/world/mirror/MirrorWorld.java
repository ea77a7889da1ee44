package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/** The world of {@code bin/synod sim mirror}. Its only workload is {@link MirrorWorkload}, which may therefore drop answered writes. */
public final class MirrorWorld {

    private MirrorWorld() {}

    /** Runs the world of a seed. With 0 nodes the seed decides the size of each ensemble. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        Sites sites = new Sites(seed, trace);
        int size = nodes > 0 ? nodes : 1 + 2 * sites.random.nextInt(2);
        boolean hasFaults = sites.random.nextInt(4) > 0;
        WorldSettings settings = new WorldSettings(size, 0, 24 * SECOND, 60 * SECOND, 0, hasFaults, true);
        return sites.run(settings, List.of(new MirrorWorkload(sites, nodes, false)));
    }
}
