package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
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
import synod.zab.Event;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.RestoredHistory;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabMembers;
import synod.zab.ZabNote;
import synod.zab.ZabRule;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** ZAB with fixed voters and short timeouts. The replicated state is the list of the delivered transactions. */
final class ZabRun extends CoreRun<Zab, Event, Message, Record, Transaction> {
    private static final String NOTHING = "nothing";

    /** Rules that this class checks. The cores assert further ones. */
    private static final List<ZabRule> CHECKED =
            List.of(ZabRule.ONE_LEADER_PER_EPOCH, ZabRule.PREFIX_CONSISTENCY, ZabRule.COMMITTED_SURVIVES);

    /** State of one process outside its core. */
    private static final class Server {
        final List<Transaction> applied = new ArrayList<>();

        /** Durable state, from which a restart begins. */
        List<Transaction> snapshot = List.of();

        /** The last connection that this process has opened to a leader. */
        long connection = Message.NO_CONNECTION;

        /** Kind of the last complete synchronization. */
        String synced = NOTHING;
    }

    /** Start of a synchronization, with the state of the leader at that time. */
    private record Sync(String kind, List<Transaction> state) {}

    private final ZabMembers members;
    private final List<Server> servers = new ArrayList<>();

    /** The longest history that any process has delivered. */
    private final List<Transaction> history = new ArrayList<>();

    private final TreeMap<Long, Integer> leadersByEpoch = new TreeMap<>();
    private final TreeMap<Long, Long> epochsByConnection = new TreeMap<>();
    private final TreeMap<Long, Sync> syncsByConnection = new TreeMap<>();

