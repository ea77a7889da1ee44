package synod.sim.world.all;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.sim.world.FaultPlan;

/**
 * Everything that decides a run of {@link CombinedWorld}.
 *
 * @param nodes the number of voters; 0 if the seed decides
 * @param rate the operations of each client in a second
 * @param seconds the duration of the faults
 * @param spared the faults that are left out
 */
public record WorldShape(
        long seed,
        int nodes,
        int clients,
        int rate,
        int seconds,
        Set<WorkloadKind> workloads,
        Set<FaultPlan.Group> spared) {
    private static final int MAX_CLIENTS = 32;
    private static final int MAX_SECONDS = 3_600;

    /** The memory of {@link WorkloadKind#OVERLOAD} has room for the sessions of this many clients. */
    private static final int CLIENTS_WITH_OVERLOAD = 4;

    /** Many clients or a high rate make a drawn run short, so that no seed takes much longer than the others. */
    private static final int MAX_OPERATIONS = 600;

    /** @throws IllegalArgumentException if a number is out of range */
    public WorldShape {
        if (clients < 1 || clients > MAX_CLIENTS || seconds < 1 || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException("expected 1 to " + MAX_CLIENTS + " clients and 1 to " + MAX_SECONDS
                    + " seconds, found " + clients + " and " + seconds);
        }
    }

    /** Draws the shape of a seed. */
    public static WorldShape of(long seed, int nodes) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x5a9eL);
        Set<WorkloadKind> kinds = WorkloadKind.of(seed);
        int clients = between(random, 1, kinds.contains(WorkloadKind.OVERLOAD) ? CLIENTS_WITH_OVERLOAD : MAX_CLIENTS);
        int rate = between(random, 4, Math.max(4, 64 / clients));
        int seconds = Math.min(between(random, 6, 40), MAX_OPERATIONS / (clients * rate));
        return new WorldShape(seed, nodes, clients, rate, seconds, kinds, Set.of());
    }

    /** Returns four clients and twelve seconds, for a test that needs certain workloads to meet. */
    public static WorldShape usual(long seed, int nodes, Set<WorkloadKind> workloads) {
        return new WorldShape(seed, nodes, 4, 6, 12, workloads, Set.of());
    }

    /** Each order of magnitude is equally likely. */
    private static int between(SplittableRandom random, int least, int most) {
        return (int) (least * StrictMath.pow((most + 1.0) / least, random.nextDouble()));
    }

    /** Returns this shape with another number of clients, as far as the memory of its servers has room for their sessions. */
    public WorldShape withClients(int count) {
        boolean isCapped = count <= MAX_CLIENTS && workloads.contains(WorkloadKind.OVERLOAD);
        return new WorldShape(
                seed,
                nodes,
                isCapped ? Math.min(count, CLIENTS_WITH_OVERLOAD) : count,
                rate,
                seconds,
                workloads,
                spared);
    }

    public WorldShape withSeconds(int duration) {
        return new WorldShape(seed, nodes, clients, rate, duration, workloads, spared);
    }

    /** Returns the names of the workloads and faults that this shape has. */
    public List<String> parts() {
        return names(
                workloads.stream().sorted(),
                Stream.of(FaultPlan.Group.values()).filter(group -> !spared.contains(group)));
    }

    /**
     * Returns this shape without some workloads and faults.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public WorldShape without(List<String> parts) {
        List<String> known = names(Stream.of(WorkloadKind.values()), Stream.of(FaultPlan.Group.values()));
        for (String part : parts) {
            if (!known.contains(part)) {
                throw new IllegalArgumentException(
                        "\"" + part + "\" is no workload and no fault: choose from " + String.join(", ", known));
            }
        }
        return new WorldShape(
                seed,
                nodes,
                clients,
                rate,
                seconds,
                workloads.stream().filter(kind -> !parts.contains(name(kind))).collect(Collectors.toSet()),
                Stream.of(FaultPlan.Group.values())
                        .filter(group -> spared.contains(group) || parts.contains(name(group)))
                        .collect(Collectors.toSet()));
    }

    private static List<String> names(Stream<WorkloadKind> kinds, Stream<FaultPlan.Group> groups) {
        return Stream.concat(kinds.map(WorldShape::name), groups.map(WorldShape::name))
                .toList();
    }

    private static String name(Enum<?> part) {
        return part.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the command that repeats a shape that was drawn and then reduced. */
    public String command() {
        WorldShape drawn = of(seed, nodes);
        List<String> dropped = new ArrayList<>(drawn.parts());
        dropped.removeAll(parts());
        return "bin/synod sim all --seed " + seed + (nodes == 0 ? "" : " --nodes " + nodes)
                + (clients == drawn.clients ? "" : " --clients " + clients)
                + (seconds == drawn.seconds ? "" : " --seconds " + seconds)
                + (dropped.isEmpty() ? "" : " --without " + String.join(",", dropped));
    }
}
