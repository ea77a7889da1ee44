package synod.service.mirror.tasks;

import java.util.List;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.Position;

/**
 * The state of one mirror, as one of its servers knows it. Times are in milliseconds.
 *
 * @param cancellation the reason why the last promotion was cancelled; empty if it was not
 */
public record MirrorStatus(
        MirrorConfig config,
        MirrorControl control,
        MirrorPhase phase,
        String cancellation,
        Source source,
        Io io,
        Apply apply,
        Lag lag) {
    /**
     * The last news of the source.
     *
     * @param position the newest position that the source has told
     * @param silenceMillis the age of the last heartbeat; -1 if there was none
     * @param chain the ids of the ensembles through which the entries come
     */
    public record Source(Position position, long silenceMillis, long entriesPerSecond, int znodes, List<Long> chain) {}

    /** The activity of the I/O task. */
    public enum IoState {
        CONNECTING,
        STREAMING,
        COPYING,
        FULL,
        STOPPED,
        REFUSED,
        /** The source is Apache ZooKeeper, and this server is not the leader. Only the leader has a link. */
        STANDBY
    }

    /**
     * The I/O task.
     *
     * @param server the address of the last link
     * @param branchedAt the last common position, if the source refuses a branch; otherwise none
     * @param lastError empty if there was none; it stays until the next one
     */
    public record Io(
            IoState state,
            String server,
            Position received,
            long relayBytes,
            long retries,
            Position branchedAt,
            String lastError,
            long lastErrorMillis) {}

    /** The activity of the apply task. */
    public enum ApplyState {
        APPLYING,
        CAUGHT_UP,
        DELAYED,
        COPYING,
        STOPPED,
        FAILED
    }

    /**
     * The apply task.
     *
     * @param appliedMillis the source's time of the last applied entry; 0 if there was none
     * @param isCopying true if a copy is not complete, also while the task is stopped
     * @param copiedZnodes the progress of a copy
     * @param compared the end of the last comparison without a difference; none if there was none
     * @param failure empty unless the state is {@code FAILED}
     */
    public record Apply(
            ApplyState state,
            Position applied,
            long appliedMillis,
            long entriesPerSecond,
            boolean isCopying,
            long copiedZnodes,
            Position compared,
            String failure,
            long failureMillis) {}

    /**
     * The distance from the source. The numbers of entries include those that a filter leaves out.
     *
     * @param millis the age of the oldest entry that is not applied, without the wanted delay; 0 only after a recent heartbeat
     * @param isUncertain true without a recent heartbeat. The source may then have further entries
     * @param delayLeftMillis the time until the next entry is due
     */
    public record Lag(
            long millis, boolean isUncertain, long entriesToReceive, long entriesToApply, long delayLeftMillis) {}
}
