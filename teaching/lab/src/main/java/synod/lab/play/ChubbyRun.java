package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.lab.play.Moment.Move;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;
import synod.multipaxos.Message;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.wire.peer.PeerMessage;
import synod.service.locks.state.LockRule;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;

/** The lock service on complete replicas. The scenario names the clients and a resource, and the other processes are servers. */
final class ChubbyRun extends CoreRun<ChubbyProcess, ChubbyMessage.Input, ChubbyMessage, JournalRecord, String> {
    private static final int TICK_MILLIS = 2_000;
    private static final String NO_LOCK = "holds nothing";

    /** The messages that the picture shows. */
    private static final List<String> KINDS = List.of(
            ("OpenSession KeepAlive Open Create Acquire Release Read SetContent Lease Granted Content Done Error Write"
                            + " Prepare Promise Accept Accepted LeaderVote NewGeneration GenerationReply LearnRequest Learned")
                    .split(" "));

    private static final List<String> ROLES = List.of("master", "replica", "safe", "jeopardy", "expired");

    private final List<Integer> clients = new ArrayList<>();
    private final List<NodeId> servers = new ArrayList<>();
    private final TreeMap<Integer, SimDisk> disks = new TreeMap<>();
    private final ChubbyResource store = new ChubbyResource();
    private final Membership members;
    private int resource = -1;
    private long lastCall;

    ChubbyRun(Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        for (Line line : scenario.settings()) {
            switch (line.verb()) {
                case "clients" -> line.rest().forEach(name -> clients.add(node(line, name)));
                case "resource" -> resource = node(line, String.join(" ", line.rest()));
                default -> throw line.wrong("\"" + line.verb() + "\" does not apply to chubby");
            }
        }
        IntStream.range(0, names.size())
                .filter(node -> node != resource && !clients.contains(node))
                .forEach(node -> servers.add(id(node)));
        if (servers.isEmpty()) {
            throw new ScenarioException(0, "expected at least one process that is no client and no resource");
        }
        // The first server has the highest priority as leader.
        List<Member> voters = servers.stream()
                .map(server -> new Member(server, names.size() - index(server)))
                .toList();
        members = new Membership(voters, List.of(), new MajorityQuorums(voters.size()));
        startAll();
    }

    @Override
    ChubbyProcess restore(int node, List<JournalRecord> journal) {
        if (!servers.contains(id(node))) {
            return node == resource ? store : new ChubbyClient(names.get(node), servers, () -> ++lastCall);
        }
        if (journal.isEmpty()) {
            disks.remove(node);
        }
        SimDisk disk = disks.computeIfAbsent(node, key -> new SimDisk(Chance.of(new SplittableRandom(coin()))));
        disk.restart();
        return new ChubbyServer(ReplicaSettings.defaults(id(node), members, TICK_MILLIS), disk, now(), this::coin);
    }

    @Override
    void started(int node) {
        for (NodeId other : servers) {
            if (servers.contains(id(node)) && index(other) != node && isUp(index(other))) {
                handle(node, received(other, new ChubbyMessage.Link(true)));
                handle(index(other), received(id(node), new ChubbyMessage.Link(true)));
            }
        }
    }

    @Override
    void ended(int node) {
        if (servers.contains(id(node))) {
            IntStream.range(0, names.size())
                    .forEach(other -> handle(other, received(id(node), new ChubbyMessage.Link(false))));
        }
    }

    @Override
    ChubbyMessage.Input received(NodeId from, ChubbyMessage message) {
        return new ChubbyMessage.Input(from, message);
    }

    @Override
    ChubbyMessage.Input tick(long coin) {
        return received(id(0), new ChubbyMessage.Tick(coin));
    }

    private static Object content(ChubbyMessage message) {
        if (message instanceof ChubbyMessage.Peer peer) {
            return peer.message() instanceof PeerMessage.Paxos paxos ? paxos.message() : peer.message();
        }
        return message;
    }

    @Override
    String kind(ChubbyMessage message) {
        String kind = message instanceof ChubbyMessage.Frame frame
                ? frame.name()
                : content(message).getClass().getSimpleName();
        return KINDS.contains(kind) ? kind : Flight.UNNAMED;
    }

    @Override
    Words words(ChubbyMessage message) {
        String kind = kind(message);
        Object content = content(message);
        String detail = "";
        if (content instanceof ChubbyMessage.Frame frame) {
            detail = frame.detail().isEmpty() ? "" : "(" + frame.detail() + ")";
        } else if (content instanceof ChubbyMessage.Write write) {
            detail = "(" + write.sequencer().generation() + ")";
        } else if (content instanceof Message.Accept accept) {
            detail = "slot " + accept.firstSlot();
        } else if (content instanceof Message.LearnRequest request) {
            detail = request.firstSlot() + "-" + request.lastSlot();
        }
        return new Words(detail, Tone.PLAIN, KINDS.contains(kind));
    }

