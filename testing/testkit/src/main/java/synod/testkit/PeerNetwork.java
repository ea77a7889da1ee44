package synod.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The links between all servers, with a relay for each caller and each port of another server. */
public final class PeerNetwork implements AutoCloseable {
    /** A relay cannot refuse a connection that it has accepted. So it repeats the attempts that ZooKeeper's follower would make. */
    private static final int ATTEMPTS = 25;

    private record Route(int from, int to, boolean isForElections, Relay relay) {}

    private final List<Integer> servers;
    private final List<Lane> lanes = new ArrayList<>();
    private final List<Route> routes = new ArrayList<>();

    /** Creates the links between servers with consecutive numbers. */
    public PeerNetwork(int firstNumber, int size) {
        servers = IntStream.range(firstNumber, firstNumber + size).boxed().toList();
        IntStream.range(0, size * size).forEach(seed -> lanes.add(new Lane(new Random(seed))));
    }

    /** Opens the relays to these ports of each server: its peer port, and optionally its election port. */
    public void open(List<List<Integer>> peerPorts) {
        for (int from : servers) {
            for (int to : servers) {
                List<Integer> ports = from == to ? List.of() : peerPorts.get(servers.indexOf(to));
                for (int port : ports) {
                    Relay relay = new Relay(0, port, ATTEMPTS, lane(from, to), lane(to, from));
                    routes.add(new Route(from, to, ports.indexOf(port) > 0, relay));
                }
            }
        }
    }

    /** Returns the port of the relay from one server to the peer port of another. */
    int port(int from, int to) {
        return routes.stream()
                .filter(route -> route.from == from && route.to == to)
                .findFirst()
                .orElseThrow()
                .relay
                .port();
    }

    /** Returns the file "routes" for {@code preload.c}. A stopped server has no route, so the kernel refuses the connections to it. */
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

    /** Changes the link between two servers. */
    public void change(int one, int other, LinkQuality quality) {
        lane(one, other).change(quality);
        lane(other, one).change(quality);
    }

    /** Changes all links of one server. */
    public void change(int server, LinkQuality quality) {
        for (int other : servers) {
            change(server, other, quality);
        }
    }

    /** Changes all links. */
    public void changeAll(LinkQuality quality) {
        lanes.forEach(lane -> lane.change(quality));
    }

    /** Holds all bytes from one server to another, until {@link #heal}. */
    public void cut(int from, int to) {
        lane(from, to).hold(true);
    }

    /** Holds or releases all bytes between two servers. */
    public void hold(int one, int other, boolean holds) {
        lane(one, other).hold(holds);
        lane(other, one).hold(holds);
    }

    /** Holds or releases all bytes from and to one server, also those of new connections. */
    public void hold(int server, boolean holds) {
        for (int other : servers) {
            hold(server, other, holds);
        }
    }

    /** Silences the present connections to the peer ports. ZooKeeper has no timeout that would replace those for its elections. */
    public void silence() {
        routes.stream().filter(route -> !route.isForElections).forEach(route -> route.relay.silence());
    }

    /** Closes the present connections between all servers. */
    public void reset() {
        routes.forEach(route -> route.relay.reset());
    }

    /** Resets connections at random: this many of 1,000 chunks do not arrive. */
    public void resetAtRandom(int perThousand) {
        lanes.forEach(lane -> lane.resets(perThousand));
    }

    /** Ends all holds, delays, limits and random resets. Bytes on their way are delivered first. */
    public void heal() {
        changeAll(LinkQuality.LOCAL);
        resetAtRandom(0);
        lanes.forEach(lane -> lane.hold(false));
    }

    @Override
    public void close() {
        routes.forEach(route -> route.relay.close());
    }

    private Lane lane(int from, int to) {
        if (!servers.contains(from) || !servers.contains(to)) {
            throw new IllegalArgumentException("no link between " + from + " and " + to);
        }
        return lanes.get(servers.indexOf(from) * servers.size() + servers.indexOf(to));
    }
}
