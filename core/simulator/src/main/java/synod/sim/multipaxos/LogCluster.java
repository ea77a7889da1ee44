package synod.sim.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.sim.time.EventQueue;

/** Simulated cluster of one run: time, nodes, network, disks and faults, and the checkers of the rules. */
final class LogCluster {
    private static final long MILLISECOND = 1_000_000L;
    private static final int MILLION = 1_000_000;
    private static final long SLOW_FSYNC_NANOS = 100 * MILLISECOND;
    private static final long MAX_FSYNC_NANOS = 3_000 * MILLISECOND;

    private final EventQueue queue = new EventQueue();
    private final RunTrace trace;
    private final FaultCount faults = new FaultCount();
    private final FaultRates plan;
    private final Network network;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final RandomStreams streams;
    private final int size;
    private final boolean changesMembership;
    private final Membership membership;

    /** Slot of the newest membership whose change is complete. */
    private long completeMembership;

    private final VoteLedger ledger;
    private final MembershipChecker memberships;
    private final DigestChecker digests = new DigestChecker();
    private final SplittableRandom coins;
    private final SplittableRandom diskRandom;
    private final SplittableRandom moments;
    private final boolean takesSingleInputs;
    private boolean isCalm = true;

    LogCluster(LogSimulationSettings settings, long seed, TraceSink sink) {
        this.streams = new RandomStreams(seed);
        SplittableRandom setup = streams.named("world");
        this.trace = new RunTrace(sink, queue);
        this.size = settings.nodes() > 0 ? settings.nodes() : drawSize(setup);
        this.plan =
                settings.faults() ? FaultRates.draw(streams.named("plan"), maxDamageable(settings)) : FaultRates.none();
        this.coins = streams.named("coins");
        this.diskRandom = streams.named("disk");
        this.moments = streams.named("moments");
        this.takesSingleInputs = settings.faults() && setup.nextInt(4) == 0;
        this.changesMembership = settings.changesMembership();
        this.membership = settings.changesMembership() ? drawMembership(setup) : Membership.ofVoters(numbers(size));
        this.ledger = new VoteLedger(size, membership);
        this.memberships = new MembershipChecker(ledger, settings.changeMode());
        this.network = new Network(queue, plan, streams.named("network"), faults, size, this::arrived);
    }

    private static int drawSize(SplittableRandom setup) {
        int[] sizes = {1, 2, 3, 3, 3, 4, 5, 5, 5, 7};
        return sizes[setup.nextInt(sizes.length)];
    }

    private void arrived(int from, int to, Object message) {
        nodes.get(to - 1).receive(from, message);
    }

    /** Adds the next node. */
    void add(ClusterNode node) {
        nodes.add(node);
    }

    /** Returns a clock for the next node, with a random drift. */
    NodeClock newClock(SplittableRandom random) {
        int drift = plan.driftPpm() == 0 ? 0 : random.nextInt(2 * plan.driftPpm() + 1) - plan.driftPpm();
        return new NodeClock(1 + random.nextLong(1_000_000_000_000L), drift);
    }

    /** Returns the first membership. All nodes are voters, unless the membership changes later. */
    Membership membership() {
        return membership;
    }

    /** Starts a node that was switched off, unless something else has started it since. */
    private void startAgain(ClusterNode node, int incarnation) {
        if (!node.isUp() && node.incarnation() == incarnation) {
            if (moments.nextBoolean()) {
                note(node, "gets an empty disk");
                node.loseDisk();
            }
            node.start();
        }
    }

    /**
     * Returns the members that a node's configuration lists. A new machine gets the newest voters, and does not vote itself
     * unless the log says so.
     */
    Membership configuredMembership(ClusterNode node, boolean isBlank) {
        if (!changesMembership || !isBlank || ledger.changes() == 0) {
            return membership;
        }
        List<Member> voters = ledger.voters();
        boolean isVoter = voters.stream().anyMatch(voter -> voter.id().equals(node.id));
        return new Membership(voters, isVoter ? List.of() : List.of(node.id), new MajorityQuorums(voters.size()));
    }

    /** Returns true if the ensemble no longer needs the voters of earlier memberships. */
    boolean isMembershipComplete() {
        return completeMembership == ledger.membershipSlot();
    }

    boolean changesMembership() {
        return changesMembership;
    }

    /**
     * Stops some of the nodes that have left the ensemble. The ensemble must not need them any more. They start again later,
     * some with an empty disk, and may join again.
     */
    void onMembershipComplete(long slot, Membership newest) {
        completeMembership = Math.max(completeMembership, slot);
        for (ClusterNode node : nodes) {
            if (node.isUp() && !newest.contains(node.id) && moments.nextBoolean()) {
                queue.at(queue.now() + 1, () -> {
                    note(node, "is switched off, because it has left the ensemble");
                    node.end(false);
                    int incarnation = node.incarnation();
                    queue.at(
                            queue.now() + 1 + Network.exponential(moments, 5_000 * MILLISECOND),
                            () -> startAgain(node, incarnation));
                });
            }
        }
    }

    private static int[] numbers(int count) {
        int[] numbers = new int[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = i + 1;
        }
        return numbers;
    }

