package synod.sim.world.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.zookeeper.SuperUser;
import synod.tree.ErrorCode;

/**
 * Clients change the members with {@code reconfig}, and read and watch them. The checks compare the replies with the lists that a majority
 * of the disks has chosen. At the end the first members return.
 */
public final class ReconfigWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final int FIRST_PORT = 10_000;

    /** Without faults, each recovery that is possible ends well within this time. */
    private static final long RECOVERY_NANOS = 10 * SECOND;

    private final SplittableRandom random;

    /** Each switch to Multi-Paxos begins a new log. The key is the zxid of the switch, or 0. */
    private final Map<Long, ChosenLists> logs = new TreeMap<>();

    private final List<ReconfigCall> calls = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();

    /** The servers that have been outside the voters, and have not voted since. */
    private final Set<NodeId> newcomers = new TreeSet<>();

    private final List<NodeId> known = new ArrayList<>();
    private @Nullable Membership ofLeader;
    private boolean isReturning;

    public ReconfigWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x4ec0f16L);
    }

    /** Follows the connections of a client. Only those to a server of this world with Multi-Paxos take part. */
    private final class Connection implements ClientScript.Listener {
        private final World world;
        private final SimClient client;
        private @Nullable ConfigReader reader;

        Connection(World world, SimClient client) {
            this.world = world;
            this.client = client;
        }

        @Override
        public void onConnected(long lastZxid) {
            reader = world.serverOf(client)
                    .filter(node -> node.replica() != null)
                    .map(node -> new ConfigReader(world, client, logOf(node), node.id))
                    .orElse(null);
        }

        @Override
        public void onEvent(long zxid, int type, String path) {
            if (reader != null) {
                reader.onEvent(path);
            }
        }

        void read(int key) {
            if (reader != null && key == 0) {
                reader.syncAndRead(random.nextBoolean());
            } else if (reader != null) {
                reader.read(random.nextBoolean());
            }
        }
    }

    @Override
    public boolean changesMembers() {
        return true;
    }

    @Override
    public boolean listsServers() {
        return true;
    }

    @Override
    public void onCreated(World world) {
        world.nodes().forEach(node -> known.add(node.id));
        for (SimClient client : world.clients()) {
            Connection connection = new Connection(world, client);
            connections.add(connection);
            client.script().listen(connection);
            client.script().offer(3, (key, value) -> connection.read(key));
        }
    }

    @Override
    public void onStarted(SimServer node, long position) {
        PaxosReplica replica = node.replica();
        if (replica != null) {
            logs.computeIfAbsent(node.lastSwitch(), zxid -> new ChosenLists(replica.membership()))
                    .onStarted(node.id, replica.membership());
        }
    }

    @Override
    public void onTurn(SimServer node, PaxosReplica replica) {
        Membership members = replica.membership();
        if (node.isLeading() || replica.status().role() == Status.Role.STANDALONE) {
            ofLeader = members;
            known.stream().filter(id -> members.indexOf(id) < 0).forEach(newcomers::add);
        }
        if (members.indexOf(node.id) >= 0 && replica.log().isVoting() && members.equals(ofLeader)) {
            newcomers.remove(node.id);
        }
    }

    private ChosenLists logOf(SimServer node) {
        return Objects.requireNonNull(logs.get(node.lastSwitch()));
    }

    @Override
    public void onMembersChosen(SimServer node, Membership members) {
        ChosenLists log = logOf(node);
        if (log.add(members)) {
            calls.forEach(call -> call.onChosen(log));
        }
    }

    /** Some calls follow each other closely, so that they compete. */
    @Override
    public void onFormed(World world) {
        world.timeline().after(random.nextLong(random.nextBoolean() ? SECOND / 50 : 2 * SECOND), () -> {
            if (isReturning) {
                return;
            }
            // The first two clients have the permission.
            Connection caller = connections.get(random.nextInt(Math.min(connections.size(), random.nextInt(2, 4))));
            ConfigReader reader = caller.reader;
            if (reader != null && caller.client.isConnected()) {
                call(world, caller.client, reader);
            }
            onFormed(world);
        });
    }

    private void call(World world, SimClient client, ConfigReader reader) {
        WantedChange change = WantedChange.draw(world, random, FIRST_PORT + calls.size());
        long version = random.nextBoolean() ? reader.version() : -1;
        ReconfigCall call =
                new ReconfigCall(reader.chosen, change, SuperUser.includes(client), reader.index(), version != -1);
        calls.add(call);
        world.trace(null, client + " wants " + change + " at version " + version);
        client.send(change.request(version), reply -> {
            ErrorCode code = Objects.requireNonNull(ErrorCode.of(reply.error()), "an unknown error code");
            world.judge(Check.RECONFIG);
            world.count("reconfig answered: " + code);
            if (code == ErrorCode.OK) {
                reader.onList(reply, call.onSuccess());
            } else {
                call.onRefused(code);
            }
        });
    }

    @Override
    public void onFaultsEnded(World world) {
        isReturning = true;
        world.timeline().after(RECOVERY_NANOS, () -> endIfNewVoterCameTooLate(world));
    }

    /**
     * A voter that was absent at its reconfig counts as failed until it has recovered, and the manual says so. If a bad disk loses
     * its votes in that time, the two failures can leave no quorum.
     */
    private void endIfNewVoterCameTooLate(World world) {
        PaxosReplica any = world.nodes().stream()
                .filter(node -> !isEmptied(node))
                .findFirst()
                .map(SimServer::replica)
                .orElse(null);
        if (any == null) {
            return;
        }
        Membership members = any.membership();
        List<SimServer> withoutVote = new ArrayList<>();
        for (SimServer node : world.nodes()) {
            PaxosReplica replica = node.replica();
            if (members.indexOf(node.id) < 0) {
                continue;
            }
            if (replica == null || !(isEmptied(node) || replica.membership().equals(members))) {
                return;
            }
            if (!replica.log().isVoting()) {
                if (!node.mayLoseDisk() && !newcomers.contains(node.id)) {
                    // Nothing excuses this voter, so the checks of progress must see it.
                    return;
                }
                withoutVote.add(node);
            }
        }
        long badDisks = withoutVote.stream().filter(SimServer::mayLoseDisk).count();
        if (badDisks > 0
                && badDisks < withoutVote.size()
                && 2 * withoutVote.size() >= members.voters().size()) {
            throw new TooManyFaultsException("disk lost before an absent voter had joined");
        }
    }

    /** A server whose disk was emptied knows only the first members until it hears from a leader. */
    private static boolean isEmptied(SimServer node) {
        PaxosReplica replica = node.replica();
        return node.mayLoseDisk()
                && replica != null
                && !replica.log().isVoting()
                && replica.members().newestVersion() == 0;
    }

    @Override
    public void onHealed(World world) {
        MemberWorkload.returnToFirst(world);
    }
}
