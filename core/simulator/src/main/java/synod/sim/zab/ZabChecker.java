package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.Transaction;
import synod.zab.ZabMembers;
import synod.zab.ZabRule;
import synod.zab.Zxid;

/**
 * Checks the rules of ZAB across all servers. It knows the one sequence of delivered transactions: each server must
 * deliver a prefix of it. So the rules I3 to I8 follow from one comparison.
 */
final class ZabChecker {
    private final Map<NodeId, ZabDisk> disks = new TreeMap<>();

    /** The members that any server has activated, by version. */
    private final TreeMap<Long, Membership> members = new TreeMap<>();

    /** All proposed transactions. */
    private final Map<Long, Transaction> proposed = new TreeMap<>();

    /** States after each delivered transaction, in order. The first one is the empty state. */
    private final List<ReplicaState> states = new ArrayList<>(List.of(ReplicaState.EMPTY));

    private final Map<Long, Integer> leaders = new TreeMap<>();

    ZabChecker(Membership first) {
        members.put(0L, first);
    }

    void add(NodeId server, ZabDisk disk) {
        disks.put(server, disk);
    }

    /** Returns the newest members that any server has activated. */
    Membership members() {
        return members.lastEntry().getValue();
    }

    /** A server activates members. Their voters must have everything that was delivered before. */
    private void onActivated(ZabMembers active) {
        members.put(active.version(), active.membership());
        requireQuorum(ZabRule.COMMITTED_SURVIVES, states.get(delivered()).zxid(), null);
    }

    /** Returns the number of transactions that at least one server has delivered. */
    int delivered() {
        return states.size() - 1;
    }

    void onProposed(Transaction transaction) {
        if (proposed.put(transaction.zxid(), transaction) != null) {
            throw ZabRule.ZXID_UNIQUE.broken(transaction + " is a second proposal with this zxid");
        }
    }

    /** A server writes a record. */
    void onWritten(int node, ZabDisk disk, Record written) {
        switch (written) {
            case Record.Appended appended -> requireProposed(node, appended.transaction());
            case Record.Replaced replaced ->
                replaced.transactions().forEach(transaction -> requireProposed(node, transaction));
            case Record.Truncated truncated -> {
                for (long removed : disk.after(truncated.zxid())) {
                    if (isDelivered(removed)) {
                        requireQuorum(ZabRule.COMMITTED_NOT_TRUNCATED, removed, disk);
                    }
                }
            }
            case Record.Configured configured -> onActivated(configured.active());
            case Record.AcceptedEpoch _, Record.CurrentEpoch _ -> {}
        }
    }

    private void requireProposed(int node, Transaction transaction) {
        if (!transaction.equals(proposed.get(transaction.zxid()))) {
            throw ZabRule.INTEGRITY.broken("n" + node + " logs " + transaction + ", which no leader has proposed");
        }
    }

    private boolean isDelivered(long zxid) {
        int low = 1;
        int high = states.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = states.get(middle).zxid();
            if (found == zxid) {
                return true;
            }
            if (found < zxid) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return false;
    }

    /** A message leaves its sender. */
    void onSent(int node, ZabDisk disk, Message message) {
        if (!(message instanceof Message.Ack ack)) {
            return;
        }
        long zxid = ack.zxid();
        long epoch = Zxid.epoch(zxid);
        if (disk.acceptedEpoch() < epoch) {
            throw ZabRule.EPOCHS_GROW.broken("n" + node + " answers in epoch " + epoch + " before its promise");
        }
        if (Zxid.counter(zxid) != 0 && !disk.contains(zxid)) {
            throw ZabRule.ACK_DURABLE.broken("n" + node + " acknowledges " + Zxid.text(zxid));
        }
        if (disk.currentEpoch() < epoch) {
            throw ZabRule.NEW_LEADER_DURABLE.broken("n" + node + " acknowledges " + Zxid.text(zxid));
        }
    }

    /** A server has applied a transaction. */
    void onDelivered(int node, ReplicaState state, Transaction transaction) {
        if (state.count() < states.size()) {
            requireKnown(node, state);
            return;
        }
        ReplicaState previous = states.get(states.size() - 1);
        if (!previous.apply(transaction).equals(state)) {
            throw ZabRule.PREFIX_CONSISTENCY.broken("n" + node + " delivers " + transaction + " after " + previous);
        }
        if (Zxid.epoch(transaction.zxid()) < Zxid.epoch(previous.zxid())) {
            throw ZabRule.GLOBAL_PRIMARY_ORDER.broken(transaction + " after " + Zxid.text(previous.zxid()));
        }
        requireProposed(node, transaction);
        requireQuorum(ZabRule.COMMIT_NEEDS_QUORUM, transaction.zxid(), null);
        states.add(state);
    }

    /** Requires that a transaction is durable on a quorum, without one disk. */
    private void requireQuorum(ZabRule rule, long zxid, @Nullable ZabDisk except) {
        int holders = 0;
        List<Member> voters = members().voters();
        for (Member voter : voters) {
            ZabDisk disk = disks.get(voter.id());
            holders += disk == null || disk.equals(except) || !disk.contains(zxid) ? 0 : 1;
        }
        if (2 * holders <= voters.size()) {
            throw rule.broken(Zxid.text(zxid) + " is durable on " + holders + " of " + voters.size() + " voters");
        }
    }

    /** A server has this state after a restart, a snapshot or a transaction. */
    void requireKnown(int node, ReplicaState state) {
        if (!states.get(Math.min(state.count(), states.size() - 1)).equals(state)) {
            throw ZabRule.PREFIX_CONSISTENCY.broken("n" + node + " has the state " + state + ", expected "
                    + states.get(Math.min(state.count(), states.size() - 1)));
        }
    }

    /** A leader is established. */
    void onEstablished(int node, long epoch, ReplicaState state) {
        Integer other = leaders.put(epoch, node);
        if (other != null) {
            throw ZabRule.ONE_LEADER_PER_EPOCH.broken("n" + other + " and n" + node + " lead in epoch " + epoch);
        }
        if (epoch >= ((TreeMap<Long, Integer>) leaders).lastKey() && state.count() < delivered()) {
            throw ZabRule.COMMITTED_SURVIVES.broken("n" + node + " leads in epoch " + epoch + " with " + state.count()
                    + " of " + delivered() + " delivered transactions");
        }
    }
}
