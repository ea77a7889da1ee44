package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;

/**
 * Deterministic cluster of cores. Its network loses, repeats and reorders messages, its disks need time, and its nodes
 * crash between any two effects. It checks the rules with a view of all nodes.
 */
final class TestCluster {
    static final long MILLISECOND = 1_000_000L;

    private record Due(long time, long sequence, Runnable action) {}

    private record Proposed(Ballot ballot, long slot) {}

    private record Asked(TestNode node, int incarnation, long atLeast) {}

    final SplittableRandom random;
    final Membership membership;
    final PaxosSettings settings;
    final Map<NodeId, TestNode> nodes = new LinkedHashMap<>();
    long now;

    double lossRate;
    double doubleRate;
    long maxDelay = 5 * MILLISECOND;
    long maxDiskDelay = 4 * MILLISECOND;
    final boolean[][] isCut = new boolean[256][256];

    /** False if votes of an old generation may be on their way. Then the cluster only compares delivered values. */
    boolean countsVotes = true;

    final List<Note> notes = new ArrayList<>();
    final TreeMap<Long, Value> chosen = new TreeMap<>();
    private final Map<Proposed, Value> proposals = new LinkedHashMap<>();
    private final Map<Proposed, Long> votes = new LinkedHashMap<>();
    private final Map<Long, Asked> reads = new LinkedHashMap<>();
    int readsAnswered;
    private final PriorityQueue<Due> queue = new PriorityQueue<>(
            (a, b) -> a.time != b.time ? Long.compare(a.time, b.time) : Long.compare(a.sequence, b.sequence));
    private final ArrayDeque<String> trace = new ArrayDeque<>();
    private long sequence;
    private long nextToken;
    private long commands;

    TestCluster(long seed, Membership membership, PaxosSettings settings) {
        this.random = new SplittableRandom(seed);
        this.membership = membership;
        this.settings = settings;
        for (Member voter : membership.voters()) {
            add(voter.id());
        }
        for (NodeId observer : membership.observers()) {
            add(observer);
        }
    }

    private void add(NodeId id) {
        // The clocks drift by less than the settings allow.
        long ratePpb = random.nextLong(-settings.driftPerMille() * 400_000L, settings.driftPerMille() * 400_000L + 1);
        nodes.put(id, new TestNode(id, this, ratePpb, random.nextLong(-1_000_000_000L, 1_000_000_000_000L)));
    }

    void startAll() {
        for (TestNode node : nodes.values()) {
            if (!node.isUp()) {
                node.start();
            }
        }
    }

    TestNode node(int number) {
        TestNode node = nodes.get(NodeId.of(number));
        assertThat(node).isNotNull();
        return java.util.Objects.requireNonNull(node);
    }

    TestNode any() {
        return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
    }

    // ---- time

    void later(long delay, Runnable action) {
        queue.add(new Due(now + delay, sequence++, action));
    }

