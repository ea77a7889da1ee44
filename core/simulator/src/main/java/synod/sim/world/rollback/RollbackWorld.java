package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.DurabilityNote;
import synod.replica.Node;
import synod.replica.snapshot.SnapshotNote;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.zab.ZabNote;

/** An ensemble with the steps of an operator who copies and restores its disks. A script calls them, and the checks run meanwhile. */
final class RollbackWorld {
    private static final long SECOND = 1_000_000_000L;

    /** With default settings, ZAB can wait a minute before it repeats a vote. */
    private static final int SETTLE_TENTHS = 1_500;

    /** A snapshot of a running disk. */
    record Copy(SimServer server, SimDisk disk, DiskFacts facts) {}

    final World world;
    final HistoryChecker checker;
    final WritingClients writers;

    /** The last disk that each server has quarantined. */
    final Map<NodeId, SimDisk> quarantined = new TreeMap<>();

    /** Gets each record of Multi-Paxos before the journal does. */
    BiConsumer<SimServer, JournalRecord> beforeRecord = (server, entry) -> {};

    private final SplittableRandom random;

    RollbackWorld(WorldSettings settings, long seed, @Nullable Consumer<String> trace, List<Workload> more) {
        List<Workload> workloads = new ArrayList<>(more);
        workloads.add(new Events());
        random = new SplittableRandom(seed ^ 0xc091L);
        world = new World(settings, seed, trace, workloads);
        checker = new HistoryChecker(world, (settings.tiny() ? 4 : 10) * SECOND);
        writers = new WritingClients(world, checker, random.split());
    }

    /** Bootstraps the ensemble, runs a script, ends all faults, and requires one tree on all servers. */
    WorldResult run(Runnable script) {
        return world.run(() -> {
            world.nodes().forEach(SimServer::start);
            world.form();
            writers.start();
            world.withoutFaults(() -> {
                writers.order(3, 1);
                world.await("the first writes", 60 * SECOND, () -> writers.isDone() && isInStep());
                pass(2 * SECOND);
            });
            world.planFaults();
            script.run();
            finish();
        });
    }

    private void finish() {
        world.endFaults();
        world.trace(null, "the faults end");
        for (SimServer server : world.nodes()) {
            server.crashAfter(Long.MAX_VALUE);
            server.disk().capacity(Long.MAX_VALUE);
            start(server);
        }
        settle();
        // An election brings back the values that are only accepted.
        leader().ifPresent(this::restart);
        settle();
    }

    /** Waits until all servers serve the same new writes, and checks their trees. */
    void settle() {
        writers.order(5, 1);
        for (int tenths = 0; !writers.isDone() || !isInStep(); tenths++) {
            if (tenths > SETTLE_TENTHS && !checker.isQuorumPossible()) {
                throw new TooManyFaultsException("no history has a quorum");
            } else if (tenths > SETTLE_TENTHS) {
                throw new ViolationException("the servers do not reach one tree, although a quorum has one history: "
                        + world.nodes().stream()
                                .map(server -> "\n" + server + "=" + server.status())
                                .toList());
            }
            pass(SECOND / 10);
        }
        checker.checkEnd();
    }

    private boolean isInStep() {
        Set<Long> positions = new TreeSet<>();
        for (SimServer server : world.nodes()) {
            Node node = server.node();
            if (node == null || !server.isServing() || !node.divergedPeers().isEmpty()) {
                return false;
            }
            if (world.membership().indexOf(server.id) >= 0 && !node.status().voting()) {
                return false;
            }
            positions.add(node.appliedSlot());
        }
        return positions.size() == 1;
    }

    // ---- steps

    void pass(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    /** Runs until the event that makes a condition true, or until the time limit. */
    void passUntil(long limitNanos, BooleanSupplier condition) {
        long end = world.now() + limitNanos;
        while (!condition.getAsBoolean() && world.timeline().step(end)) {
            // The condition runs the events.
        }
    }

    /** Returns false if the writes have not been acknowledged in time. */
    boolean write(int count, int atOnce) {
        writers.order(count, atOnce);
        passUntil(6 * SECOND + count * SECOND / 100, writers::isDone);
        boolean isDone = writers.isDone();
        writers.order(0, 1);
        return isDone;
    }

    Optional<SimServer> leader() {
        return world.nodes().stream().filter(SimServer::isLeading).findFirst();
    }

    /** @param style decides which of the writes without an fsync the copy has */
    Copy copy(SimServer server, CrashStyle style) {
        DiskFacts facts = checker.of(server).disk.copy();
        world.trace(
                server.id,
                "is copied: chosen up to slot " + facts.chosenSlot + ", accepted up to " + facts.acceptedSlot);
        SimDisk disk = server.disk().copy(Chance.of(random.split()));
        disk.capacity(Long.MAX_VALUE);
        disk.crash(style);
        return new Copy(server, disk, facts);
    }

    /** Stops a server, and gives it the content of a copy. It stays down until {@link #start}. */
    void restore(Copy copy) {
        stop(copy.server);
        world.rollBack(copy.server, copy.disk.copy(Chance.of(random.split())));
        checker.onRestored(copy.server, copy.facts.copy());
    }

    void stop(SimServer server) {
        server.keepDown(true);
        server.crashHere();
    }

    void start(SimServer server) {
        server.keepDown(false);
        server.start();
    }

    void restart(SimServer server) {
        server.crashHere();
        server.start();
    }

    private final class Events implements Workload {
        @Override
        public void onStarted(SimServer node, long position) {
            checker.of(node).onStarted(position);
        }

        @Override
        public void onEnded(SimServer node, CrashStyle style) {
            checker.of(node).onEnded(world.now());
        }

        @Override
        public void onRecord(SimServer node, JournalRecord entry) {
            if (!node.usesZab()) {
                beforeRecord.accept(node, entry);
                checker.of(node).onRecord(entry);
            }
        }

        @Override
        public void onForced(SimServer node, long position) {
            checker.of(node).onForced(position);
        }

        @Override
        public void onState(SimServer node, Node running) {
            checker.onState(node, running);
        }

        @Override
        public void onQuarantined(SimServer node, SimDisk disk) {
            checker.onQuarantined(node);
            quarantined.put(node.id, disk);
        }

        /** The operator follows the advice of the server, as soon as the others can replace its data. */
        @Override
        public void onOutdated(SimServer node) {
            WatchedServer watched = checker.of(node);
            if (!watched.hasReplacedDisk()) {
                throw new ViolationException(node + " refuses its newest disk as out of date");
            }
            watched.isOutdated = true;
            if (checker.hasQuorumWithout(node)) {
                world.count("copy of a replaced disk refused");
                onQuarantined(node, node.exchange(node.newDisk()));
            }
        }

        @Override
        public void onNote(SimServer node, Note note) {
            WatchedServer watched = checker.of(node);
            if (note instanceof ConsensusNote.Campaigning
                    || (note instanceof ZabNote.Elected elected
                            && elected.leader().equals(node.id))) {
                watched.campaignedAt = world.now();
            } else if (note instanceof ZabNote.Established) {
                checker.onEstablished(node);
            } else if (note instanceof SnapshotNote.SnapshotSaved saved && !node.usesZab()) {
                watched.disk.onChosen(saved.slot());
            } else if (note instanceof DurabilityNote.InDoubt || note instanceof DurabilityNote.DoubtEnded) {
                watched.isInDoubt = note instanceof DurabilityNote.InDoubt;
            }
        }
    }
}
