package synod.lab.play;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.tasks.MirrorMessage;

/** An input of a server in a run of log shipping. */
sealed interface ShippingMessage {
    /** A message with its sender. */
    record Envelope(NodeId from, ShippingMessage message) {}

    /** A message within an ensemble. */
    record Internal(PeerMessage message) implements ShippingMessage {}

    /** A message between the ensembles; null if the sender closes the connection. */
    record Shipped(long connection, @Nullable MirrorMessage message) implements ShippingMessage {}

    /** The sender, a server of the same ensemble, has started or crashed. */
    record Presence(boolean isUp) implements ShippingMessage {}

    /** The timer has expired. */
    record Timeout(long coin) implements ShippingMessage {}

    /** A request of a client or of the operator. */
    record Order(String verb, String argument) implements ShippingMessage {}
}
