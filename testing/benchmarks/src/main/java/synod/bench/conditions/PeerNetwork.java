package synod.bench.conditions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** The links between all servers, with a relay for each caller and each port of another server. */
public final class PeerNetwork implements AutoCloseable {
    private record Route(int from, int to, boolean isForElections, PeerRelay relay) {}

    private final List<List<Lane>> lanes = new ArrayList<>();
    private final List<Route> routes = new ArrayList<>();

    /** Creates the links between the servers 0, 1, and so on. */
    public PeerNetwork(int servers) {
        for (int from = 0; from < servers; from++) {
            lanes.add(new ArrayList<>());
            for (int to = 0; to < servers; to++) {
                lanes.get(from).add(new Lane(new Random((long) from * servers + to)));
            }
        }
    }

    /** Opens the relays to these ports of each server. */
    public void open(List<List<Integer>> peerPorts) throws IOException {
        for (int from = 0; from < lanes.size(); from++) {
            for (int to = 0; to < lanes.size(); to++) {
                for (int port : from == to ? List.<Integer>of() : peerPorts.get(to)) {
                    boolean isForElections = peerPorts.get(to).indexOf(port) > 0;
                    routes.add(
                            new Route(from, to, isForElections, new PeerRelay(port, lane(from, to), lane(to, from))));
                }
            }
        }
    }

    /** Returns the file "routes" of one server. A stopped server has no route, so the kernel refuses the connections to it. */
    public String routesOf(int server, Set<Integer> stopped) {
        return routes.stream()
                .filter(route -> route.from == server && !stopped.contains(route.to))
                .map(route -> route.relay.targetPort() + " " + route.relay.port() + "\n")
                .collect(Collectors.joining());
    }

    /** Returns true if there are relays, but no server has used one. */
    public boolean isBypassed() {
        return !routes.isEmpty() && routes.stream().allMatch(route -> route.relay.accepted() == 0);
    }

    void change(int one, int other, LinkQuality quality) {
        lane(one, other).change(quality);
        lane(other, one).change(quality);
    }

    /** Changes all links of one server. */
    void change(int server, LinkQuality quality) {
        for (int other = 0; other < lanes.size(); other++) {
            change(server, other, quality);
        }
    }

    void changeAll(LinkQuality quality) {
        lanes.forEach(row -> row.forEach(lane -> lane.change(quality)));
    }

    /** Limits each direction between two servers, without a delay. Zero means no limit. */
    public void limit(int one, int other, long bitsPerSecond) {
        change(one, other, new LinkQuality(0, 0, bitsPerSecond));
    }

    /** Holds or releases all bytes between two servers. */
    public void hold(int one, int other, boolean holds) {
        lane(one, other).hold(holds);
        lane(other, one).hold(holds);
    }

    /** Holds or releases all bytes from and to one server, also those of new connections. */
    void hold(int server, boolean holds) {
        for (int other = 0; other < lanes.size(); other++) {
            hold(server, other, holds);
        }
    }

    /** Silences the present connections to the peer ports. ZooKeeper has no timeout that would replace those for its elections. */
    void silence() {
        routes.stream().filter(route -> !route.isForElections).forEach(route -> route.relay.silence());
    }

    /** Closes the present connections between all servers. */
    void reset() {
        routes.forEach(route -> route.relay.reset());
    }

    @Override
    public void close() throws IOException {
        for (Route route : routes) {
            route.relay.close();
        }
    }

    private Lane lane(int from, int to) {
        return lanes.get(from).get(to);
    }
}