    ZabRun(Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        for (Line line : scenario.settings()) {
            throw line.wrong("\"" + line.verb() + "\" does not apply to zab: all processes vote");
        }
        List<Member> voters = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            voters.add(new Member(id(node), 1));
            servers.add(new Server());
        }
        this.members = new ZabMembers(0, new Membership(voters, List.of(), new MajorityQuorums(voters.size())));
        startAll();
    }

    @Override
    Zab restore(int node, List<Record> journal) {
        Server server = servers.get(node);
        server.applied.addAll(server.snapshot);
        return new Zab(
                id(node), ZabSettings.tiny(), new RestoredHistory(members, last(server.snapshot), journal, coin()));
    }

    private static long last(List<Transaction> transactions) {
        return transactions.isEmpty()
                ? 0
                : transactions.get(transactions.size() - 1).zxid();
    }

    @Override
    void started(int node) {
        // The timer of a new core is due at once, and starts the election.
    }

    @Override
    void ended(int node) {
        Server server = servers.get(node);
        server.applied.clear();
        server.synced = NOTHING;
        for (int other = 0; other < names.size(); other++) {
            // Either side may be the learner. A core ignores the end of a connection that it does not have.
            handle(other, received(id(node), new Message.Closed(server.connection)));
            handle(other, received(id(node), new Message.Closed(servers.get(other).connection)));
        }
    }

    @Override
    void loseDisk(Line line, int node) {
        throw line.wrong("lose-disk does not apply to zab");
    }

    @Override
    Event received(NodeId from, Message message) {
        return new Event.Received(from, message);
    }

    @Override
    Event tick(long coin) {
        return new Event.Tick();
    }

    @Override
    long connection(Message message) {
        return message.connection() == Message.NO_CONNECTION ? NO_CONNECTION : message.connection();
    }

    @Override
    Words words(Message message) {
        Long epoch = epochsByConnection.get(message.connection());
        return new Words(
                ZabMessageText.detail(message),
                epoch == null ? Tone.PLAIN : tone(epoch),
                !(message instanceof Message.Ping));
    }

    private Tone tone(long epoch) {
        return recorder.ballot(String.valueOf(epoch));
    }

    // ---- actions and events

    @Override
    boolean act(Line line) {
        switch (line.verb()) {
            case "propose" -> propose(line, Event.Propose::new);
            case "snapshot" -> snapshot(line);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void snapshot(Line line) {
        if (line.rest().size() != 1) {
            throw line.wrong("expected one process after \"snapshot\"");
        }
        int node = node(line, line.rest().get(0));
        if (isUp(node)) {
            Server server = servers.get(node);
            server.snapshot = List.copyOf(server.applied);
            remark(node, "snapshot " + Zxid.text(last(server.snapshot)));
            handle(node, new Event.SnapshotSaved(last(server.snapshot)));
        }
    }

    private void remark(int node, String text) {
        recorder.event(Kind.NOTE, node, text, "", Tone.PLAIN);
    }

    @Override
    void leaves(int node, Message message) {
        Server server = servers.get(node);
        if (message instanceof Message.LearnerInfo) {
            server.connection = message.connection();
        } else if (message instanceof Message.LeaderInfo info) {
            epochsByConnection.put(info.connection(), info.epoch());
        } else if (message instanceof Message.Diff
                || message instanceof Message.Trunc
                || message instanceof Message.Snap) {
            syncsByConnection.put(
                    message.connection(), new Sync(message.getClass().getSimpleName(), List.copyOf(server.applied)));
        }
    }

    private Sync sync(int node) {
        Sync sync = syncsByConnection.get(servers.get(node).connection);
        if (sync == null) {
            throw new IllegalStateException("no leader has synchronized " + names.get(node));
        }
        return sync;
    }

    @Override
    void stored(int node, List<Record> records) {
        for (Record entry : records) {
            switch (entry) {
                case Record.AcceptedEpoch promise -> remark(node, "promises " + promise.epoch());
                case Record.Appended appended ->
                    remark(node, "logs " + Zxid.text(appended.transaction().zxid()));
                case Record.Truncated truncated -> remark(node, "truncates to " + Zxid.text(truncated.zxid()));
                case Record.Replaced _ -> {
                    Server server = servers.get(node);
                    server.snapshot = sync(node).state();
                    server.applied.clear();
                    server.applied.addAll(server.snapshot);
                    remark(node, "stores snapshot");
                }
                case Record.CurrentEpoch _, Record.Configured _ -> {
                    // The picture shows only their fsync.
                }
            }
        }
    }

    @Override
    void delivered(int node, long position, Transaction value) {
        List<Transaction> applied = servers.get(node).applied;
        String text = ZabMessageText.text(value);
        if (applied.size() == history.size()) {
            history.add(value);
        } else if (!history.get(applied.size()).equals(value)) {
            String other = ZabMessageText.text(history.get(applied.size()));
            broken(ZabRule.PREFIX_CONSISTENCY.id(), names.get(node) + " delivers " + text + " instead of " + other);
        }
        applied.add(value);
        recorder.event(Kind.DECIDED, node, text, "committed and applied", Tone.COMMITTED);
    }

    @Override
    void noted(int node, Note note) {
        if (!(note instanceof ZabNote ofZab)) {
            return;
        }
        switch (ofZab) {
            case ZabNote.Elected elected ->
                recorder.event(Kind.STATE, node, "elects " + name(elected.leader()), "", Tone.PLAIN);
            case ZabNote.Established established -> established(node, established.epoch());
            case ZabNote.InSync inSync -> {
                long epoch = inSync.epoch();
                servers.get(node).synced = sync(node).kind();
                recorder.event(Kind.STATE, node, "follows " + name(core(node).leader()), "epoch " + epoch, tone(epoch));
            }
            case ZabNote.LookingAgain looking -> {
                String reason = named(looking.reason());
                recorder.event(Kind.STATE, node, "has no leader", reason, Tone.PLAIN);
            }
            case ZabNote.ProposalDropped dropped -> {
                NodeId leader = isFollowing(node) ? core(node).leader() : null;
                forward(node, leader, dropped.data(), Event.Propose::new);
            }
            case ZabNote.PeerError error ->
                broken(error.rule().id(), name(error.peer()) + " sends " + named(error.details()));
            case ZabNote.MembersActivated _ -> {
                // The members are fixed.
            }
        }
    }

    private void established(int node, long epoch) {
        recorder.event(Kind.STATE, node, "leads epoch " + epoch, "", tone(epoch));
        String leads = names.get(node) + " leads epoch " + epoch;
        Integer other = leadersByEpoch.put(epoch, node);
        if (other != null) {
            broken(ZabRule.ONE_LEADER_PER_EPOCH.id(), leads + " after " + names.get(other));
        }
        if (epoch == leadersByEpoch.lastKey() && servers.get(node).applied.size() < history.size()) {
            broken(ZabRule.COMMITTED_SURVIVES.id(), leads + " without " + Zxid.text(last(history)));
        }
    }

    private String name(@Nullable NodeId server) {
        return server == null ? NOTHING : names.get(index(server));
    }

    // ---- expectations, states and rules

    @Override
    List<String> kinds() {
        return ZabMessageText.KINDS;
    }

    @Override
    @Nullable
    Expectation expectation(Line line, List<String> expected) {
        if (expected.equals(List.of("no", "leader"))) {
            return new Expectation(() -> leaders().isEmpty(), () -> "leading: " + leaders());
        }
        if (expected.size() < 2) {
            return null;
        }
        int node = node(line, expected.get(0));
        if (expected.size() == 2) {
            return expected.get(1).equals("leads")
                    ? new Expectation(() -> leaders().contains(names.get(node)), () -> "leading: " + leaders())
                    : null;
        }
        String wanted = String.join(" ", expected.subList(2, expected.size()));
        return switch (expected.get(1)) {
            case "elected" -> equal(node, wanted, () -> name(core(node).leader()));
            case "follows" ->
                equal(node, wanted, () -> isFollowing(node) ? name(core(node).leader()) : NOTHING);
            case "promised" ->
                equal(node, wanted, () -> String.valueOf(core(node).acceptedEpoch()));
            case "epoch" -> equal(node, wanted, () -> String.valueOf(core(node).epoch()));
            case "logged" -> equal(node, wanted, () -> Zxid.text(core(node).lastLogged()));
            case "synced" -> equal(node, wanted, () -> servers.get(node).synced);
            case "applied" -> equal(node, wanted, () -> state(node));
            case "history" -> equal(node, wanted, () -> String.join(" ", commands(node)));
            default -> null;
        };
    }

    private Expectation equal(int node, String wanted, Supplier<String> actual) {
        return new Expectation(
                () -> isUp(node) && actual.get().equals(wanted), () -> isUp(node) ? actual.get() : "down");
    }

    private List<String> commands(int node) {
        List<Transaction> applied = servers.get(node).applied;
        return applied.isEmpty()
                ? List.of(NOTHING)
                : applied.stream().map(ZabMessageText::command).toList();
    }

    private String state(int node) {
        List<String> commands = commands(node);
        return commands.get(commands.size() - 1);
    }

    private boolean isFollowing(int node) {
        return core(node).isServing() && !core(node).isEstablished();
    }

    private List<String> leaders() {
        return IntStream.range(0, names.size())
                .filter(node -> isUp(node) && core(node).isEstablished())
                .mapToObj(names::get)
                .toList();
    }

    @Override
    List<String> view(int node) {
        Zab core = core(node);
        String role = core.leader() == null
                ? "has no leader"
                : (core.isServing() ? "follows " : "has elected ") + name(core.leader());
        return List.of(
                core.isEstablished() ? "leads" : role,
                "epoch " + core.epoch() + ", promised " + core.acceptedEpoch(),
                "logged " + Zxid.text(core.lastLogged()) + ", applied " + state(node));
    }

    @Override
    List<String> summary(int node) {
        Zab core = core(node);
        return List.of(
                core.isEstablished()
                        ? "leads epoch " + core.epoch()
                        : view(node).get(0),
                "logged " + Zxid.text(core.lastLogged()),
                "applied " + state(node));
    }

    @Override
    List<LogCell> logOf(int node) {
        Server server = servers.get(node);
        TreeMap<Long, Transaction> byZxid = new TreeMap<>();
        for (Record entry : journal(node)) {
            if (entry instanceof Record.Appended appended) {
                byZxid.put(appended.transaction().zxid(), appended.transaction());
            } else if (entry instanceof Record.Truncated truncated) {
                byZxid.keySet().removeIf(zxid -> zxid > truncated.zxid());
            } else if (entry instanceof Record.Replaced) {
                byZxid.clear();
            }
        }
        server.snapshot.forEach(each -> byZxid.put(each.zxid(), each));
        return byZxid.values().stream()
                .map(each -> new LogCell(ZabMessageText.command(each), each.zxid() <= last(server.applied)))
                .toList();
    }

    @Override
    List<Move> requests(int node) {
        return List.of(nextCommand(node, core(node).isEstablished()));
    }

    @Override
    List<String> facts() {
        return List.of(leaderSentence(leaders()));
    }

    @Override
    List<Verdict> rules() {
        List<Verdict> verdicts = new ArrayList<>();
        for (ZabRule rule : ZabRule.values()) {
            if (CHECKED.contains(rule) || isBroken(rule.id())) {
                verdicts.add(new Verdict(rule.id(), rule.sentence(), Finding.HELD, ""));
            }
        }
        return verdicts;
    }
}
