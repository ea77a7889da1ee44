package synod.sim.world;

import java.util.SplittableRandom;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.Replica;
import synod.replica.wire.peer.PeerCodec;
import synod.replica.wire.peer.PeerMessage;

/** Network between the nodes, with the faults of the {@link FaultPlan}. */
public final class SimNetwork {
    /** One message out of this many is encoded and decoded, as on a real link. */
    private static final int ENCODED_EVERY = 8;

    private static final long RELINK_NANOS = 1_000_000L;

    private final World world;
    private final SplittableRandom random;
    private final int nodes;
    private final boolean[][] cut;

    /** The pairs that refuse each other's release. */
    private final boolean[][] refused;

    private final int[][] inFlight;
    private final long[][] clear;
    private final long[][] lastArrival;
    private long carried;

    SimNetwork(World world, SplittableRandom random, int nodes) {
        this.world = world;
        this.random = random;
        this.nodes = nodes;
        this.cut = new boolean[nodes + 1][nodes + 1];
        this.refused = new boolean[nodes + 1][nodes + 1];
        this.inFlight = new int[nodes + 1][nodes + 1];
        this.clear = new long[nodes + 1][nodes + 1];
        this.lastArrival = new long[nodes + 1][nodes + 1];
    }

    boolean isCut(NodeId from, NodeId to) {
        return cut[from.value()][to.value()] || refused[from.value()][to.value()];
    }

    /** Lets two nodes compare their releases, as servers do at the beginning of each connection. */
    void greet(SimNode one, SimNode other) {
        Replica first = one.replica();
        Replica second = other.replica();
        if (first != null && second != null) {
            boolean isRefused = !first.accepts(other.levels()) || !second.accepts(one.levels());
            refused[one.id.value()][other.id.value()] = isRefused;
            refused[other.id.value()][one.id.value()] = isRefused;
            if (isRefused) {
                world.count("connection of another release refused");
                world.trace(one.id, "does not work with the release of " + other.id);
            }
        }
    }

    void send(NodeId from, NodeId to, PeerMessage message) {
        FaultPlan plan = world.plan();
        int a = from.value();
        int b = to.value();
        if (isCut(from, to) || inFlight[a][b] >= plan.pathCapacity()) {
            return;
        }
        if (plan.lossPerMille() > 0 && random.nextInt(1_000) < plan.lossPerMille()) {
            world.count("message lost");
            return;
        }
        PeerMessage carriedMessage = ++carried % ENCODED_EVERY == 0 ? encodedAndDecoded(message) : message;
        carry(a, b, from, to, carriedMessage, plan);
        if (plan.repeatPerMille() > 0 && random.nextInt(1_000) < plan.repeatPerMille()) {
            world.count("message repeated");
            carry(a, b, from, to, carriedMessage, plan);
        }
    }

    private void carry(int a, int b, NodeId from, NodeId to, PeerMessage message, FaultPlan plan) {
        long now = world.now();
        long delay = plan.delayNanos();
        if (plan.delaySpread() > 0) {
            delay = (long) (delay * (0.5 + random.nextDouble() * plan.delaySpread()));
        }
        if (plan.clogMeanNanos() > 0 && random.nextInt(5_000) == 0) {
            clear[a][b] = now + random.nextLong(2 * plan.clogMeanNanos() + 1);
            world.count("path blocked");
        }
        long at = Math.max(now + delay, clear[a][b]);
        if (!plan.reorders()) {
            at = Math.max(at, lastArrival[a][b]);
        }
        lastArrival[a][b] = at;
        inFlight[a][b]++;
        world.timeline().after(at - now, () -> {
            inFlight[a][b]--;
            if (!isCut(from, to)) {
                world.mix(a, b);
                world.node(to).receive(from, message);
            }
        });
    }

    private static PeerMessage encodedAndDecoded(PeerMessage message) {
        ByteWriter out = new ByteWriter(256);
        PeerCodec.encode(message, out);
        try {
            return PeerCodec.decode(Bytes.wrap(out.array(), 0, out.length()));
        } catch (MalformedBytesException e) {
            throw new ViolationException("cannot decode an encoded message: " + message + ": " + e.getMessage());
        }
    }

    /** Cuts the paths between a group of nodes and the others, in one or both directions. */
    void partition(long group, boolean oneWay, boolean silent) {
        for (int a = 1; a <= nodes; a++) {
            for (int b = 1; b <= nodes; b++) {
                boolean crosses = isIn(group, a) != isIn(group, b);
                if (a != b && crosses && (!oneWay || isIn(group, a))) {
                    setCut(a, b, true, silent);
                }
            }
        }
    }

    /** Cuts all paths of a node. */
    public void isolate(NodeId node) {
        for (int other = 1; other <= nodes; other++) {
            if (other != node.value()) {
                setCut(node.value(), other, true, false);
                setCut(other, node.value(), true, false);
            }
        }
    }

    /** Closes the connection between two nodes. Directions that are not cut are connected again after a short time. */
    void relink(NodeId one, NodeId other) {
        world.node(one).link(other, false);
        world.node(other).link(one, false);
        world.timeline().after(RELINK_NANOS, () -> {
            greet(world.node(one), world.node(other));
            linkUp(one, other);
            linkUp(other, one);
        });
    }

    private void linkUp(NodeId from, NodeId to) {
        if (!isCut(from, to) && world.node(from).isUp()) {
            world.node(to).link(from, true);
        }
    }

    /** Repairs all paths. */
    public void heal() {
        for (int a = 1; a <= nodes; a++) {
            for (int b = 1; b <= nodes; b++) {
                clear[a][b] = 0;
                // Old messages on a clogged path must not delay new ones.
                lastArrival[a][b] = 0;
                if (cut[a][b]) {
                    setCut(a, b, false, false);
                }
            }
        }
    }

    private void setCut(int a, int b, boolean isCut, boolean silent) {
        if (cut[a][b] == isCut) {
            return;
        }
        cut[a][b] = isCut;
        if (!silent) {
            SimNode node = world.node(NodeId.of(b));
            greet(node, world.node(NodeId.of(a)));
            node.link(NodeId.of(a), !isCut && !refused[a][b]);
        }
    }

    private static boolean isIn(long group, int node) {
        return (group & (1L << node)) != 0;
    }
}
