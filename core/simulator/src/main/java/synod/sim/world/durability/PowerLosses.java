package synod.sim.world.durability;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Note;
import synod.multipaxos.DurabilityNote;
import synod.replica.log.Durability;
import synod.replica.log.PossibleLoss;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.DiskCondition;
import synod.sim.world.FaultPlan;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/**
 * Servers with {@code synod.durability=replicas} and slow disks, of which any set loses its power at once, also during a recovery from
 * that. The log's own checker allows a loss only after all voters have lost their power. The clients here check the rest: no session id,
 * sequence number or zxid is issued twice, and each missing write lies behind the zxid that the servers have named.
 *
 * <p>The clients pause now and then, so that early votes end and begin again. At the end, the idle site loses power, and a majority must
 * serve without the others.
 */
public final class PowerLosses implements Workload {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final String EARLY_REPLY = "reply before the disks";
    private static final List<CrashStyle> STYLES = List.of(CrashStyle.LOST, CrashStyle.TORN, CrashStyle.REORDERED);
    private static final DiskCondition HANGING = new DiskCondition(2 * SECOND, 2 * SECOND, 0, 0);

    private record Answered(String path, boolean isPlain) {}

    private final SplittableRandom random;
    private final Modes modes;
    private final TreeMap<Long, Answered> answered = new TreeMap<>();
    private final Set<String> sequential = new TreeSet<>();
    private final TreeMap<Long, Integer> sessions = new TreeMap<>();

    /** The zxids after which the servers have said that writes may be missing. */
    private final TreeSet<Long> warnings = new TreeSet<>();

    private final Set<Integer> inDoubt = new TreeSet<>();
    private boolean isOver;
    private long pausedUntil;

    private PowerLosses(long seed) {
        random = new SplittableRandom(seed ^ 0x9043L);
        modes = new Modes(random.split());
    }

    /** Runs one simulation. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 3, 15 * SECOND, 60 * SECOND, 40, true, true);
        return new World(settings, seed, trace, List.of(new PowerLosses(seed))).run();
    }

    /** A lost disk beside a loss of power in all other voters needs an operator. Early votes need a calm time, so most runs have one. */
    @Override
    public FaultPlan faults(FaultPlan drawn) {
        FaultPlan plan = drawn.without(Set.of(FaultPlan.Group.BAD_DISKS));
        return random.nextInt(3) == 0
                ? plan
                : plan.without(Set.of(FaultPlan.Group.MESSAGES, FaultPlan.Group.PARTITIONS, FaultPlan.Group.PAUSES));
    }

    @Override
    public Durability.Mode durability(SimServer node, Durability.Mode usual) {
        return modes.draw();
    }

    @Override
    public void onCreated(World world) {
        world.nodes().forEach(node -> slowDown(world, node));
        for (SimClient client : world.clients()) {
            client.script().offer(12, (key, value) -> create(world, client, "/" + value, CreateMode.PERSISTENT));
            client.script().offer(1, (key, value) -> create(world, client, "/s", CreateMode.PERSISTENT_SEQUENTIAL));
            client.script().listen(new ClientScript.Listener() {
                private long known;

                @Override
                public void onConnected(long lastZxid) {
                    if (client.session() != known) {
                        known = client.session();
                        require(sessions.put(known, client.script().number()) == null, "session " + known);
                    }
                }
            });
        }
    }

    private void slowDown(World world, SimServer node) {
        world.setDisk(
                node, new DiskCondition(10 * MILLISECOND, random.nextLong(20 * MILLISECOND, 120 * MILLISECOND), 0, 0));
    }

    private void create(World world, SimClient client, String path, CreateMode mode) {
        if (world.now() < pausedUntil) {
            return;
        }
        client.send(new ClientRequest.Write(SimRequests.create(path, "", mode)), reply -> {
            if (reply.error() == 0) {
                String created = Paths.text(Objects.requireNonNull(reply.readBuffer()));
                boolean isPlain = mode == CreateMode.PERSISTENT;
                require(answered.put(reply.zxid(), new Answered(created, isPlain)) == null, "zxid " + reply.zxid());
                require(isPlain || sequential.add(created), "the name " + created);
                world.judge(Check.ISSUED_ONCE);
            }
        });
    }

