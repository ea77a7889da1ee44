package synod.sim.transactions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Result;
import synod.commit.CommitRule;
import synod.commit.Event;
import synod.commit.TransactionId;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.sim.disk.CrashStyle;
import synod.transactions.protocol.CommitProtocol;
import synod.transactions.protocol.PaxosCommitProtocol;
import synod.transactions.protocol.PruningProtocol;
import synod.transactions.protocol.ThreePhaseProtocol;
import synod.transactions.protocol.TwoPhaseProtocol;

/**
 * Random transfers between three stores, with crashes, lost disk writes, and lost, repeated and reordered messages. Transfers
 * move money between two stores; audits read all accounts. Each committed audit must find the correct total, and so must the
 * check at the end.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public final class BankWorld<M, R> {
    /** Number of processes with accounts. They have the lowest ids. */
    static final int STORES = 3;

    private static final int ACCOUNTS = 3;
    private static final long BALANCE = 100;
    private static final long TOTAL = STORES * ACCOUNTS * BALANCE;
    private static final int STEPS = 500;
    private static final int CALM_ROUNDS = 400;
    private static final int MAX_CLIENTS = 4;
    private static final long PHASE_TIMEOUT_NANOS = 1_000_000_000L;
    private static final long RESEND_NANOS = 200_000_000L;
    private static final NodeId BANK = NodeId.of(STORES + 1);

    private final SplittableRandom random;
    private final CommitProtocol<M, R> protocol;
    private final boolean isCalm;
    private final boolean mayBlock;
    private final List<BankProcess<M, R>> processes = new ArrayList<>();
    private final List<Delivery> onTheWay = new ArrayList<>();
    private final List<Transfer> clients = new ArrayList<>();
    private final TreeMap<TransactionId, Transfer> begun = new TreeMap<>();
    private long requests;
    private long numbers;
    private long audits;

    private record Delivery(NodeId from, NodeId to, Bytes message) {}

    private BankWorld(SplittableRandom random, CommitProtocol<M, R> protocol, Kind kind) {
        this.random = random;
        this.protocol = protocol;
        this.isCalm = kind.isCalm;
        this.mayBlock = kind.mayBlock;
        for (int i = 1; i <= kind.size; i++) {
            processes.add(new BankProcess<>(NodeId.of(i), protocol, random.split(), this));
        }
    }

    /**
     * Runs each protocol once. With even seeds, the processes prune outcomes. Returns the first violation of a rule, or null.
     */
    public static @Nullable String run(long seed) {
        SplittableRandom acts = new SplittableRandom(seed);
        for (Presumption presumption : Presumption.values()) {
            String found = play(
                    "2PC, presumption " + presumption,
                    seed,
                    acts.split(),
                    new TwoPhaseProtocol(new TwoPhaseSettings(presumption, PHASE_TIMEOUT_NANOS, RESEND_NANOS)),
                    new Kind(STORES + 1, false, false));
            if (found != null) {
                return found;
            }
        }
        for (ThreePhaseVariant variant : ThreePhaseVariant.values()) {
            // These two variants can have two outcomes after a single lost message.
            boolean isFragile = variant == ThreePhaseVariant.TEXTBOOK || variant == ThreePhaseVariant.SKEEN;
            String found = play(
                    "3PC " + variant,
                    seed,
                    acts.split(),
                    new ThreePhaseProtocol(new ThreePhaseSettings(variant, PHASE_TIMEOUT_NANOS)),
                    new Kind(STORES + 1, isFragile, variant == ThreePhaseVariant.QUORUM));
            if (found != null) {
                return found;
            }
        }
        List<NodeId> acceptors = List.of(BANK, NodeId.of(STORES + 2), NodeId.of(1));
        for (boolean notifiesMembers : new boolean[] {false, true}) {
            String found = play(
                    "Paxos Commit",
                    seed,
                    acts.split(),
                    new PaxosCommitProtocol(
                            new PaxosCommitSettings(acceptors, notifiesMembers, PHASE_TIMEOUT_NANOS, RESEND_NANOS)),
                    new Kind(STORES + 2, false, false));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * Settings that depend on the protocol.
     *
     * @param size number of processes
     * @param isCalm true if messages can be reordered, but there are no faults
     * @param mayBlock true if a process may still be in doubt at the end
     */
    private record Kind(int size, boolean isCalm, boolean mayBlock) {}

    private static <M, R> @Nullable String play(
            String name, long seed, SplittableRandom random, CommitProtocol<M, R> protocol, Kind kind) {
        BankWorld<?, ?> world = seed % 2 != 0
                ? new BankWorld<>(random, protocol, kind)
                : new BankWorld<>(random, new PruningProtocol<>(protocol, pruning(kind.size)), kind);
        try {
            world.play();
            return null;
        } catch (RuntimeException broken) {
            return "seed " + seed + ", " + name + ": " + broken;
        }
    }

    /** Small limits, so that many outcomes are pruned, and some clients come too late. */
    private static PruningSettings pruning(int size) {
        return new PruningSettings(members(size), 3, 2);
    }

    private void play() {
        deposit();
        for (int step = 0; step < STEPS; step++) {
            randomStep();
        }
        settle();
        check();
    }

    /** Fills the accounts with the first transaction, without faults. */
    private void deposit() {
        processes.forEach(process -> process.start(false));
        Transfer first = open(BANK, members(STORES), 0);
        for (NodeId member : first.members) {
            for (int account = 0; account < ACCOUNTS; account++) {
                first.write(member, "a" + account, BALANCE);
            }
        }
        first.writeMarkers();
        advance(first);
        for (int i = 0; i < CALM_ROUNDS && first.result == null; i++) {
            deliverAll();
        }
        deliverAll();
        if (first.result != Result.COMMITTED) {
            throw CommitRule.AC4.broken("the deposit ended " + first.result);
        }
    }

    private static List<NodeId> members(int count) {
        List<NodeId> members = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            members.add(NodeId.of(i));
        }
        return members;
    }

    // ---- random steps

    private void randomStep() {
        BankProcess<M, R> process = processes.get(random.nextInt(processes.size()));
        int drawn = random.nextInt(100);
        if (drawn < 40) {
            deliverOne();
        } else if (drawn < 55) {
            process.flush();
        } else if (drawn < 78) {
            stepClient();
        } else if (drawn < 84) {
            if (!isCalm) {
                process.tick(random.nextLong());
            }
        } else if (drawn < 88) {
            giveUpOne();
        } else if (isCalm) {
            process.flush();
        } else if (drawn < 90) {
            loseOne();
        } else if (drawn < 91) {
            process.crash(style());
        } else if (drawn < 93) {
            process.crashSoon(1 + random.nextInt(12), style());
        } else if (drawn < 94) {
            process.failFsync(style());
        } else {
            process.start(random.nextInt(4) == 0);
        }
    }

    private CrashStyle style() {
        CrashStyle[] styles = CrashStyle.values();
        return styles[random.nextInt(styles.length)];
    }

    private void deliverOne() {
        if (onTheWay.isEmpty()) {
            return;
        }
        int index = random.nextInt(onTheWay.size());
        boolean isRepeated = !isCalm && random.nextInt(12) == 0;
        Delivery delivery = isRepeated ? onTheWay.get(index) : onTheWay.remove(index);
        deliver(delivery);
    }

    private void deliver(Delivery delivery) {
        BankProcess<M, R> receiver = process(delivery.to);
        receiver.receive(delivery.from, decode(delivery.message));
        if (random.nextBoolean()) {
            receiver.flush();
        }
    }

    private M decode(Bytes message) {
        try {
            return protocol.decodeMessage(message);
        } catch (MalformedBytesException malformed) {
            throw new AssertionError("the protocol cannot decode its own message", malformed);
        }
    }

    private void loseOne() {
        if (!onTheWay.isEmpty()) {
            onTheWay.remove(random.nextInt(onTheWay.size()));
        }
    }

    /** Starts a new client, or continues one. */
    private void stepClient() {
        if (clients.size() < MAX_CLIENTS && random.nextInt(3) == 0) {
            NodeId origin = NodeId.of(1 + random.nextInt(STORES + 1));
            boolean isAudit = random.nextInt(4) == 0;
            List<NodeId> members = members(STORES);
            if (!isAudit) {
                members.remove(random.nextInt(STORES));
                if (random.nextInt(8) == 0) {
                    members.remove(0);
                }
            }
            if (process(origin).isUp()) {
                Transfer transfer = open(origin, members, ++audits);
                transfer.isAudit = isAudit;
                transfer.plan(random, ACCOUNTS);
            }
        } else if (!clients.isEmpty()) {
            advance(clients.get(random.nextInt(clients.size())));
        }
    }

    private Transfer open(NodeId origin, List<NodeId> members, long start) {
        TransactionId id = new TransactionId(origin, process(origin).incarnation(), ++numbers);
        Transfer transfer = new Transfer(id, List.copyOf(members), start);
        clients.add(transfer);
        begun.put(id, transfer);
        return transfer;
    }

    /** Sends the next requests of a client. */
    private void advance(Transfer transfer) {
        if (!transfer.isJoined) {
            transfer.isJoined = true;
            for (NodeId member : transfer.members) {
                process(member).join(transfer.id, transfer.start);
            }
            return;
        }
        if (transfer.isAwaiting()) {
            return;
        }
        Transfer.StoreRequest next = transfer.next();
        while (next != null) {
            transfer.awaits(++requests, next);
            process(next.member()).ask(transfer.id, next, requests);
            next = transfer.isAwaiting() ? null : transfer.next();
        }
        if (!transfer.isAwaiting() && transfer.isDone() && !transfer.hasAsked) {
            transfer.hasAsked = true;
            process(transfer.id.origin()).happen(new Event.Begin<>(transfer.id, transfer.members));
        }
    }

    /** Lets a client give up, as after a timeout. */
    private void giveUpOne() {
        if (!clients.isEmpty()) {
            Transfer transfer = clients.remove(random.nextInt(clients.size()));
            if (!transfer.hasAsked) {
                giveUp(transfer);
            }
        }
    }

    private void giveUp(Transfer transfer) {
        clients.remove(transfer);
        for (NodeId member : transfer.members) {
            process(member).happen(new Event.Abandon<>(transfer.id));
        }
    }

    // ---- effects of the processes

    void send(NodeId from, NodeId to, M message) {
        onTheWay.add(new Delivery(from, to, protocol.encodeMessage(message)));
    }

    void answered(long request, @Nullable Bytes value) {
        for (Transfer transfer : clients) {
            transfer.answered(request, value);
        }
    }

    void reported(TransactionId transaction, Result result) {
        Transfer transfer = begun.get(transaction);
        if (transfer == null) {
            return;
        }
        if (transfer.result != null && transfer.result != Result.UNKNOWN && transfer.result != result) {
            throw CommitRule.AC2.broken(transaction + " was reported " + transfer.result + ", then " + result);
        }
        transfer.result = result;
        if (result == Result.COMMITTED && transfer.isAudit && transfer.seen() != TOTAL) {
            throw CommitRule.AC1.broken("audit " + transaction + " found " + transfer.seen() + " instead of " + TOTAL);
        }
        clients.remove(transfer);
    }

    // ---- end of the run

    /** Lets all clients continue, and delivers all messages once. */
    private void deliverAll() {
        for (Transfer transfer : List.copyOf(clients)) {
            advance(transfer);
        }
        processes.forEach(BankProcess::flush);
        List<Delivery> now = new ArrayList<>(onTheWay);
        onTheWay.clear();
        Collections.reverse(now);
        now.forEach(this::deliver);
        processes.forEach(BankProcess::flush);
    }

    private void settle() {
        List.copyOf(clients).forEach(transfer -> {
            if (!transfer.hasAsked) {
                giveUp(transfer);
            }
        });
        clients.clear();
        for (int round = 0; round < CALM_ROUNDS; round++) {
            // A planned failure of an fsync can still crash a process, so start all processes in each round.
            processes.forEach(process -> process.start(false));
            deliverAll();
            if (onTheWay.isEmpty()) {
                boolean ticked = false;
                for (BankProcess<M, R> process : processes) {
                    ticked |= process.tick(round);
                }
                if (!ticked && processes.stream().allMatch(BankProcess::isUp)) {
                    return;
                }
            }
        }
    }

    private void check() {
        if (mayBlock
                && processes.stream().anyMatch(process -> !process.inDoubt().isEmpty())) {
            // With this variant a connected majority can block. The total is then unknown.
            return;
        }
        long sum = 0;
        for (NodeId store : members(STORES)) {
            BankProcess<M, R> process = process(store);
            if (!process.inDoubt().isEmpty()) {
                throw CommitRule.AC5.broken(store + " is still in doubt about " + process.inDoubt());
            }
            for (int account = 0; account < ACCOUNTS; account++) {
                sum += amount(process.value("a" + account));
            }
        }
        if (sum != TOTAL) {
            throw CommitRule.AC1.broken("the total is " + sum + " instead of " + TOTAL);
        }
        begun.values().forEach(this::checkMarkers);
    }

    /** Checks that all participants contain the changes of a transaction, or none. */
    private void checkMarkers(Transfer transfer) {
        TreeSet<Boolean> marked = new TreeSet<>();
        for (NodeId member : transfer.members) {
            if (process(member).isOpen(transfer.id)) {
                throw CommitRule.AC5.broken(transfer.id + " has not ended at " + member);
            }
            marked.add(process(member).value(transfer.marker()) != null);
        }
        if (transfer.isAudit) {
            return;
        }
        if (marked.size() > 1) {
            throw CommitRule.AC1.broken(transfer.id + " is committed at some participants only");
        }
        if (transfer.result == Result.COMMITTED && marked.contains(false)) {
            throw CommitRule.AC2.broken(transfer.id + " was reported as committed, but its changes are missing");
        }
        if (transfer.result == Result.ABORTED && marked.contains(true)) {
            throw CommitRule.AC2.broken(transfer.id + " was reported as aborted, but its changes exist");
        }
    }

    static long amount(@Nullable Bytes value) {
        return value == null ? 0 : Long.parseLong(new String(value.toArray(), java.nio.charset.StandardCharsets.UTF_8));
    }

    private BankProcess<M, R> process(NodeId node) {
        return processes.get(node.value() - 1);
    }
}