    /** Returns the maximum number of nodes with a bad disk. Each of two voters has all chosen values, unless the members change. */
    private int maxDamageable(LogSimulationSettings settings) {
        int minority = (size - 1) / 2;
        if (settings.changesMembership()) {
            return Math.min(1, minority);
        }
        return size == 2 ? 1 : minority;
    }

    /** Draws the first membership: some voters, and the other nodes as observers. */
    private Membership drawMembership(SplittableRandom random) {
        Membership all =
                Membership.ofVoters(numbers(Math.max(plan.damageable() > 0 ? 3 : 1, random.nextInt(size) + 1)));
        List<NodeId> observers = new ArrayList<>();
        for (int node = all.voters().size() + 1; node <= size; node++) {
            observers.add(NodeId.of(node));
        }
        return new Membership(all.voters(), observers, all.quorums());
    }

    // Parts.

    EventQueue queue() {
        return queue;
    }

    RunTrace trace() {
        return trace;
    }

    FaultRates plan() {
        return plan;
    }

    FaultCount faults() {
        return faults;
    }

    Network network() {
        return network;
    }

    List<ClusterNode> nodes() {
        return nodes;
    }

    VoteLedger ledger() {
        return ledger;
    }

    MembershipChecker memberships() {
        return memberships;
    }

    RandomStreams streams() {
        return streams;
    }

    int size() {
        return size;
    }

    boolean takesSingleInputs() {
        return takesSingleInputs;
    }

    SplittableRandom diskRandom() {
        return diskRandom.split();
    }

    /** Stops or allows the random faults. */
    void setCalm(boolean on) {
        isCalm = on;
        network.setCalm(on);
    }

    // Random choices.

    long coin(ClusterNode node) {
        return coins.nextLong();
    }

    /** Returns the duration of the next fsync of a node. */
    long fsyncNanos(ClusterNode node) {
        if (isCalm) {
            return 200_000;
        }
        long nanos = plan.fsyncMinNanos() + Network.exponential(moments, plan.fsyncMeanNanos() - plan.fsyncMinNanos());
        if (nanos > SLOW_FSYNC_NANOS) {
            faults.add(FaultKind.SLOW_DISK);
        }
        return Math.min(nanos, MAX_FSYNC_NANOS);
    }

    /** Returns the duration of a pause during this turn, usually 0. */
    long pauseNanos(ClusterNode node) {
        if (isCalm || plan.pausePpm() == 0 || moments.nextInt(MILLION) >= plan.pausePpm() / 20) {
            return 0;
        }
        faults.add(FaultKind.PAUSE);
        return 1 + Network.exponential(moments, plan.pauseMeanNanos());
    }

    // Reports of the nodes.

    void note(ClusterNode node, String what) {
        if (trace.isEnabled()) {
            trace.line("n" + node.number, what);
        }
    }

    /** A recovery is too short for random crashes to meet it often. */
    void onRecovering(LogNode node, long generation) {
        memberships().onRecovering(node, generation);
        boolean mayCrash = !isCalm && (plan.has(FaultKind.KILL) || plan.has(FaultKind.POWER_LOSS));
        if (generation > 0 && mayCrash && moments.nextInt(3) == 0) {
            node.endAtEffect(moments.nextInt(12));
        }
    }

    void onCrash(ClusterNode node, int incarnation) {
        boolean isPowerLoss = plan.has(FaultKind.POWER_LOSS) && (!plan.has(FaultKind.KILL) || moments.nextBoolean());
        faults.add(isPowerLoss ? FaultKind.POWER_LOSS : FaultKind.KILL);
        onEnded(
                node,
                incarnation,
                isPowerLoss ? "loses power between two effects" : "is killed between two effects",
                isPowerLoss);
    }

    /** Returns true if the next fsync fails. Then the process ends, because it cannot know what was written. */
    boolean failsFsync(ClusterNode node) {
        boolean fails = !isCalm && plan.failedFsyncPpm() > 0 && moments.nextInt(MILLION) < plan.failedFsyncPpm();
        if (fails) {
            faults.add(FaultKind.FAILED_FSYNC);
            note(node, "ends because an fsync failed");
        }
        return fails;
    }

    private void onEnded(ClusterNode node, int incarnation, String why, boolean isPowerLoss) {
        if (node.incarnation() == incarnation) {
            note(node, why);
            node.end(isPowerLoss);
        }
    }

    void onNodeEnded(ClusterNode node) {
        trace.mix(node.number, node.incarnation());
    }

    /** Restarts a node, so that it continues with the data on its disk. */
    void restart(ClusterNode node) {
        node.end(false);
        node.start();
    }

    // Checks.

    /** Reports that a node has applied all slots up to {@code slot}. */
    void applied(ClusterNode node, long slot, long zxid, long digest) {
        ledger.applied(node.number, slot);
        digests.applied(node.number, slot, zxid, digest);
        trace.mix(slot, digest);
    }

    /** Runs the simulation until a time, or until the condition is true. */
    boolean run(long until, @Nullable Condition condition) {
        long look = queue.now();
        while (queue.next() <= until) {
            queue.step();
            if (condition != null && queue.now() >= look) {
                if (condition.isTrue()) {
                    return true;
                }
                look = queue.now() + 10 * MILLISECOND;
            }
        }
        queue.advanceTo(until);
        return condition != null && condition.isTrue();
    }

    /** Condition to wait for. */
    interface Condition {
        boolean isTrue();
    }
}
