package synod.commit.pruning;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitProcess;
import synod.commit.CountedEffects;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/**
 * Wraps a process of a commit protocol, and makes it forget transactions that have ended everywhere. It passes all events
 * and effects on, except messages about forgotten transactions.
 *
 * @param <M> messages of the commit protocol
 * @param <R> records of the commit protocol
 */
public final class OutcomePruning<M, R> implements CommitProcess<Message<M>, Record<R>> {
    private final NodeId self;
    private final long incarnation;
    private final PruningSettings settings;
    private final Function<M, TransactionId> transactionOf;
    private final CommitProcess<M, R> inner;

    /** For each origin, the mark below which no transaction begins here any more. */
    private final TreeMap<NodeId, TransactionId> promised = new TreeMap<>();

    /** For each origin, the mark below which all transactions have ended everywhere. */
    private final TreeMap<NodeId, TransactionId> pruned = new TreeMap<>();

    /** Promises of the other processes about the transactions of this origin. */
    private final TreeMap<NodeId, TransactionId> othersPromised = new TreeMap<>();

    private long newestNumber;
    private long nextRequestAt;
    private long delivered;

    private OutcomePruning(
            NodeId self,
            long incarnation,
            PruningSettings settings,
            Function<M, TransactionId> transactionOf,
            CommitProcess<M, R> inner) {
        this.self = self;
        this.incarnation = incarnation;
        this.settings = settings;
        this.transactionOf = transactionOf;
        this.inner = inner;
    }

    /**
     * Restores a process from its journal.
     *
     * @param incarnation number of this incarnation; greater than at each earlier start, 1 or more
     * @param journal all durable records, oldest first; empty for a new process
     * @param transactionOf returns the transaction of a message
     * @param restore restores the process of the commit protocol from its own records
     */
    public static <M, R> OutcomePruning<M, R> restore(
            NodeId self,
            long incarnation,
            PruningSettings settings,
            List<Record<R>> journal,
            Function<M, TransactionId> transactionOf,
            Function<List<R>, CommitProcess<M, R>> restore) {
        List<R> records = new ArrayList<>();
        TreeMap<NodeId, TransactionId> promised = new TreeMap<>();
        TreeMap<NodeId, TransactionId> pruned = new TreeMap<>();
        for (Record<R> record : journal) {
            switch (record) {
                case Record.Inner<R> inner -> records.add(inner.record());
                case Record.Promised<R> mark -> raise(promised, mark.below());
                case Record.Pruned<R> mark -> raise(pruned, mark.below());
            }
        }
        OutcomePruning<M, R> restored =
                new OutcomePruning<>(self, incarnation, settings, transactionOf, restore.apply(List.copyOf(records)));
        restored.promised.putAll(promised);
        restored.pruned.putAll(pruned);
        pruned.values().forEach(restored.inner::forgetBelow);
        return restored;
    }

    private static boolean raise(Map<NodeId, TransactionId> marks, TransactionId below) {
        return raise(marks, below.origin(), below);
    }

    /** Raises a mark, and returns false if it already is as high. */
    private static boolean raise(Map<NodeId, TransactionId> marks, NodeId node, TransactionId below) {
        TransactionId former = marks.get(node);
        if (former != null && former.compareTo(below) >= 0) {
            return false;
        }
        marks.put(node, below);
        return true;
    }

    private static boolean isBelow(Map<NodeId, TransactionId> marks, TransactionId id) {
        TransactionId mark = marks.get(id.origin());
        return mark != null && id.compareTo(mark) < 0;
    }

    // ---- events

