package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;
import synod.multipaxos.Message;
import synod.replica.ReplicaSettings;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.zookeeper.SessionRules;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.tree.Paths;

/** Log shipping on complete replicas. The scenario names the servers of the mirror, and the other processes are its source. */
final class ShippingRun
        extends CoreRun<
                ShippingServer, ShippingMessage.Envelope, ShippingMessage, JournalRecord, ShippingServer.Sight> {
    private static final int TICK_MILLIS = 2_000;
    private static final String KEPT = "KEPT";

    private static final List<String> KINDS = List.of(
            "Follow Refused Batch Ack Ping Heartbeat Ask Chunk Fence Fenced Close Prepare Promise Accept Accepted LeaderVote"
                    .split(" "));

    private final List<NodeId> mirror = new ArrayList<>();
    private final List<NodeId> source = new ArrayList<>();
    private final TreeMap<Integer, List<SimDisk>> disks = new TreeMap<>();
    private final List<String> answered = new ArrayList<>();
    private long lastConnection;
    private long acknowledgedZxid;

    ShippingRun(Scenario scenario, Recorder recorder, long seed) {
        super(recorder, seed);
        for (Line line : scenario.settings()) {
            if (!line.verb().equals("mirror")) {
                throw line.wrong("\"" + line.verb() + "\" does not apply to shipping");
            }
            line.rest().stream()
                    .map(name -> id(node(line, name)))
                    .filter(id -> !mirror.contains(id))
                    .forEach(mirror::add);
        }
        IntStream.range(0, names.size())
                .mapToObj(ProtocolRun::id)
                .filter(id -> !mirror.contains(id))
                .forEach(source::add);
        if (source.isEmpty()) {
            throw new ScenarioException(0, "expected at least one process that is not in the mirror");
        }
        startAll();
    }

    private List<NodeId> ensembleOf(int node) {
        return mirror.contains(id(node)) ? mirror : source;
    }

    MirrorConfig config(boolean isSemiSync) {
        List<String> addresses =
                source.stream().map(id -> Integer.toString(id.value())).toList();
        return new MirrorConfig(
                ShippingServer.MIRROR,
                addresses,
                "",
                false,
                PathFilter.whole(true),
                Paths.ROOT,
                0,
                MirrorConfig.Serve.ALL,
                isSemiSync);
    }

    long nextConnection() {
        return ++lastConnection;
    }

    /** Returns the values whose writes are answered. */
    List<String> answered() {
        return List.copyOf(answered);
    }

    void onAnswered(String value) {
        answered.add(value);
    }

    void onRead(List<String> answeredBefore, List<String> found) {
        answeredBefore.stream()
                .filter(value -> !found.contains(value))
                .forEach(value -> broken(KEPT, value + " was answered, and is lost"));
    }

    @Override
    ShippingServer restore(int node, List<JournalRecord> journal) {
        if (journal.isEmpty()) {
            disks.remove(node);
        }
        List<SimDisk> own = disks.computeIfAbsent(
                node,
                key -> Stream.generate(() -> new SimDisk(Chance.of(new SplittableRandom(coin()))))
                        .limit(3)
                        .toList());
        own.forEach(SimDisk::restart);
        // The first server of an ensemble has the highest priority as leader.
        List<Member> voters = ensembleOf(node).stream()
                .sorted()
                .map(server -> new Member(server, names.size() - index(server)))
                .toList();
        ReplicaSettings usual = ReplicaSettings.defaults(
                id(node), new Membership(voters, List.of(), new MajorityQuorums(voters.size())), TICK_MILLIS);
        SessionRules local = new SessionRules(true, false, SessionRules.NEVER, 0);
        return new ShippingServer(this, usual.withZooKeeper(usual.zookeeper().withSessions(local)), own);
    }

    @Override
    void started(int node) {
        for (NodeId other : ensembleOf(node)) {
            if (index(other) != node && isUp(index(other))) {
                handle(node, received(other, new ShippingMessage.Presence(true)));
                handle(index(other), received(id(node), new ShippingMessage.Presence(true)));
            }
        }
    }

    @Override
    void ended(int node) {
        ensembleOf(node)
                .forEach(other -> handle(index(other), received(id(node), new ShippingMessage.Presence(false))));
    }

    @Override
    ShippingMessage.Envelope received(NodeId from, ShippingMessage message) {
        return new ShippingMessage.Envelope(from, message);
    }

    @Override
    ShippingMessage.Envelope tick(long coin) {
        return received(id(0), new ShippingMessage.Timeout(coin));
    }

    @Override
    long connection(ShippingMessage message) {
        return message instanceof ShippingMessage.Shipped shipped ? shipped.connection() : NO_CONNECTION;
    }

    private static @Nullable Object content(ShippingMessage message) {
        if (message instanceof ShippingMessage.Internal internal) {
            return internal.message() instanceof PeerMessage.Paxos paxos ? paxos.message() : message;
        }
        return message instanceof ShippingMessage.Shipped shipped ? shipped.message() : message;
    }

    @Override
    String kind(ShippingMessage message) {
        Object content = content(message);
        String kind = content == null ? "Close" : content.getClass().getSimpleName();
        boolean isShipped = message instanceof ShippingMessage.Shipped;
        return isShipped || KINDS.indexOf(kind) > KINDS.indexOf("Close") ? kind : Flight.UNNAMED;
    }

    @Override
    Words words(ShippingMessage message) {
        Object content = content(message);
        String detail = "";
        boolean isShown = !List.of(Flight.UNNAMED, "Ping", "Heartbeat", "Ask", "Chunk", "Close")
                .contains(kind(message));
        if (content instanceof MirrorMessage.Batch batch) {
            detail = ShippingServer.names(batch);
        } else if (content instanceof MirrorMessage.Follow follow) {
            detail = follow.lineage().last().isNone()
                    ? ""
                    : "after 0x" + Long.toHexString(follow.lineage().last().zxid());
        } else if (content instanceof MirrorMessage.Ack ack) {
            detail = "0x" + Long.toHexString(ack.appliedZxid());
            isShown = ack.isSemiSync() && ack.appliedZxid() > acknowledgedZxid;
            acknowledgedZxid = Math.max(acknowledgedZxid, ack.appliedZxid());
        } else if (content instanceof MirrorMessage.Fence fence) {
            detail = fence.step().name().toLowerCase(Locale.ROOT);
        } else if (content instanceof MirrorMessage.Fenced fenced) {
            detail = fenced.state().name().toLowerCase(Locale.ROOT);
        } else if (content instanceof Message.Accept accept) {
            detail = "slot " + accept.firstSlot();
        }
        return new Words(detail, Tone.PLAIN, isShown);
    }

    @Override
    boolean act(Line line) {
        String option = switch (line.verb()) {
            case "write" -> " [a-z][a-z0-9]{0,7}";
            case "follow" -> "( semi-sync)?";
            case "promote" -> "( with-loss)?";
            case "read", "stop", "start" -> "";
            default -> null;
        };
        if (option == null) {
            return false;
        }
        if (!String.join(" ", line.rest()).matches("\\S+" + option)) {
            throw line.wrong(
                    "expected \"write A v1\", \"read A\", \"follow M [semi-sync]\", \"stop M\", \"start M\" or \"promote M [with-loss]\"");
        }
        int node = node(line, line.rest().get(0));
        if (!List.of("write", "read").contains(line.verb()) && !mirror.contains(id(node))) {
            throw line.wrong("expected a server from the line \"mirror\" after \"" + line.verb() + "\"");
        }
        handle(
                node,
                received(
                        id(node),
                        new ShippingMessage.Order(
                                line.verb(),
                                line.rest().size() > 1 ? line.rest().get(1) : "")));
        return true;
    }

    @Override
    void delivered(int node, long position, ShippingServer.Sight sight) {
        recorder.event(sight.kind(), node, sight.text(), "", Tone.PLAIN);
    }

    @Override
    void noted(int node, Note note) {
        // The servers report their states instead.
    }

    @Override
    void leaves(int node, ShippingMessage message) {
        // The check needs only the replies to clients.
    }

    @Override
    void stored(int node, List<JournalRecord> records) {
        // The servers have disks of their own.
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
        return mirror.contains(id(node)) ? "mirror" : "source";
    }

    @Override
    List<Move> requests(int node) {
        // The playground shows the scenarios of log shipping, and offers only faults for them.
        return List.of();
    }

    @Override
    boolean canLie() {
        return false;
    }

    @Override
    List<Verdict> rules() {
        return List.of(new Verdict(
                KEPT, "A read after a sync contains every write that was answered before it.", Finding.HELD, ""));
    }
}
