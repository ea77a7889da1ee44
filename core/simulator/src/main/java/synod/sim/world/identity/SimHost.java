package synod.sim.world.identity;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.Probe;
import synod.replica.identity.Renumbering;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.StartStep;
import synod.replica.identity.Startup;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.links.IpAddress;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;

/** A machine with one server process, which takes the steps of {@link Startup} as a real one does. Its supervisor restarts it after a crash. */
final class SimHost {
    final IdentityWorld world;
    final String deployment;
    final String name;
    final NodeId number;
    final HostFiles files;

    /** The names that this machine resolves to other addresses than the DNS has now. */
    final Map<String, IpAddress> staleNames = new TreeMap<>();

    /** True if the DNS has led the running process to another machine. It may still be connected after the record is corrected. */
    boolean hasWrongAddress;

    IpAddress address;
    boolean isNameWithdrawn;
    boolean isIsolated;

    /** True while a snapshot for this machine makes no progress, as on a slow link. */
    boolean stallsSnapshots;

    /** The additional latency of the connections that others open to this machine from now on. */
    long inboundDelayNanos;

    /** Selects the messages to this machine that the network loses. */
    Predicate<PeerMessage> loses = message -> false;

    boolean isClone;
    boolean hasRestoredDisk;

    /** True if the log has advised emptying a server that is to be added. */
    boolean refusesNewcomer;

    /** The ballot of the last leader that a process on this machine has known. */
    Ballot leaderBallot = Ballot.ZERO;

    /** The parts of the running process. A standalone server has no links. */
    @Nullable
    SimLinks links;

    @Nullable
    Probe probe;

    @Nullable
    NodeRun run;

    /** The server lines with which the process has started. */
    ServerList linesInUse = ServerList.EMPTY;

    /** The last line of a process that has refused its data. No supervisor restarts it. */
    @Nullable
    String refusal;

    /** Changes whenever the kernel may have lost writes. */
    long boot;

    private final long firstBoot;
    private final QuarantineChecker quarantines;
    private @Nullable Startup startup;

    /** Counts the steps, so that the work of an earlier one has no effect. */
    private int epoch;

    SimHost(IdentityWorld world, String cluster, NodeId number) {
        this.world = world;
        this.deployment = cluster;
        this.name = cluster + number.value();
        this.number = number;
        this.address = world.newAddress();
        this.files = new HostFiles(number, world.random.split());
        this.quarantines = new QuarantineChecker(this, files);
        this.boot = world.random.nextLong() | 1;
        this.firstBoot = boot;
    }

    boolean hasRebooted() {
        return boot != firstBoot;
    }

    boolean isUp() {
        return startup != null;
    }

    @Nullable
    PaxosReplica replica() {
        return run == null ? null : run.replica();
    }

    boolean isServing() {
        return run != null && run.server.isServing();
    }

    long ensembleId() {
        PaxosReplica node = replica();
        return node == null ? 0 : node.ensembleId();
    }

    @Nullable
    ServerIdentity identity() {
        return run == null ? null : run.identity;
    }

    IdentityStatus status() {
        ServerIdentity identity = identity();
        return probe != null ? probe.status() : identity == null ? IdentityStatus.of(replica()) : identity.status();
    }

    boolean hasAllLinks() {
        ServerIdentity identity = identity();
        return identity == null || identity.links().missing().isEmpty();
    }

    /** Runs {@code synod member} at this server, unless it is busy with another change. */
    void changeMembers(ServerList wanted, Consumer<MemberChanges.Outcome> then) {
        SimServer server = Objects.requireNonNull(run).server;
        server.input(node -> {
            if (!node.members().isBusy()) {
                node.members().begin(server.clock(), wanted, outcome -> {
                    world.trace("member change at " + name + ": " + outcome);
                    then.accept(outcome);
                });
            }
        });
    }

    void log(LogLine line) {
        refusesNewcomer |= line.level() == LogLine.Level.WARN
                && line.text().contains("To add it, start it with an empty directory");
        if (world.isIntact) {
            world.checker.onAdvice(this, line.text());
        }
        if (world.isTracing() && line.level().compareTo(LogLine.Level.INFO) >= 0) {
            world.trace(name + ": " + line.text());
        }
    }

    /** Plans work that ends with the present step of the process. */
    void after(long nanos, Runnable work) {
        int planned = epoch;
        world.timeline.after(nanos, () -> {
            if (planned == epoch) {
                work.run();
            }
        });
    }

