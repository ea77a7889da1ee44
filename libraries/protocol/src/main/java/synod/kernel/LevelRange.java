package synod.kernel;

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

    @Override
    public String toString() {
        return lowest == highest ? Integer.toString(lowest) : lowest + " to " + highest;
    }
}