    void scheduleTick(TestNode node) {
        MultiPaxos core = node.core;
        if (core == null) {
            return;
        }
        long due = core.deadline() <= node.localTime(now) ? now : node.globalTime(core.deadline());
        if (due == Long.MAX_VALUE) {
            return;
        }
        int incarnation = node.incarnation;
        long deadline = core.deadline();
        queue.add(new Due(Math.max(due, now), sequence++, () -> {
            MultiPaxos current = node.core;
            if (current != null && node.incarnation == incarnation && current.deadline() == deadline) {
                node.step(new Event.Tick(random.nextLong()));
                MultiPaxos after = node.core;
                if (after != null && !node.isPaused() && after.deadline() <= node.localTime(now)) {
                    throw new AssertionError(node.id + ": a deadline stays in the past after its tick");
                }
            }
        }));
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!queue.isEmpty() && queue.peek().time <= end) {
            Due next = queue.remove();
            now = Math.max(now, next.time);
            next.action.run();
        }
        now = end;
    }

    long diskDelay() {
        return random.nextLong(50_000, maxDiskDelay + 50_001);
    }

    // ---- network

    void transmit(TestNode from, NodeId to, Message message) {
        onSent(from, message);
        if (from.id.equals(to)) {
            int incarnation = from.incarnation;
            later(1_000, () -> {
                if (from.incarnation == incarnation) {
                    from.step(new Event.Received(to, message));
                }
            });
            return;
        }
        if (isCut[from.id.value()][to.value()] || random.nextDouble() < lossRate) {
            return;
        }
        int copies = random.nextDouble() < doubleRate ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            later(random.nextLong(20_000, maxDelay + 20_001), () -> {
                TestNode target = nodes.get(to);
                if (target != null && target.isUp()) {
                    trace(to + " <- " + from.id + " " + message);
                    target.step(new Event.Received(from.id, message));
                }
            });
        }
    }

    void cut(NodeId one, NodeId other, boolean bothWays) {
        isCut[one.value()][other.value()] = true;
        isCut[other.value()][one.value()] |= bothWays;
    }

    void isolate(NodeId one) {
        for (NodeId other : nodes.keySet()) {
            cut(one, other, true);
        }
    }

    void heal() {
        for (boolean[] row : isCut) {
            java.util.Arrays.fill(row, false);
        }
        for (TestNode node : nodes.values()) {
            for (NodeId peer : nodes.keySet()) {
                if (!peer.equals(node.id)) {
                    node.step(new Event.LinkUp(peer));
                }
            }
        }
    }

    void calm() {
        lossRate = 0;
        doubleRate = 0;
        heal();
    }

    // ---- clients

    void propose() {
        TestNode leader = leader();
        if (leader != null && leader.core != null && leader.core.hasRoom()) {
            byte[] bytes = new byte[8 + random.nextInt(40)];
            long number = ++commands;
            for (int i = 0; i < 8; i++) {
                bytes[i] = (byte) (number >>> (8 * i));
            }
            leader.step(new Event.Propose(Bytes.wrap(bytes)));
        }
    }

    void read(TestNode node) {
        long atLeast = 0;
        for (TestNode other : nodes.values()) {
            atLeast = Math.max(atLeast, other.isUp() ? other.applied : 0);
        }
        long token = nextToken++;
        reads.put(token, new Asked(node, node.incarnation, atLeast));
        node.step(new Event.ReadIndex(token, true));
    }

    @org.jspecify.annotations.Nullable
    TestNode leader() {
        TestNode best = null;
        for (TestNode node : nodes.values()) {
            MultiPaxos core = node.core;
            if (core != null && core.status().isLeading()) {
                if (best == null
                        || best.core == null
                        || core.status().ballot().isAbove(best.core.status().ballot())) {
                    best = node;
                }
            }
        }
        return best;
    }

    // ---- checks

    private void onSent(TestNode from, Message message) {
        if (message instanceof Message.Accept accept) {
            for (int i = 0; i < accept.values().size(); i++) {
                Proposed proposed = new Proposed(accept.ballot(), accept.firstSlot() + i);
                Value before = proposals.putIfAbsent(proposed, accept.values().get(i));
                if (before != null && !before.equals(accept.values().get(i))) {
                    throw broken(proposed + " has two values: " + before + " and "
                            + accept.values().get(i));
                }
            }
        } else if (message instanceof Message.Accepted accepted) {
            for (long slot = accepted.firstSlot(); slot <= accepted.lastSlot(); slot++) {
                onVote(from, new Proposed(accepted.ballot(), slot));
            }
        }
    }

    private void onVote(TestNode from, Proposed proposed) {
        int index = (from.core == null ? membership : from.core.status().membership()).indexOf(from.id);
        if (index < 0) {
            throw broken(from.id + " votes and is no voter");
        }
        long set = votes.merge(proposed, 1L << index, (one, other) -> one | other);
        Value value = proposals.get(proposed);
        if (countsVotes && value != null && membership.quorums().isAcceptQuorum(set)) {
            onChosen(proposed.slot, value, "by votes under " + proposed.ballot);
        }
    }

    private void onChosen(long slot, Value value, String how) {
        Value before = chosen.putIfAbsent(slot, value);
        if (before != null && !before.equals(value)) {
            throw broken("slot " + slot + " was chosen as " + before + " and is chosen " + how + " as " + value);
        }
    }

    void onDelivered(TestNode node, long slot, Value value) {
        if (slot != node.applied + 1) {
            throw broken(node.id + " delivers " + slot + " after " + node.applied);
        }
        trace(node.id + " delivers " + slot + " " + value);
        if (countsVotes && membership.voters().size() > 1 && !value.equals(chosen.get(slot))) {
            throw broken(node.id + " delivers in " + slot + " what nobody chose: " + value);
        }
        onChosen(slot, value, "at " + node.id);
    }

    void onNote(TestNode node, Note note) {
        trace(node.id + " notes " + note);
        notes.add(note);
        if (note instanceof ConsensusNote.ReadReady ready) {
            Asked asked = reads.remove(ready.token());
            if (asked != null && asked.incarnation == node.incarnation && ready.slot() < asked.atLeast) {
                throw broken(node.id + " would read at " + ready.slot() + ", applied elsewhere: " + asked.atLeast);
            }
            readsAnswered++;
        } else if (note instanceof ConsensusNote.ReadRefused refused) {
            reads.remove(refused.token());
        } else if (note instanceof ConsensusNote.NeedsSnapshot needs) {
            later(20 * MILLISECOND, () -> install(node, node.incarnation, needs));
        }
    }

    private void install(TestNode node, int incarnation, ConsensusNote.NeedsSnapshot needs) {
        TestNode donor = nodes.get(needs.from());
        if (node.incarnation == incarnation && donor != null && donor.isUp() && donor.snapshotSlot >= needs.slot()) {
            trace(node.id + " installs the snapshot of " + donor.id + " at " + donor.snapshotSlot);
            long slot = donor.snapshotSlot;
            node.crash();
            node.snapshotSlot = Math.max(node.snapshotSlot, slot);
            node.start();
        }
    }

    void checkAfter(TestNode node, MultiPaxos core) {
        if (core.chosenUpTo() != node.applied) {
            throw broken(node.id + " says " + core.chosenUpTo() + " and delivered " + node.applied);
        }
        if (!core.liveness(node.localTime(now)).isLeaseValid()) {
            return;
        }
        for (TestNode other : nodes.values()) {
            MultiPaxos rival = other.core;
            if (rival != null
                    && rival.status().isLeading()
                    && rival.status().ballot().isAbove(core.status().ballot())) {
                throw broken(node.id + " trusts its lease while " + other.id + " leads under "
                        + rival.status().ballot());
            }
        }
    }

    AssertionError broken(String what) {
        return new AssertionError(what + "\n" + String.join("\n", trace));
    }

    void trace(String line) {
        trace.addLast(now / 1000 + " " + line);
        if (trace.size() > 400) {
            trace.removeFirst();
        }
    }

    /** Requires that all nodes run, vote and have applied the same slots within this time. */
    void requireConvergence(long withinNanos) {
        long end = now + withinNanos;
        long goal = -1;
        while (now < end) {
            run(50 * MILLISECOND);
            TestNode leader = leader();
            if (leader == null || leader.core == null) {
                continue;
            }
            if (goal < 0 && !leader.core.hasRoom()) {
                continue;
            }
            if (goal < 0) {
                propose();
                goal = leader.applied + 1;
            }
            long slowest = Long.MAX_VALUE;
            boolean allVote = true;
            for (TestNode node : nodes.values()) {
                slowest = Math.min(slowest, node.isUp() ? node.applied : 0);
                MultiPaxos core = node.core;
                allVote &= core != null && (core.status().isVoting() || membership.indexOf(node.id) < 0);
            }
            if (slowest >= goal && allVote) {
                return;
            }
        }
        StringBuilder state = new StringBuilder("no convergence towards " + goal);
        for (TestNode node : nodes.values()) {
            MultiPaxos core = node.core;
            state.append('\n').append(node.id).append(" applied ").append(node.applied);
            if (core != null) {
                state.append(", leader ")
                        .append(core.status().leader())
                        .append(", ballot ")
                        .append(core.status().ballot());
                state.append(", voting ")
                        .append(core.status().isVoting())
                        .append(", snapshot ")
                        .append(node.snapshotSlot);
            }
        }
        throw broken(state.toString());
    }
}
