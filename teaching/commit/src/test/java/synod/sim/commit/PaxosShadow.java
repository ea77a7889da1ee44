package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitAction.Conclude;
import synod.commit.Event;
import synod.commit.Event.Received;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.threephase.Message;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Inquire;
import synod.commit.threephase.Message.PreAbort;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Refused;
import synod.commit.threephase.Message.Standing;
import synod.commit.threephase.Phase;
import synod.commit.threephase.Record;
import synod.commit.threephase.Record.Part;
import synod.commit.threephase.ThreePhaseVariant;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Acceptor;
import synod.paxos.Ballot;
import synod.paxos.Durable;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Proposal;
import synod.sim.EffectList;

/**
 * Runs E3PC and single-decree Paxos with the same messages, and compares them after every step. An election of E3PC is a ballot,
 * the last election is the promise, the last attempt is the accepted ballot, and pre-committed and pre-aborted are the two values.
 * The answers and the proposed values must be equal too.
 */
final class PaxosShadow implements Protocol<Message, Record> {
    private static final Bytes COMMIT = value("commit");
    private static final Bytes ABORT = value("abort");

    /** The participant of a transaction at one process. */
    private record Place(NodeId node, TransactionId transaction) {}

    /** An attempt of a participant that leads. */
    private record Attempt(Place leader, Ballot election) {}

    private record Choice(TransactionId transaction, Ballot election, Bytes value) {}

    private final Protocol<Message, Record> real = Protocols.threePhase(ThreePhaseVariant.E3PC);
    private final Map<Place, Acceptor> acceptors = new HashMap<>();
    private final Map<Attempt, Map<NodeId, Standing>> promises = new HashMap<>();
    private final Map<Choice, Set<NodeId>> accepted = new HashMap<>();
    private final Map<TransactionId, Integer> quorums = new HashMap<>();
    private final Map<TransactionId, Bytes> chosen = new HashMap<>();

    /** The number of comparisons of each kind. */
    int promised;

    int refused;
    int attemptsToCommit;
    int attemptsToAbort;
    int chosenToCommit;
    int chosenToAbort;

