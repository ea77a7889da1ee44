package synod.commit.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitRule;
import synod.commit.CountedEffects;
import synod.commit.TransactionId;
import synod.commit.TransactionIdSet;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Held;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.Message.Refused;
import synod.commit.paxos.Record.Forgotten;
import synod.commit.paxos.Record.Instances;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;
import synod.paxos.Durable;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Proposal;

/**
 * Acceptor of Paxos Commit. It keeps one {@link synod.paxos.Acceptor} for each instance of a transaction. All instances
 * share one record and one message (P4).
 */
final class Acceptor {
    private static final Bytes PREPARED = Bytes.wrap(new byte[] {1});
    private static final Bytes ABORTED = Bytes.wrap(new byte[] {0});

    /** Instances of one transaction, in the order of its members. */
    private final class Transaction {
        final TransactionId id;
        final List<NodeId> members;
        final List<synod.paxos.Acceptor> instances = new ArrayList<>();

        /** Proposals of ballot 0 that wait for those of the other members, so that one fsync is enough. */
        final TreeMap<NodeId, Held> gathered = new TreeMap<>();

        long deadline = Long.MAX_VALUE;
        int tries;

        Transaction(TransactionId id, List<NodeId> members, @Nullable List<AcceptorState> states) {
            this.id = id;
            this.members = members;
            for (int i = 0; i < members.size(); i++) {
                AcceptorState state = states == null ? AcceptorState.BLANK : states.get(i);
                instances.add(new synod.paxos.Acceptor(List.of(self), state));
            }
        }

        synod.paxos.Acceptor of(NodeId member) {
            int index = members.indexOf(member);
            if (index < 0) {
                throw CommitRule.P5.broken(id + " has no instance of " + member + ", only of " + members);
            }
            return instances.get(index);
        }

        List<AcceptorState> states() {
            List<AcceptorState> states = new ArrayList<>();
            for (synod.paxos.Acceptor instance : instances) {
                states.add(instance.state());
            }
            return states;
        }

        List<Held> accepted() {
            List<Held> held = new ArrayList<>();
            for (int i = 0; i < members.size(); i++) {
                Proposal proposal = instances.get(i).state().accepted();
                if (proposal != null) {
                    held.add(new Held(
                            members.get(i), proposal.ballot(), proposal.value().equals(PREPARED)));
                }
            }
            return held;
        }

        Ballot promised() {
            Ballot highest = Ballot.ZERO;
            for (synod.paxos.Acceptor instance : instances) {
                Ballot promised = instance.state().promised();
                highest = promised.isAbove(highest) ? promised : highest;
            }
            return highest;
        }
    }

    /** Collects the effects of all instances, so that they need one record and one message. */
    private static final class SharedEffects implements Effects<synod.paxos.Message, Durable, Bytes> {
        boolean hasChanged;

        @Nullable
        Ballot refusedFor;

        @Override
        public void persist(Durable record) {
            hasChanged = true;
        }

        @Override
        public void send(NodeId to, synod.paxos.Message message) {
            if (message instanceof synod.paxos.Message.Refused refused) {
                refusedFor = refused.promised();
            }
        }

        @Override
        public void sendAhead(NodeId to, synod.paxos.Message message) {
            send(to, message);
        }

        @Override
        public void deliver(long position, Bytes value) {
            // An acceptor delivers nothing.
        }

        @Override
        public void note(Note note) {
            // The notes of a single instance say nothing about the transaction.
        }
    }

    private final NodeId self;
    private final PaxosCommitSettings settings;
    private final TreeMap<TransactionId, Transaction> transactions = new TreeMap<>();
    private final TransactionIdSet forgotten = new TransactionIdSet();

    Acceptor(NodeId self, PaxosCommitSettings settings) {
        this.self = self;
        this.settings = settings;
    }

    void restore(Instances instances, long now) {
        Transaction transaction = new Transaction(instances.transaction(), instances.members(), instances.states());
        transaction.deadline = now + settings.phaseTimeoutNanos();
        transactions.put(transaction.id, transaction);
    }

    void restore(Forgotten record) {
        forgotten.add(record.transaction());
        transactions.remove(record.transaction());
    }

    /** Returns records that restore the current state, for a checkpoint. */
    List<Record> retained() {
        List<Record> records = new ArrayList<>();
        for (Transaction transaction : transactions.values()) {
            records.add(new Instances(transaction.id, transaction.members, transaction.states()));
        }
        for (TransactionId id : forgotten.all()) {
            records.add(new Forgotten(id));
        }
        return records;
    }

    long deadline() {
        long earliest = Long.MAX_VALUE;
        for (Transaction transaction : transactions.values()) {
            earliest = Math.min(earliest, transaction.deadline);
        }
        return earliest;
    }

    boolean hasForgotten(TransactionId id) {
        return forgotten.contains(id);
    }

    /** Handles phase 1a for all instances. It first accepts the waiting proposals of ballot 0, because they arrived earlier. */
    void onLead(long now, NodeId leader, Lead lead, CountedEffects<Message, Record> out) {
        if (forgotten.contains(lead.transaction())) {
            out.send(leader, new Forget(lead.transaction()));
            return;
        }
        Transaction transaction = open(now, lead.transaction(), lead.members());
        SharedEffects shared = new SharedEffects();
        acceptGathered(transaction, shared);
        for (synod.paxos.Acceptor instance : transaction.instances) {
            instance.onPrepare(leader, new synod.paxos.Message.Prepare(lead.ballot()), shared);
        }
        record(transaction, shared, out);
        if (transaction.promised().equals(lead.ballot())) {
            out.send(leader, new Promise(transaction.id, lead.ballot(), transaction.accepted()));
        } else {
            out.send(leader, new Refused(transaction.id, lead.ballot(), transaction.promised()));
        }
    }

