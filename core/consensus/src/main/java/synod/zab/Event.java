package synod.zab;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/** Input of a server. */
public sealed interface Event {
    /** A message arrived. Messages that this server sent to itself arrive in the same way. */
    record Received(NodeId from, Message message) implements Event {}

    /** Time has passed. A tick is due at {@link Zab#deadline()}; an earlier or additional one does no harm. */
    record Tick() implements Event {}

    /**
     * Proposes a transaction. Only an established leader with room in its window accepts it. Otherwise the transaction
     * is dropped and reported with {@link ZabNote.ProposalDropped}.
     *
     * @param data must not change
     * @param members the new members if the transaction changes them, otherwise null. See {@link Zab#canChangeTo}
     */
    record Propose(Bytes data, @Nullable Membership members) implements Event {
        /** Proposes a transaction that keeps the members. */
        public Propose(Bytes data) {
            this(data, null);
        }
    }

    /** A snapshot is durable on this server. A restart needs no transactions up to this one. */
    record SnapshotSaved(long zxid) implements Event {}
}
