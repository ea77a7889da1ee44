package synod.sim.commit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitAction.Closed;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.Report;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.sim.Effect;
import synod.sim.EffectList;

/**
 * Simulated processes of a commit protocol, with their network, disks, clocks and resources. The caller decides when each
 * message arrives, each timer expires and each process crashes.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public final class CommitCluster<M, R> {
    /**
     * A message that has not arrived.
     *
     * @param number number of the message, from 1
     * @param delays length of the longest chain of messages that ends with this one
     */
    public record Envelope<M>(long number, NodeId from, NodeId to, M message, int delays) {}

    /** Chooses the votes of the resources. Null means that a resource does not answer. */
    @FunctionalInterface
    public interface Votes {
        @Nullable
        Vote of(NodeId member, TransactionId transaction);
    }

    private final class Host {
        final NodeId id;
        final List<R> durable = new ArrayList<>();
        final List<R> pending = new ArrayList<>();
        final ArrayDeque<Event<M>> inbox = new ArrayDeque<>();
        final TreeSet<TransactionId> locked = new TreeSet<>();
        Protocol.@Nullable SimulatedProcess<M, R> process;

        /** Effects that wait for a slow fsync. */
        List<Effect<M, R, CommitAction>> delayed = List.of();

        boolean isPaused;
        long incarnation;
        long clock;
        int forced;
        int delays;

        Host(NodeId id) {
            this.id = id;
        }

        void start() {
            incarnation++;
            process = protocol.restore(id, incarnation, List.copyOf(durable), clock);
            locked.addAll(process.inDoubt());
            // After a restart the resource applies the durable outcomes again.
            process.concluded().forEach((transaction, outcome) -> checker.concluded(transaction, id, outcome));
        }

        void fsync() {
            if (!pending.isEmpty()) {
                durable.addAll(pending);
                pending.clear();
                forced++;
                listener.forced(id);
            }
        }
    }

    private final Protocol<M, R> protocol;
    private final Votes votes;
    private final ClusterListener listener;
    private final OutcomeChecker checker = new OutcomeChecker();
    private final TreeMap<NodeId, Host> hosts = new TreeMap<>();
    private final List<Envelope<M>> inFlight = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();
    private final TreeMap<String, Integer> sent = new TreeMap<>();
    private long envelopes;
    private long effects;
    private int delays;
    private TreeSet<Long> crashesAt = new TreeSet<>();
    private boolean crashesAll;

    /** Creates and starts processes 1 to {@code size}. */
    public CommitCluster(Protocol<M, R> protocol, int size, Votes votes, ClusterListener listener) {
        this.protocol = protocol;
        this.votes = votes;
        this.listener = listener;
        for (int i = 1; i <= size; i++) {
            Host host = new Host(NodeId.of(i));
            hosts.put(host.id, host);
            host.start();
        }
    }

    /** Returns the checker, which has seen all votes and outcomes. */
    public OutcomeChecker checker() {
        return checker;
    }

    /** Returns all notes of all processes. */
    public List<Note> notes() {
        return List.copyOf(notes);
    }

    /** Returns the current or latest incarnation of {@code node}, which is part of its transaction ids. */
    public long incarnation(NodeId node) {
        return host(node).incarnation;
    }

    /** Returns the number of fsyncs of {@code node}. */
    public int forced(NodeId node) {
        return host(node).forced;
    }

    /** Returns the number of messages between different processes, by kind. */
    public Map<String, Integer> sent() {
        return new TreeMap<>(sent);
    }

    /** Returns the number of messages between different processes. */
    public int messageCount() {
        return sent.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns the number of message delays until the last participant had its outcome. */
    public int delays() {
        return delays;
    }

    /** Returns the number of effects. A crash can happen before each effect. */
    public long effects() {
        return effects;
    }

    /**
     * Plans crashes before effects.
     *
     * @param numbers numbers of the effects, from 1
     * @param allProcesses true if all processes crash, false if only the process with the effect does
     */
    public void crashAtEffects(Collection<Long> numbers, boolean allProcesses) {
        crashesAt = new TreeSet<>(numbers);
        crashesAll = allProcesses;
    }

    /** Returns true if {@code node} is running or paused. */
    public boolean isUp(NodeId node) {
        return host(node).process != null;
    }

    /** Returns true if {@code node} is paused. */
    public boolean isPaused(NodeId node) {
        return host(node).isPaused;
    }

    /** Returns the time on the clock of {@code node}, in nanoseconds. */
    public long clock(NodeId node) {
        return host(node).clock;
    }

    /** Returns the time of the next tick of {@code node} on its own clock, or {@link Long#MAX_VALUE} for none. */
    public long deadline(NodeId node) {
        Protocol.SimulatedProcess<M, R> process = host(node).process;
        return process == null ? Long.MAX_VALUE : process.core().deadline();
    }

    /** Returns all processes in ascending order. */
    public List<NodeId> nodes() {
        return List.copyOf(hosts.keySet());
    }

    /** Returns the transactions about which {@code node} is in doubt. */
    public List<TransactionId> inDoubt(NodeId node) {
        Protocol.SimulatedProcess<M, R> process = host(node).process;
        return process == null ? List.of() : process.inDoubt();
    }

    /** Returns the transactions that have locks at {@code node}. */
    public List<TransactionId> locked(NodeId node) {
        return List.copyOf(host(node).locked);
    }

    /** Returns the durable records of {@code node}. */
    public List<R> journal(NodeId node) {
        return List.copyOf(host(node).durable);
    }

    /** Describes the state of {@code node}. */
    public List<String> view(NodeId node) {
        Protocol.SimulatedProcess<M, R> process = host(node).process;
        return process == null ? List.of("down") : process.view();
    }

    // ---- applications and resources

    /** The resource of {@code node} starts to work for a transaction. */
    public void join(NodeId node, TransactionId transaction) {
        Host host = host(node);
        if (host.process != null) {
            host.locked.add(transaction);
            handle(host, new Event.Joined<>(transaction));
        }
    }

    /** The application opens a transaction at its origin. Participants then join one by one. */
    public void open(TransactionId transaction) {
        checker.opened(transaction);
        handle(host(transaction.origin()), new Event.Opened<>(transaction));
    }

    /** The resource of {@code node} starts to work for an opened transaction. */
    public void joinOpened(NodeId node, TransactionId transaction) {
        Host host = host(node);
        if (host.process != null) {
            host.locked.add(transaction);
            handle(host, new Event.Joining<>(transaction));
        }
    }

    /** The application asks to commit an opened transaction. */
    public void beginOpened(TransactionId transaction) {
        handle(host(transaction.origin()), new Event.Begin<>(transaction, List.of()));
    }

    /** The application asks {@code node} to commit a transaction. */
    public void begin(NodeId node, TransactionId transaction, List<NodeId> members) {
        checker.began(transaction, members);
        handle(host(node), new Event.Begin<>(transaction, members));
    }

    /** The resource of {@code node} votes later than usual. */
    public void vote(NodeId node, TransactionId transaction, Vote vote) {
        answer(host(node), transaction, vote);
        handleWaiting(host(node));
    }

    /** Passes an event to {@code node}. */
    public void event(NodeId node, Event<M> event) {
        handle(host(node), event);
    }

    // ---- network

    /** Returns the messages that have not arrived, oldest first. */
    public List<Envelope<M>> inFlight() {
        return List.copyOf(inFlight);
    }

    /**
     * Delivers a message.
     *
     * @param isRepeated true if a copy of the message arrives later
     */
    public void deliver(Envelope<M> envelope, boolean isRepeated) {
        if (!isRepeated) {
            inFlight.remove(envelope);
        }
        Host receiver = host(envelope.to());
        if (receiver.process == null) {
            listener.lost(envelope.number(), "the receiver is not running");
            return;
        }
        if (receiver.isPaused) {
            inFlight.add(envelope);
            return;
        }
        listener.arrived(envelope.number());
        receiver.delays = Math.max(receiver.delays, envelope.delays());
        handle(receiver, new Event.Received<>(envelope.from(), envelope.message()));
    }

    /** Drops all matching messages, and returns their number. */
    public int lose(Predicate<Envelope<M>> filter) {
        int before = inFlight.size();
        inFlight.removeIf(envelope -> {
            if (filter.test(envelope)) {
                listener.lost(envelope.number(), "lost");
                return true;
            }
            return false;
        });
        return before - inFlight.size();
    }

    /** Delivers matching messages, oldest first, until there are none. This includes the answers to them. */
    public void deliverAll(Predicate<Envelope<M>> filter) {
        for (int i = 0; i < inFlight.size(); ) {
            Envelope<M> envelope = inFlight.get(i);
            if (filter.test(envelope) && !host(envelope.to()).isPaused) {
                deliver(envelope, false);
                i = 0;
            } else {
                i++;
            }
        }
    }

    /** Delivers all messages and all answers to them. */
    public void deliverAll() {
        deliverAll(envelope -> true);
    }

    // ---- time

    /** Moves the clock of {@code node} to its deadline, and sends it a tick. Returns false if it has no deadline. */
    public boolean tick(NodeId node, long coin) {
        Host host = host(node);
        if (host.process == null || host.isPaused) {
            return false;
        }
        long deadline = host.process.core().deadline();
        if (deadline == Long.MAX_VALUE) {
            return false;
        }
        host.clock = Math.max(host.clock, deadline);
        handle(host, new Event.Tick<>(coin));
        return true;
    }

    /** Moves the clock of {@code node} without a tick. */
    public void advanceClock(NodeId node, long nanos) {
        host(node).clock += nanos;
    }

    // ---- faults

    /** Crashes a process. It loses the records that no fsync covers, except the oldest {@code survivors}. */
    public void crash(NodeId node, int survivors) {
        crash(host(node), survivors);
    }

    private void crash(Host host, int survivors) {
        if (host.process == null) {
            return;
        }
        host.durable.addAll(host.pending.subList(0, Math.min(survivors, host.pending.size())));
        host.pending.clear();
        host.delayed = List.of();
        host.inbox.clear();
        host.locked.clear();
        host.process = null;
        host.isPaused = false;
        listener.crashed(host.id);
    }

    /** Returns the number of records of {@code node} that are not durable. */
    public int pending(NodeId node) {
        return host(node).pending.size();
    }

    /** Removes all but the first records of a crashed process, as a disk does that has lied about its fsyncs. */
    public void cutJournal(NodeId node, int size) {
        List<R> durable = host(node).durable;
        durable.subList(size, durable.size()).clear();
    }

    /** Ends an fsync that the listener has delayed, and continues the process. */
    public void completeFsync(NodeId node) {
        Host host = host(node);
        List<Effect<M, R, CommitAction>> rest = host.delayed;
        host.delayed = List.of();
        host.fsync();
        performAll(host, rest);
        handleWaiting(host);
    }

    /** Restarts a crashed process from its disk. */
    public void restart(NodeId node) {
        Host host = host(node);
        if (host.process == null) {
            host.start();
            listener.restarted(node, view(node));
        }
    }

    /** Pauses a process: it handles no events. */
    public void pause(NodeId node) {
        host(node).isPaused = true;
    }

    /** Continues a paused process. */
    public void resume(NodeId node) {
        host(node).isPaused = false;
        handleWaiting(host(node));
    }

    /** Ends all faults: every process runs again. */
    public void endFaults() {
        crashesAt = new TreeSet<>();
        for (Host host : hosts.values()) {
            restart(host.id);
            resume(host.id);
        }
    }

    /**
     * Ends all faults, and then delivers all messages and sends ticks until nothing happens any more.
     *
     * @param rounds maximum number of ticks for each process
     * @return true if no process is in doubt at the end
     */
    public boolean runWithoutFaults(int rounds) {
        endFaults();
        for (int round = 0; round < rounds; round++) {
            deliverAll();
            boolean fired = false;
            for (NodeId node : nodes()) {
                fired |= tick(node, round);
            }
            if (!fired && inFlight.isEmpty()) {
                break;
            }
        }
        return hosts.keySet().stream().allMatch(node -> inDoubt(node).isEmpty());
    }

    // ---- steps

    private void handle(Host host, Event<M> event) {
        host.inbox.add(event);
        handleWaiting(host);
    }

    private void handleWaiting(Host host) {
        while (host.process != null && !host.isPaused && host.delayed.isEmpty() && !host.inbox.isEmpty()) {
            EffectList<M, R, CommitAction> out = new EffectList<>();
            host.process.core().step(host.clock, host.inbox.remove(), out);
            performAll(host, out.effects());
        }
    }

    private void performAll(Host host, List<Effect<M, R, CommitAction>> all) {
        for (int i = 0; i < all.size(); i++) {
            Effect<M, R, CommitAction> effect = all.get(i);
            boolean needsFsync = effect instanceof Effect.Deliver
                    || (effect instanceof Effect.Send<M, R, CommitAction> send && !send.isAhead());
            if (needsFsync && !host.pending.isEmpty() && listener.delaysFsync(host.id)) {
                host.delayed = all.subList(i, all.size());
                return;
            }
            effects++;
            if (crashesAt.remove(effects)) {
                if (crashesAll) {
                    hosts.values().forEach(each -> crash(each, 0));
                } else {
                    crash(host, 0);
                }
                return;
            }
            perform(host, effect);
        }
        listener.stepped(host.id, view(host.id));
    }

    private void perform(Host host, Effect<M, R, CommitAction> effect) {
        if (effect instanceof Effect.Persist<M, R, CommitAction> persist) {
            host.pending.add(persist.record());
            listener.persisted(host.id, String.valueOf(persist.record()));
        } else if (effect instanceof Effect.Send<M, R, CommitAction> send) {
            if (!send.isAhead()) {
                host.fsync();
            }
            post(host, send.to(), send.message());
        } else if (effect instanceof Effect.Deliver<M, R, CommitAction> deliver) {
            host.fsync();
            perform(host, deliver.value());
        } else if (effect instanceof Effect.Tell<M, R, CommitAction> told) {
            notes.add(told.note());
            listener.noted(host.id, told.note());
        }
    }

    private void post(Host from, NodeId to, M message) {
        if (to.equals(from.id)) {
            from.inbox.add(new Event.Received<>(to, message));
            return;
        }
        envelopes++;
        sent.merge(message.getClass().getSimpleName(), 1, Integer::sum);
        inFlight.add(new Envelope<>(envelopes, from.id, to, message, from.delays + 1));
        listener.sent(envelopes, from.id, to, String.valueOf(message));
    }

    private void perform(Host host, CommitAction action) {
        TransactionId transaction = action.transaction();
        switch (action) {
            case CommitAction.PrepareResource _ -> {
                Vote vote = votes.of(host.id, transaction);
                if (vote != null) {
                    answer(host, transaction, vote);
                }
            }
            case Conclude conclude -> {
                Outcome outcome = conclude.outcome();
                host.locked.remove(transaction);
                delays = Math.max(delays, host.delays);
                // The listener comes first, so that it also sees an outcome that violates a rule.
                listener.concluded(host.id, transaction, outcome);
                checker.concluded(transaction, host.id, outcome);
            }
            case CommitAction.Enlisted _ -> checker.enlisted(transaction, host.id);
            case Closed closed -> checker.closed(transaction, closed.participants());
            case Report report -> checker.reported(transaction, report.result());
        }
    }

    private void answer(Host host, TransactionId transaction, Vote vote) {
        checker.voted(transaction, host.id, vote);
        if (vote != Vote.YES) {
            host.locked.remove(transaction);
        }
        host.inbox.add(new Event.Voted<>(transaction, vote));
    }

    private Host host(NodeId node) {
        Host host = hosts.get(node);
        if (host == null) {
            throw new IllegalArgumentException("unknown process " + node);
        }
        return host;
    }
}
