package synod.lab.play;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitNote;
import synod.commit.CommitRule;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.lab.play.Moment.Move;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;
import synod.sim.commit.ClusterListener;
import synod.sim.commit.CommitCluster;
import synod.sim.commit.Protocol;
import synod.sim.commit.Protocols;

/**
 * Run of one transaction with a commit protocol. The first process creates the transaction id, and is the coordinator or leader.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
final class CommitRun<M, R> extends ProtocolRun implements ClusterListener {
    private static final List<CommitRule> RULES =
            List.of(CommitRule.AC1, CommitRule.AC2, CommitRule.AC3, CommitRule.AC4, CommitRule.AC5);

    private final CommitCluster<M, R> cluster;
    private final CommitMessageText<M> words;
    private final TransactionId transaction;
    private final List<NodeId> members = new ArrayList<>();
    private final Map<NodeId, Vote> votes = new TreeMap<>();
    private final Set<NodeId> silent = new LinkedHashSet<>();

    /** The participants whose resources have undo and redo records, and no outcome yet. */
    private final Set<NodeId> logged = new LinkedHashSet<>();

    private final TreeMap<Long, CommitCluster.Envelope<M>> envelopes = new TreeMap<>();
    private final List<String> states = new ArrayList<>();
    private final PlayableProtocol played;
    private boolean hasBegun;
    private boolean wasDisturbed;

    /** Creates a run of any commit protocol, with the acceptors that the header names. */
    static ProtocolRun of(Scenario scenario, Recorder recorder, long seed) {
        return switch (scenario.protocol()) {
            case TWO_PHASE -> twoPhase(Presumption.ABORT, scenario, recorder, seed);
            case TWO_PHASE_NOTHING -> twoPhase(Presumption.NOTHING, scenario, recorder, seed);
            case TWO_PHASE_COMMIT -> twoPhase(Presumption.COMMIT, scenario, recorder, seed);
            case THREE_PHASE_TEXTBOOK -> threePhase(ThreePhaseVariant.TEXTBOOK, scenario, recorder, seed);
            case THREE_PHASE_SKEEN -> threePhase(ThreePhaseVariant.SKEEN, scenario, recorder, seed);
            case THREE_PHASE_QUORUM -> threePhase(ThreePhaseVariant.QUORUM, scenario, recorder, seed);
            case THREE_PHASE_E3PC -> threePhase(ThreePhaseVariant.E3PC, scenario, recorder, seed);
            case PAXOS_COMMIT -> paxosCommit(scenario, recorder, seed);
            case PAXOS, MULTI_PAXOS, ZAB, CHUBBY, SHIPPING ->
                throw new IllegalArgumentException(scenario.protocol() + " commits nothing");
        };
    }

    private static ProtocolRun twoPhase(Presumption presumption, Scenario scenario, Recorder recorder, long seed) {
        return new CommitRun<>(Protocols.twoPhase(presumption), TwoPhaseText.create(), scenario, recorder, seed);
    }

    private static ProtocolRun threePhase(ThreePhaseVariant variant, Scenario scenario, Recorder recorder, long seed) {
        return new CommitRun<>(Protocols.threePhase(variant), ThreePhaseText.create(), scenario, recorder, seed);
    }

    private static ProtocolRun paxosCommit(Scenario scenario, Recorder recorder, long seed) {
        List<NodeId> acceptors = new ArrayList<>();
        boolean notifiesMembers = false;
        for (Line line : scenario.settings()) {
            if (line.verb().equals("acceptors")) {
                for (String name : line.rest()) {
                    acceptors.add(id(position(line, scenario.nodes(), name)));
                }
                if (acceptors.size() % 2 == 0) {
                    throw line.wrong("expected an odd number of acceptors, 2F + 1, found " + acceptors.size());
                }
            }
            notifiesMembers |= line.verb().equals("direct");
        }
        if (acceptors.isEmpty()) {
            int most = scenario.nodes().size() < 3 ? 1 : 3;
            for (int node = 0; node < most; node++) {
                acceptors.add(id(node));
            }
        }
        return new CommitRun<>(
                Protocols.paxosCommit(acceptors, notifiesMembers),
                PaxosCommitText.create(recorder),
                scenario,
                recorder,
                seed);
    }

    private static int position(Line line, List<String> names, String name) {
        int position = names.indexOf(name);
        if (position < 0) {
            throw line.wrong("expected one of " + String.join(", ", names) + ", found \"" + name + "\"");
        }
        return position;
    }

    private CommitRun(
            Protocol<M, R> protocol, CommitMessageText<M> words, Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        this.words = words;
        this.played = scenario.protocol();
        names.forEach(name -> states.add(""));
        for (Line line : scenario.settings()) {
            set(line);
        }
        if (members.isEmpty()) {
            for (int node = 1; node < names.size(); node++) {
                members.add(id(node));
            }
        }
        this.cluster = new CommitCluster<>(protocol, names.size(), this::voteOf, this);
        this.transaction = new TransactionId(id(0), 1, 1);
    }

    private void set(Line line) {
        switch (line.verb()) {
            case "participants" -> line.rest().forEach(name -> members.add(id(node(line, name))));
            case "vote" -> {
                if (line.rest().size() != 2) {
                    throw line.wrong("expected a process and its vote, as in \"vote A no\"");
                }
                NodeId member = id(node(line, line.rest().get(0)));
                switch (line.rest().get(1)) {
                    case "yes" -> votes.put(member, Vote.YES);
                    case "no" -> votes.put(member, Vote.NO);
                    case "read-only" -> votes.put(member, Vote.READ_ONLY);
                    case "none" -> silent.add(member);
                    default ->
                        throw line.wrong("expected yes, no, read-only or none, found \""
                                + line.rest().get(1) + "\"");
                }
            }
            case "acceptors", "direct" -> {
                // Only Paxos Commit has these. It has read them already.
            }
            default -> throw line.wrong("\"" + line.verb() + "\" does not apply to commit protocols");
        }
    }

    /** Answers for a resource that the protocol asks to log its undo and redo records. */
    private @Nullable Vote voteOf(NodeId member, TransactionId asked) {
        Vote vote = silent.contains(member) ? null : votes.getOrDefault(member, Vote.YES);
        if (vote == Vote.YES && logged.add(member)) {
            recorder.event(Kind.NOTE, index(member), "logs undo, redo", "the old and the new values", Tone.PLAIN);
        }
        return vote;
    }

    // ---- actions of a scenario

    @Override
    void deliver(Flight flight, boolean again) {
        CommitCluster.Envelope<M> envelope = envelopes.get(flight.number());
        if (envelope == null) {
            throw new IllegalStateException("no such message: " + flight);
        }
        arrived(flight, again);
        guarded(flight.to(), () -> cluster.deliver(envelope, again));
    }

    @Override
    void lose(Flight flight) {
        wasDisturbed = true;
        cluster.lose(envelope -> envelope.number() == flight.number());
    }

    @Override
    boolean isUp(int node) {
        return cluster.isUp(id(node));
    }

    @Override
    boolean isPaused(int node) {
        return cluster.isPaused(id(node));
    }

    @Override
    void crash(int node) {
        cluster.crash(id(node), 0);
    }

    @Override
    public void crashed(NodeId node) {
        wasDisturbed = true;
        hasCrashed(index(node));
        states.set(index(node), "");
    }

    @Override
    void restart(int node) {
        guarded(node, () -> cluster.restart(id(node)));
    }

    @Override
    public void restarted(NodeId node, List<String> view) {
        recorder.event(Kind.RESTARTED, index(node), "restart", "", Tone.PLAIN);
        for (String line : view) {
            int at = line.indexOf("participant: ");
            if (at >= 0) {
                String state = line.substring(at + "participant: ".length()).split(",", 2)[0];
                become(index(node), state.toLowerCase(Locale.ROOT));
            }
        }
    }

    @Override
    void loseDisk(Line line, int node) {
        throw line.wrong("lose-disk does not apply to commit protocols: use paxos or multipaxos");
    }

    @Override
    int journalSize(int node) {
        return cluster.journal(id(node)).size();
    }

    @Override
    void cutJournal(int node, int size) {
        cluster.cutJournal(id(node), size);
    }

    @Override
    public boolean delaysFsync(NodeId node) {
        return startsSlowFsync(index(node));
    }

    @Override
    void completeFsync(int node) {
        guarded(node, () -> cluster.completeFsync(id(node)));
    }

    @Override
    void pause(int node) {
        wasDisturbed = true;
        cluster.pause(id(node));
        recorder.event(Kind.PAUSED, node, "pause", "", Tone.PLAIN);
    }

    @Override
    void resume(int node) {
        recorder.event(Kind.RESUMED, node, "resume", "", Tone.PLAIN);
        guarded(node, () -> cluster.resume(id(node)));
    }

    @Override
    long deadline(int node) {
        return cluster.deadline(id(node));
    }

    @Override
    void fire(int node, long coin) {
        wasDisturbed = true;
        guarded(node, () -> cluster.tick(id(node), coin));
    }

    @Override
    void setClocks() {
        for (NodeId node : cluster.nodes()) {
            cluster.advanceClock(node, Math.max(0, now() - cluster.clock(node)));
        }
    }

    @Override
    List<String> kinds() {
        return words.kinds();
    }

    @Override
    List<String> kindsNamed(String word) {
        return words.kindsNamed(word);
    }

    @Override
    boolean act(Line line) {
        switch (line.verb()) {
            case "begin" -> begin(line);
            case "suspect" -> report(line, Event.Suspected::new, "suspects");
            case "trust" -> report(line, Event.Trusted::new, "trusts");
            default -> {
                return false;
            }
        }
        return true;
    }

    private void begin(Line line) {
        if (hasBegun) {
            throw line.wrong("the transaction has already begun: a scenario can have only one");
        }
        hasBegun = true;
        int asks = 0;
        if (!line.rest().isEmpty()) {
            if (line.rest().size() != 2 || !line.rest().get(0).equals("by")) {
                throw line.wrong("expected nothing or \"by\" and a process after \"begin\"");
            }
            asks = node(line, line.rest().get(1));
        }
        for (NodeId member : members) {
            cluster.join(member, transaction);
        }
        int asked = asks;
        recorder.event(Kind.ASKED, asked, "commit", "", Tone.PLAIN);
        guarded(asked, () -> cluster.begin(id(asked), transaction, members));
    }

    private void report(Line line, Function<NodeId, Event<M>> news, String what) {
        for (String name : line.rest()) {
            int about = node(line, name);
            for (int node = 0; node < names.size(); node++) {
                int told = node;
                if (node != about && isUp(node)) {
                    recorder.event(Kind.NOTE, node, what + " " + name, "reported by the failure detector", Tone.PLAIN);
                    guarded(node, () -> cluster.event(id(told), news.apply(id(about))));
                }
            }
        }
    }

    // ---- events of the cluster

    @Override
    public void sent(long number, NodeId from, NodeId to, String message) {
        List<CommitCluster.Envelope<M>> onTheWay = cluster.inFlight();
        CommitCluster.Envelope<M> envelope = onTheWay.get(onTheWay.size() - 1);
        envelopes.put(number, envelope);
        M said = envelope.message();
        sent(number, index(from), index(to), words.name(said), named(words.detail(said)), words.tone(said), true);
    }

    @Override
    public void forced(NodeId node) {
        recorder.event(Kind.FORCED, index(node), "fsync", "", Tone.PLAIN);
    }

    @Override
    public void concluded(NodeId node, TransactionId id, Outcome outcome) {
        if (logged.remove(node) && outcome == Outcome.ABORTED) {
            recorder.event(Kind.NOTE, index(node), "applies undo", "it restores the old values", Tone.PLAIN);
        }
        become(index(node), outcome.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void noted(NodeId node, Note note) {
        if (note instanceof CommitNote commitNote) {
            noted(index(node), commitNote);
        }
    }

    private void noted(int node, CommitNote note) {
        switch (note) {
            case CommitNote.StateChanged stateChanged ->
                become(node, stateChanged.state().toLowerCase(Locale.ROOT));
            case CommitNote.DecisionMade decision -> {
                String word = decision.outcome().name().toLowerCase(Locale.ROOT);
                recorder.event(
                        Kind.NOTE,
                        node,
                        decision.outcome() == Outcome.COMMITTED ? "decides commit" : "decides abort",
                        named(decision.why()),
                        CommitMessageText.tone(word));
            }
            case CommitNote.InDoubt inDoubt -> {
                String asked = named("asks " + inDoubt.asking());
                recorder.event(Kind.NOTE, node, "in doubt", asked, CommitMessageText.tone("prepared"));
            }
            case CommitNote.Ignored ignored -> {
                String reason = ignored.reason().name().toLowerCase(Locale.ROOT);
                recorder.event(Kind.NOTE, node, "ignored", named(reason.replace('_', ' ')), Tone.PLAIN);
            }
            case CommitNote.UnexplainedCommit _ ->
                recorder.event(
                        Kind.NOTE, node, "unexplained", "a commit message for an unknown transaction", Tone.PLAIN);
            case CommitNote.Ended _ -> {
                // The lab shows only the outcome.
            }
        }
    }

    private void become(int node, String state) {
        if (!states.get(node).equals(state)) {
            states.set(node, state);
            recorder.event(Kind.STATE, node, state, "", CommitMessageText.tone(state));
        }
    }

    // ---- expectations, states and rules

    @Override
    @Nullable
    Expectation expectation(Line line, List<String> expected) {
        if (expected.size() != 2) {
            return null;
        }
        String what = expected.get(1);
        if (expected.get(0).equals("outcome")) {
            return new Expectation(
                    () -> outcomes().equals(what.equals("none") ? "" : what), () -> "outcomes: " + outcomes());
        }
        if (expected.equals(List.of("all", "decided"))) {
            return new Expectation(
                    () -> members.stream().allMatch(member -> cluster.checker().outcome(transaction, member) != null),
                    this::waiting);
        }
        if (expected.get(0).equals("sent")) {
            return new Expectation(
                    () -> what.equals(String.valueOf(cluster.messageCount())),
                    () -> cluster.messageCount() + " messages");
        }
        if (expected.get(0).equals("forced")) {
            return new Expectation(() -> what.equals(String.valueOf(forcedInAll())), () -> forcedInAll() + " fsyncs");
        }
        int node = node(line, expected.get(0));
        if (what.equals("in-doubt")) {
            return new Expectation(
                    () -> cluster.inDoubt(id(node)).contains(transaction),
                    () -> cluster.inDoubt(id(node)).isEmpty() ? "not in doubt" : "in doubt");
        }
        return new Expectation(() -> stateOf(node).equals(what), () -> stateOf(node));
    }

    private String stateOf(int node) {
        Outcome outcome = cluster.checker().outcome(transaction, id(node));
        return outcome != null
                ? outcome.name().toLowerCase(Locale.ROOT)
                : states.get(node).replace(' ', '-');
    }

    private int forcedInAll() {
        return cluster.nodes().stream().mapToInt(cluster::forced).sum();
    }

    private String outcomes() {
        List<String> found = new ArrayList<>();
        for (Outcome outcome : cluster.checker().outcomes(transaction)) {
            found.add(outcome.name().toLowerCase(Locale.ROOT));
        }
        return String.join(" and ", found);
    }

    @Override
    boolean endsProcess(InvariantViolationException violation) {
        return !String.valueOf(violation.getMessage()).startsWith("AC");
    }

    @Override
    List<String> view(int node) {
        List<String> lines = new ArrayList<>();
        for (String line : cluster.view(id(node))) {
            // A scenario has only one transaction, so its id says nothing.
            lines.add(line.replace(transaction + " ", ""));
        }
        if (!cluster.locked(id(node)).isEmpty()) {
            lines.add("holds locks");
        }
        lines.add("fsyncs: " + cluster.forced(id(node)));
        return lines;
    }

    @Override
    String role(int node) {
        boolean isPaxos = played == PlayableProtocol.PAXOS_COMMIT;
        if (node == 0) {
            return isPaxos ? "leader" : "coordinator";
        }
        return members.contains(id(node)) ? "participant" : isPaxos ? "acceptor" : "process";
    }

    @Override
    List<String> summary(int node) {
        List<String> lines = new ArrayList<>();
        for (String line : view(node)) {
            String[] clauses = line.substring(line.indexOf(':') + 1).strip().split(", ", -1);
            if (line.startsWith("acceptor")) {
                for (String clause : clauses) {
                    if (clause.contains(" at ")) {
                        lines.add(clause.substring(0, clause.indexOf(" at ")));
                    }
                }
            } else if (!line.startsWith("fsyncs")) {
                // The numbers of ballots are too long for a summary.
                String state = clauses[0].contains(".") ? "leads a ballot" : clauses[0];
                lines.add(state.toLowerCase(Locale.ROOT));
            }
        }
        lines.replaceAll(line -> line.replace("waits for ballot 0", "waits for votes"));
        return lines.isEmpty() ? List.of("idle") : lines;
    }

    @Override
    List<Move> requests(int node) {
        List<Move> moves = new ArrayList<>(timeout(node));
        if (node == 0 && !hasBegun) {
            moves.add(new Move("Begin the commit", "begin", true));
        }
        return moves;
    }

    @Override
    List<Move> reports(int node) {
        String name = names.get(node);
        return played == PlayableProtocol.THREE_PHASE_SKEEN
                ? List.of(
                        new Move("Report as crashed", "suspect " + name),
                        new Move("Report as running", "trust " + name))
                : List.of();
    }

    @Override
    List<String> facts() {
        return List.of(
                switch (outcomes()) {
                    case "" -> "No participant has an outcome.";
                    case "committed", "aborted" -> "The transaction is " + outcomes() + ".";
                    default -> "The transaction is both committed and aborted.";
                });
    }

    @Override
    List<Verdict> rules() {
        List<Verdict> verdicts = new ArrayList<>();
        Set<CommitRule> rules = new LinkedHashSet<>(RULES);
        for (CommitRule rule : CommitRule.values()) {
            if (isBroken(rule.id())) {
                rules.add(rule);
            }
        }
        for (CommitRule rule : rules) {
            verdicts.add(
                    switch (rule) {
                        case AC4 -> verdict(rule, findingOfAc4(), "");
                        case AC5 -> verdict(rule, waiting().isEmpty() ? Finding.HELD : Finding.WAITING, waiting());
                        default -> verdict(rule, Finding.HELD, "");
                    });
        }
        return verdicts;
    }

    private static Verdict verdict(CommitRule rule, Finding finding, String how) {
        return new Verdict(rule.id(), rule.sentence(), finding, how);
    }

    /** Returns the result of AC4, which applies only to runs without faults. */
    private Finding findingOfAc4() {
        boolean allYes = members.stream().allMatch(member -> cluster.checker().vote(transaction, member) == Vote.YES);
        if (wasDisturbed || !allYes || !outcomes().contains("ed")) {
            return Finding.OPEN;
        }
        return outcomes().equals("committed") ? Finding.HELD : Finding.BROKEN;
    }

    private String waiting() {
        List<String> waiting = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            if (cluster.inDoubt(id(node)).contains(transaction)) {
                waiting.add(names.get(node) + " is in doubt and holds locks");
            } else if (isUp(node) && cluster.locked(id(node)).contains(transaction)) {
                waiting.add(names.get(node) + " holds locks");
            }
        }
        return String.join("; ", waiting);
    }
}
