package synod.sim.transactions;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Result;
import synod.commit.CommitRule;
import synod.commit.Event;
import synod.commit.TransactionId;
import synod.journal.DiskFailureException;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.transactions.Participant;
import synod.transactions.Participant.Identity;
import synod.transactions.ParticipantPort;
import synod.transactions.protocol.CommitProtocol;
import synod.transactions.store.StoreSettings;

/** A simulated participant. Its disk survives crashes. */
final class BankProcess<M, R> implements ParticipantPort<M> {
    /** Ends the current step of the participant at a planned crash. */
    private static final class CrashException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final StoreSettings SETTINGS = new StoreSettings(JournalSettings.tiny(), 3, 12);

    private final NodeId id;
    private final CommitProtocol<M, R> protocol;
    private final BankWorld<M, R> world;
    private final SimDisk disk;
    private @Nullable Participant<M, R> participant;
    private boolean hasRunBefore;
    private long incarnation;
    private long clock;
    private int crashIn;
    private CrashStyle style = CrashStyle.LOST;

    BankProcess(NodeId id, CommitProtocol<M, R> protocol, SplittableRandom random, BankWorld<M, R> world) {
        this.id = id;
        this.protocol = protocol;
        this.world = world;
        this.disk = new SimDisk(Chance.of(random));
        disk.probe(what -> countdown());
    }

    boolean isUp() {
        return participant != null;
    }

    long incarnation() {
        return incarnation;
    }

    /** Starts the process, unless it is running. If {@code crashesDuringStart} is true, it can crash before it is ready. */
    void start(boolean crashesDuringStart) {
        crashIn = crashesDuringStart ? 1 + (int) (clock % 11) : 0;
        if (participant != null) {
            return;
        }
        clock++;
        attempt(() -> {
            Identity identity = new Identity(id, SETTINGS, hasRunBefore);
            Participant<M, R> opened = Participant.open(identity, disk, protocol, this, clock);
            if (opened.hasLostJournal()) {
                throw CommitRule.T1.broken(id + " has lost its journal");
            }
            hasRunBefore = true;
            incarnation = opened.incarnation();
            participant = opened;
        });
    }

    void crash(CrashStyle how) {
        participant = null;
        crashIn = 0;
        disk.crash(how);
    }

    void crashSoon(int steps, CrashStyle how) {
        crashIn = steps;
        style = how;
    }

    void failFsync(CrashStyle how) {
        if (participant != null) {
            style = how;
            disk.failNextFsync();
        }
    }

    private void countdown() {
        if (crashIn > 0 && --crashIn == 0) {
            throw new CrashException();
        }
    }

    /** Runs a step that a planned crash can interrupt. */
    private void attempt(Runnable work) {
        try {
            work.run();
        } catch (CrashException | DiskFailureException crashed) {
            crash(style);
        }
    }

    private interface Step<M, R> {
        void on(Participant<M, R> participant);
    }

    private void run(Step<M, R> step) {
        Participant<M, R> running = participant;
        if (running != null) {
            attempt(() -> step.on(running));
        }
    }

    void join(TransactionId transaction, long start) {
        run(running -> running.join(clock, transaction, start));
    }

    void ask(TransactionId transaction, Transfer.StoreRequest next, long request) {
        run(running -> {
            if (next.value() == null) {
                running.read(clock, transaction, next.key(), request);
            } else {
                running.write(clock, transaction, next.key(), next.value(), request);
            }
        });
    }

    void happen(Event<M> event) {
        run(running -> running.happen(clock, event));
    }

    void receive(NodeId from, M message) {
        run(running -> running.receive(clock, from, message));
    }

    void flush() {
        run(running -> running.flush(clock));
    }

    /** Moves the clock to the deadline, and sends a tick. Returns false if there is no deadline. */
    boolean tick(long coin) {
        Participant<M, R> running = participant;
        if (running == null || running.deadline() == Long.MAX_VALUE) {
            return false;
        }
        clock = Math.max(clock, running.deadline());
        happen(new Event.Tick<>(coin));
        return true;
    }

    List<TransactionId> inDoubt() {
        return participant == null ? List.of() : participant.inDoubt();
    }

    boolean isOpen(TransactionId transaction) {
        return participant != null && participant.isOpen(transaction);
    }

    @Nullable
    Bytes value(String key) {
        return participant == null ? null : participant.values().get(key);
    }

    // ---- effects

    @Override
    public void send(NodeId to, M message) {
        countdown();
        world.send(id, to, message);
    }

    @Override
    public void report(TransactionId transaction, Result result) {
        world.reported(transaction, result);
    }

    @Override
    public void note(Note note) {}

    @Override
    public void read(long request, @Nullable Bytes value) {
        world.answered(request, value);
    }

    @Override
    public void written(long request) {
        world.answered(request, null);
    }

    /** Does nothing: the client gives up after a while. */
    @Override
    public void refused(long request, TransactionId transaction) {}

    /** Does nothing: the next request of the client is refused. */
    @Override
    public void wounded(TransactionId transaction) {}

    @Override
    public void wrote(Object record) {
        countdown();
    }

    @Override
    public void forced() {
        countdown();
    }
}