    /** Handles phase 2a of a participant for its own instance, or of a leader for all instances. */
    void onAccept(long now, NodeId from, Accept accept, CountedEffects<Message, Record> out) {
        TransactionId id = accept.transaction();
        if (forgotten.contains(id)) {
            out.note(new Ignored(id, accept, Reason.TOO_LATE));
            return;
        }
        Transaction transaction = open(now, id, accept.members());
        SharedEffects shared = new SharedEffects();
        if (isOwn(from, accept)) {
            Held own = accept.proposals().get(0);
            if (transaction.of(from).state().promised().isBelow(own.ballot())) {
                transaction.gathered.put(from, own);
                if (transaction.gathered.size() < transaction.members.size()) {
                    return;
                }
                acceptGathered(transaction, shared);
            } else if (transaction.of(from).state().promised().isAbove(own.ballot())) {
                out.note(new Ignored(id, accept, Reason.TOO_LATE));
                return;
            }
        } else {
            for (Held proposal : accept.proposals()) {
                accept(transaction, proposal, shared);
            }
        }
        record(transaction, shared, out);
        if (shared.refusedFor != null) {
            out.send(from, new Refused(id, accept.proposals().get(0).ballot(), shared.refusedFor));
        } else {
            tell(transaction, isOwn(from, accept) ? id.origin() : from, out);
        }
    }

    private static boolean isOwn(NodeId from, Accept accept) {
        return accept.proposals().size() == 1
                && accept.proposals().get(0).ballot().equals(Participant.ownBallot(from));
    }

    private void tell(Transaction transaction, NodeId leader, CountedEffects<Message, Record> out) {
        Accepted accepted = new Accepted(transaction.id, transaction.members, transaction.accepted());
        if (settings.notifiesMembers()) {
            for (NodeId member : transaction.members) {
                out.send(member, accepted);
            }
            if (transaction.promised().round() == 0) {
                return;
            }
        }
        out.send(leader, accepted);
    }

    private void acceptGathered(Transaction transaction, SharedEffects shared) {
        for (Held proposal : transaction.gathered.values()) {
            accept(transaction, proposal, shared);
        }
        transaction.gathered.clear();
    }

    private void accept(Transaction transaction, Held proposal, SharedEffects shared) {
        Bytes value = proposal.isPrepared() ? PREPARED : ABORTED;
        transaction
                .of(proposal.member())
                .onAccept(proposal.member(), new synod.paxos.Message.Accept(proposal.ballot(), value), shared);
    }

    private static void record(Transaction transaction, SharedEffects shared, CountedEffects<Message, Record> out) {
        if (shared.hasChanged) {
            out.persist(new Instances(transaction.id, transaction.members, transaction.states()));
        }
    }

    private Transaction open(long now, TransactionId id, List<NodeId> members) {
        Transaction transaction = transactions.get(id);
        if (transaction == null) {
            transaction = new Transaction(id, members, null);
            transaction.deadline = now + 4 * settings.phaseTimeoutNanos();
            transactions.put(id, transaction);
        } else if (!transaction.members.equals(members)) {
            throw CommitRule.P5.broken(id + " has the members " + transaction.members + ", now " + members);
        }
        return transaction;
    }

    /** P7: forgets a transaction that all participants have acknowledged. */
    void onForget(Forget forget, CountedEffects<Message, Record> out) {
        TransactionId id = forget.transaction();
        if (!forgotten.contains(id)) {
            forgotten.add(id);
            transactions.remove(id);
            out.persist(new Forgotten(id));
        }
    }

    /** Forgets transactions that have ended everywhere, and also that they have ended: no message about them will arrive. */
    void forgetBelow(TransactionId mark) {
        transactions.subMap(TransactionId.first(mark.origin()), mark).clear();
        forgotten.dropBelow(mark);
    }

    /** Returns transactions whose leader seems to have failed. This process must lead them. */
    List<Overdue> overdue(long now, long coin) {
        List<Overdue> overdue = new ArrayList<>();
        for (Transaction transaction : transactions.values()) {
            if (now >= transaction.deadline) {
                transaction.tries++;
                transaction.deadline =
                        now + settings.phaseTimeoutNanos() + settings.pauseNanos(transaction.tries, coin);
                overdue.add(new Overdue(transaction.id, transaction.members));
            }
        }
        return overdue;
    }

    /** Transaction without an outcome after the timeout. */
    record Overdue(TransactionId id, List<NodeId> members) {}

    /** Returns a line for each open transaction. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Transaction transaction : transactions.values()) {
            StringBuilder line = new StringBuilder(transaction.id + " acceptor: promised " + transaction.promised());
            for (Held held : transaction.accepted()) {
                line.append(", ")
                        .append(held.member())
                        .append(held.isPrepared() ? " prepared at " : " aborted at ")
                        .append(held.ballot());
            }
            if (!transaction.gathered.isEmpty()) {
                line.append(", waits with the proposals of ").append(transaction.gathered.keySet());
            }
            lines.add(line.toString());
        }
        return lines;
    }
}
