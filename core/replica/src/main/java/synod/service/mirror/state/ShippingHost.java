package synod.service.mirror.state;

import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;

/** The rest of the ZooKeeper service, as the commands of log shipping use it. */
public interface ShippingHost {
    /** Returns the znodes. */
    Tree tree();

    /** Returns the sessions. */
    Sessions sessions();

    /** Returns the zxid of the last change. */
    long zxid();

    /** Sets the zxid of the last change. */
    void moveTo(long zxid);

    /** Returns true while the ensemble can return to ZAB, which has no mirrors. */
    boolean isMigrating();

    /**
     * Reports changed znodes to the clients.
     *
     * @param isJump true if the changes replace an unknown number of transactions
     */
    void onChanges(Changes changes, boolean isJump);

    /** Reports that a session has ended at the source. */
    void onSessionEnded(long session);

    /** Reports that {@link ShippingState#isReadOnly} or {@link ShippingState#serve} has changed. */
    void onAccessChanged();
}
