package synod.service.locks.master;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockRule;
import synod.service.locks.state.LockTable;

/**
 * The releases that clients regard as done, although this master has not applied them yet (decision 0049).
 *
 * <p>No client of the lock service can notice the difference. Later commands follow these releases in the log, and later reads of
 * locks wait for them. If the master fails, its successor serves nobody until each session has listed its handles or has ended.
 */
final class EarlyReleases {
    private final LockTable table;
    private final BiConsumer<LockCall, LockCommand> log;
    private final Consumer<LockCall> reader;

    /** These releases wait for the next command, so that one write to the disk has both. */
    private final List<LockCommand.Release> unsent = new ArrayList<>();

    private final ArrayDeque<LockCall> reads = new ArrayDeque<>();
    private long added;
    private long applied;

    /**
     * @param log submits a command
     * @param reader continues a read that has waited
     */
    EarlyReleases(LockTable table, BiConsumer<LockCall, LockCommand> log, Consumer<LockCall> reader) {
        this.table = table;
        this.log = log;
        this.reader = reader;
    }

    /**
     * Takes a release, unless its loss would be visible. A fence would then accept late writes of ZooKeeper clients, and a lock delay
     * would begin if the client failed too. Another client could join a shared lock, whose sequencer would then stay valid.
     *
     * @param isIdle true if no call waits for the log. Any such call might be a request for this lock
     * @return false if the reply must wait for the log
     */
    boolean offer(LockCommand.Release release, boolean isIdle) {
        LockNode node = table.node(release.instance());
        LockHold hold = node == null ? null : node.lock().holder(release.session(), release.handle());
        if (node == null || hold == null || hold.mode() == LockHold.Mode.SHARED) {
            return false;
        }
        if (hold.delayMillis() > 0 || table.fenceVersion(node) >= 0) {
            return false;
        }
        add(release);
        if (!isIdle || !node.lock().waiters().isEmpty()) {
            flush();
        }
        return true;
    }

    /**
     * Releases the locks that a client does not know of. The previous master may have lost an early release, or the release after a
     * late request.
     */
    void releaseOthers(long session, Set<LockRequest.Handle> known) {
        for (LockNode node : table.locked(session)) {
            for (LockHold hold : node.lock().of(session)) {
                if (!known.contains(new LockRequest.Handle(node.instance(), hold.handle()))) {
                    add(new LockCommand.Release(session, hold.handle(), node.instance()));
                }
            }
        }
        flush();
    }

    private void add(LockCommand.Release release) {
        unsent.add(release);
        added++;
    }

    /** Submits all releases that the log does not have yet. */
    void flush() {
        for (LockCommand.Release release : unsent) {
            LockCall call = new LockCall(0, 0, null);
            call.isEarlyRelease = true;
            log.accept(call, release);
        }
        unsent.clear();
    }

    /** Submits a command after all early releases. */
    void submit(LockCall call, LockCommand command) {
        call.releasesBefore = added;
        flush();
        log.accept(call, command);
    }

    /** Continues a read of locks when all releases up to now are applied. */
    void read(LockCall call) {
        call.releasesBefore = added;
        flush();
        reads.addLast(call);
        continueReads();
    }

    private void continueReads() {
        while (!reads.isEmpty() && reads.getFirst().releasesBefore <= applied) {
            reader.accept(reads.removeFirst());
        }
    }

    /** Returns the reads that still wait. */
    Collection<LockCall> reads() {
        return reads;
    }

    /** The state has answered a call of this master: it has applied the command, or it is new enough for the read. */
    void onAnswered(LockCall call) {
        if (call.releasesBefore > applied) {
            throw LockRule.RELEASE_KEPT.broken(applied + " of " + call.releasesBefore + " releases are applied");
        }
        if (call.isEarlyRelease) {
            applied++;
            continueReads();
        }
    }
}
