package synod.replica.paxos;

import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.replica.log.LogApplier;
import synod.replica.log.LogSettings;
import synod.replica.log.OrderedLog;
import synod.replica.migration.LogSwitcher;

/**
 * Puts the commands of a leader into the log: the switch to ZAB, a new feature level, and the request batches that wait. Only a few
 * commands are in flight, so that the later ones grow meanwhile.
 */
final class Proposer {
    private final LogSettings settings;
    private final OrderedLog log;
    private final LogApplier applier;
    private final LevelSchedule levels;
    private final BatchRouter batches;
    private final LogSwitcher switcher;
    private final Runnable afterEach;
    private int inFlightCommands;
    private boolean isLevelNew;

    /** The time of the last {@link #endOfBatch}. */
    private long checkedAt;

    /** @param afterEach runs after each proposal, which may have been applied at once */
    Proposer(
            LogSettings settings,
            OrderedLog log,
            LogApplier applier,
            LevelSchedule levels,
            BatchRouter batches,
            LogSwitcher switcher,
            Runnable afterEach) {
        this.settings = settings;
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
    void onApplied() {
        inFlightCommands = Math.max(0, inFlightCommands - 1);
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
            inFlightCommands = 0;
        } else {
            batches.onSteppedDown();
        }
        levels.onLeading();
    }

    /** Some commands will not be chosen as they were proposed. */
    void onDropped() {
        inFlightCommands = 0;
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
        switcher.endOfBatch(now, inFlightCommands == 0);
        log.holdCommands(isHeld);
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
        return Math.min(levels.deadline(applier.featureLevel(), checkedAt), switcher.deadline());
    }

    private void proposeWhileRoom(long now, long wallMillis) {
        int level = levels.due(now, applier.featureLevel(), log.membership());
        if (level != FeatureLevel.NONE && log.hasRoom()) {
            levels.onProposed();
            propose(now, LogApplier.raise(level));
        }
        ProposalQueue queue = batches.proposals();
        while (applier.featureLevel() != FeatureLevel.NONE
                && batches.leads()
                && !queue.isEmpty()
                && inFlightCommands < settings.inFlightCommands()
                && log.hasRoom()) {
            propose(now, queue.nextCommand(wallMillis));
        }
    }

    private void propose(long now, Bytes command) {
        inFlightCommands++;
        log.propose(now, command);
        afterEach.run();
    }
}
