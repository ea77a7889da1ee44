package synod.sim.world;

import synod.kernel.MalformedBytesException;
import synod.wire.zookeeper.ReplyDecoder;

/** Handles the reply to one request of a {@link SimClient}. */
public interface ReplyHandler {
    /** Ignores the reply. */
    ReplyHandler NONE = reply -> {};

    /** Called when the reply arrives. */
    void onReply(ReplyDecoder reply) throws MalformedBytesException;

    /** Called if the connection ends before the reply arrives. The result of the request is then unknown. */
    default void onLost() {}
}
