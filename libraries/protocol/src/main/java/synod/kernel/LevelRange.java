package synod.kernel;

import org.jspecify.annotations.Nullable;

/**
 * The feature levels that a release supports.
 *
 * @param lowest at least 1
 * @param highest at least {@code lowest}
 */
public record LevelRange(int lowest, int highest) {
    /** The highest level that fits into the messages between servers. */
    public static final int MAX = 0xffff;

    /** @throws IllegalArgumentException if the range is empty or out of bounds */
    public LevelRange {
        if (lowest < 1 || highest < lowest || highest > MAX) {
            throw new IllegalArgumentException("not a range of feature levels: " + lowest + " to " + highest);
        }
    }

    /** Returns true if a server with this range can work at the level. Every server can begin without a level. */
    public boolean supports(int level) {
        return level == FeatureLevel.NONE || (lowest <= level && level <= highest);
    }

    /** Returns {@link FeatureLevel#LOWEST_SERVED}, or the highest level of a range that ends below it, with which tests write old data. */
    public int lowestServed() {
        return Math.min(FeatureLevel.LOWEST_SERVED, highest);
    }

    /** Returns the reason to refuse a peer of too old a release, as the end of a log line; null if its release is recent enough. */
    public @Nullable String objectionTo(LevelRange peer) {
        return peer.highest >= lowestServed()
                ? null
                : "supports only feature level " + peer + ", so its release is older than 0.4.0: upgrade it to 0.4.0"
                        + " first, or stop all servers and start this release on all of them";
    }

    @Override
    public String toString() {
        return lowest == highest ? Integer.toString(lowest) : lowest + " to " + highest;
    }
}
