package synod.sim.world.zookeeper;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.RearmedWatches;
import synod.wire.zookeeper.ClientRequest;

/**
 * Checks the events of a persistent recursive watch on the root. If a read returns a change, the client must have received the
 * event of this change before, unless the server reported that events were missed.
 */
final class RootWatch implements ClientScript.Listener {
    private static final String ROOT = "/";

    private final World world;
    private final SimClient client;
    private final boolean isWatching;

    /** The zxid from which on the watch reports all changes; -1 if there is no watch. */
    private long watchedSince = -1;

    /** Changes up to this zxid may be without an event, because the server reported missed events. */
    private long missedUpTo;

    /** The zxid of the last event for each path. */
    private final Map<String, Long> reported = new TreeMap<>();

    /** @param isWatching false if the client sets no such watch; then nothing is checked */
    RootWatch(World world, SimClient client, boolean isWatching) {
        this.world = world;
        this.client = client;
        this.isWatching = isWatching;
    }

    /** Sets the watch after a new connection. */
    @Override
    public void onConnected(long lastZxid) {
        if (!isWatching) {
            return;
        }
        if (watchedSince < 0) {
            client.send(
                    new ClientRequest.AddWatch(SimRequests.bytes(ROOT), true), reply -> watchedSince = reply.zxid());
            return;
        }
        RearmedWatches watches =
                new RearmedWatches(List.of(), List.of(), List.of(), List.of(), List.of(SimRequests.bytes(ROOT)));
        // Events that were missed before this reply will not be sent any more.
        client.send(
                new ClientRequest.SetWatches(lastZxid, watches, false),
                reply -> missedUpTo = missedUpTo == Long.MAX_VALUE ? reply.zxid() : missedUpTo);
    }

    @Override
    public void onSessionEnded(long session) {
        watchedSince = -1;
        reported.clear();
        missedUpTo = 0;
    }

    /** Handles an event. An event for the root without a zxid reports that the client has missed events. */
    @Override
    public void onEvent(long zxid, int type, String path) {
        world.count("watch event");
        if (zxid >= 0) {
            reported.merge(path, zxid, Math::max);
        } else if (isWatching && path.equals(ROOT)) {
            world.count("missed events reported");
            missedUpTo = Long.MAX_VALUE;
        }
    }

    /** Checks a read that returned a change with this zxid. */
    @Override
    public void onRead(String path, long mzxid) {
        long last = reported.getOrDefault(path, 0L);
        if (watchedSince < 0 || mzxid <= watchedSince || mzxid <= missedUpTo) {
            return;
        }
        world.judge(Check.PERSISTENT_WATCH);
        if (last < mzxid) {
            throw new ViolationException(client + " reads " + path + " with zxid " + Long.toHexString(mzxid)
                    + " before the event of this change. Its watch is set since " + Long.toHexString(watchedSince)
                    + ", and the last event for this path has zxid " + Long.toHexString(last));
        }
    }
}