    @Override
    public void step(long now, Event<Message<M>> event, Effects<Message<M>, Record<R>, CommitAction> effects) {
        CountedEffects<Message<M>, Record<R>> out = new CountedEffects<>(effects, delivered);
        InnerEffects innerEffects = new InnerEffects(out);
        switch (event) {
            case Event.Received<Message<M>> received -> onMessage(now, received.from(), received.message(), out);
            case Event.Tick<Message<M>> tick -> inner.step(now, new Event.Tick<>(tick.coin()), innerEffects);
            case Event.Begin<Message<M>> begin ->
                begin(now, begin.transaction(), new Event.Begin<>(begin.transaction(), begin.participants()), out);
            case Event.Opened<Message<M>> opened -> {
                TransactionId id = opened.transaction();
                begin(now, id, new Event.Opened<>(id), out);
            }
            case Event.Joined<Message<M>> joined -> {
                TransactionId id = joined.transaction();
                join(now, id, new Event.Joined<>(id), out);
            }
            case Event.Joining<Message<M>> joining -> {
                TransactionId id = joining.transaction();
                join(now, id, new Event.Joining<>(id), out);
            }
            case Event.Voted<Message<M>> voted ->
                inner.step(now, new Event.Voted<>(voted.transaction(), voted.vote()), innerEffects);
            case Event.Abandon<Message<M>> abandon -> {
                TransactionId id = abandon.transaction();
                inner.step(now, new Event.Abandon<>(id), innerEffects);
            }
            case Event.Suspected<Message<M>> suspected -> {
                NodeId process = suspected.process();
                inner.step(now, new Event.Suspected<>(process), innerEffects);
            }
            case Event.Trusted<Message<M>> trusted -> {
                NodeId process = trusted.process();
                inner.step(now, new Event.Trusted<>(process), innerEffects);
            }
        }
        requestIfDue(out);
        delivered = out.delivered();
    }

    /** Begins a transaction, unless it is forgotten. */
    private void begin(long now, TransactionId id, Event<M> event, CountedEffects<Message<M>, Record<R>> out) {
        seen(id);
        if (isBelow(pruned, id)) {
            out.note(new Ignored(id, event, Reason.TOO_LATE));
        } else {
            inner.step(now, event, new InnerEffects(out));
        }
    }

    /** Starts work for a transaction, unless this process has promised not to. The work is then undone. */
    private void join(long now, TransactionId id, Event<M> event, CountedEffects<Message<M>, Record<R>> out) {
        seen(id);
        if (isBelow(promised, id) || isBelow(pruned, id)) {
            out.note(new Ignored(id, "work", Reason.TOO_LATE));
            out.deliver(new Conclude(id, Outcome.ABORTED));
        } else {
            inner.step(now, event, new InnerEffects(out));
        }
    }

    private void onMessage(long now, NodeId from, Message<M> message, CountedEffects<Message<M>, Record<R>> out) {
        switch (message) {
            case Message.Inner<M> inner -> onInner(now, from, inner.message(), out);
            case Message.PruneRequest<M> pruneRequest -> onRequest(from, pruneRequest.below(), out);
            case Message.PrunePromise<M> prunePromise -> {
                TransactionId below = prunePromise.below();
                if (below.origin().equals(self) && raise(othersPromised, from, below)) {
                    agree(out);
                }
            }
            case Message.Prune<M> prune -> prune(prune.below(), out);
        }
    }

    private void onInner(long now, NodeId from, M message, CountedEffects<Message<M>, Record<R>> out) {
        TransactionId id = transactionOf.apply(message);
        seen(id);
        TransactionId mark = pruned.get(id.origin());
        if (mark == null || id.compareTo(mark) >= 0) {
            inner.step(now, new Event.Received<>(from, message), new InnerEffects(out));
            return;
        }
        out.note(new Ignored(id, message, Reason.TOO_LATE));
        if (!from.equals(self)) {
            // The sender may still wait for an answer about a transaction below the mark.
            out.send(from, new Message.Prune<>(mark));
        }
    }

    /** Answers with the mark below which everything has ended here, and promises to begin nothing below it. */
    private void onRequest(NodeId from, TransactionId below, CountedEffects<Message<M>, Record<R>> out) {
        TransactionId reached = lower(below, inner.oldestOpen(below.origin()));
        if (raise(promised, reached)) {
            out.persist(new Record.Promised<>(reached));
        }
        TransactionId answer = promised.get(below.origin());
        if (answer != null) {
            out.send(from, new Message.PrunePromise<>(answer));
        }
    }

