package synod.bench.conditions;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.testkit.LinkQuality;

/**
 * One row of the comparison.
 *
 * @param links the links from the start on; null if the servers connect without relays
 * @param figure name of the time that only this row measures; empty if it has none
 */
public record Condition(
        String id,
        String description,
        int servers,
        @Nullable LinkQuality links,
        String figure,
        Set<Trait> traits,
        Script script) {
    /** The special needs and rules of a row. */
    enum Trait {
        /** The row starts servers or makes load, so it runs alone. */
        BUSY,
        /** The leader itself is in trouble, so one more election is a fair answer. */
        HARMS_LEADER,
        /** The row's figure must stay below {@link Judgement#GAP_SHARE} of ZooKeeper's. */
        GAP_GOAL,
        /** The servers have heaps of 256 MB. */
        SMALL_HEAP,
        /** The servers use TLS with each other. */
        TLS,
        /** The configuration has names instead of addresses. */
        NAMES
    }

    /** The events of a row. */
    interface Script {
        void play(Stage stage) throws IOException, InterruptedException;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
