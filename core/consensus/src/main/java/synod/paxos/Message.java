package synod.paxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * Message between processes. It may be lost, repeated or late. Safety never depends on its arrival. The phases are those
 * of <i>Paxos Made Simple</i>, section 2.2.
 */
public sealed interface Message {
    /** Calls the method of {@code handler} for this kind of message. */
    void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out);

    /**
     * Phase 1a, proposer to acceptors. Asks for a promise to accept nothing below {@code ballot}, and for the accepted
     * proposal.
     */
    record Prepare(Ballot ballot) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onPrepare(from, this, out);
        }
    }

    /**
     * Phase 1b, acceptor to proposer. The acceptor will accept nothing below {@code ballot}.
     *
     * @param accepted the accepted proposal with the highest ballot, or null
     */
    record Promise(Ballot ballot, @Nullable Proposal accepted) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onPromise(from, this, out);
        }
    }

    /** Phase 2a, proposer to acceptors. Asks them to accept the value, after a majority has promised the ballot. */
    record Accept(Ballot ballot, Bytes value) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onAccept(from, this, out);
        }
    }

    /** Phase 2b, acceptor to learners. The acceptor has accepted the value under the ballot. */
    record Accepted(Ballot ballot, Bytes value) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onAccepted(from, this, out);
        }
    }

    /**
     * Acceptor to proposer. The acceptor has promised a higher ballot than that of the request. This message is not needed
     * for safety. It lets a proposer skip the rounds that would be refused too.
     *
     * @param ballot the refused ballot
     * @param promised the higher ballot
     */
    record Refused(Ballot ballot, Ballot promised) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onRefused(from, this, out);
        }
    }

    /** Learner to learner. A majority has accepted the value under the ballot. */
    record Chosen(Ballot ballot, Bytes value) implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onChosen(from, this, out);
        }
    }

    /** Learner to learners and acceptors. Asks for the chosen value, or for accepted proposals. */
    record Ask() implements Message {
        @Override
        public void handle(NodeId from, Handler handler, Effects<Message, Durable, Bytes> out) {
            handler.onAsk(from, this, out);
        }
    }

    /** One method per kind of message. A new kind does not compile until every handler has a method for it. */
    interface Handler {
        void onPrepare(NodeId proposer, Prepare prepare, Effects<Message, Durable, Bytes> out);

        void onPromise(NodeId acceptor, Promise promise, Effects<Message, Durable, Bytes> out);

        void onAccept(NodeId proposer, Accept accept, Effects<Message, Durable, Bytes> out);

        void onAccepted(NodeId acceptor, Accepted accepted, Effects<Message, Durable, Bytes> out);

        void onRefused(NodeId acceptor, Refused refused, Effects<Message, Durable, Bytes> out);

        void onChosen(NodeId learner, Chosen chosen, Effects<Message, Durable, Bytes> out);

        void onAsk(NodeId learner, Ask ask, Effects<Message, Durable, Bytes> out);
    }
}
