package synod.bench.conditions;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import synod.bench.system.Surroundings;

/** Servers whose links and disks have a fixed delay, for a measurement outside of {@code bench conditions}. */
public final class DataCenter implements Surroundings {
    private final PeerNetwork network;
    private final Machines machines;
    private final int fsyncMillis;

    /** The delays come on top of those of this machine. */
    public DataCenter(int servers, int roundTripMillis, int fsyncMillis) {
        this.fsyncMillis = fsyncMillis;
        network = new PeerNetwork(servers);
        LinkQuality links = LinkQuality.roundTrip(roundTripMillis);
        machines = new Machines(new Condition("", "", servers, links, "", Set.of(), stage -> {}), network);
    }

    @Override
    public void prepare(Path folder, List<List<Integer>> peerPorts) throws IOException, InterruptedException {
        machines.prepare(folder, peerPorts);
        for (int i = 0; i < peerPorts.size(); i++) {
            machines.slowDisk(i, fsyncMillis, fsyncMillis);
        }
    }

    @Override
    public void onLaunch(int index, ProcessBuilder process) throws IOException {
        machines.onLaunch(index, process);
    }

    /** Fails if the servers have escaped the delays. */
    public void checkEffect() throws IOException {
        machines.checkEffect();
    }

    @Override
    public void release() throws IOException {
        network.close();
    }
}
