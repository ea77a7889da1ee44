package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.sim.multipaxos.FaultKind;
import synod.sim.multipaxos.LogRun;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.RunTrace;
import synod.sim.multipaxos.TraceSink;
import synod.sim.time.EventQueue;
import synod.zab.ZabSettings;

/** Simulation of ZAB. A phase with faults checks safety, and a phase without faults checks liveness. */
public final class ZabSimulation {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLISECOND = 1_000_000L;
    private static final long FAULT_INTERVAL_NANOS = 50 * MILLISECOND;

    /** Possible numbers of voters. Usual ones occur more often. */
    private static final int[] VOTERS = {1, 2, 3, 3, 3, 3, 4, 5, 5, 5};

    private final LogSimulationSettings settings;
    private final EventQueue queue = new EventQueue();
    private final RunTrace trace;
    private final SplittableRandom random;
    private final ZabFaults faults;
    private final ZabChecker checker;
    private final ZabNetwork network;
    private final List<ZabNode> nodes = new ArrayList<>();
    private final int voters;

    /** One in this many operations changes the members; 0 for none. */
    private final int changeInterval;

    /** Servers that stay down. */
    private long stopped;

    private long operations;
    private boolean isResting;
    private boolean isOver;

    private ZabSimulation(LogSimulationSettings settings, long seed, TraceSink sink) {
        this.settings = settings;
        this.trace = new RunTrace(sink, queue);
        SplittableRandom streams = new SplittableRandom(seed);
        this.random = streams.split();
        this.faults = new ZabFaults(streams.split(), settings.faults());
        this.voters = settings.nodes() > 0 ? settings.nodes() : VOTERS[random.nextInt(VOTERS.length)];
        int observers = random.nextInt(2);
        this.changeInterval = settings.faults() && random.nextBoolean() ? 10 << random.nextInt(5) : 0;
        int servers = voters + observers + (changeInterval > 0 ? 2 : 0);
        this.checker = new ZabChecker(members(voters, observers));
        this.network = new ZabNetwork(
                queue,
                faults,
                streams.split(),
                servers,
                (from, to, message, state) -> nodes.get(to - 1).receive(from, message, state));
        ZabNode.Shared shared = new ZabNode.Shared(
                queue,
                faults,
                network,
                checker,
                trace,
                members(voters, observers),
                ZabSettings.tiny().withReconfiguration(changesMembers()),
                3 << random.nextInt(7));
        for (int number = 1; number <= servers; number++) {
            nodes.add(new ZabNode(shared, number, streams.split()));
        }
    }

    private boolean changesMembers() {
        return changeInterval > 0 || settings.changesMembership();
    }

    private static Membership members(int voters, int observers) {
        List<Member> members = new ArrayList<>();
        for (int number = 1; number <= voters; number++) {
            members.add(new Member(NodeId.of(number), 0));
        }
        List<NodeId> learners = observers == 0 ? List.of() : List.of(NodeId.of(voters + 1));
        return new Membership(members, learners, new MajorityQuorums(voters));
    }

    /**
     * Runs one seed.
     *
     * @param sink receives the readable trace; {@link TraceSink#NONE} is faster
     */
    public static LogRun run(LogSimulationSettings settings, long seed, TraceSink sink) {
        return run(settings, seed, sink, simulation -> {});
    }

    /** Runs a script between the start of the servers and the usual phases. */
    static LogRun run(LogSimulationSettings settings, long seed, TraceSink sink, Consumer<ZabSimulation> script) {
        ZabSimulation simulation = new ZabSimulation(settings, seed, sink);
        Throwable failure = null;
        try {
            simulation.run(script);
        } catch (RuntimeException | StackOverflowError e) {
            failure = e;
        }
        return new LogRun(
                seed,
                failure,
                simulation.queue.completed(),
                simulation.queue.now(),
                simulation.nodes.size(),
                simulation.checker.delivered(),
                simulation.faults.counts(),
                simulation.trace.hash());
    }

    private void run(Consumer<ZabSimulation> script) {
        nodes.forEach(ZabNode::start);
        script.accept(this);
        queue.at(queue.now() + SECOND / 10, this::addOperation);
        queue.at(queue.now() + SECOND / 10, this::addFault);
        runUntil(settings.safetySeconds() * SECOND, () -> false);
        checkLiveness();
    }

    long now() {
        return queue.now();
    }

    List<ZabNode> nodes() {
        return nodes;
    }

