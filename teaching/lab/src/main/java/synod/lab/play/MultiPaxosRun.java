package synod.lab.play;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.lab.play.Moment.LogCell;
import synod.lab.play.Moment.Move;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.Damage;
import synod.multipaxos.DurabilityNote;
import synod.multipaxos.Entry;
import synod.multipaxos.Event;
import synod.multipaxos.Hosting;
import synod.multipaxos.LogRule;
import synod.multipaxos.Message;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Notice;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.Restored;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

/** Multi-Paxos in a formed ensemble. The replicated state is the text of the last command. */
final class MultiPaxosRun extends CoreRun<MultiPaxos, Event, Message, Record, Value> {
    private static final String NO_STATE = "nothing";

    /** Id of the rule about reads, which is not a rule of the log. */
    private static final String READS = "READS";

    /** The command with which a leader marks the place where all voters may have lost their early votes. */
    private static final Bytes POSSIBLE_LOSS = Bytes.wrap("possible-loss".getBytes(StandardCharsets.UTF_8));

    /** With early votes. A voter announces four windows, and a picture has no room for a thousand slots. */
    private static final int SMALL_WINDOW_SLOTS = 1;

    /** Applied state and client reads of one process. */
    private static final class Server {
        long slot;
        String state = NO_STATE;
        String answer = "silent";
        boolean wasLeading;

        /** The applied values, by slot. */
        final TreeMap<Long, Value> applied = new TreeMap<>();

        /** Reads without a reply, by token. */
        final TreeMap<Long, Read> open = new TreeMap<>();

        /** Slots that must be applied before the reply to a read, by token. */
        final TreeMap<Long, Long> ready = new TreeMap<>();
    }

    /** Read of a client, with the last slot that any process had applied when the read arrived. */
    private record Read(String mode, long appliedSlot) {}

    private final Membership configuration;
    private final NodeNumbers diskIds;
    private final PaxosSettings settings;
    private final boolean hasEarlyVotes;

    /** True if the leader sends its votes to the followers. */
    private final boolean isDirect;

    /** The number of starts. A crash is a loss of power, so each start is another boot. */
    private long boots;

    private final List<Server> servers = new ArrayList<>();
    private final TreeMap<Long, Value> log = new TreeMap<>();
    private final List<Boolean> isFounded = new ArrayList<>();

    /** The process at which each read has arrived. The token of a read is its index plus 1. */
    private final List<Integer> readers = new ArrayList<>();

    MultiPaxosRun(Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        for (Line line : scenario.settings()) {
            if (line.verb().equals("direct") && line.rest().isEmpty()) {
                continue;
            }
            if (!line.verb().equals("durability")) {
                throw line.wrong("\"" + line.verb() + "\" does not apply to multipaxos: all processes vote");
            }
            if (!line.rest().equals(List.of("replicas"))) {
                throw line.wrong("expected \"durability replicas\"; without this line, votes wait for the disk");
            }
        }
        hasEarlyVotes =
                scenario.settings().stream().anyMatch(line -> line.verb().equals("durability"));
        isDirect = scenario.settings().stream().anyMatch(line -> line.verb().equals("direct"));
        // Scenarios count on an election within a second, and their network has no long delays.
        PaxosSettings usual = PaxosSettings.defaults().withShortestSilence();
        settings = hasEarlyVotes ? withSmallWindow(usual) : usual;
        List<Member> voters = new ArrayList<>();
        NodeNumbers numbers = NodeNumbers.NONE;
        for (int node = 0; node < names.size(); node++) {
            // The first process has the highest priority as leader.
            voters.add(new Member(id(node), names.size() - node));
            numbers = numbers.with(id(node), 11 + node);
            servers.add(new Server());
            isFounded.add(true);
        }
        this.diskIds = numbers;
        this.configuration = new Membership(voters, List.of(), new MajorityQuorums(voters.size()));
        startAll();
    }