    private static Bytes value(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public TransactionId transaction(Message message) {
        return real.transaction(message);
    }

    @Override
    public SimulatedProcess<Message, Record> restore(NodeId self, long incarnation, List<Record> journal, long now) {
        if (incarnation == 1 && self.value() == 1) {
            // A new run starts, with the same ids.
            acceptors.clear();
            promises.clear();
            accepted.clear();
            quorums.clear();
            chosen.clear();
        }
        acceptors.keySet().removeIf(place -> place.node().equals(self));
        for (Record record : journal) {
            if (record instanceof Part part) {
                acceptors.put(new Place(self, part.transaction()), new Acceptor(List.of(), state(part)));
            }
        }
        SimulatedProcess<Message, Record> player = real.restore(self, incarnation, journal, now);
        return new SimulatedProcess<>() {
            @Override
            public Core<Event<Message>, Message, Record, CommitAction> core() {
                return new Beside(self, player.core());
            }

            @Override
            public List<TransactionId> inDoubt() {
                return player.inDoubt();
            }

            @Override
            public Map<TransactionId, Outcome> concluded() {
                return player.concluded();
            }

            @Override
            public List<String> view() {
                return player.view();
            }
        };
    }

    private static AcceptorState state(Part part) {
        return new AcceptorState(part.lastElected(), proposal(part.lastAttempt(), part.phase()));
    }

    private static @Nullable Proposal proposal(Ballot attempt, Phase phase) {
        return attempt.equals(Ballot.ZERO)
                ? null
                : new Proposal(attempt, phase == Phase.PRE_COMMITTED ? COMMIT : ABORT);
    }

    /** A process that handles each event with both protocols. */
    private final class Beside implements Core<Event<Message>, Message, Record, CommitAction> {
        private final NodeId self;
        private final Core<Event<Message>, Message, Record, CommitAction> core;

        Beside(NodeId self, Core<Event<Message>, Message, Record, CommitAction> core) {
            this.self = self;
            this.core = core;
        }

        @Override
        public long deadline() {
            return core.deadline();
        }

        @Override
        public void step(long now, Event<Message> event, Effects<Message, Record, CommitAction> effects) {
            Said said = new Said(effects);
            core.step(now, event, said);
            if (event instanceof Received<Message> received) {
                compare(received.from(), received.message(), said);
            }
            said.parts.forEach(part -> follow(part, event));
            said.sent.forEach(this::compareAttempt);
            said.concluded.forEach(PaxosShadow.this::compareOutcome);
        }

        private void compare(NodeId from, Message message, Said said) {
            Place place = new Place(self, message.transaction());
            Acceptor acceptor = acceptors.get(place);
            if (message instanceof Inquire inquire && acceptor != null && !said.isOver()) {
                EffectList<synod.paxos.Message, Durable, Bytes> answer = new EffectList<>();
                Ballot before = acceptor.state().promised();
                acceptor.onPrepare(from, new synod.paxos.Message.Prepare(inquire.election()), answer);
                if (inquire.election().isBelow(before)) {
                    assertThat(said.refusals()).containsExactly(before);
                    refused++;
                } else {
                    Standing standing = said.standing();
                    assertThat(proposal(standing.lastAttempt(), standing.phase()))
                            .isEqualTo(acceptor.state().accepted());
                    promised++;
                }
            } else if ((message instanceof PreCommit || message instanceof PreAbort)
                    && acceptor != null
                    && !said.isOver()) {
                Ballot election = election(message);
                Ballot before = acceptor.state().promised();
                acceptor.onAccept(from, new synod.paxos.Message.Accept(election, valueOf(message)), new EffectList<>());
                assertThat(said.refusals().isEmpty()).isEqualTo(!election.isBelow(before));
            } else if (message instanceof Standing standing) {
                promises.computeIfAbsent(new Attempt(place, standing.election()), absent -> new HashMap<>())
                        .put(from, standing);
            } else if (message instanceof Acknowledged acknowledged) {
                learn(from, acknowledged);
            }
        }

        /** Compares the durable states. The acceptor starts to exist with the vote. */
        private void follow(Part part, Event<Message> event) {
            Place place = new Place(self, part.transaction());
            quorums.put(part.transaction(), part.members().size() / 2 + 1);
            Acceptor acceptor = acceptors.get(place);
            if (acceptor == null) {
                assertThat(event).isNotInstanceOf(Received.class);
                acceptors.put(place, new Acceptor(List.of(), state(part)));
            } else {
                assertThat(acceptor.state()).isEqualTo(state(part));
            }
        }

        /** Compares an attempt with the value that Paxos proposes in phase 2. */
        private void compareAttempt(Message message) {
            if (!(message instanceof PreCommit) && !(message instanceof PreAbort)) {
                return;
            }
            Map<NodeId, Standing> heard =
                    promises.get(new Attempt(new Place(self, message.transaction()), election(message)));
            if (heard == null) {
                // The first attempt needs no phase 1, and is always one to commit.
                assertThat(message).isInstanceOf(PreCommit.class);
                return;
            }
            assertThat(heard.size()).isGreaterThanOrEqualTo(Objects.requireNonNull(quorums.get(message.transaction())));
            Proposal highest = null;
            for (Standing standing : heard.values()) {
                Proposal told = proposal(standing.lastAttempt(), standing.phase());
                if (told != null && (highest == null || told.ballot().isAbove(highest.ballot()))) {
                    highest = told;
                }
            }
            assertThat(valueOf(message)).isEqualTo(highest == null ? ABORT : highest.value());
            attemptsToCommit += message instanceof PreCommit ? 1 : 0;
            attemptsToAbort += message instanceof PreAbort ? 1 : 0;
        }
    }

    private static Ballot election(Message message) {
        return message instanceof PreCommit preCommit ? preCommit.election() : ((PreAbort) message).election();
    }

    private static Bytes valueOf(Message message) {
        return message instanceof PreCommit ? COMMIT : ABORT;
    }

    private void learn(NodeId from, Acknowledged acknowledged) {
        TransactionId id = acknowledged.transaction();
        Bytes value = acknowledged.phase() == Phase.PRE_COMMITTED ? COMMIT : ABORT;
        Set<NodeId> who =
                accepted.computeIfAbsent(new Choice(id, acknowledged.election(), value), absent -> new HashSet<>());
        who.add(from);
        if (who.size() >= Objects.requireNonNull(quorums.get(id))) {
            Bytes before = chosen.put(id, value);
            assertThat(before == null ? value : before).as("chosen for %s", id).isEqualTo(value);
            chosenToCommit += before == null && value.equals(COMMIT) ? 1 : 0;
            chosenToAbort += before == null && value.equals(ABORT) ? 1 : 0;
        }
    }

    /** A commit must be the chosen value. An abort can also come from a participant without a vote. */
    private void compareOutcome(Conclude conclude) {
        Bytes value = chosen.get(conclude.transaction());
        if (conclude.outcome() == Outcome.COMMITTED) {
            assertThat(value).as("%s is committed", conclude.transaction()).isEqualTo(COMMIT);
        } else {
            assertThat(value).as("%s is aborted", conclude.transaction()).isNotEqualTo(COMMIT);
        }
    }

    /** Passes all effects on, and records those that are compared. */
    private static final class Said implements Effects<Message, Record, CommitAction> {
        private final Effects<Message, Record, CommitAction> effects;
        final List<Message> sent = new ArrayList<>();
        final List<Part> parts = new ArrayList<>();
        final List<Conclude> concluded = new ArrayList<>();

        Said(Effects<Message, Record, CommitAction> effects) {
            this.effects = effects;
        }

        /** Returns true if the process answers with the outcome, because the transaction has ended there. */
        boolean isOver() {
            return sent.stream()
                            .anyMatch(message -> message instanceof Message.Decided
                                    || (message instanceof Standing standing
                                            && (standing.phase() == Phase.COMMITTED
                                                    || standing.phase() == Phase.ABORTED)))
                    && refusals().isEmpty();
        }

        List<Ballot> refusals() {
            List<Ballot> refusals = new ArrayList<>();
            for (Message message : sent) {
                if (message instanceof Refused refused) {
                    refusals.add(refused.lastElected());
                }
            }
            return refusals;
        }

        Standing standing() {
            return (Standing)
                    sent.stream().filter(Standing.class::isInstance).findAny().orElseThrow();
        }

        @Override
        public void persist(Record record) {
            if (record instanceof Part part) {
                parts.add(part);
            }
            effects.persist(record);
        }

        @Override
        public void send(NodeId to, Message message) {
            sent.add(message);
            effects.send(to, message);
        }

        @Override
        public void sendAhead(NodeId to, Message message) {
            sent.add(message);
            effects.sendAhead(to, message);
        }

        @Override
        public void deliver(long position, CommitAction action) {
            if (action instanceof Conclude conclude) {
                concluded.add(conclude);
            }
            effects.deliver(position, action);
        }

        @Override
        public void note(Note note) {
            effects.note(note);
        }
    }
}