    boolean runUntil(long time, BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            if (queue.next() > time) {
                return false;
            }
            queue.step();
        }
        return true;
    }

    /** Proposes a transaction, usually to the leader. */
    private void addOperation() {
        queue.at(queue.now() + 1 + random.nextLong(2 * SECOND / settings.operationsPerSecond()), this::addOperation);
        if (isResting) {
            return;
        }
        byte[] data = new byte[8];
        long name = ++operations;
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) (name >>> (8 * i));
        }
        ZabNode asked = nodes.get(random.nextInt(nodes.size()));
        for (ZabNode node : nodes) {
            if (node.isEstablished() && random.nextInt(4) > 0) {
                asked = node;
            }
        }
        boolean isChange = changeInterval > 0 && !isOver && random.nextInt(changeInterval) == 0;
        asked.propose(Bytes.wrap(data), isChange ? randomMembers() : null);
    }

    /** Gives each server a random role. Returns null if none of them votes. */
    private @Nullable Membership randomMembers() {
        List<Member> voting = new ArrayList<>();
        List<NodeId> observing = new ArrayList<>();
        for (int number = 1; number <= nodes.size(); number++) {
            if (random.nextBoolean()) {
                voting.add(new Member(NodeId.of(number), 0));
            } else if (random.nextInt(4) == 0) {
                observing.add(NodeId.of(number));
            }
        }
        return voting.isEmpty() ? null : new Membership(voting, observing, new MajorityQuorums(voting.size()));
    }

    // Faults.

    private void addFault() {
        if (isOver) {
            return;
        }
        queue.at(queue.now() + FAULT_INTERVAL_NANOS, this::addFault);
        for (ZabNode node : nodes) {
            if (!node.isUp()) {
                if (random.nextInt(10) == 0) {
                    node.start();
                }
            } else if (isDue(FaultKind.KILL)) {
                node.crashSoon(FaultKind.KILL);
            } else if (isDue(FaultKind.POWER_LOSS)) {
                node.crashSoon(FaultKind.POWER_LOSS);
            } else if (isDue(FaultKind.PAUSE)) {
                faults.count(FaultKind.PAUSE);
                node.pause(random.nextLong(2 * SECOND));
            }
        }
        if (isDue(FaultKind.PARTITION)) {
            partition(FaultKind.PARTITION);
        } else if (isDue(FaultKind.ONE_WAY_PARTITION)) {
            partition(FaultKind.ONE_WAY_PARTITION);
        } else if (random.nextInt(20) == 0) {
            network.partition(0, false);
        }
    }

    private boolean isDue(FaultKind kind) {
        return faults.has(kind) && random.nextInt(60) == 0;
    }

    private void partition(FaultKind kind) {
        faults.count(kind);
        network.partition(random.nextLong(), kind == FaultKind.ONE_WAY_PARTITION);
    }

    // Liveness.

    private void checkLiveness() {
        isOver = true;
        faults.end();
        network.partition(0, false);
        // An open change needs a quorum of the old and of the new voters.
        int spare = changesMembers() ? 0 : (voters - 1) / 2;
        for (int i = 0; i < spare; i++) {
            stopped |= random.nextBoolean() ? 1L << random.nextInt(voters) : 0;
        }
        for (int i = 0; i < nodes.size(); i++) {
            ZabNode node = nodes.get(i);
            node.spare();
            node.resume();
            if ((stopped >> i & 1) != 0) {
                node.end(FaultKind.KILL);
            } else if (!node.isUp()) {
                node.start();
            }
        }
        long limit = queue.now() + settings.livenessSeconds() * SECOND;
        int before = checker.delivered();
        require(runUntil(limit, () -> checker.delivered() > before + 10), "ten more transactions are delivered");
        isResting = true;
        require(runUntil(limit, this::isConverged), "all servers have delivered the same");
    }

    private boolean isConverged() {
        for (int i = 0; i < nodes.size(); i++) {
            ZabNode node = nodes.get(i);
            if ((stopped >> i & 1) == 0 && (!node.isServing() || node.state().count() != checker.delivered())) {
                return false;
            }
        }
        return true;
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            StringBuilder text = new StringBuilder("not within " + settings.livenessSeconds() + " s without faults: ")
                    .append(what)
                    .append("; delivered ")
                    .append(checker.delivered());
            for (ZabNode node : nodes) {
                text.append("\n  ").append(node.isServing()).append(" ").append(node.state());
            }
            throw new IllegalStateException(text.toString());
        }
    }
}