    private static PaxosSettings withSmallWindow(PaxosSettings usual) {
        return new PaxosSettings(
                usual.heartbeatNanos(),
                usual.idleHeartbeatNanos(),
                usual.electionTimeoutNanos(),
                usual.silenceNanos(),
                usual.leaseNanos(),
                usual.driftPerMille(),
                usual.retransmitNanos(),
                SMALL_WINDOW_SLOTS,
                usual.windowBytes(),
                usual.messageBytes(),
                usual.retainedBytes(),
                usual.hintSlots(),
                usual.unsavedBytes());
    }

    @Override
    MultiPaxos restore(int node, List<Record> journal) {
        List<Record> all = new ArrayList<>();
        boolean isFirst = isFounded.get(node);
        isFounded.set(node, false);
        if (isFirst || !journal.isEmpty()) {
            all.add(new Record.Identified(new ReplicaIdentity(
                    diskIds.of(id(node)), List.of(), diskIds, configuration.quorums(), NodeNumbers.NONE, true)));
        }
        all.addAll(journal);
        servers.set(node, new Server());
        boots++;
        MultiPaxos core = MultiPaxos.restore(
                id(node),
                settings,
                new Restored(configuration, 0, null, all, Damage.NONE, all.isEmpty(), coin()),
                new Hosting(Hosting.Founding.BY_ALL, false, 0, boots, new Value.Command(POSSIBLE_LOSS), null),
                now());
        if (hasEarlyVotes) {
            core.inform(Notice.Allowed.EARLY_VOTES);
        }
        return core;
    }

    @Override
    boolean isEarly(Message message) {
        return message instanceof Message.Written;
    }

    @Override
    void cutJournal(int node, int size) {
        super.cutJournal(node, size);
        // The disk keeps the identity, so the server cannot notice the loss.
        isFounded.set(node, true);
    }

    @Override
    void loseDisk(Line line, int node) {
        super.loseDisk(line, node);
        isFounded.set(node, false);
    }

    @Override
    void started(int node) {
        for (int other = 0; other < names.size(); other++) {
            if (other != node && isUp(other)) {
                handle(node, new Event.LinkUp(id(other)));
                handle(other, new Event.LinkUp(id(node)));
            }
        }
    }

