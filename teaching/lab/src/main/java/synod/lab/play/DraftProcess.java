package synod.lab.play;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Durable;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Event;
import synod.paxos.Message;
import synod.paxos.PaxosProcess;
import synod.paxos.PaxosRoles;
import synod.paxos.Proposal;
import synod.sim.Effect;
import synod.sim.EffectList;

/**
 * Process of a {@link PaxosDraft}. It has an acceptor of its own, and gives the real proposer the promises that the draft does
 * not wait for. So the production code needs no switch that turns a rule off.
 */
final class DraftProcess implements Core<Event, Message, Durable, Bytes> {
    /** The acceptor has not accepted a proposal. */
    record PassedOver(Proposal proposal) implements Note {}

    private final PaxosDraft draft;
    private final PaxosProcess process;
    private final PaxosRoles roles;
    private @Nullable Proposal accepted;
    private @Nullable Proposal first;

    DraftProcess(PaxosDraft draft, PaxosProcess process, PaxosRoles roles, AcceptorState restored) {
        this.draft = draft;
        this.process = process;
        this.roles = roles;
        this.accepted = restored.accepted();
    }

    @Override
    public void step(long now, Event event, Effects<Message, Durable, Bytes> out) {
        if (!(event instanceof Event.Received received)) {
            pass(now, event, out);
        } else if (received.message() instanceof Message.Prepare prepare) {
            out.send(
                    received.from(),
                    accepted == null || accepted.ballot().isBelow(prepare.ballot())
                            ? new Message.Promise(prepare.ballot(), accepted)
                            : new Message.Refused(prepare.ballot(), accepted.ballot()));
        } else if (received.message() instanceof Message.Accept accept) {
            onAccept(new Proposal(accept.ballot(), accept.value()), out);
        } else if (received.message() instanceof Message.Ask && accepted != null) {
            report(accepted, List.of(received.from()), out);
        } else if (received.message() instanceof Message.Promise promise && draft == PaxosDraft.WITHOUT_P2C) {
            roles.acceptors().forEach(acceptor -> pass(now, new Event.Received(acceptor, promise), out));
        } else {
            pass(now, event, out);
        }
    }

    private void onAccept(Proposal proposal, Effects<Message, Durable, Bytes> out) {
        if (first == null) {
            first = proposal;
        }
        if (draft.accepts(proposal, accepted, first)) {
            accepted = proposal;
            out.persist(new AcceptorState(proposal.ballot(), proposal));
            report(proposal, roles.policy().distinguished(roles.learners()), out);
        } else {
            out.note(new PassedOver(proposal));
        }
    }

    private static void report(Proposal vote, List<NodeId> learners, Effects<Message, Durable, Bytes> out) {
        learners.forEach(learner -> out.send(learner, new Message.Accepted(vote.ballot(), vote.value())));
    }

    /** Gives an event to the real proposer and learner. Without a first phase, each Prepare gets an empty promise at once. */
    private void pass(long now, Event event, Effects<Message, Durable, Bytes> out) {
        EffectList<Message, Durable, Bytes> effects = new EffectList<>();
        process.step(now, event, effects);
        for (Effect<Message, Durable, Bytes> effect : effects.effects()) {
            if (!draft.hasFirstPhase()
                    && effect instanceof Effect.Send<Message, Durable, Bytes> send
                    && send.message() instanceof Message.Prepare prepare) {
                process.step(now, new Event.Received(send.to(), new Message.Promise(prepare.ballot(), null)), out);
            } else {
                effect.replay(out);
            }
        }
    }

    @Override
    public long deadline() {
        return process.deadline();
    }
}