    private static void require(boolean isNew, String what) {
        if (!isNew) {
            throw new ViolationException(what + " is issued twice");
        }
    }

    @Override
    public void onFormed(World world) {
        planLoss(world);
        world.timeline().after(random.nextLong(12 * SECOND), () -> pause(world));
    }

    /** Stops the writes for about the quiet period. */
    private void pause(World world) {
        pausedUntil = world.now() + random.nextLong(800 * MILLISECOND, 1_600 * MILLISECOND);
    }

    /**
     * Lets the fsyncs of some voters' volumes hang, and then mounts them again without their page caches. The hosts report that as a new boot. The
     * quiet period can pass meanwhile, but the end of the announcement does not reach the disk.
     */
    private void failVolumes(World world) {
        world.count("volumes mounted again");
        boolean isShared = random.nextBoolean();
        List<SimServer> failing = world.nodes().stream()
                .limit(world.membership().voters().size())
                .filter(node -> isShared || random.nextInt(3) > 0)
                .toList();
        failing.forEach(node -> world.setDisk(node, HANGING));
        world.timeline().after(200 * MILLISECOND, () -> {
            if (!isOver) {
                pause(world);
            }
        });
        world.timeline().after(random.nextLong(200 * MILLISECOND, 2 * SECOND), () -> {
            if (isOver) {
                return;
            }
            failing.forEach(node -> remount(world, node, 600 * MILLISECOND));
            planLoss(world);
        });
    }

    /** Lets the fsyncs of all voters hang. Some are back, and get further proposals, before the others lose the same writes. */
    private void failVolumesInTurn(World world) {
        world.count("volumes mounted again in turn");
        List<SimServer> later = new ArrayList<>(
                world.nodes().subList(0, world.membership().voters().size()));
        later.forEach(node -> world.setDisk(node, HANGING));
        world.timeline().after(random.nextLong(20 * MILLISECOND, 200 * MILLISECOND), () -> {
            if (isOver) {
                return;
            }
            for (int count = 1 + random.nextInt(later.size() / 2 + 1); count > 0; count--) {
                remount(world, later.remove(random.nextInt(later.size())), 100 * MILLISECOND);
            }
            world.timeline().after(random.nextLong(200 * MILLISECOND, SECOND), () -> {
                if (!isOver) {
                    later.forEach(node -> remount(world, node, 600 * MILLISECOND));
                    planLoss(world);
                }
            });
        });
    }

    private void remount(World world, SimServer node, long longestNanos) {
        node.losePower(CrashStyle.LOST);
        slowDown(world, node);
        world.timeline().after(random.nextLong(20 * MILLISECOND, longestNanos), node::start);
    }

    /** Waits, and mostly goes on waiting for up to a second for an early reply, because a fault has the most to take then. */
    private void afterEarlyReply(World world, long wait, Runnable fault) {
        long until = world.now() + wait + (random.nextInt(4) == 0 ? 0 : SECOND);
        world.timeline().after(wait, () -> watchReplies(world, world.countOf(EARLY_REPLY), until, fault));
    }

    private void watchReplies(World world, int before, long until, Runnable fault) {
        if (world.now() >= until || world.countOf(EARLY_REPLY) > before) {
            world.timeline().after(random.nextLong(15 * MILLISECOND), fault);
        } else {
            world.timeline().after(2 * MILLISECOND, () -> watchReplies(world, before, until, fault));
        }
    }