    @Override
    void ended(int node) {
        for (int other = 0; other < names.size(); other++) {
            if (other != node && isUp(other)) {
                handle(other, new Event.LinkDown(id(node)));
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

    // ---- descriptions of messages

    @Override
    Words words(Message message) {
        return switch (message) {
            case Message.PreVote preVote -> words(preVote.ballot(), "");
            case Message.PreVoteReply reply -> words(reply.ballot(), "");
            case Message.Prepare prepare -> words(prepare.ballot(), "from slot " + prepare.firstSlot());
            case Message.Promise promise ->
                words(
                        promise.ballot(),
                        (entries(promise.entries()) + (promise.isInDoubt() ? " in doubt" : "")).strip());
            case Message.Accept accept -> words(accept.ballot(), values(accept.firstSlot(), accept.values()));
            case Message.Accepted accepted ->
                words(accepted.ballot(), slots(accepted.firstSlot(), accepted.lastSlot()));
            case Message.Written written -> {
                Message.Accepted vote = written.vote();
                yield words(vote.ballot(), slots(vote.firstSlot(), vote.lastSlot()));
            }
            case Message.LeaderVote leaders ->
                words(leaders.vote().ballot(), String.valueOf(leaders.vote().lastSlot()));
            case Message.Refused refused -> words(refused.higher(), "");
            case Message.Chosen chosen -> words(chosen.ballot(), "up to " + chosen.upTo());
            case Message.TimeoutNow timeout -> words(timeout.ballot(), "");
            case Message.LearnRequest request ->
                new Words(slots(request.firstSlot(), request.lastSlot()), Tone.PLAIN, true);
            case Message.Learned learned -> new Words(entries(learned.entries()), Tone.PLAIN, true);
            case Message.NewGeneration _, Message.GenerationReply _ -> new Words("", Tone.PLAIN, true);
            case Message.Heartbeat _,
                    Message.HeartbeatAck _,
                    Message.BootstrapRequest _,
                    Message.BootstrapReply _,
                    Message.BootstrapDone _,
                    Message.IdentityRequest _,
                    Message.IdentityReply _,
                    Message.Withdraw _,
                    Message.Withdrawn _,
                    Message.MembershipStored _,
                    Message.EarlyVotesStored _,
                    Message.LineageReport _ -> new Words("", Tone.PLAIN, false);
        };
    }

    private Words words(Ballot ballot, String rest) {
        return new Words(rest, recorder.ballot(word(ballot)), true);
    }

    private static String word(Ballot ballot) {
        return ballot.equals(Ballot.ZERO) ? "none" : ballot.election() + ".n" + ballot.node();
    }

    private static String slots(long first, long last) {
        return first == last ? String.valueOf(first) : first + "-" + last;
    }

    private static String entries(List<Entry> entries) {
        StringBuilder text = new StringBuilder();
        for (Entry entry : entries) {
            text.append(text.isEmpty() ? "" : " ")
                    .append(entry.slot())
                    .append(':')
                    .append(text(entry.value()));
        }
        return text.toString();
    }

    private static String values(long first, List<Value> values) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < values.size(); i++) {
            text.append(i == 0 ? "" : " ").append(first + i).append(':').append(text(values.get(i)));
        }
        return text.toString();
    }

    private static String text(Value value) {
        return switch (value) {
            case Value.Command command -> new String(command.bytes().toArray(), StandardCharsets.UTF_8);
            case Value.Lead _ -> "lead";
            case Value.NoOp _ -> "no-op";
            case Value.Configure _, Value.Damaged _, Value.Superseded _ -> "-";
        };
    }

    // ---- actions and events

    @Override
    boolean act(Line line) {
        switch (line.verb()) {
            case "propose" -> propose(line, this::proposal);
            case "hold-fsync" -> holdFsync(running(line));
            case "unhold-fsync" -> unholdFsync(running(line));
            case "read" -> read(line);
            case "transfer" -> handle(node(line, only(line)), new Event.Transfer(null));
            default -> {
                return false;
            }
        }
        return true;
    }

    private Event proposal(Bytes command) {
        return new Event.Propose(command, hasEarlyVotes, isDirect);
    }

    private int running(Line line) {
        int node = node(line, only(line));
        if (!isUp(node) || isPaused(node) || isSyncing(node)) {
            throw line.wrong(names.get(node) + " is down, is paused or waits for its disk");
        }
        return node;
    }

    private static String only(Line line) {
        if (line.rest().size() != 1) {
            throw line.wrong("expected one process after \"" + line.verb() + "\"");
        }
        return line.rest().get(0);
    }

    /** Answers a local read at once, and other reads after the log has confirmed them. */
    private void read(Line line) {
        if (line.rest().size() != 2) {
            throw line.wrong("expected a process and local, lease or quorum, as in \"read A lease\"");
        }
        int node = node(line, line.rest().get(0));
        String mode = line.rest().get(1);
        Server server = servers.get(node);
        recorder.event(Kind.ASKED, node, "read " + mode, "", Tone.PLAIN);
        if (!isUp(node)) {
            return;
        }
        server.answer = "silent";
        Read read = new Read(mode, log.isEmpty() ? 0 : log.lastKey());
        switch (mode) {
            case "local" -> answer(node, read);
            case "lease", "quorum" -> {
                readers.add(node);
                server.open.put((long) readers.size(), read);
                handle(node, new Event.ReadIndex(readers.size(), mode.equals("lease")));
            }
            default -> throw line.wrong("expected local, lease or quorum, found \"" + mode + "\"");
        }
    }

    private void answer(int node, Read read) {
        Server server = servers.get(node);
        server.answer = server.state;
        boolean isOld = server.slot < read.appliedSlot;
        String how =
                read.mode + " read" + (isOld ? ", old: slot " + server.slot + " instead of " + read.appliedSlot : "");
        recorder.event(Kind.ANSWERED, node, "answers " + server.state, how, isOld ? Tone.ABORTED : Tone.COMMITTED);
        if (isOld && !read.mode.equals("local")) {
            broken(READS, "a " + read.mode + " read at " + names.get(node) + " missed slot " + read.appliedSlot);
        }
    }

    @Override
    void leaves(int node, Message message) {
        // The checks do not need the messages.
    }

    @Override
    void stored(int node, List<Record> records) {
        // The picture shows only the fsync.
    }

    @Override
    void delivered(int node, long slot, Value value) {
        Value before = log.putIfAbsent(slot, value);
        if (before != null && !before.equals(value)) {
            broken(
                    "ML10",
                    names.get(node) + " has " + text(value) + " in slot " + slot + ", another has " + text(before));
        }
        Server server = servers.get(node);
        if (slot != server.slot + 1) {
            broken("ML9", names.get(node) + " delivers slot " + slot + " after slot " + server.slot);
        }
        server.slot = slot;
        server.applied.put(slot, value);
        if (value instanceof Value.Command) {
            server.state = text(value);
        }
        recorder.event(Kind.DECIDED, node, slot + ": " + text(value), "chosen and applied", Tone.COMMITTED);
        List<Long> due = new ArrayList<>();
        server.ready.forEach((token, needed) -> {
            if (needed <= slot) {
                due.add(token);
            }
        });
        due.forEach(token -> ready(node, token));
    }

    private void ready(int node, long token) {
        Server server = servers.get(node);
        server.ready.remove(token);
        Read read = server.open.remove(token);
        if (read != null) {
            answer(node, read);
        }
    }

    @Override
    void noted(int node, Note note) {
        if (note instanceof ConsensusNote ofLog) {
            noted(node, servers.get(node), ofLog);
        } else if (note instanceof DurabilityNote.InDoubt doubt) {
            recorder.event(Kind.NOTE, node, "is in doubt", "up to slot " + doubt.upTo(), Tone.PLAIN);
        } else if (note instanceof DurabilityNote.DoubtEnded) {
            recorder.event(Kind.NOTE, node, "has no doubt", "", Tone.PLAIN);
        } else if (note instanceof DurabilityNote.WaitsForAllVoters) {
            recorder.event(Kind.NOTE, node, "waits for more voters", "all in reach are in doubt", Tone.PLAIN);
        }
    }

    private void noted(int node, Server server, ConsensusNote note) {
        switch (note) {
            case ConsensusNote.ReadReady read ->
                reply(node, read.token(), "slot " + read.slot(), reader -> confirm(reader, read.token(), read.slot()));
            case ConsensusNote.Campaigning campaigning -> {
                Ballot ballot = campaigning.ballot();
                ballotEvent(Kind.NOTE, node, "starts ballot " + word(ballot), ballot);
            }
            case ConsensusNote.Elected elected -> {
                server.wasLeading = true;
                if (isDirect) {
                    // A leader sends no votes while it asks for a lease.
                    core(node).inform(Notice.Allowed.SHORT_LEASES);
                }
                Ballot ballot = elected.ballot();
                ballotEvent(Kind.STATE, node, "leads " + word(ballot), ballot);
            }
            case ConsensusNote.SteppedDown stepped -> {
                server.wasLeading = false;
                String reason = stepped.reason().name();
                String text = reason.toLowerCase(Locale.ROOT).replace('_', ' ');
                recorder.event(Kind.STATE, node, "no longer leads", text, Tone.PLAIN);
            }
            case ConsensusNote.LeaderChanged changed -> follow(node, changed.leader(), changed.ballot());
            case ConsensusNote.ReadRefused refused -> askLeader(node, refused.token());
            case ConsensusNote.ProposalDropped dropped -> {
                Bytes command = dropped.command();
                forward(node, core(node).status().leader(), command, this::proposal);
            }
            case ConsensusNote.QuorumLost _ -> recorder.event(Kind.NOTE, node, "reaches no quorum", "", Tone.PLAIN);
            case ConsensusNote.Recovering _ ->
                recorder.event(Kind.NOTE, node, "does not vote", "its disk was lost", Tone.PLAIN);
            case ConsensusNote.Recovered recovered -> {
                String text = "generation " + recovered.generation();
                recorder.event(Kind.NOTE, node, "votes again", text, Tone.PLAIN);
            }
            case ConsensusNote.SeedRejected _,
                    ConsensusNote.QuorumRegained _,
                    ConsensusNote.Ignored _,
                    ConsensusNote.NeedsSnapshot _,
                    ConsensusNote.TransferFailed _,
                    ConsensusNote.ValueLost _,
                    ConsensusNote.SlotRepaired _,
                    ConsensusNote.EnsembleFormed _,
                    ConsensusNote.PromisesLost _,
                    ConsensusNote.MembershipChanged _,
                    ConsensusNote.MembershipComplete _,
                    ConsensusNote.MembershipChangeRefused _ -> {
                // The picture does not show these.
            }
        }
    }

    private void ballotEvent(Kind kind, int node, String text, Ballot ballot) {
        recorder.event(kind, node, named(text), "", recorder.ballot(word(ballot)));
    }

    private void follow(int node, @Nullable NodeId leader, Ballot ballot) {
        if (leader == null) {
            recorder.event(Kind.STATE, node, "knows no leader", "", Tone.PLAIN);
        } else if (index(leader) != node) {
            String whom = "follows " + names.get(index(leader));
            recorder.event(Kind.STATE, node, whom, named(word(ballot)), recorder.ballot(word(ballot)));
        }
    }

    /** Asks the leader how far a follower must apply the log before it answers a read, as a real server does. */
    private void askLeader(int node, long token) {
        NodeId leader = core(node).status().leader();
        Read read = servers.get(node).open.get(token);
        if (read == null || leader == null || index(leader) == node) {
            reply(node, token, "refused", reader -> refuse(reader, token));
        } else {
            Event question = new Event.ReadIndex(token, read.mode.equals("lease"));
            relay(node, index(leader), "Barrier", "", () -> handle(index(leader), question));
        }
    }

    /** Brings the result of a read to the process that has its client. */
    private void reply(int node, long token, String detail, IntConsumer atReader) {
        int reader = readers.get((int) token - 1);
        if (reader == node) {
            atReader.accept(reader);
        } else {
            relay(node, reader, "BarrierReply", detail, () -> atReader.accept(reader));
        }
    }

    private void confirm(int node, long token, long slot) {
        servers.get(node).ready.put(token, slot);
        if (slot <= servers.get(node).slot) {
            ready(node, token);
        }
    }

    private void refuse(int node, long token) {
        Server server = servers.get(node);
        Read read = server.open.remove(token);
        if (read != null) {
            server.answer = "refused";
            recorder.event(Kind.ANSWERED, node, "refuses", read.mode + " read: no leader is ready", Tone.ABORTED);
        }
    }

    // ---- expectations, states and rules

    @Override
    List<String> kinds() {
        return List.of(
                "PreVote",
                "PreVoteReply",
                "Prepare",
                "Promise",
                "Accept",
                "Accepted",
                "LeaderVote",
                "Written",
                "Refused",
                "Heartbeat",
                "HeartbeatAck",
                "Chosen",
                "TimeoutNow",
                "LearnRequest",
                "Learned",
                "NewGeneration",
                "GenerationReply",
                FORWARD,
                "Barrier",
                "BarrierReply");
    }

    @Override
    @Nullable
    Expectation expectation(Line line, List<String> expected) {
        if (expected.size() == 2
                && expected.get(0).equals("no")
                && expected.get(1).equals("leader")) {
            return new Expectation(() -> leaders().isEmpty(), () -> "leading: " + leaders());
        }
        if (expected.equals(List.of("two", "leaders"))) {
            return new Expectation(
                    () -> leaders().stream()
                                    .filter(name -> !isPaused(names.indexOf(name)))
                                    .count()
                            > 1,
                    () -> "leading: " + leaders());
        }
        if (expected.size() < 2) {
            return null;
        }
        int node = node(line, expected.get(0));
        if (expected.size() == 2) {
            return switch (expected.get(1)) {
                case "leads" -> new Expectation(() -> isEstablished(node), () -> "leading: " + leaders());
                case "refused", "silent" ->
                    new Expectation(
                            () -> servers.get(node).answer.equals(expected.get(1)), () -> servers.get(node).answer);
                case "votes" ->
                    new Expectation(
                            () -> isUp(node) && core(node).status().isVoting(),
                            () -> view(node).toString());
                default -> null;
            };
        }
        String wanted = expected.get(2);
        return switch (expected.get(1)) {
            case "applied" ->
                new Expectation(() -> servers.get(node).state.equals(wanted), () -> servers.get(node).state);
            case "answered" ->
                new Expectation(() -> servers.get(node).answer.equals(wanted), () -> servers.get(node).answer);
            case "slot" ->
                new Expectation(
                        () -> String.valueOf(servers.get(node).slot).equals(wanted),
                        () -> "slot " + servers.get(node).slot);
            default -> null;
        };
    }

    private boolean isEstablished(int node) {
        return isUp(node) && core(node).status().isLeading() && servers.get(node).wasLeading;
    }

    private List<String> leaders() {
        List<String> leaders = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            if (isEstablished(node)) {
                leaders.add(names.get(node));
            }
        }
        return leaders;
    }