    private static TransactionId lower(TransactionId one, @Nullable TransactionId other) {
        return other == null || one.compareTo(other) < 0 ? one : other;
    }

    // ---- origin of transactions

    private void seen(TransactionId id) {
        if (id.origin().equals(self) && id.incarnation() == incarnation) {
            newestNumber = Math.max(newestNumber, id.number());
        }
    }

    private void requestIfDue(CountedEffects<Message<M>, Record<R>> out) {
        if (newestNumber == 0 || newestNumber < nextRequestAt) {
            return;
        }
        nextRequestAt = newestNumber + settings.every();
        Message<M> question = new Message.PruneRequest<>(
                new TransactionId(self, incarnation, Math.max(1, newestNumber - settings.lag())));
        for (NodeId node : settings.processes()) {
            if (!node.equals(self)) {
                // Safe before the disk: a question promises nothing.
                out.sendAhead(node, question);
            }
        }
    }

    /** F1: forgets the transactions below the lowest promise of all processes. */
    private void agree(CountedEffects<Message<M>, Record<R>> out) {
        TransactionId agreed = new TransactionId(self, incarnation, Long.MAX_VALUE);
        for (NodeId node : settings.processes()) {
            TransactionId theirs = othersPromised.get(node);
            if (theirs == null && !node.equals(self)) {
                return;
            }
            agreed = lower(agreed, theirs);
        }
        agreed = lower(agreed, inner.oldestOpen(self));
        if (prune(agreed, out)) {
            for (NodeId node : settings.processes()) {
                if (!node.equals(self)) {
                    out.send(node, new Message.Prune<>(agreed));
                }
            }
        }
    }

    private boolean prune(TransactionId below, CountedEffects<Message<M>, Record<R>> out) {
        if (!raise(pruned, below)) {
            return false;
        }
        inner.forgetBelow(below);
        out.persist(new Record.Pruned<>(below));
        return true;
    }

    // ---- state

    @Override
    public long deadline() {
        return inner.deadline();
    }

    @Override
    public List<TransactionId> inDoubt() {
        return inner.inDoubt();
    }

    @Override
    public Map<TransactionId, Outcome> concluded() {
        return inner.concluded();
    }

    @Override
    public @Nullable TransactionId oldestOpen(NodeId origin) {
        return inner.oldestOpen(origin);
    }

    @Override
    public void forgetBelow(TransactionId mark) {
        inner.forgetBelow(mark);
    }

    @Override
    public List<Record<R>> retained() {
        List<Record<R>> records = new ArrayList<>();
        for (R record : inner.retained()) {
            records.add(new Record.Inner<>(record));
        }
        promised.values().forEach(below -> records.add(new Record.Promised<>(below)));
        pruned.values().forEach(below -> records.add(new Record.Pruned<>(below)));
        return records;
    }

    @Override
    public List<String> view() {
        List<String> lines = new ArrayList<>(inner.view());
        pruned.values().forEach(below -> lines.add("all transactions have ended below " + below));
        return lines;
    }

    /** Wraps the effects of the commit protocol's process. */
    private final class InnerEffects implements Effects<M, R, CommitAction> {
        private final CountedEffects<Message<M>, Record<R>> out;

        InnerEffects(CountedEffects<Message<M>, Record<R>> out) {
            this.out = out;
        }

        @Override
        public void persist(R record) {
            out.persist(new Record.Inner<>(record));
        }

        @Override
        public void send(NodeId to, M message) {
            out.send(to, new Message.Inner<>(message));
        }

        @Override
        public void sendAhead(NodeId to, M message) {
            // Safe before the disk for the reason that the commit protocol gives.
            out.sendAhead(to, new Message.Inner<>(message));
        }

        @Override
        public void deliver(long position, CommitAction action) {
            out.deliver(action);
        }

        @Override
        public void note(Note note) {
            out.note(note);
        }
    }
}
