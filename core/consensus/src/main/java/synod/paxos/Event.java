package synod.paxos;

import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/** Input of a {@link PaxosProcess}. */
public sealed interface Event {
    /** Calls the method of {@code handler} for this kind of event. */
    void handle(long now, Handler handler, Effects<Message, Durable, Bytes> out);

    /** One method per kind of event. A new kind does not compile until every handler has a method for it. */
    interface Handler {
        /** See {@link Received}. */
        void onReceived(long now, Received event, Effects<Message, Durable, Bytes> out);

        /** See {@link Tick}. */
        void onTick(long now, Tick event, Effects<Message, Durable, Bytes> out);

        /** See {@link Propose}. */
        void onPropose(long now, Propose event, Effects<Message, Durable, Bytes> out);
    }

    /** A message has arrived. */
    record Received(NodeId from, Message message) implements Event {
        @Override
        public void handle(long now, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onReceived(now, this, out);
        }
    }

    /**
     * The deadline of the process has passed.
     *
     * @param coin 64 random bits. The process has no random generator of its own
     */
    record Tick(long coin) implements Event {
        @Override
        public void handle(long now, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onTick(now, this, out);
        }
    }

    /** A client of this process asks it to get {@code value} chosen. */
    record Propose(Bytes value) implements Event {
        @Override
        public void handle(long now, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onPropose(now, this, out);
        }
    }
}
