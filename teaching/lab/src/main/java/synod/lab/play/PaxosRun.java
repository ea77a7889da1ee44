package synod.lab.play;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Core;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.lab.play.Moment.Move;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;
import synod.paxos.Ballot;
import synod.paxos.Durable;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Durable.ProposerState;
import synod.paxos.Event;
import synod.paxos.LearnerPolicy;
import synod.paxos.Message;
import synod.paxos.PaxosNote;
import synod.paxos.PaxosProcess;
import synod.paxos.PaxosRoles;
import synod.paxos.PaxosRule;
import synod.paxos.Proposal;
import synod.sim.paxos.DecreeChecker;
import synod.sim.paxos.PaxosFacts.Fact;

/**
 * Single-decree Paxos. The scenario names the proposers, and the other processes are acceptors. If it names none, all processes
 * have all roles.
 */
final class PaxosRun extends CoreRun<Core<Event, Message, Durable, Bytes>, Event, Message, Durable, Bytes> {
    private static final long RETRY_NANOS = 100 * ScenarioRunner.MILLISECOND;

    private static final List<PaxosRule> RULES = List.of(
            PaxosRule.S1, PaxosRule.S2, PaxosRule.S3, PaxosRule.P2A, PaxosRule.P2B, PaxosRule.P2C, PaxosRule.BALLOT);

    private final PaxosRoles members;
    private final Set<Fact> facts = new LinkedHashSet<>();
    private final List<AcceptorState> accepting = new ArrayList<>();
    private final List<ProposerState> proposing = new ArrayList<>();
    private final List<String> learnt = new ArrayList<>();

    /** Value that each running proposer was asked to propose. */
    private final TreeMap<Integer, String> wanted = new TreeMap<>();

    private @Nullable PaxosDraft draft;

    /** Number of the Accepted and Chosen messages, including those that a process sends to itself. */
    private int learningMessages;

