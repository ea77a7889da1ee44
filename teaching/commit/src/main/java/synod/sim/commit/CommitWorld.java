package synod.sim.commit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitRule;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;

/**
 * Random runs of a commit protocol. A run has several transactions at the same time, with reordered, lost and repeated
 * messages, timeouts, crashes and pauses. Then all faults end, and every transaction must reach one outcome.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public final class CommitWorld<M, R> {
    /**
     * Limits and faults of the runs.
     *
     * @param minProcesses minimum number of processes, 1 or more
     * @param maxProcesses maximum number of processes
     * @param maxTransactions maximum number of transactions, 1 or more
     * @param steps number of random steps before all faults end
     * @param isCalm true if messages can be reordered, but there are no faults
     * @param beginsAnywhere true if the application can also ask a participant to commit
     * @param isReliable true if messages between running processes always arrive once, and all processes learn of each
     *     crash. Skeen's three-phase commit needs this
     * @param hasLateTransactions true if some time can pass between the id of a transaction and its work
     */
    public record Settings(
            int minProcesses,
            int maxProcesses,
            int maxTransactions,
            int steps,
            boolean isCalm,
            boolean beginsAnywhere,
            boolean isReliable,
            boolean hasLateTransactions) {
        /** Faults of all kinds. */
        public static Settings usual() {
            return new Settings(3, 5, 4, 400, false, true, false, false);
        }

        /** Reordered messages, without faults. */
        public static Settings calm() {
            return new Settings(3, 5, 4, 400, true, true, false, false);
        }

        /** Faults of all kinds, four processes, and more transactions. For processes that forget outcomes. */
        public static Settings lasting() {
            return new Settings(4, 4, 10, 500, false, true, false, true);
        }

        /** Crashes, of which all processes learn immediately. */
        public static Settings reliable() {
            return new Settings(3, 5, 4, 400, false, false, true, false);
        }
    }

    /** A random step, with its relative frequency. */
    private enum Step {
        DELIVER(56),
        LOSE(5),
        REPEAT(6),
        FIRE(12),
        CRASH(4),
        RESTART(9),
        PAUSE(1),
        RESUME(2),
        CRASH_WITHIN_A_STEP(4);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }

        boolean needsUnreliableNetwork() {
            return this == LOSE || this == REPEAT || this == PAUSE;
        }

        boolean isFault() {
            return this == LOSE || this == REPEAT || this == CRASH || this == PAUSE || this == CRASH_WITHIN_A_STEP;
        }
    }

    private static final int CALM_ROUNDS = 60;

    /** Number of runs for one seed. A run takes little time. */
    public static final int RUNS = 60;

    /** Part of the failure text if a process is still in doubt at the end. */
    public static final String BLOCKED = CommitRule.AC5.name();

    private final Settings settings;
    private final SplittableRandom random;
    private final CommitCluster<M, R> cluster;
    private final int size;
    private final int density;
    /** Contains each step as often as its weight. */
    private final List<Step> steps = new ArrayList<>();

    private final TreeMap<TransactionId, List<NodeId>> members = new TreeMap<>();
    private final TreeMap<String, Vote> cast = new TreeMap<>();
    private final TreeSet<NodeId> down = new TreeSet<>();
    private final TreeMap<NodeId, Long> numbers = new TreeMap<>();

    /** Transactions that have an id, but no work yet. */
    private final TreeMap<TransactionId, List<NodeId>> late = new TreeMap<>();

    private CommitWorld(Settings settings, Protocol<M, R> protocol, SplittableRandom random, ClusterListener listener) {
        this.settings = settings;
        this.random = random;
        this.size = settings.minProcesses() + random.nextInt(settings.maxProcesses() - settings.minProcesses() + 1);
        this.cluster = new CommitCluster<>(protocol, size, this::vote, listener);
        this.density = 1 + random.nextInt(2);
        // Each run has its own mix of faults: some errors need many faults of one kind, and none of another.
        for (Step step : Step.values()) {
            int times = step.isFault() ? new int[] {0, 1, 1, 3}[random.nextInt(4)] : 1;
            if (settings.isReliable() && step.needsUnreliableNetwork()) {
                times = 0;
            }
            steps.addAll(Collections.nCopies(step.weight * times, step));
        }
    }

    /** Runs all runs of one seed. Returns the first violation of a rule, or null. */
    public static <M, R> @Nullable String run(
            Settings settings, Protocol<M, R> protocol, long seed, ClusterListener listener) {
        SplittableRandom runs = new SplittableRandom(seed);
        for (int run = 1; run <= RUNS; run++) {
            try {
                new CommitWorld<>(settings, protocol, runs.split(), listener).run();
            } catch (InvariantViolationException broken) {
                return "seed " + seed + ", run " + run + ": " + broken.getMessage();
            }
        }
        return null;
    }

    /** Returns the random vote of a member, which is always the same for one transaction. */
    private Vote vote(NodeId member, TransactionId transaction) {
        return cast.computeIfAbsent(member + " " + transaction, key -> {
            int drawn = random.nextInt(20);
            return drawn == 0 ? Vote.NO : drawn == 1 ? Vote.READ_ONLY : Vote.YES;
        });
    }

    private void run() {
        int transactions = 1 + random.nextInt(settings.maxTransactions());
        for (int step = 0; step < settings.steps(); step++) {
            if (members.size() < transactions && random.nextInt(8) == 0) {
                beginOne();
            } else if (settings.isCalm()) {
                deliverOne();
            } else {
                randomStep();
            }
            startLateTransaction();
            detectFailures();
        }
        cluster.endFaults();
        detectFailures();
        boolean isSettled = cluster.runWithoutFaults(CALM_ROUNDS);
        checkEnd(isSettled);
    }

    /** Delivers or drops the last messages of a crashed process, and then reports the crash to all others. */
    private void detectFailures() {
        if (!settings.isReliable()) {
            return;
        }
        for (NodeId node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                if (down.remove(node)) {
                    tellAll(new Event.Trusted<>(node));
                    down.forEach(other -> cluster.event(node, new Event.Suspected<>(other)));
                }
            } else if (down.add(node)) {
                cluster.deliverAll(envelope -> envelope.from().equals(node) && random.nextBoolean());
                cluster.lose(envelope -> envelope.from().equals(node));
                tellAll(new Event.Suspected<>(node));
            }
        }
    }

    private void tellAll(Event<M> news) {
        for (NodeId node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                cluster.event(node, news);
            }
        }
    }

    private void beginOne() {
        NodeId origin = NodeId.of(1 + random.nextInt(size));
        if (!cluster.isUp(origin)) {
            return;
        }
        List<NodeId> chosen = new ArrayList<>();
        for (NodeId node : cluster.nodes()) {
            if (random.nextInt(3) < density) {
                chosen.add(node);
            }
        }
        if (chosen.isEmpty()) {
            chosen.add(origin);
        }
        long number = numbers.merge(origin, 1L, Long::sum);
        TransactionId transaction = new TransactionId(origin, cluster.incarnation(origin), number);
        members.put(transaction, chosen);
        if (settings.hasLateTransactions() && random.nextInt(3) == 0) {
            late.put(transaction, chosen);
        } else {
            start(transaction, chosen);
        }
    }

    private void startLateTransaction() {
        if (!late.isEmpty() && random.nextInt(20) == 0) {
            TransactionId transaction = List.copyOf(late.keySet()).get(random.nextInt(late.size()));
            start(transaction, Objects.requireNonNull(late.remove(transaction)));
        }
    }

    private void start(TransactionId transaction, List<NodeId> chosen) {
        NodeId origin = transaction.origin();
        for (NodeId member : chosen) {
            // Sometimes the request to work is lost.
            if (settings.isCalm() || random.nextInt(30) > 0) {
                cluster.join(member, transaction);
            }
        }
        NodeId asks =
                settings.beginsAnywhere() && random.nextBoolean() ? chosen.get(random.nextInt(chosen.size())) : origin;
        if (cluster.isUp(asks)) {
            cluster.begin(asks, transaction, chosen);
        }
    }

    private void randomStep() {
        NodeId node = NodeId.of(1 + random.nextInt(size));
        switch (steps.get(random.nextInt(steps.size()))) {
            case DELIVER -> deliverOne();
            case LOSE -> loseOne();
            case REPEAT -> repeatOne();
            case FIRE -> {
                // With a reliable network, a timeout is longer than a message delay.
                if (!settings.isReliable() || cluster.inFlight().isEmpty()) {
                    cluster.tick(node, random.nextLong());
                }
            }
            case CRASH -> cluster.crash(node, random.nextInt(cluster.pending(node) + 1));
            case RESTART -> cluster.restart(node);
            case PAUSE -> cluster.pause(node);
            case RESUME -> cluster.resume(node);
            case CRASH_WITHIN_A_STEP -> {
                List<Long> moment = List.of(cluster.effects() + 1 + random.nextInt(8));
                cluster.crashAtEffects(moment, random.nextInt(6) == 0);
            }
        }
    }

    private void deliverOne() {
        List<CommitCluster.Envelope<M>> onTheWay = cluster.inFlight();
        if (!onTheWay.isEmpty()) {
            cluster.deliver(onTheWay.get(random.nextInt(onTheWay.size())), false);
        }
    }

    private void loseOne() {
        List<CommitCluster.Envelope<M>> onTheWay = cluster.inFlight();
        if (!onTheWay.isEmpty()) {
            CommitCluster.Envelope<M> unlucky = onTheWay.get(random.nextInt(onTheWay.size()));
            cluster.lose(envelope -> envelope.number() == unlucky.number());
        }
    }

    private void repeatOne() {
        List<CommitCluster.Envelope<M>> onTheWay = cluster.inFlight();
        if (!onTheWay.isEmpty()) {
            cluster.deliver(onTheWay.get(random.nextInt(onTheWay.size())), true);
        }
    }

    private void checkEnd(boolean isSettled) {
        if (!isSettled) {
            throw CommitRule.AC5.broken("a process is still in doubt");
        }
        for (NodeId node : cluster.nodes()) {
            if (!cluster.locked(node).isEmpty()) {
                throw CommitRule.AC5.broken(node + " still has locks of " + cluster.locked(node));
            }
        }
        members.forEach(this::checkEnd);
    }

    private void checkEnd(TransactionId transaction, List<NodeId> parts) {
        boolean isCommitted = cluster.checker().outcomes(transaction).contains(Outcome.COMMITTED);
        boolean allYes = true;
        for (NodeId member : parts) {
            Vote vote = cluster.checker().vote(transaction, member);
            allYes &= vote == Vote.YES;
            if (isCommitted
                    && vote == Vote.YES
                    && cluster.checker().outcome(transaction, member) != Outcome.COMMITTED) {
                throw CommitRule.T1.broken(transaction + " is committed, and " + member + " lost its changes");
            }
        }
        if (settings.isCalm() && allYes && !isCommitted) {
            throw CommitRule.AC4.broken(transaction + " is not committed");
        }
    }
}