    void start() {
        if (startup == null) {
            end(CrashStyle.KEPT);
            refusal = null;
            hasWrongAddress = false;
            startup = new Startup(
                    line -> {
                        log(line);
                        quarantines.onLogged(line);
                    },
                    world.random::nextLong);
            proceed(StartStep.FIRST);
        }
    }

    /** Ends the process. It stays down until {@link #start}. */
    void stop(CrashStyle style) {
        startup = null;
        end(style);
    }

    void restart() {
        stop(CrashStyle.KEPT);
        start();
    }

    void crash(CrashStyle style) {
        world.trace(name + " crashes: " + style);
        world.count("crash");
        stop(style);
        after(world.random.nextLong(IdentityWorld.SECOND), this::start);
    }

    /**
     * Takes a snapshot of the machine with its memory, and reboots. The first process stands still with the disk of the snapshot, while a
     * second one runs on a copy.
     *
     * @return reverts the machine, which must happen after exactly this time
     */
    Runnable rebootAfterSnapshot(long nanos) {
        NodeRun frozen = Objects.requireNonNull(run);
        SimLinks frozenLinks = Objects.requireNonNull(links);
        Startup frozenStartup = startup;
        ServerList frozenLines = linesInUse;
        SimDirectory snapshot = files.data;
        frozen.server.crashAfter(Long.MAX_VALUE);
        frozen.server.suspend(nanos + 1);
        frozenLinks.suspend(nanos + 1);
        run = null;
        links = null;
        startup = null;
        files.data = snapshot.copy();
        files.data.holder = this;
        snapshot.isCopy = true;
        snapshot.holder = null;
        start();
        return () -> {
            stop(CrashStyle.LOST);
            world.checker.onReplacing(this, snapshot);
            files.data = snapshot;
            run = frozen;
            links = frozenLinks;
            startup = frozenStartup;
            linesInUse = frozenLines;
            refusal = null;
        };
    }

    void refuse(String reason) {
        world.trace(name + " exits: " + reason);
        world.count("data refused");
        world.checker.onStopping(this, reason);
        stop(CrashStyle.KEPT);
        refusal = reason;
    }

    private void end(CrashStyle style) {
        epoch++;
        NodeRun ended = run;
        SimLinks closed = links;
        run = null;
        probe = null;
        links = null;
        if (closed != null) {
            closed.end(style != CrashStyle.KEPT);
        }
        if (ended != null) {
            ended.end();
        }
        if (style != CrashStyle.KEPT) {
            boot += 2;
            files.data.disk.crash(style);
        }
    }

    /** Ends the present step a moment later, as another thread would, and takes the next one. */
    void proceed(StartStep step) {
        after(world.random.nextLong(20 * IdentityWorld.MILLISECOND), () -> {
            end(CrashStyle.KEPT);
            if (world.drawsCrash(this)) {
                crash(CrashStyle.TORN);
            } else {
                take(step, Objects.requireNonNull(startup));
            }
        });
    }

    private void take(StartStep step, Startup decisions) {
        world.trace(name + " takes " + step.getClass().getSimpleName() + ": " + step.reason());
        quarantines.beforeStep(step);
        StartStep next;
        try {
            next = renumbered(decisions.take(step, files));
            files.volumes.endStep();
        } catch (SimVolumes.InterruptedStepException e) {
            boolean losesPower = world.random.nextBoolean();
            files.volumes.settle(losesPower);
            quarantines.afterStep();
            world.count("crash between file steps");
            crash(losesPower ? CrashStyle.TORN : CrashStyle.KEPT);
            return;
        }
        files.volumes.settle(false);
        quarantines.afterStep();
        linesInUse = files.lines;
        if (next instanceof StartStep.Refuse) {
            refuse(next.reason());
        } else if (next instanceof StartStep.Ask ask) {
            SimLinks own = new SimLinks(this, Runnable::run);
            probe = ask.probe();
            links = own;
            own.start(ask.probe().connect(own, own, this::proceed));
        } else if (!(next instanceof StartStep.Run)) {
            proceed(next);
        } else {
            NodeRun begun = new NodeRun(this, decisions);
            run = begun;
            begun.start();
        }
    }

    private StartStep renumbered(StartStep next) {
        try {
            DataProblem problem = next instanceof StartStep.Run
                    ? new Renumbering(files, files.volumes, files, this::log).run()
                    : null;
            return problem == null ? next : new StartStep.Refuse(problem.text(), null);
        } catch (IOException e) {
            return new StartStep.Refuse("cannot change the number: " + e.getMessage(), null);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
