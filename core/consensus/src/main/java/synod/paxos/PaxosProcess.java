package synod.paxos;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Durable.ProposerState;
import synod.paxos.Event.Propose;
import synod.paxos.Event.Received;
import synod.paxos.Event.Tick;
import synod.paxos.Message.Accept;
import synod.paxos.Message.Accepted;
import synod.paxos.Message.Ask;
import synod.paxos.Message.Chosen;
import synod.paxos.Message.Prepare;
import synod.paxos.Message.Promise;
import synod.paxos.Message.Refused;
import synod.paxos.PaxosNote.Declined;
import synod.paxos.PaxosNote.Ignored;
import synod.paxos.PaxosNote.Reason;

/**
 * Process that takes part in single-decree Paxos, with one to three roles. It passes each event to the matching role and
 * makes no protocol decisions itself.
 *
 * <p>The process accepts a message only if its sender has the matching role. So a majority of answers is always a majority
 * of acceptors.
 */
public final class PaxosProcess implements Core<Event, Message, Durable, Bytes> {
    private final PaxosRoles members;
    private final @Nullable Proposer proposer;
    private final @Nullable Acceptor acceptor;
    private final @Nullable Learner learner;

    private PaxosProcess(NodeId self, PaxosRoles members, ProposerState proposing, AcceptorState accepting, long now) {
        this.members = members;
        List<NodeId> informed = members.policy().distinguished(members.learners());
        this.proposer = members.proposers().contains(self)
                ? new Proposer(self, members.acceptors(), members.retryNanos(), proposing)
                : null;
        this.acceptor = members.acceptors().contains(self) ? new Acceptor(informed, accepting) : null;
        this.learner = members.learners().contains(self) ? new Learner(self, members, now) : null;
    }

    /**
     * Restores a process from its disk.
     *
     * @param journal all records that the process has persisted, oldest first; empty for a new process
     * @param now monotonic nanoseconds on the clock of this process
     */
    public static PaxosProcess restore(NodeId self, PaxosRoles members, List<Durable> journal, long now) {
        ProposerState proposing = ProposerState.BLANK;
        AcceptorState accepting = AcceptorState.BLANK;
        for (Durable record : journal) {
            switch (record) {
                case ProposerState state -> proposing = state;
                case AcceptorState state -> accepting = state;
            }
        }
        return new PaxosProcess(self, members, proposing, accepting, now);
    }

    /** Returns the chosen proposal, or null if this process does not know it. */
    public @Nullable Proposal learnt() {
        return learner == null ? null : learner.learnt();
    }

    @Override
    public void step(long now, Event event, Effects<Message, Durable, Bytes> out) {
        switch (event) {
            case Received(NodeId from, Message message) -> onMessage(from, message, out);
            case Tick(long coin) -> onTick(now, coin, out);
            case Propose(Bytes value) -> onPropose(now, value, out);
        }
        if (proposer != null && learnt() != null) {
            proposer.onChosen();
        }
    }

    @Override
    public long deadline() {
        long proposing = proposer == null ? Long.MAX_VALUE : proposer.deadline();
        long learning = learner == null ? Long.MAX_VALUE : learner.deadline();
        return Math.min(proposing, learning);
    }

    /** Passes a message to its role, if its sender has the matching role. */
    private void onMessage(NodeId from, Message message, Effects<Message, Durable, Bytes> out) {
        switch (message) {
            case Prepare prepare -> {
                Acceptor role = admitted(acceptor, members.proposers(), from, prepare, out);
                if (role != null) {
                    role.onPrepare(from, prepare, out);
                }
            }
            case Promise promise -> {
                Proposer role = admitted(proposer, members.acceptors(), from, promise, out);
                if (role != null) {
                    role.onPromise(from, promise, out);
                }
            }
            case Accept accept -> {
                Acceptor role = admitted(acceptor, members.proposers(), from, accept, out);
                if (role != null) {
                    role.onAccept(from, accept, out);
                }
            }
            case Accepted accepted -> {
                Learner role = admitted(learner, members.acceptors(), from, accepted, out);
                if (role != null) {
                    role.onAccepted(from, accepted, out);
                }
            }
            case Refused refused -> {
                Proposer role = admitted(proposer, members.acceptors(), from, refused, out);
                if (role != null) {
                    role.onRefused(refused, out);
                }
            }
            case Chosen chosen -> {
                Learner role = admitted(learner, members.learners(), from, chosen, out);
                if (role != null) {
                    role.onChosen(chosen, out);
                }
            }
            case Ask ask -> onAsk(from, ask, out);
        }
    }

    private void onTick(long now, long coin, Effects<Message, Durable, Bytes> out) {
        if (proposer != null) {
            proposer.onTick(now, coin, out);
        }
        if (learner != null) {
            learner.onTick(now, coin, out);
        }
    }

    private void onPropose(long now, Bytes value, Effects<Message, Durable, Bytes> out) {
        if (proposer == null) {
            out.note(new Declined(value, Reason.RECEIVER_LACKS_ROLE));
        } else if (learnt() != null) {
            out.note(new Declined(value, Reason.ALREADY_LEARNT));
        } else {
            proposer.onPropose(now, value, out);
        }
    }

    /** Both roles can answer: a learner with the chosen value, an acceptor with its own vote. */
    private void onAsk(NodeId from, Ask ask, Effects<Message, Durable, Bytes> out) {
        if (learner != null && learner.learnt() != null) {
            learner.onAsk(from, ask, out);
        } else {
            Acceptor role = admitted(acceptor, members.learners(), from, ask, out);
            if (role != null) {
                role.onAsk(from, ask, out);
            }
        }
    }

    /** Returns {@code role}, or null if this process or the sender lacks the role for this message. */
    private <R> @Nullable R admitted(
            @Nullable R role,
            List<NodeId> senders,
            NodeId from,
            Message message,
            Effects<Message, Durable, Bytes> out) {
        if (role == null) {
            out.note(new Ignored(message, Reason.RECEIVER_LACKS_ROLE));
            return null;
        }
        if (!senders.contains(from)) {
            out.note(new Ignored(message, Reason.SENDER_LACKS_ROLE));
            return null;
        }
        return role;
    }
}
