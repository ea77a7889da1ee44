package synod.sim.world.outcomes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Clients that decide, abort and look up transactions in the outcome registry of complete servers, under faults. A transaction
 * must never have two outcomes (R1). A question that is sent after any client got the outcome must get that outcome too (R8).
 */
public final class RegistryWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final long PATIENCE_NANOS = 60 * SECOND;
    private static final String REALM = "sim";
    private static final List<BranchRecord> BRANCHES = List.of(new BranchRecord(0, "a", BranchState.PENDING, ""));

    /** Questions are about the newest transactions, because only their outcomes can be missing at a server. */
    private static final int RECENT = 4;

    private final SplittableRandom random;
    private final List<GlobalId> begun = new ArrayList<>();

    /** The outcomes that a client has received; true is a commit. No branch finishes under faults, so every commit stays in the registry. */
    private final Map<GlobalId, Boolean> outcomes = new HashMap<>();

    /** For each epoch, the number of switches to ZAB before the request that opened it. */
    private final Map<EpochId, Integer> switchesBefore = new HashMap<>();

    private final List<Coordinator> coordinators = new ArrayList<>();
    private boolean isStopped;

    /** Creates the clients of a seed. */
    public RegistryWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x7e9L);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 3, 20 * SECOND, 60 * SECOND, 15, true, true);
        return WorldRun.run(settings, seed, trace, new RegistryWorkload(seed));
    }

    @Override
    public void onFormed(World world) {
        world.clients().forEach(client -> coordinators.add(new Coordinator(world, client)));
        coordinators.forEach(Coordinator::act);
    }

    @Override
    public void onFaultsEnded(World world) {
        isStopped = true;
    }

    /** Asks for all known outcomes once more. Then it finishes the transactions, because their entries can fill the memory. */
    @Override
    public void onHealed(World world) {
        world.await(
                "the registry answers",
                PATIENCE_NANOS,
                () -> coordinators.stream().noneMatch(each -> each.isWaiting));
        Coordinator auditor = coordinators.get(0);
        for (GlobalId id : begun) {
            if (outcomes.containsKey(id)) {
                auditor.call(
                        new RegistryCommand.Resolve(EpochId.NONE, List.of(id)),
                        reply -> auditor.check(id, true, reply));
            }
            auditor.call(new RegistryCommand.Forget(id, "a", "operator"), reply -> {});
        }
        for (Coordinator coordinator : coordinators) {
            if (coordinator.epoch != null) {
                auditor.call(new RegistryCommand.Close(coordinator.epoch), reply -> {});
            }
        }
    }

    /** Sends one command at a time over the connection of a client. */
    private final class Coordinator {
        private final World world;
        private final SimClient client;
        private @Nullable EpochId epoch;
        private boolean isWaiting;

        Coordinator(World world, SimClient client) {
            this.world = world;
            this.client = client;
        }

        void act() {
            if (isStopped) {
                return;
            }
            world.timeline().after(1 + random.nextLong(SECOND / 10), this::act);
            if (isWaiting || !client.isConnected()) {
                return;
            }
            if (epoch == null) {
                open();
                return;
            }
            if (begun.isEmpty() || random.nextInt(4) == 0) {
                begun.add(new GlobalId(epoch, begun.size()));
            }
            GlobalId id = begun.get(begun.size() - 1 - random.nextInt(Math.min(RECENT, begun.size())));
            if (id.epoch().equals(epoch)) {
                ask(id, new RegistryCommand.Decide(id, BRANCHES));
            } else if (random.nextInt(4) == 0) {
                ask(id, new RegistryCommand.Abort(id, "operator"));
            } else {
                ask(id, new RegistryCommand.Resolve(epoch, List.of(id)));
            }
        }

        private void open() {
            for (String path : List.of(RegistryRequest.REALMS, RegistryRequest.path(REALM))) {
                client.send(
                        new ClientRequest.Write(SimRequests.create(path, "", CreateMode.PERSISTENT)),
                        ReplyHandler.NONE);
            }
            int switches = switchesToZab();
            send(new RegistryCommand.Open(client.toString().replace(' ', '-'), 1), reply -> {
                // A full registry opens no epoch.
                epoch = reply.epochs().isEmpty() ? null : reply.epochs().get(0).id();
                if (epoch != null) {
                    switchesBefore.put(epoch, switches);
                }
            });
        }

        private int switchesToZab() {
            return world.countOf("switch to ZAB");
        }

        /** A switch to ZAB drops a registry without entries, and so its closed epochs. A commit must have prevented the switch. */
        private boolean mayBeDropped(GlobalId id) {
            return !outcomes.getOrDefault(id, false)
                    && switchesToZab() > Objects.requireNonNull(switchesBefore.get(id.epoch()));
        }

        private void ask(GlobalId id, RegistryCommand command) {
            boolean wasKnown = outcomes.containsKey(id);
            send(command, reply -> check(id, wasKnown, reply));
        }

        /** Repeats a command until it has a reply. */
        void call(RegistryCommand command, Consumer<RegistryReply> onReply) {
            List<RegistryReply> replies = new ArrayList<>();
            long end = world.now() + PATIENCE_NANOS;
            while (replies.isEmpty()) {
                if (world.now() >= end) {
                    throw new ViolationException("the registry does not answer " + command + " after the faults");
                }
                if (!isWaiting && client.isConnected()) {
                    send(command, replies::add);
                }
                world.runUntil(world.now() + SECOND / 500);
            }
            onReply.accept(replies.get(0));
        }

        void check(GlobalId id, boolean wasKnown, RegistryReply reply) {
            Ruling ruling = reply.rulings().get(0);
            world.count("registry answers " + ruling);
            boolean isDropped = ruling == Ruling.UNKNOWN && mayBeDropped(id);
            if ((ruling == Ruling.FENCED || isDropped) && id.epoch().equals(epoch)) {
                epoch = null;
            }
            if (ruling == Ruling.COMMITTED || ruling == Ruling.ABORTED || ruling == Ruling.FENCED) {
                Boolean earlier = outcomes.put(id, ruling == Ruling.COMMITTED);
                if (earlier != null && earlier != (ruling == Ruling.COMMITTED)) {
                    throw new ViolationException("R1: " + id + " is " + ruling + " after the opposite outcome");
                }
            } else if (!isDropped && (wasKnown || ruling == Ruling.UNKNOWN)) {
                throw new ViolationException("R8: " + client + " gets the old answer " + ruling + " for " + id);
            }
        }

        /** The realm exists before its first epoch. ZAB has no registry, and a fenced site or a full disk takes no calls. */
        private void requireReason(RegistryCommand command, int error, boolean mayUseZab) {
            boolean hasReason = switch (Objects.requireNonNull(ErrorCode.of(error), "an unknown error code")) {
                case NO_NODE -> command instanceof RegistryCommand.Open;
                case UNIMPLEMENTED -> mayUseZab;
                case SESSION_EXPIRED, SESSION_MOVED, NOT_READ_ONLY, SYSTEM_ERROR -> true;
                default -> false;
            };
            if (!hasReason) {
                throw new ViolationException("the registry refuses " + command + " with the error " + error);
            }
        }

        private void send(RegistryCommand command, Consumer<RegistryReply> onReply) {
            isWaiting = true;
            boolean mayUseZab = world.nodes().stream().anyMatch(SimServer::usesZab);
            Bytes body = new RegistryRequest(REALM, command).encode();
            client.send(new ClientRequest.ServiceCall(RegistryRequest.SERVICE, body), new ReplyHandler() {
                @Override
                public void onReply(ReplyDecoder reply) throws MalformedBytesException {
                    isWaiting = false;
                    if (reply.error() == ErrorCode.OK.code()) {
                        onReply.accept(RegistryReply.decode(Objects.requireNonNull(reply.readBuffer())));
                    } else {
                        requireReason(command, reply.error(), mayUseZab);
                        world.count("registry call refused with " + reply.error());
                    }
                }

                @Override
                public void onLost() {
                    isWaiting = false;
                    world.count("registry call lost");
                }
            });
        }
    }
}