    @Override
    boolean act(Line line) {
        if (!List.of("open", "acquire", "release", "read", "write", "use").contains(line.verb())) {
            return false;
        }
        boolean isWrite = line.verb().equals("write");
        if (line.rest().size() != (isWrite ? 2 : 1)
                || !clients.contains(node(line, line.rest().get(0)))) {
            throw line.wrong("expected a client" + (isWrite ? " and a text" : "") + " after \"" + line.verb() + "\"");
        }
        if (line.verb().equals("use") && resource < 0) {
            throw line.wrong("\"use\" needs a line \"resource\" in the header");
        }
        int client = node(line, line.rest().get(0));
        handle(
                client,
                received(
                        id(resource < 0 ? client : resource),
                        new ChubbyMessage.Action(
                                line.verb(), isWrite ? line.rest().get(1) : "")));
        return true;
    }

    @Override
    void delivered(int node, long position, String state) {
        recorder.event(ROLES.contains(state) ? Kind.STATE : Kind.NOTE, node, state, "", Tone.PLAIN);
    }

    @Override
    void noted(int node, Note note) {
        if (note instanceof ReplicaNote.Restored restored && restored.journalSlot() > 0) {
            delivered(node, 0, "replays " + restored.journalSlot() + " slots");
        }
    }

    @Override
    void leaves(int node, ChubbyMessage message) {
        // The check needs only the states of the clients.
    }

    @Override
    void stored(int node, List<JournalRecord> records) {
        // The servers have disks of their own.
    }

    @Override
    void check() {
        List<String> holders = clients.stream()
                .filter(node -> isUp(node) && core(node) instanceof ChubbyClient client && client.holds(now()))
                .map(names::get)
                .toList();
        if (holders.size() > 1) {
            broken(LockRule.ONE_WRITER.id(), String.join(" and ", holders) + " rely on the lock");
        }
    }

    @Override
    List<String> kinds() {
        return KINDS;
    }

    @Override
    @Nullable
    Expectation expectation(Line line, List<String> words) {
        if (words.size() < 2) {
            return null;
        }
        int node = node(line, words.get(0));
        String fact = String.join(" ", words.subList(1, words.size()));
        return new Expectation(
                () -> isUp(node) && view(node).contains(fact),
                () -> isUp(node) ? String.join("; ", view(node)) : "down");
    }

    @Override
    List<String> view(int node) {
        return core(node).facts();
    }

    @Override
    String role(int node) {
        return node == resource ? "resource" : clients.contains(node) ? "client" : "server";
    }

    @Override
    List<String> summary(int node) {
        List<String> facts = view(node);
        if (!clients.contains(node)) {
            return node == resource ? List.of(facts.get(0).replace("ed ", "ed token ")) : facts.subList(0, 2);
        }
        String lock = facts.contains(NO_LOCK)
                ? facts.contains("waits") ? "waits" : "has no lock"
                : facts.get(2).replace("holds", "has lock, token");
        return List.of(facts.get(0).equals("new") ? "no session" : "session " + facts.get(0), lock);
    }

    @Override
    List<Move> requests(int node) {
        List<Move> moves = new ArrayList<>();
        String name = names.get(node);
        List<String> facts = view(node);
        boolean isIdle = clients.contains(node) && facts.contains("idle") && !facts.contains("expired");
        if (clients.contains(node) && !facts.contains(NO_LOCK) && resource >= 0) {
            moves.add(new Move("Write to " + names.get(resource), "use " + name, true));
        }
        if (isIdle) {
            moves.add(
                    facts.contains(NO_LOCK)
                            ? new Move("Acquire the lock", "acquire " + name, true)
                            : new Move("Release the lock", "release " + name));
        }
        return moves;
    }

    @Override
    List<String> facts() {
        List<String> believers = clients.stream()
                .filter(node -> isUp(node) && !view(node).contains(NO_LOCK))
                .map(names::get)
                .toList();
        return List.of(
                switch (believers.size()) {
                    case 0 -> "No client has the lock.";
                    case 1 -> believers.get(0) + " believes that it has the lock.";
                    default -> String.join(" and ", believers) + " each believe that they have the lock.";
                });
    }

    @Override
    boolean hasDisk(int node) {
        return servers.contains(id(node));
    }

    @Override
    boolean canLie() {
        return false;
    }

    @Override
    boolean allowsCopy(Flight flight) {
        return flight.to() == resource || (hasDisk(flight.from()) && hasDisk(flight.to()));
    }

    @Override
    List<Verdict> rules() {
        return Stream.of(LockRule.values())
                .filter(rule -> rule == LockRule.ONE_WRITER
                        || rule == LockRule.GENERATION_GROWS
                        || rule == LockRule.LEASE_KEPT
                        || isBroken(rule.id()))
                .map(rule -> new Verdict(rule.id(), rule.sentence(), Finding.HELD, ""))
                .toList();
    }
}
