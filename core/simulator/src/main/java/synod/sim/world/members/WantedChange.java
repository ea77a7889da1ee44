package synod.sim.world.members;

import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.sim.host.SimServer;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.wire.zookeeper.ClientRequest;

/**
 * The arguments of a reconfig, and the list that they must lead to.
 *
 * @param mark the end of the lines of this change: a port for clients that no other change has
 * @param joining the lines to add or replace
 * @param isWhole true if these lines are the whole new list
 */
record WantedChange(String mark, Map<Integer, String> joining, Set<Integer> leaving, boolean isWhole) {
    /** Draws a change. A voter with a bad disk needs two others, whatever the present list is. */
    static WantedChange draw(World world, SplittableRandom random, int port) {
        String mark = ";0.0.0.0:" + port;
        boolean isWhole = random.nextInt(3) == 0;
        boolean hasBadDisks = world.nodes().stream().anyMatch(SimServer::mayLoseDisk);
        Membership whole = isWhole ? MemberWorkload.draw(world, random) : null;
        Map<Integer, String> joining = new TreeMap<>();
        Set<Integer> leaving = new TreeSet<>();
        for (SimServer node : world.nodes()) {
            int id = node.id.value();
            boolean votes = whole != null
                    ? whole.indexOf(node.id) >= 0
                    : hasBadDisks ? !node.mayLoseDisk() : random.nextInt(3) > 0;
            if (!isWhole && random.nextInt(3) > 0) {
                continue;
            }
            if (votes || random.nextBoolean()) {
                joining.put(id, "server." + id + "=n" + id + ":1:2:" + (votes ? "participant" : "observer") + mark);
            } else if (!isWhole) {
                leaving.add(id);
            }
        }
        return new WantedChange(mark, joining, leaving, isWhole);
    }

    /** @param version -1 for any */
    ClientRequest request(long version) {
        Bytes lines = SimRequests.bytes(String.join(",", joining.values()));
        Bytes numbers = SimRequests.bytes(leaving.stream().map(String::valueOf).collect(Collectors.joining(",")));
        return isWhole
                ? new ClientRequest.Reconfig(null, null, lines, version)
                : new ClientRequest.Reconfig(
                        joining.isEmpty() ? null : lines, leaving.isEmpty() ? null : numbers, null, version);
    }

    Map<Integer, String> applyTo(Map<Integer, String> present) {
        Map<Integer, String> next = new TreeMap<>(isWhole ? Map.of() : present);
        next.keySet().removeAll(leaving);
        next.putAll(joining);
        return next;
    }

    /** Returns true if this change leaves the two voters that an ensemble needs. */
    boolean isValidFor(Map<Integer, String> present) {
        return applyTo(present).values().stream()
                        .filter(line -> line.contains(":participant"))
                        .count()
                >= 2;
    }

    boolean isIn(Map<Integer, String> list) {
        return list.values().stream().anyMatch(line -> line.endsWith(mark));
    }
}
