package synod.feature.doctor;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.server.disk.HistoryFiles;
import synod.service.zookeeper.history.Reach;

/** Checks how far the history of znodes reaches. */
final class HistoryChecks {
    /** An operator needs about this long to notice a mistake, and to undo it. */
    private static final long ENOUGH_MILLIS = TimeUnit.HOURS.toMillis(1);

    private HistoryChecks() {}

    /** A start, a purge and the copy of a snapshot also shorten the history, but they are no mistake in the set-up. */
    static DoctorReport of(HistoryFiles.@Nullable Figures history) {
        if (history == null
                || history.reachMillis() >= ENOUGH_MILLIS
                || !List.of(Reach.Limit.SIZE, Reach.Limit.OVERLOAD, Reach.Limit.DISK)
                        .contains(history.reach().limit())) {
            return DoctorReport.EMPTY;
        }
        String problem = "The history of znodes reaches back only "
                + TimeUnit.MILLISECONDS.toMinutes(history.reachMillis()) + " min; "
                + history.reach().limit().reason() + ".";
        DoctorFinding finding = history.reach().limit() == Reach.Limit.SIZE
                ? FindingKind.SHORT_HISTORY.of(problem, "", Fix.set("synod.history.keepMiB", "MIB"))
                : FindingKind.SHORT_HISTORY.of(problem, "Check the disk of dataDir, and the log of the server.");
        return new DoctorReport(List.of(CheckArea.FOLDERS), List.of(finding));
    }
}
