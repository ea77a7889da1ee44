package synod.feature.migration;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.DataChecks;
import synod.feature.FeatureContext;
import synod.replica.identity.data.DataProblem;
import synod.server.data.ApacheBlock;
import synod.server.data.ApacheLeftovers;
import synod.server.data.DataPaths;
import synod.server.files.TransferException;

/**
 * Retires the {@link ApacheLeftovers} when the way back through them has ended. After a takeover, that is the finish of the migration. An
 * import has no such step, so it gets the time of an upgrade.
 */
final class FinalMove {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long POLL_MILLIS = 500;
    private static final long LOOK_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The wall clock can jump, and an import can be old at the first start of this release. */
    private static final long SERVICE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final FeatureContext context;
    private final BooleanSupplier isFinished;
    private final LongSupplier monotonicNanos;
    private final ApacheLeftovers leftovers;
    private volatile boolean isDone;
    private volatile @Nullable Future<?> polls;

    /** For the event loop. */
    private boolean hasServed;

    private long firstServedNanos;
    private long nextLookNanos;

    /** @param isFinished true while the server serves clients, and its ensemble cannot go back to ZAB; for the event loop */
    FinalMove(FeatureContext context, BooleanSupplier isFinished, LongSupplier monotonicNanos) {
        this.context = context;
        this.isFinished = isFinished;
        this.monotonicNanos = monotonicNanos;
        this.leftovers = new ApacheLeftovers(DataPaths.of(context.configuration()));
    }

    void start() {
        try {
            if (leftovers.areRetired() && !DataChecks.mayHaveZooKeeperPeers(context.configuration())) {
                leftovers.retireDirectories();
            } else if (leftovers.lookAlive()) {
                log.warn(
                        "the files of ZooKeeper in {} get no more writes, so a backup of them restores old data. Replace"
                                + " such a job by synod.backup.dir or synod backup save",
                        leftovers.usual());
                polls = context.sockets().every(POLL_MILLIS, TimeUnit.MILLISECONDS, this::poll);
            }
            leftovers.makeReadable();
        } catch (IOException e) {
            giveUp(String.valueOf(e.getMessage()));
        }
    }

    private void poll() {
        Future<?> running = polls;
        if (isDone && running != null) {
            running.cancel(false);
        }
        if (isDone || !isFinished.getAsBoolean()) {
            return;
        }
        long now = monotonicNanos.getAsLong();
        if (!hasServed) {
            hasServed = true;
            firstServedNanos = now;
            nextLookNanos = now;
        }
        if (now - nextLookNanos >= 0) {
            nextLookNanos = now + LOOK_NANOS;
            long servedNanos = now - firstServedNanos;
            context.background().execute(() -> look(servedNanos));
        }
    }

    private void look(long servedNanos) {
        long periodNanos = context.configuration().upgrade().autoFinishNanos();
        ImportSource source = new ImportSource(leftovers.paths());
        try {
            if (ApacheBlock.isIn(leftovers.paths().dataDirectory())) {
                leftovers.retireFiles();
            } else if (servedNanos < Math.min(SERVICE_NANOS, periodNanos) || !source.isOlderThan(periodNanos)) {
                return;
            } else {
                DataProblem problem = source.beforeServing();
                if (problem != null) {
                    giveUp(problem.cause());
                    return;
                }
                leftovers.retireDirectories();
                source.onServed();
            }
            isDone = true;
            log.warn(
                    "the migration from ZooKeeper is final: moved its snapshots and logs from {} to {}. Delete them when Synod's"
                            + " own backups work",
                    leftovers.usual(),
                    leftovers.retired());
        } catch (IOException | TransferException e) {
            giveUp(e.toString());
        }
    }

    private void giveUp(String reason) {
        isDone = true;
        log.warn("left the old files of ZooKeeper in {}: {}. Take no backups of them", leftovers.usual(), reason);
    }
}