    private void planLoss(World world) {
        // A short time hits the recovery from the last loss.
        long wait = random.nextLong(100 * MILLISECOND, random.nextInt(3) == 0 ? SECOND : 4 * SECOND);
        afterEarlyReply(world, wait, () -> {
            if (isOver) {
                return;
            }
            if (random.nextInt(4) == 0) {
                failVolumes(world);
                return;
            }
            if (random.nextInt(4) == 0) {
                failVolumesInTurn(world);
                return;
            }
            int voters = world.membership().voters().size();
            int kind = random.nextInt(3);
            int spared = 1 + random.nextInt(voters);
            for (SimServer node : world.nodes()) {
                int number = node.id.value();
                boolean isByChance = number > voters || kind == 0;
                if (isByChance ? random.nextBoolean() : (kind == 1 || number != spared)) {
                    node.losePower(STYLES.get(random.nextInt(STYLES.size())));
                    world.timeline().after(random.nextLong(20 * MILLISECOND, 600 * MILLISECOND), node::start);
                } else if (number <= voters && random.nextBoolean()) {
                    // The others must not go on without the writes that only this one has.
                    world.network().isolate(node.id, 2 * SECOND);
                }
            }
            planLoss(world);
        });
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof PossibleLoss loss) {
            warnings.add(loss.zxid());
        } else if (note instanceof DurabilityNote.InDoubt) {
            inDoubt.add(node.id.value());
        } else if (note instanceof DurabilityNote.DoubtEnded) {
            inDoubt.remove(node.id.value());
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
        for (SimServer node : world.nodes()) {
            world.setDisk(node, DiskCondition.IDEAL);
            node.crashAfter(Long.MAX_VALUE);
            node.disk().capacity(Long.MAX_VALUE);
            node.start();
        }
        awaitAll(world);
        losePowerWhileIdle(world);
    }

    private void losePowerWhileIdle(World world) {
        pausedUntil = 0;
        world.runUntil(world.now() + SECOND / 2);
        pausedUntil = Long.MAX_VALUE;
        // Sessions can still begin or expire.
        world.await("two seconds without a write", 60 * SECOND, () -> {
            List<Long> slots = appliedSlots(world);
            world.runUntil(world.now() + 2 * SECOND);
            return slots.equals(appliedSlots(world));
        });
        world.nodes().forEach(node -> node.losePower(CrashStyle.LOST));
        int voters = world.membership().voters().size();
        List<SimServer> survivors = new ArrayList<>(world.nodes().subList(0, voters));
        while (survivors.size() > voters / 2 + 1) {
            survivors.remove(random.nextInt(survivors.size()));
        }
        survivors.forEach(SimServer::start);
        world.await(
                "a majority of an idle site serves",
                60 * SECOND,
                () -> survivors.stream().allMatch(SimServer::isServing));
        world.count("power loss of an idle site");
        pausedUntil = 0;
        world.nodes().forEach(SimServer::start);
        awaitAll(world);
    }

    private static List<Long> appliedSlots(World world) {
        return world.nodes().stream()
                .map(SimServer::replica)
                .filter(Objects::nonNull)
                .map(PaxosReplica::appliedSlot)
                .toList();
    }

    private void awaitAll(World world) {
        world.await(
                "the start of the ensemble when all voters are back",
                60 * SECOND,
                () -> inDoubt.isEmpty() && world.nodes().stream().allMatch(SimServer::isServing));
    }

    @Override
    public void onFinished(World world) {
        List<PaxosReplica> replicas = new ArrayList<>();
        world.nodes().stream().map(SimServer::replica).filter(Objects::nonNull).forEach(replicas::add);
        PaxosReplica newest = replicas.stream()
                .max((one, other) -> Long.compare(one.appliedSlot(), other.appliedSlot()))
                .orElseThrow();
        answered.forEach((zxid, write) -> {
            if (newest.tree().rows().find(SimRequests.bytes(write.path)) != null) {
                return;
            }
            world.count("answered write lost with the power");
            Long named = warnings.lower(zxid);
            if (!write.isPlain || named == null || named >>> 32 != zxid >>> 32) {
                throw new ViolationException(write.path + " of zxid " + zxid + " is missing, "
                        + (write.isPlain ? "without a warning" : "although it had to wait for the disks"));
            }
        });
    }
}
