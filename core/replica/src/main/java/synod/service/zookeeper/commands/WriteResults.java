package synod.service.zookeeper.commands;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.tree.Identity;
import synod.tree.Reply;

/**
 * The results of the requests that the log applies, in the order of the log. The methods are called on every server, also
 * for requests of other servers' clients. {@link synod.replica.log.CommandLog#waiter} returns the connection that waits for the result here.
 */
public interface WriteResults {
    /** The next request is about to be applied. The state is the one after everything that was chosen before it. */
    default void beforeRequest() {}

    /**
     * The next result is that of this request. With ZAB, only the server that has received it knows it, and only if it audits.
     *
     * @param body valid until that result
     */
    default void onRequest(long session, List<Identity> identities, int type, Bytes body) {}

    /**
     * A write was applied or refused.
     *
     * @param changes the events that it causes; valid during the call only
     */
    default void onOperation(int xid, int type, long zxid, Reply reply, Changes changes) {}

    /**
     * The log has other members.
     *
     * @param changes the change of {@code /zookeeper/config}; valid during the call only
     */
    default void onMembership(long zxid, Changes changes) {}

    /**
     * The state of a lock has changed.
     *
     * @param changes the change of its fence; valid during the call only
     */
    default void onFence(Changes changes) {}

    /** A request had no effect because its session has ended. */
    default void onSessionUnknown(int xid, int type) {}

    /** A request had no effect because its session uses another connection now. */
    default void onSessionMoved() {}

    /** A session was not attached, because it has another attachment than the server of the request knew. */
    default void onAttachmentOvertaken() {}

    /** A client has brought a local session to a server that does not have it. */
    default void onLocalSessionRefused(long session, long tag) {}

    /** A session was created. */
    default void onSessionCreated(long session, int timeoutMillis, long attachment) {}

    /** A session continues over another connection. */
    default void onSessionAttached(long session, int timeoutMillis, long attachment) {}

    /** An attach had no effect: the session does not exist, or the password is wrong. */
    default void onSessionRefused() {}

    /** A session was revoked, or an attach had no effect for that reason. */
    default void onSessionRevoked(long session) {}

    /** A session was marked as silent. */
    default void onSessionMarked(long session) {}

    /** A local session became a session of the ensemble. */
    default void onSessionUpgraded(long session, int timeoutMillis, long attachment) {}

    /** A local session cannot become a session of the ensemble, because there is another one with its id. */
    default void onUpgradeRefused(long session) {}

    /** A session has ended: its client closed it, or it {@code expired}. */
    default void onSessionClosed(int xid, long session, boolean expired, long zxid, Changes changes) {}

    /**
     * A mirror has changed znodes.
     *
     * @param changes valid during the call only
     * @param isJump true if the changes replace an unknown number of transactions
     */
    default void onMirrored(Changes changes, boolean isJump) {}

    /** A session has ended at the source of this mirror. */
    default void onMirroredSessionEnded(long session) {}

    /** This ensemble has become read-only or writable, or accepts other clients. */
    default void onAccessChanged() {}

    /** The next result is a refusal because the data is full. */
    default void onDataFull() {}

    /** A session was not created, because there are too many. */
    default void onSessionsFull() {}
}