    PaxosRun(Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        for (Line line : scenario.settings()) {
            if (line.verb().equals("draft")) {
                draft = PaxosDraft.of(line);
            } else if (!List.of("proposers", "acceptors", "learners", "distinguished")
                    .contains(line.verb())) {
                throw line.wrong("\"" + line.verb() + "\" does not apply to paxos");
            }
        }
        List<NodeId> everyone = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            everyone.add(id(node));
            accepting.add(AcceptorState.BLANK);
            proposing.add(ProposerState.BLANK);
            learnt.add("");
        }
        this.members = roles(scenario, everyone);
        startAll();
    }

    private PaxosRoles roles(Scenario scenario, List<NodeId> everyone) {
        List<NodeId> proposers = listed(scenario, "proposers");
        List<NodeId> learners = listed(scenario, "proposers", "learners");
        List<NodeId> acceptors = listed(scenario, "acceptors");
        List<NodeId> distinguished = listed(scenario, "distinguished");
        List<NodeId> rest =
                everyone.stream().filter(node -> !learners.contains(node)).toList();
        LearnerPolicy policy = switch (distinguished.size()) {
            case 0 -> new LearnerPolicy.Everyone();
            case 1 -> new LearnerPolicy.One(distinguished.get(0));
            default -> new LearnerPolicy.Several(distinguished);
        };
        try {
            return new PaxosRoles(
                    proposers.isEmpty() ? everyone : proposers,
                    acceptors.isEmpty() ? rest : acceptors,
                    proposers.isEmpty() ? everyone : learners,
                    policy,
                    RETRY_NANOS);
        } catch (IllegalArgumentException e) {
            throw new ScenarioException(0, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the processes in the lines of the header that have one of these verbs. */
    private List<NodeId> listed(Scenario scenario, String... verbs) {
        Set<NodeId> listed = new LinkedHashSet<>();
        for (Line line : scenario.settings()) {
            if (List.of(verbs).contains(line.verb())) {
                line.rest().forEach(name -> listed.add(id(node(line, name))));
            }
        }
        return List.copyOf(listed);
    }

    @Override
    Core<Event, Message, Durable, Bytes> restore(int node, List<Durable> journal) {
        accepting.set(node, AcceptorState.BLANK);
        proposing.set(node, ProposerState.BLANK);
        remember(node, journal);
        PaxosProcess process = PaxosProcess.restore(id(node), members, journal, now());
        return draft == null ? process : new DraftProcess(draft, process, members, accepting.get(node));
    }

    private void remember(int node, List<Durable> records) {
        for (Durable record : records) {
            switch (record) {
                case AcceptorState state -> accepting.set(node, state);
                case ProposerState state -> proposing.set(node, state);
            }
        }
    }

    @Override
    Event received(NodeId from, Message message) {
        return new Event.Received(from, message);
    }

    @Override
    Event tick(long coin) {
        return new Event.Tick(coin);
    }

    /** In a draft, the first phase promises nothing, so its messages have other names. */
    @Override
    String kind(Message message) {
        if (draft != null && message instanceof Message.Prepare) {
            return "Query";
        }
        return draft != null && message instanceof Message.Promise ? "Report" : super.kind(message);
    }

    @Override
    Words words(Message message) {
        if (message instanceof Message.Prepare prepare) {
            return words(prepare.ballot(), "");
        } else if (message instanceof Message.Promise promise) {
            Proposal accepted = promise.accepted();
            return words(promise.ballot(), accepted == null ? "" : "accepted " + text(accepted));
        } else if (message instanceof Message.Accept accept) {
            return words(accept.ballot(), text(accept.value()));
        } else if (message instanceof Message.Accepted accepted) {
            return words(accepted.ballot(), text(accepted.value()));
        } else if (message instanceof Message.Refused refused) {
            return words(refused.promised(), draft == null ? "promised" : "");
        } else if (message instanceof Message.Chosen chosen) {
            return words(chosen.ballot(), text(chosen.value()));
        }
        return new Words("", Tone.PLAIN, true);
    }

    private Words words(Ballot ballot, String rest) {
        String number = word(ballot);
        return new Words(rest.isEmpty() ? number : number + " " + rest, recorder.ballot(number), true);
    }

    private static String word(Ballot ballot) {
        return ballot.equals(Ballot.ZERO) ? "nothing" : ballot.round() + ".n" + ballot.node();
    }

    private static String text(Proposal proposal) {
        return text(proposal.value()) + " at " + word(proposal.ballot());
    }

    private static String text(Bytes value) {
        return new String(value.toArray(), StandardCharsets.UTF_8);
    }

    // ---- actions and events

    @Override
    boolean act(Line line) {
        if (line.verb().equals("forge")) {
            forgePromises(line);
            return true;
        }
        if (!line.verb().equals("propose")) {
            return false;
        }
        if (line.rest().size() != 2) {
            throw line.wrong("expected a process and a value, as in \"propose A X\"");
        }
        int node = node(line, line.rest().get(0));
        Bytes value = Bytes.wrap(line.rest().get(1).getBytes(StandardCharsets.UTF_8));
        facts.add(new Fact.Requested(id(node), value));
        recorder.event(Kind.ASKED, node, "propose " + line.rest().get(1), "", Tone.PLAIN);
        if (isUp(node)) {
            wanted.putIfAbsent(node, text(value));
        }
        handle(node, new Event.Propose(value));
        return true;
    }

    /** Removes the accepted value from the promises of one acceptor that are in transit. */
    private void forgePromises(Line line) {
        int node = node(line, String.join(" ", line.rest()));
        long before = sent();
        for (Flight flight : inTransit()) {
            if (flight.from() == node
                    && message(flight) instanceof Message.Promise promise
                    && promise.accepted() != null) {
                recorder.event(Kind.NOTE, node, "promise is forged", "it reports no value now", Tone.ABORTED);
                forge(flight, new Message.Promise(promise.ballot(), null));
            }
        }
        if (sent() == before) {
            throw line.wrong("no promise of " + names.get(node) + " with a value is in transit");
        }
    }

    @Override
    void leaves(int node, Message message) {
        if (message instanceof Message.Accepted || message instanceof Message.Chosen) {
            learningMessages++;
        }
        facts.add(new Fact.Sent(id(node), id(node), message));
    }

    @Override
    void stored(int node, List<Durable> records) {
        AcceptorState before = accepting.get(node);
        remember(node, records);
        AcceptorState after = accepting.get(node);
        Proposal accepted = after.accepted();
        if (accepted != null && !accepted.equals(before.accepted())) {
            facts.add(new Fact.Voted(id(node), accepted.ballot(), accepted.value()));
            state(node, "accepted " + text(accepted), accepted.ballot());
        } else if (!after.promised().equals(before.promised())) {
            state(node, "promised " + word(after.promised()), after.promised());
        }
    }

    private void state(int node, String what, Ballot ballot) {
        recorder.event(Kind.STATE, node, named(what), "", recorder.ballot(word(ballot)));
    }

    @Override
    void delivered(int node, long position, Bytes value) {
        facts.add(new Fact.Learnt(id(node), value));
        learnt.set(node, text(value));
        recorder.event(Kind.DECIDED, node, "learns " + text(value), "a majority has accepted it", Tone.COMMITTED);
    }

    @Override
    void noted(int node, Note note) {
        if (note instanceof PaxosNote.RoundStarted round) {
            String number = word(round.ballot());
            recorder.event(Kind.NOTE, node, named("starts ballot " + number), "", recorder.ballot(number));
        } else if (note instanceof DraftProcess.PassedOver passed) {
            recorder.event(Kind.NOTE, node, "ignores " + text(passed.proposal().value()), "", Tone.PLAIN);
        } else if (note instanceof PaxosNote.Preempted preempted) {
            String by = word(preempted.by());
            recorder.event(Kind.NOTE, node, "pre-empted", named("by " + by), recorder.ballot(by));
        } else if (note instanceof PaxosNote.Adopted adopted) {
            recorder.event(
                    Kind.NOTE,
                    node,
                    "adopts " + text(adopted.reported().value()),
                    named("the value with the highest ballot, "
                            + word(adopted.reported().ballot())),
                    recorder.ballot(word(adopted.ballot())));
        }
    }

    @Override
    void started(int node) {
        // The other processes get no notification.
    }

    @Override
    void ended(int node) {
        learnt.set(node, "");
        wanted.remove(node);
    }

    @Override
    void check() {
        PaxosRule rule = new DecreeChecker(members.acceptors().size(), facts).broken();
        if (rule != null && isKnown(rule)) {
            broken(rule.id(), rule.sentence());
        }
    }

    private boolean isKnown(PaxosRule rule) {
        return draft == null || draft.knows(rule);
    }

    // ---- expectations, states and rules

    @Override
    List<String> kinds() {
        return List.of(
                draft == null ? "Prepare" : "Query",
                draft == null ? "Promise" : "Report",
                "Accept",
                "Accepted",
                "Refused",
                "Chosen",
                "Ask");
    }

    @Override
    @Nullable
    Expectation expectation(Line line, List<String> expected) {
        if (expected.size() == 2
                && expected.get(0).equals("nothing")
                && expected.get(1).equals("learnt")) {
            return new Expectation(() -> learnt.stream().allMatch(String::isEmpty), () -> "learnt: " + learnt);
        }
        if (expected.size() == 2 && expected.get(0).equals("chosen")) {
            return new Expectation(() -> chosen().contains(expected.get(1)), () -> "chosen: " + chosen());
        }
        if (expected.equals(List.of("nothing", "chosen"))) {
            return new Expectation(() -> chosen().isEmpty(), () -> "chosen: " + chosen());
        }
        if (expected.size() == 2 && expected.get(0).equals("learning-messages")) {
            return new Expectation(
                    () -> expected.get(1).equals(String.valueOf(learningMessages)),
                    () -> learningMessages + " messages");
        }
        if (expected.size() != 3) {
            return null;
        }
        int node = node(line, expected.get(0));
        String value = expected.get(2);
        return switch (expected.get(1)) {
            case "learnt" -> new Expectation(() -> learnt.get(node).equals(value), () -> "learnt: " + learnt.get(node));
            case "accepted" ->
                new Expectation(() -> acceptedBy(node).equals(value), () -> "accepted: " + acceptedBy(node));
            default -> null;
        };
    }

    private List<String> chosen() {
        return new DecreeChecker(members.acceptors().size(), facts)
                .chosen().values().stream().map(PaxosRun::text).distinct().toList();
    }

    private String acceptedBy(int node) {
        Proposal accepted = accepting.get(node).accepted();
        return accepted == null ? "" : text(accepted.value());
    }

    @Override
    List<String> view(int node) {
        List<String> lines = new ArrayList<>();
        if (members.proposers().contains(id(node))) {
            lines.add("proposer: highest round used " + proposing.get(node).round());
        }
        if (members.acceptors().contains(id(node))) {
            AcceptorState state = accepting.get(node);
            Proposal accepted = state.accepted();
            lines.add("acceptor: " + (draft == null ? "promised " + word(state.promised()) + ", " : "") + "accepted "
                    + (accepted == null ? "nothing" : text(accepted)));
        }
        if (members.learners().contains(id(node))) {
            lines.add("learner: "
                    + (learnt.get(node).isEmpty() ? "no chosen value known" : learnt.get(node) + " is chosen"));
        }
        return lines;
    }

    @Override
    String role(int node) {
        boolean proposes = members.proposers().contains(id(node));
        if (members.acceptors().contains(id(node))) {
            return proposes ? "process" : "acceptor";
        }
        return proposes ? "proposer" : members.learners().contains(id(node)) ? "learner" : "process";
    }

    @Override
    List<String> summary(int node) {
        List<String> lines = new ArrayList<>();
        if (members.acceptors().contains(id(node))) {
            lines.addAll(summary(accepting.get(node)));
        } else {
            long round = proposing.get(node).round();
            lines.add(wanted.containsKey(node) ? "wants " + wanted.get(node) : "idle");
            if (wanted.containsKey(node) && round > 0) {
                lines.add("ballot " + round + "." + names.get(node));
            }
        }
        if (!learnt.get(node).isEmpty()) {
            lines.add("knows: " + learnt.get(node) + " chosen");
        }
        return lines;
    }

    private List<String> summary(AcceptorState state) {
        Proposal accepted = state.accepted();
        String promise = state.promised().equals(Ballot.ZERO) ? "no promise" : "promised " + word(state.promised());
        String value = accepted == null ? "no value" : "accepted " + text(accepted);
        return draft == null ? List.of(promise, value) : List.of(value);
    }

    @Override
    List<String> onDisk(int node) {
        if (!members.acceptors().contains(id(node))) {
            return super.onDisk(node);
        }
        AcceptorState state = AcceptorState.BLANK;
        for (Durable record : journal(node)) {
            state = record instanceof AcceptorState later ? later : state;
        }
        return List.of("on disk: " + String.join(", ", summary(state)));
    }

    @Override
    List<Move> requests(int node) {
        List<Move> moves = new ArrayList<>(timeout(node));
        int place = members.proposers().indexOf(id(node));
        if (place >= 0 && !wanted.containsKey(node) && learnt.get(node).isEmpty()) {
            char value = "XYZUVWRST".charAt(place);
            moves.add(new Move("Propose " + value, "propose " + names.get(node) + " " + value, true));
        }
        return moves;
    }

    @Override
    List<String> facts() {
        List<String> chosen = chosen();
        String result = chosen.isEmpty()
                ? "No value is chosen yet."
                : String.join(" and ", chosen) + (chosen.size() == 1 ? " is chosen." : " are both chosen.");
        return members.learners().equals(members.proposers())
                ? List.of(result)
                : List.of(result, "Messages to learners: " + learningMessages + ".");
    }

    @Override
    List<Verdict> rules() {
        List<Verdict> verdicts = new ArrayList<>();
        for (PaxosRule rule : PaxosRule.values()) {
            if ((RULES.contains(rule) && isKnown(rule)) || isBroken(rule.id())) {
                verdicts.add(new Verdict(rule.id(), rule.sentence(), Finding.HELD, ""));
            }
        }
        return verdicts;
    }
}
