package synod.sim.world.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.members.MemberPolicy;
import synod.replica.members.MembersNote;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Runs all servers under {@link MemberPolicy#ZOOKEEPER}. A minority of the voters is absent or cut off at first, and may come at any moment of the
 * founding, while others crash. Observers are removed while they run, and return as guests.
 */
public final class PolicyWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;

    /** A quorum waits this time for the other voters. */
    private static final long PATIENCE_NANOS = 5 * SECOND;

    private final SplittableRandom random;
    private final List<SimServer> absent = new ArrayList<>();
    private final boolean hasEarlierReleases;
    private boolean dropsObservers;
    private @Nullable World created;

    /**
     * @param hasEarlierReleases true if a voter may have the last release, which cannot join an ensemble that began without it
     * @param dropsObservers true if a {@link MemberWorkload} brings the first members back at the end
     */
    public PolicyWorkload(long seed, boolean hasEarlierReleases, boolean dropsObservers) {
        this.hasEarlierReleases = hasEarlierReleases;
        this.dropsObservers = dropsObservers;
        random = new SplittableRandom(seed ^ 0x901c1L);
    }

    @Override
    public void onCreated(World world) {
        created = world;
        world.count("policy of ZooKeeper");
        // A migration founds nothing, and seeded voters are all needed.
        if (hasEarlierReleases || world.workloads.migrates() || world.workloads.seededSlot() > 0) {
            return;
        }
        List<SimServer> voters = new ArrayList<>(
                world.nodes().subList(0, world.membership().voters().size()));
        for (int left = (voters.size() - 1) / 2; left > 0; left--) {
            absent.add(voters.remove(random.nextBoolean() ? 0 : random.nextInt(voters.size())));
        }
    }

    @Override
    public boolean startsLater(SimServer node) {
        return absent.contains(node);
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        return usual.withMembers(usual.members().withPolicy(MemberPolicy.ZOOKEEPER));
    }

    @Override
    public void onStarted(World world) {
        if (absent.isEmpty()) {
            return;
        }
        world.withGoodDisks(() -> {
            boolean isCutOff = random.nextInt(3) == 0;
            if (isCutOff) {
                world.network()
                        .partition(
                                absent.stream()
                                        .mapToLong(node -> 1L << node.id.value())
                                        .sum(),
                                false,
                                false);
                absent.forEach(SimServer::start);
            }
            world.runUntil(world.now() + PATIENCE_NANOS - SECOND / 5);
            for (SimServer node : absent) {
                world.runUntil(world.now() + random.nextLong(random.nextBoolean() ? SECOND / 2 : 3 * SECOND));
                if (random.nextInt(3) == 0) {
                    world.nodes().get(random.nextInt(world.nodes().size())).crashHere();
                }
                world.count(
                        ensembles(world).isEmpty()
                                ? "voter comes during the founding"
                                : "voter comes after the founding");
                world.network().heal();
                node.start();
            }
        });
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof MembersNote.NonMembersAdmitted && created != null) {
            created.count("guest admitted");
        }
    }

    @Override
    public void onFormed(World world) {
        if (!absent.isEmpty()) {
            ensembles(world);
        }
        dropObserversLater(world);
    }

    private void dropObserversLater(World world) {
        world.timeline().after(SECOND + random.nextLong(2 * SECOND), () -> {
            if (dropsObservers) {
                world.nodes()
                        .forEach(node -> MemberWorkload.ask(world, node, replica -> dropObservers(world, replica)));
                dropObserversLater(world);
            }
        });
    }

    private static void dropObservers(World world, PaxosReplica replica) {
        Membership present = replica.membership();
        if (!present.observers().isEmpty()) {
            replica.changeMembership(
                    world.withAddresses(new Membership(present.voters(), List.of(), present.quorums())));
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        dropsObservers = false;
    }

    /** Returns the ensembles of the running servers, and fails if there are several. */
    private static Set<Long> ensembles(World world) {
        Set<Long> ids = new TreeSet<>();
        for (SimServer node : world.nodes()) {
            Status status = node.status();
            if (status != null && status.ensembleId() != 0) {
                ids.add(status.ensembleId());
            }
        }
        if (ids.size() > 1) {
            throw new ViolationException("the voters have founded several ensembles: " + ids);
        }
        return ids;
    }
}
