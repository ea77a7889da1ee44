package synod.bench.conditions;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.bench.system.Surroundings;
import synod.testkit.LinkQuality;
import synod.testkit.PeerNetwork;

/** Servers whose links and disks have a fixed delay, for a measurement outside of {@code bench conditions}. */
public final class DataCenter implements Surroundings {
    private final PeerNetwork network;
    private final Machines machines;
    private final int fsyncMillis;
    private final List<String> settings;

    /** The delays come on top of those of this machine. */
    public DataCenter(int servers, int roundTripMillis, int fsyncMillis) {
        this(servers, LinkQuality.roundTrip(roundTripMillis), fsyncMillis, List.of());
    }

    /** Returns servers that connect without relays, with further lines in each configuration. */
    public static DataCenter withSlowDisks(int servers, int fsyncMillis, List<String> settings) {
        return new DataCenter(servers, null, fsyncMillis, settings);
    }

    private DataCenter(int servers, @Nullable LinkQuality links, int fsyncMillis, List<String> settings) {
        this.fsyncMillis = fsyncMillis;
        this.settings = List.copyOf(settings);
        network = new PeerNetwork(0, servers);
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
    public List<String> settings() {
        return settings;
    }

    @Override
    public void onLaunch(int index, ProcessBuilder process) throws IOException {
        machines.onLaunch(index, process);
    }

    /** Changes the delay of all links. */
    public void setRoundTrip(int millis) {
        network.changeAll(LinkQuality.roundTrip(millis));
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
