package synod.sim.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.Event;
import synod.multipaxos.PaxosSettings;

/**
 * Simulation of the log alone. A phase with faults checks safety. A phase without faults checks liveness: all nodes
 * must agree.
 */
public final class LogSimulation {
    private static final long QUESTION_DELAY_NANOS = 100_000_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLISECOND = 1_000_000L;

    private final LogSimulationSettings settings;
    private final LogCluster cluster;
    private final FaultInjector faultInjector;
    private final ReadChecker reads;
    private final SplittableRandom addOperation;
    private final long operationIntervalNanos;
    private long proposals;
    private boolean isResting;

    /** The members change until this time. Afterwards a part of them must work alone. */
    private long changesUntil;

    private LogSimulation(LogSimulationSettings settings, long seed, TraceSink sink) {
        this.settings = settings;
        this.cluster = new LogCluster(settings, seed, sink);
        this.reads = new ReadChecker(cluster);
        this.addOperation = cluster.streams().named("work");
        this.operationIntervalNanos = SECOND / settings.operationsPerSecond();
        SplittableRandom setup = cluster.streams().named("cores");
        PaxosSettings paxos = setup.nextInt(3) > 0 ? PaxosSettings.tiny() : PaxosSettings.defaults();
        int snapshotSlots = 3 << setup.nextInt(9);
        for (int number = 1; number <= cluster.size(); number++) {
            cluster.add(new LogNode(cluster, number, cluster.newClock(setup), paxos, snapshotSlots, reads));
        }
        this.faultInjector = new FaultInjector(cluster, cluster.streams().named("fates"));
    }

    /**
     * Runs one seed.
     *
     * @param sink receives the readable trace; {@link TraceSink#NONE} is faster
     */
    public static LogRun run(LogSimulationSettings settings, long seed, TraceSink sink) {
        LogSimulation simulation = new LogSimulation(settings, seed, sink);
        Throwable failure = null;
        try {
            simulation.run();
        } catch (RuntimeException | StackOverflowError e) {
            failure = e;
        }
        LogCluster cluster = simulation.cluster;
        return new LogRun(
                seed,
                failure,
                cluster.queue().completed(),
                cluster.queue().now(),
                cluster.nodes().size(),
                cluster.ledger().chosenUpTo(),
                cluster.ledger().changes(),
                cluster.faults().byKind(),
                cluster.trace().hash());
    }

    private void run() {
        boolean isCold = settings.faults() && cluster.plan().faultsDuringBootstrap();
        if (isCold) {
            faultInjector.begin();
        }
        cluster.nodes().forEach(ClusterNode::start);
        cluster.queue().at(SECOND, this::addOperation);
        if (!isCold) {
            if (!cluster.run(30 * SECOND, () -> leader() != null)) {
                throw new LogViolationException("no leader within 30 s, without any fault");
            }
            if (!cluster.run(30 * SECOND, this::isFormed)) {
                throw new LogViolationException("no ensemble within 30 s, without any fault");
            }
            faultInjector.formed();
            if (settings.faults()) {
                faultInjector.begin();
            }
        }
        long end = cluster.queue().now() + settings.safetySeconds() * SECOND;
        changesUntil = end - 5 * SECOND;
        cluster.run(end, null);
        faultInjector.end();
        checkLiveness();
    }

    private boolean isFormed() {
        return cluster.nodes().stream()
                .allMatch(node -> node.isUp()
                        && ((LogNode) node).core().status().identity().ensembleId() != 0);
    }

    /** Sends a random operation to a random node. */
    private void addOperation() {
        cluster.queue()
                .at(
                        cluster.queue().now() + 1 + Network.exponential(addOperation, operationIntervalNanos),
                        this::addOperation);
        if (isResting) {
            return;
        }
        LogNode node = (LogNode) cluster.nodes().get(addOperation.nextInt(cluster.size()));
        int kind = addOperation.nextInt(1000);
        byte[] command = new byte[8 + addOperation.nextInt(40)];
        long name = ++proposals;
        for (int i = 0; i < 8; i++) {
            command[i] = (byte) (name >>> (8 * i));
        }
        LogNode leader = leader();
        LogNode asked = leader != null && addOperation.nextInt(4) > 0 ? leader : node;
        if (settings.changesMembership() && kind < 50 && cluster.queue().now() < changesUntil) {
            asked.input(() -> asked.step(new Event.ChangeMembership(drawMembership(), settings.changeMode())));
        } else if (kind < 2) {
            asked.input(() -> asked.step(new Event.Transfer(null)));
        } else if (kind < 100) {
            node.input(() -> askLeader(node));
        } else if (kind < 300) {
            boolean trustsClocks = addOperation.nextInt(4) > 0;
            asked.input(() -> asked.step(new Event.ReadIndex(reads.ask(), trustsClocks)));
        } else {
            boolean isOrdinary = kind < 950;
            asked.input(() -> asked.step(new Event.Propose(Bytes.wrap(command), false, isOrdinary)));
        }
    }

    /** Brings the question of a follower to the owner of its ballot, after a time in which another leader can be elected. */
    private void askLeader(LogNode asker) {
        AskerVote vote = asker.core().askerVote();
        if (vote != null) {
            Event question = new Event.ReadIndex(reads.ask(), false, false, asker.id, vote);
            LogNode owner = (LogNode) cluster.nodes().get(vote.ballot().node() - 1);
            long delayNanos = Network.exponential(addOperation, QUESTION_DELAY_NANOS);
            cluster.queue().at(cluster.queue().now() + 1 + delayNanos, () -> owner.input(() -> owner.step(question)));
        }
    }

