package synod.service.locks.master;

import java.util.List;
import synod.service.locks.state.LockStatus;

/**
 * The work of one server for the clients of the lock service. Immutable. The counters begin with the replica.
 *
 * @param silentSessions the sessions that have not acknowledged this master; 0 on other servers
 * @param waitingChanges the changes that wait for the caches of clients; 0 on other servers
 * @param grants the replies that have granted a lock
 * @param expiredSessions the sessions that have expired while this server was the master
 * @param replies the number of replies for each status, in the order of its constants
 */
public record MasterFigures(
        int silentSessions, int waitingChanges, long grants, long expiredSessions, List<Long> replies) {
    /** Returns the number of replies with a status. */
    @SuppressWarnings("EnumOrdinal") // The list has one element for each constant, in their order.
    public long replies(LockStatus status) {
        return replies.get(status.ordinal());
    }
}
