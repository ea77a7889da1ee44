package synod.sim.world.members;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/**
 * Whole servers whose voters change under faults and load. At the end the first members return, so that the usual checks of the
 * healthy phase apply.
 */
public final class MemberWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long RETURN_NANOS = 120 * SECOND;

    private final SplittableRandom random;
    private boolean isReturning;

    /** Creates the operator of a seed. */
    public MemberWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x3e3beL);
    }

    /** Runs the world of a seed. */
    public static WorldResult run(long seed, @Nullable Consumer<String> trace) {
        return WorldRun.run(WorldSettings.usual(), seed, trace, new MemberWorkload(seed));
    }

    @Override
    public boolean changesMembers() {
        return true;
    }

    @Override
    public void onFormed(World world) {
        changeLater(world);
    }

    private void changeLater(World world) {
        world.timeline().after(SECOND / 2 + random.nextLong(SECOND), () -> {
            if (!isReturning) {
                Membership wanted = draw(world, random);
                if (random.nextBoolean()) {
                    propose(world, wanted);
                } else {
                    request(world, wanted);
                }
                changeLater(world);
            }
        });
    }

    /** Draws voters. Each voter with a bad disk needs two others. All other nodes are observers. */
    static Membership draw(World world, SplittableRandom random) {
        List<Member> voters = new ArrayList<>();
        List<NodeId> observers = new ArrayList<>();
        int bad = 1;
        while (voters.isEmpty() || 2 * bad >= voters.size()) {
            voters.clear();
            observers.clear();
            bad = 0;
            for (SimServer node : world.nodes()) {
                if (random.nextInt(3) > 0) {
                    voters.add(new Member(node.id, 0));
                    bad += node.mayLoseDisk() ? 1 : 0;
                } else {
                    observers.add(node.id);
                }
            }
        }
        return world.withAddresses(new Membership(voters, observers, new MajorityQuorums(voters.size())));
    }

    private static void propose(World world, Membership membership) {
        for (SimServer node : world.nodes()) {
            // Only the leader can do it.
            ask(world, node, replica -> {
                if (!replica.membership().equals(membership)) {
                    world.count("member change requested");
                    replica.changeMembership(membership);
                }
            });
        }
    }

    /** A request times out while its node is paused. It could otherwise change the members after they have returned. */
    static void ask(World world, SimServer node, Consumer<PaxosReplica> request) {
        long deadline = world.now() + SECOND;
        node.input(replica -> {
            if (world.now() <= deadline) {
                request.accept(replica);
            }
        });
    }

    /** Asks one server for a change, as an operator does. Some observers are not listed, so they have left the ensemble. */
    private void request(World world, Membership wanted) {
        StringBuilder lines = new StringBuilder();
        for (SimServer node : world.nodes()) {
            boolean isVoter = wanted.indexOf(node.id) >= 0;
            if (isVoter || random.nextBoolean()) {
                int id = node.id.value();
                lines.append("server.%d=n%d:1:2:%s\n".formatted(id, id, isVoter ? "participant" : "observer"));
            }
        }

        SimServer asked = world.nodes().get(random.nextInt(world.nodes().size()));
        ask(world, asked, replica -> {
            if (!replica.members().isBusy()) {
                world.count("server asked for members");
                replica.members()
                        .beginSteadily(
                                asked.clock(),
                                ServerList.parse(lines.toString()),
                                2 * SECOND,
                                outcome -> world.count("server asked for members: " + outcome));
            }
        });
    }

    /** Returns the first members, or the present ones with the nodes that have to learn before they can return. */
    private static Membership next(World world, Membership first) {
        for (SimServer node : world.nodes()) {
            PaxosReplica replica = node.replica();
            if (replica != null && node.id.equals(replica.status().leader())) {
                Membership present = replica.membership();
                List<NodeId> others = world.nodes().stream()
                        .map(each -> each.id)
                        .filter(id -> present.indexOf(id) < 0)
                        .toList();
                return present.observers().size() == others.size()
                        ? first
                        : world.withAddresses(new Membership(present.voters(), others, present.quorums()));
            }
        }
        return first;
    }

    @Override
    public void onFaultsEnded(World world) {
        isReturning = true;
    }

    @Override
    public void onHealed(World world) {
        returnToFirst(world);
    }

    /** Runs the world until all servers have the first members again. */
    static void returnToFirst(World world) {
        Membership first = world.membership();
        for (SimServer node : world.nodes()) {
            node.disk().capacity(Long.MAX_VALUE);
            node.applyDiskFaults();
            node.start();
        }
        long end = world.now() + RETURN_NANOS;
        // A request of the operator can still be on a path that was clogged.
        long otherMembersAt = Math.max(world.now(), world.network().heldUntil());
        // An earlier proposal may still be chosen, and the last change needs some time to be complete.
        while (world.now() - otherMembersAt < 3 * SECOND) {
            if (world.now() >= end) {
                throw new ViolationException("the first members do not return within two minutes: "
                        + world.nodes().stream()
                                .map(node -> node + "="
                                        + (node.replica() == null
                                                ? "down"
                                                : node.replica().membership()))
                                .toList());
            }
            propose(world, next(world, first));
            world.runUntil(world.now() + SECOND / 5);
            if (!world.nodes().stream().allMatch(node -> hasMembers(node, first))) {
                otherMembersAt = Math.max(otherMembersAt, world.now());
            }
        }
    }

    private static boolean hasMembers(SimServer node, Membership members) {
        PaxosReplica replica = node.replica();
        // A request of a client can wait at a paused server.
        return replica != null
                && !node.isPaused()
                && replica.membership().equals(members)
                && !replica.members().isBusy();
    }
}
