package synod.replica.paxos;

import java.util.function.LongConsumer;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.multipaxos.Event;
import synod.multipaxos.Notice;
import synod.replica.catchup.CommandWindow;
import synod.replica.log.LogApplier;
import synod.replica.log.LogSettings;
import synod.replica.migration.LogSwitcher;

/**
 * Puts the commands of a leader into the log: the switch to ZAB, a new feature level, and the request batches that wait. A
 * {@link CommandWindow} limits the commands in flight.
 */
final class Proposer {
    private final PaxosLog log;
    private final LogApplier applier;
    private final LevelSchedule levels;
    private final BatchRouter batches;
    private final LogSwitcher switcher;
    private final LongConsumer afterEach;
    private final CommandWindow inFlight;
    private final EarlyCommands early;
    private boolean isLevelNew;

    /** The time of the last {@link #endOfBatch}. */
    private long checkedAt;

    /** @param afterEach takes the time after each proposal, which may have been applied at once */
    Proposer(
            LogSettings settings,
            PaxosLog log,
            LogApplier applier,
            LevelSchedule levels,
            BatchRouter batches,
            LogSwitcher switcher,
            EarlyCommands early,
            LongConsumer afterEach) {
        this.inFlight = new CommandWindow(settings);
        this.early = early;
        this.log = log;
        this.applier = applier;
        this.levels = levels;
        this.batches = batches;
        this.switcher = switcher;
        this.afterEach = afterEach;
    }

    LevelSchedule levels() {
        return levels;
    }

    LogSwitcher switcher() {
        return switcher;
    }

    /** A command was applied. */
    void onApplied(long now) {
        inFlight.onApplied(now);
        early.onApplied();
    }

    /** A command has raised the feature level. */
    void onLevelRaised() {
        levels.onDecided();
        isLevelNew = true;
    }

    /** This server begins or stops to lead. */
    void onLeading(boolean isLeading) {
        if (isLeading) {
            batches.onElected();
            early.clear();
            inFlight.clear();
        } else {
            batches.onSteppedDown();
        }
        levels.onLeading();
    }

    /** Some commands will not be chosen as they were proposed. */
    void onDropped() {
        inFlight.clear();
        levels.onDecided();
        batches.sendAll();
    }

    /**
     * Proposes everything that is due, if this server leads.
     *
     * @param isHeld true if commands must wait for a snapshot
     */
    void endOfBatch(long now, long wallMillis, boolean isHeld) {
        checkedAt = now;
        switcher.endOfBatch(now, inFlight.isEmpty());
        log.holdCommands(now, isHeld);
        if (applier.featureLevel() >= FeatureLevel.SEVENTH) {
            log.inform(Notice.Allowed.ASKER_VOTES);
        }
        if (applier.featureLevel() >= FeatureLevel.SIXTH) {
            log.inform(Notice.Allowed.SHORT_LEASES);
        }
        if (applier.featureLevel() >= FeatureLevel.FIFTH) {
            log.inform(Notice.Allowed.LOG_MATCHING);
        }
        if (early.areVotesAllowed(applier.featureLevel())) {
            log.inform(Notice.Allowed.EARLY_VOTES);
        }
        if (batches.leads() && !switcher.holdsProposals()) {
            proposeWhileRoom(now, wallMillis);
        }
        if (isLevelNew) {
            // An older release must notice the level at its start: the other servers refuse its connection.
            log.recordProgress();
            isLevelNew = false;
        }
    }

    /** Returns when {@link #endOfBatch} is due. */
    long deadline() {
        long due = Math.min(levels.deadline(applier.featureLevel(), checkedAt), switcher.deadline());
        long opensAt = inFlight.opensAt();
        return opensAt > checkedAt && !batches.proposals().isEmpty() ? Math.min(due, opensAt) : due;
    }

    private void proposeWhileRoom(long now, long wallMillis) {
        int level = levels.due(now, applier.featureLevel(), log.membership());
        if (level != FeatureLevel.NONE && log.hasRoom()) {
            levels.onProposed();
            early.onOtherCommand();
            propose(now, LogApplier.raise(level), false);
        }
        ProposalQueue queue = batches.proposals();
        while (levels.isServed(applier.featureLevel())
                && batches.leads()
                && !queue.isEmpty()
                && now >= inFlight.opensAt()
                && log.hasRoom()) {
            propose(now, queue.nextCommand(wallMillis, early::onBatch), applier.featureLevel() >= FeatureLevel.SEVENTH);
        }
    }

    private void propose(long now, Bytes command, boolean isOrdinary) {
        inFlight.onProposed(now, command.length());
        log.step(now, new Event.Propose(command, early.onProposed(applier.featureLevel()), isOrdinary));
        afterEach.accept(now);
    }
}
