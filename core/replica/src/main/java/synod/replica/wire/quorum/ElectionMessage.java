package synod.replica.wire.quorum;

import org.jspecify.annotations.Nullable;
import synod.zab.Message;

/** Message to the election port of a server. {@link NotificationCodec} has the bytes. */
public sealed interface ElectionMessage {
    /**
     * A vote.
     *
     * @param tag null for a server of Apache ZooKeeper
     */
    record Vote(Message.Notification notification, @Nullable ServerTag tag) implements ElectionMessage {}

    /** Tells a server that may have missed it that the ensemble has switched its protocol. */
    record Switched(ProtocolSwitch change) implements ElectionMessage {}

    /**
     * Tells a server of Synod whether the sender is in sync with a leader. A stopping server asks for it.
     *
     * @param wantsAnswer true if the receiver must send its own state
     */
    record SyncState(boolean isInSync, boolean wantsAnswer) implements ElectionMessage {}
}
