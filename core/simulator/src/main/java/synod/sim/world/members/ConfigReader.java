package synod.sim.world.members;

import java.util.Map;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.SimClient;
import synod.sim.world.World;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** The view of one connection on {@code /zookeeper/config}. It must show chosen lists in their order, and a watch must report a change first. */
final class ConfigReader {
    private static final String PATH = "/zookeeper/config";
    private static final long NONE = -1;

    final ChosenLists chosen;
    private final World world;
    private final SimClient client;
    private int index;
    private long version = NONE;
    private String text = "";

    /** The version that the read with the watch has shown. */
    private long watched = NONE;

    /** The same for a watch that has fired. */
    private long fired = NONE;

    private final NodeId server;

    ConfigReader(World world, SimClient client, ChosenLists chosen, NodeId server) {
        this.server = server;
        this.world = world;
        this.client = client;
        this.chosen = chosen;
    }

    /** Returns the lowest index that the last list of this connection can have. */
    int index() {
        return index;
    }

    /** Returns the version of that list, or -1. */
    long version() {
        return version;
    }

    void read(boolean watches) {
        read(0, watches);
    }

    void syncAndRead(boolean watches) {
        int newest = chosen.last();
        client.send(new ClientRequest.Sync(Paths.CONFIG), reply -> {
            if (reply.error() == 0) {
                read(newest, watches);
            }
        });
    }

    private void read(int oldest, boolean watches) {
        client.send(new ClientRequest.GetData(Paths.CONFIG, watches), reply -> {
            if (reply.error() == 0) {
                onList(reply, oldest);
                watched = watches ? version : watched;
            }
        });
    }

    /** Judges the data and the stat of a reply. */
    void onList(ReplyDecoder reply, int oldest) throws MalformedBytesException {
        String found = reply.readString();
        long mzxid = reply.readStat().mzxid();
        world.judge(Check.RECONFIG);
        Map<Integer, String> lines = ChosenLists.parse(found);
        index = chosen.find(
                mzxid == 0 && chosen.isFirstAt(server, lines) ? chosen.at(0) : lines, Math.max(index, oldest));
        require(index >= 0, "a list that is old or was never chosen", found);
        require(found.endsWith("version=" + Long.toHexString(mzxid)), "another version than the mzxid " + mzxid, found);
        require(mzxid > version || found.equals(text), "another list without a higher version", found);
        require(watched == NONE || watched == mzxid, "a change before the event of its watch", found);
        require(fired != mzxid, "no change after the event of its watch", found);
        version = mzxid;
        text = found;
    }

    void onEvent(String path) {
        if (path.equals(PATH) && watched != NONE) {
            world.count("event of the members");
            fired = watched;
            watched = NONE;
        }
    }

    private void require(boolean holds, String otherwise, String found) {
        if (!holds) {
            throw new ViolationException(client + " reads " + otherwise + ": " + found.replace('\n', ' '));
        }
    }
}
