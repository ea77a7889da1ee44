package synod.service.mirror.tasks;

import java.util.List;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.Subscriber;

/**
 * The state of log shipping on one server.
 *
 * @param position the position of this server; none if its ensemble has never shipped a log
 * @param oldest the position before the first entry of the change log; none without a change log
 * @param links the number of mirror servers and readers that are connected to this server
 * @param fences the pauses and fences that are in force
 * @param lockDelayMillis the whole duration for which the lock service waits for the clients of a predecessor; 0 if it does not wait
 */
public record ShippingStatus(
        Position position,
        Position oldest,
        long changeLogBytes,
        int links,
        Acknowledgement acknowledgement,
        List<Subscriber> subscribers,
        List<SourceFence> fences,
        int lockDelayMillis,
        List<MirrorStatus> mirrors) {
    /** The time at which this server answers a write. */
    public enum Acknowledgement {
        /** When its own ensemble has the write. */
        ASYNC,
        /** When a mirror has the write too. */
        SEMI_SYNC,
        /** Like {@link #ASYNC}, because the semi-synchronous mirrors are late. */
        DEGRADED
    }
}