    @Override
    List<String> view(int node) {
        MultiPaxos core = core(node);
        Server server = servers.get(node);
        NodeId leader = core.status().leader();
        List<String> lines = new ArrayList<>();
        lines.add((core.status().isLeading() ? "leads" : leader == null ? "knows no leader" : "follows " + leader)
                + (core.status().ballot().equals(Ballot.ZERO)
                        ? ""
                        : ", ballot " + word(core.status().ballot())));
        lines.add(server.slot == 0 ? "no slot applied" : "applied slot " + server.slot + ", state " + server.state);
        if (core.status().isLeading()) {
            lines.add(core.liveness(now()).isLeaseValid() ? "lease is valid" : "no lease");
        }
        if (!core.status().isVoting()) {
            lines.add("does not vote");
        }
        if (!server.open.isEmpty()) {
            lines.add("waiting reads: " + server.open.size());
        }
        return lines;
    }

    @Override
    List<String> summary(int node) {
        Server server = servers.get(node);
        NodeId leader = core(node).status().leader();
        if (names.size() == 1) {
            return List.of("data: " + server.state);
        }
        return List.of(
                isEstablished(node)
                        ? "leads, ballot " + word(core(node).status().ballot())
                        : leader == null || index(leader) == node ? "has no leader" : "follows " + leader,
                "data: " + server.state);
    }

