package synod.sim.commit;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Observer of a simulated cluster, for example to print or draw a run. */
public interface ClusterListener {
    /** Ignores everything. */
    ClusterListener NONE = new ClusterListener() {};

    /** A process sent a message. */
    default void sent(long number, NodeId from, NodeId to, String message) {}

    /** A message arrived. */
    default void arrived(long number) {}

    /** A message was lost. */
    default void lost(long number, String why) {}

    /** A process wrote a record, which is not durable yet. */
    default void persisted(NodeId node, String record) {}

    /** Returns true if the fsync that a process needs now ends only with {@link CommitCluster#completeFsync}. */
    default boolean delaysFsync(NodeId node) {
        return false;
    }

    /** An fsync made all records of a process durable. */
    default void forced(NodeId node) {}

    /** A resource received the outcome of a transaction. */
    default void concluded(NodeId node, TransactionId transaction, Outcome outcome) {}

    /** A process reported a note. */
    default void noted(NodeId node, Note note) {}

    /** A process has handled an event. */
    default void stepped(NodeId node, List<String> view) {}

    /** A process crashed. */
    default void crashed(NodeId node) {}

    /** A process restarted. */
    default void restarted(NodeId node, List<String> view) {}
}