    /** Draws voters, observers, and nodes that are neither. A voter with a bad disk needs two others. */
    private Membership drawMembership() {
        List<Member> voters = new ArrayList<>();
        List<NodeId> observers = new ArrayList<>();
        boolean isSmall = false;
        while (voters.isEmpty() || isSmall) {
            voters.clear();
            observers.clear();
            boolean hasBadDisk = false;
            for (ClusterNode node : cluster.nodes()) {
                int role = addOperation.nextInt(8);
                // A voter without a known disk recovers. Together with a lost disk, that can be too much.
                if (role < 5 && !(addsAbsentVoters() && node.isDamageable())) {
                    voters.add(new Member(node.id, 0));
                    hasBadDisk |= node.isDamageable();
                } else if (role < 7) {
                    observers.add(node.id);
                }
            }
            isSmall = hasBadDisk && voters.size() < 3;
        }
        return new Membership(voters, observers, new MajorityQuorums(voters.size()));
    }

    private boolean addsAbsentVoters() {
        return settings.changeMode() == ChangeMode.PROPOSE_WITH_QUORUM;
    }

    private @Nullable LogNode leader() {
        for (ClusterNode node : cluster.nodes()) {
            if (node.isUp() && ((LogNode) node).core().status().isLeading()) {
                return (LogNode) node;
            }
        }
        return null;
    }

    // Liveness.

    private void checkLiveness() {
        List<LogNode> core = core();
        cluster.setCalm(true);
        cluster.network().heal();
        for (ClusterNode node : cluster.nodes()) {
            if (!core.contains((LogNode) node)) {
                cluster.note(node, "does not start again");
                node.end(false);
            }
        }
        for (LogNode node : core) {
            node.endAtEffect(-1);
            if (node.isUp()) {
                node.resume();
            } else {
                cluster.note(node, "starts");
                node.start();
            }
        }
        long limit = cluster.queue().now() + settings.livenessSeconds() * SECOND;
        long before = cluster.ledger().chosenUpTo();
        long read = reads.answered();
        require(
                cluster.run(limit, () -> cluster.ledger().chosenUpTo() > before + 10),
                "ten more slots are chosen",
                core);
        require(cluster.run(limit, () -> reads.answered() > read + 3), "three more reads are answered", core);
        isResting = true;
        require(cluster.run(limit, () -> isConverged(core)), "all nodes have delivered the same", core);
        cluster.run(cluster.queue().now() + 500 * MILLISECOND, null);
    }

    private List<LogNode> core() {
        SplittableRandom random = cluster.streams().named("core");
        List<LogNode> sound = new ArrayList<>();
        List<LogNode> others = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            (node.isDamageable() ? others : sound).add((LogNode) node);
        }
        if (cluster.changesMembership()) {
            return coreOfVoters(random);
        }
        int quorum = cluster.size() / 2 + 1;
        if (cluster.ledger().chosenUpTo() == 0 || sound.size() < quorum) {
            // The bootstrap needs every voter, and so does an ensemble of two.
            sound.addAll(others);
            return sound;
        }

        while (sound.size() > quorum) {
            others.add(sound.remove(random.nextInt(sound.size())));
        }
        for (LogNode other : others) {
            if (random.nextBoolean()) {
                sound.add(other);
            }
        }
        return sound;
    }

    /** Returns a quorum of the newest voters and some other nodes; all nodes if a change is open or a disk may be lost. */
    private List<LogNode> coreOfVoters(SplittableRandom random) {
        List<LogNode> core = new ArrayList<>();
        List<LogNode> others = new ArrayList<>();
        boolean needsAll = addsAbsentVoters()
                || !cluster.isMembershipComplete()
                || cluster.ledger().changes() == 0
                || cluster.ledger().hasOpenMembership();
        for (ClusterNode node : cluster.nodes()) {
            boolean isVoter = cluster.ledger().voters().stream()
                    .anyMatch(voter -> voter.id().equals(node.id));
            (isVoter ? core : others).add((LogNode) node);
            needsAll |= isVoter && node.isDamageable();
        }
        int quorum = core.size() / 2 + 1;
        while (!needsAll && core.size() > quorum) {
            others.add(core.remove(random.nextInt(core.size())));
        }
        for (LogNode other : others) {
            if (needsAll || random.nextBoolean()) {
                core.add(other);
            }
        }
        return core;
    }

    private boolean isConverged(List<LogNode> core) {
        LogNode leader = leader();
        for (LogNode node : core) {
            if (leader != null && !leader.core().status().membership().contains(node.id)) {
                // It has left the ensemble.
                continue;
            }
            boolean hasAll = node.isUp()
                    && (node.core().status().isVoting() || !isVoter(node))
                    && node.state().slot() == cluster.ledger().chosenUpTo();
            if (!hasAll) {
                return false;
            }
        }
        return true;
    }

    private static boolean isVoter(LogNode node) {
        return node.core().status().membership().indexOf(node.id) >= 0;
    }

    private void require(boolean holds, String what, List<LogNode> core) {
        if (!holds) {
            StringBuilder text =
                    new StringBuilder("not within " + settings.livenessSeconds() + " s without faults: " + what);
            text.append("; chosen up to ").append(cluster.ledger().chosenUpTo());
            for (LogNode node : core) {
                text.append("\n  n").append(node.number);
                text.append(
                        node.isUp()
                                ? ": delivered " + node.state().slot() + ", voting "
                                        + node.core().status().isVoting()
                                        + ", leader " + node.core().status().leader() + ", ballot "
                                        + node.core().status().ballot()
                                : ": down");
            }
            throw new LogViolationException(text.toString());
        }
    }
}
