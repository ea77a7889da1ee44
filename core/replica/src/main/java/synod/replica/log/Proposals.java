package synod.replica.log;

import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;

/** Puts the commands of a leader into the log: a new feature level, and the request batches that wait. */
public final class Proposals {
    private final LogSettings settings;
    private final OrderedLog log;
    private final LogApplier applier;
    private final LevelSchedule levels;
    private final BatchRouter batches;
    private final Runnable afterEach;
    private int inFlightCommands;

    /** @param afterEach runs after each proposal, which may have been applied at once */
    public Proposals(
            LogSettings settings,
            OrderedLog log,
            LogApplier applier,
            LevelSchedule levels,
            BatchRouter batches,
            Runnable afterEach) {
        this.settings = settings;
        this.log = log;
        this.applier = applier;
        this.levels = levels;
        this.batches = batches;
        this.afterEach = afterEach;
    }

    /** Returns true if all proposed commands are applied. */
    public boolean isIdle() {
        return inFlightCommands == 0;
    }

    /** A command was applied. */
    public void onApplied() {
        inFlightCommands = Math.max(0, inFlightCommands - 1);
    }

    /** Forgets the proposed commands, because they belong to an earlier leadership or were dropped. */
    public void reset() {
        inFlightCommands = 0;
    }

    /** Proposes while there is room. Commands grow while earlier ones are in flight. */
    public void propose(long now, long wallMillis) {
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