    @Override
    List<LogCell> logOf(int node) {
        Server server = servers.get(node);
        TreeMap<Long, Value> values = new TreeMap<>();
        for (Record each : journal(node)) {
            if (each instanceof Record.Accepted accepted) {
                values.put(accepted.slot(), accepted.value());
            }
        }
        if (isUp(node)) {
            values.putAll(server.applied);
        }
        List<LogCell> cells = new ArrayList<>();
        for (long slot = 1; !values.isEmpty() && slot <= values.lastKey(); slot++) {
            Value value = values.get(slot);
            cells.add(new LogCell(value == null ? "" : text(value), isUp(node) && slot <= server.slot));
        }
        return cells;
    }

    @Override
    List<Move> requests(int node) {
        String read = "read " + names.get(node);
        return List.of(
                nextCommand(node, isEstablished(node)),
                new Move("Local read", read + " local"),
                new Move("Lease read", read + " lease"));
    }

    @Override
    List<String> facts() {
        return names.size() == 1 ? List.of() : List.of(leaderSentence(leaders()));
    }

    @Override
    List<Verdict> rules() {
        List<Verdict> verdicts = new ArrayList<>();
        for (LogRule rule : List.of(LogRule.IN_ORDER, LogRule.CHOSEN_STAYS)) {
            verdicts.add(new Verdict(rule.id(), rule.sentence(), Finding.HELD, ""));
        }
        verdicts.add(new Verdict(
                READS,
                "A lease or quorum read returns a state with all commands that any server applied before the read.",
                Finding.HELD,
                ""));
        for (LogRule rule : LogRule.values()) {
            if (isBroken(rule.id())
                    && !verdicts.stream().anyMatch(each -> each.id().equals(rule.id()))) {
                verdicts.add(new Verdict(rule.id(), rule.sentence(), Finding.HELD, ""));
            }
        }
        return verdicts;
    }
}
