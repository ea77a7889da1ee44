package synod.replica.identity;

import synod.kernel.LogLine;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.links.Scheduler;

/** Logs a problem of a running member when it begins or changes, and once a minute. */
final class StateLog {
    private static final long REMINDER_NANOS = 60_000_000_000L;

    private final Scheduler loop;
    private boolean wasOvertaken;
    private String logged = "";
    private long loggedAt;
    private long explainedAt;

    StateLog(Scheduler loop) {
        this.loop = loop;
    }

    void report(Diagnosis diagnosis, IdentityStatus status) {
        reportStatus(diagnosis, status);
        boolean isOvertaken = diagnosis.node().isOvertaken();
        if (wasOvertaken && !isOvertaken) {
            loop.log(
                    LogLine.warn(
                            "the other side of the split brain no longer stops this server, so it may serve its own history again. If that history is to be discarded, stop this server"));
        }
        wasOvertaken = isOvertaken;
    }

    private void reportStatus(Diagnosis diagnosis, IdentityStatus status) {
        long now = diagnosis.now();
        ForeignClusters foreign = diagnosis.foreign();
        boolean needsAdmin = status.state() == State.FOREIGN
                || status.state() == State.STUCK
                || status.remedy() == Remedy.CHOOSE_SIDE;
        boolean isUnexplained = status.remedy() == Remedy.CHECK_VOTERS || status.remedy() == Remedy.COMPARE_SEEDS;
        explainedAt = isUnexplained ? explainedAt : now;
        // After the last voter has connected, the election needs a moment.
        boolean isSettling = isUnexplained && now - explainedAt < Diagnosis.LASTING_NANOS;
        boolean isLasting = diagnosis.loss().lostNanos(now) >= Diagnosis.LASTING_NANOS;
        boolean isProblem = needsAdmin || (status.remedy() != Remedy.NONE && !isSettling && isLasting);
        String text = isProblem
                ? status.text()
                : foreign.isLasting()
                        ? ForeignClusters.cause(foreign.voters()) + ". " + Remedy.CHOOSE_CLUSTER.advice()
                        : "";
        if (!text.isEmpty() && (!text.equals(logged) || now - loggedAt >= REMINDER_NANOS)) {
            loggedAt = now;
            boolean isUsual = (status.state() == State.BOOTSTRAPPING && status.remedy() != Remedy.FIND_CLUSTER)
                    || status.state() == State.NON_MEMBER;
            LogLine.Level level = needsAdmin ? LogLine.Level.ERROR : isUsual ? LogLine.Level.INFO : LogLine.Level.WARN;
            loop.log(LogLine.of(level, "state {}: {}", status.state().word(), text)
                    .limitedPer(text));
        }
        logged = text;
    }
}
