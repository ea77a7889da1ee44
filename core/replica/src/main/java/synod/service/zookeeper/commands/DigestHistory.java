package synod.service.zookeeper.commands;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Digests of earlier states, so that an operator can compare servers. A point is kept each time the zxid passes a multiple
 * of {@link #INTERVAL}, after that request. So servers that have applied the same requests have the same points.
 */
public final class DigestHistory {
    /** The distance of two points, in zxids. */
    public static final int INTERVAL = 128;

    /** The number of points that are kept. */
    static final int KEPT = 1024;

    /**
     * The state's digest at one zxid.
     *
     * @param zxid of the last change before the digest was taken
     * @param digest equal on all servers that have the same state
     */
    public record Point(long zxid, long digest) {}

    private final ArrayDeque<Point> points = new ArrayDeque<>();

    /** Adds a point if a request has taken the zxid past a multiple of the interval. */
    void onApplied(long before, ZooKeeperState state) {
        long zxid = state.zxid();
        if (zxid / INTERVAL != before / INTERVAL) {
            if (points.size() == KEPT) {
                points.removeFirst();
            }
            points.addLast(new Point(zxid, state.digest()));
        }
    }

    /** Returns the kept points, oldest first. */
    public List<Point> points() {
        return List.copyOf(points);
    }
}
