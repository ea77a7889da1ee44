package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.members.list.ServerList;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.SessionRules;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.RunLog;
import synod.sim.host.SimNetwork;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.sim.host.ViolationException;

/** Simulated ensemble with its clients, network and faults. The settings and the seed determine the whole run. */
public final class World {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** Seeds a separate random stream for local sessions, so that this option does not change the rest of a run. */
    private static final long LOCAL_SESSIONS = 0x10ca1L;

    private static final String WATERMARK_FILE = "journal-watermark";

    /** Number of kept changes. It is so small that watchers sometimes miss events and must read again. */
    private static final int KEPT_CHANGES = 40;

    private final WorldSettings settings;
    private final long seed;
    private final @Nullable Consumer<String> trace;
    public final Workloads workloads;

    /** The first members. */
    private final Membership membership;

    private final SplittableRandom faultsRandom;
    private final SplittableRandom diskRandom;
    private final SplittableRandom clientRandom;
    private final Timeline timeline;
    private final WorldOwner owner;
    private final ReadMode reads;
    private final List<SimServer> nodes;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<WorldMachine> machines = new ArrayList<>();
    private final Tally tally = new Tally();

    /** This world, and the others whose servers its clients can use. */
    private final List<World> sites = new ArrayList<>();

    private final SimNetwork network;

    private FaultPlan plan;
    private boolean isRolledBack;
    /** True in the first phase, in which faults occur. */
    private boolean hasFaults = true;

    public World(
            WorldSettings settings, long seed, @Nullable Consumer<String> trace, List<? extends Workload> workloads) {
        this(settings, seed, trace, workloads, new Timeline());
    }

    /** Creates one of several ensembles that share their time. */
    public World(
            WorldSettings settings,
            long seed,
            @Nullable Consumer<String> trace,
            List<? extends Workload> workloads,
            Timeline timeline) {
        sites.add(this);
        this.timeline = timeline;
        this.settings = settings;
        this.seed = seed;
        this.trace = trace;
        this.workloads = new Workloads(workloads);
        SplittableRandom root = new SplittableRandom(seed);
        SplittableRandom networkRandom = root.split();
        this.faultsRandom = root.split();
        this.diskRandom = root.split();
        this.clientRandom = root.split();
        SplittableRandom nodesRandom = root.split();
        int voters = settings.nodes() > 0 ? settings.nodes() : new int[] {1, 3, 3, 3, 5, 5}[root.nextInt(6)];
        boolean migrates = this.workloads.migrates();
        voters = migrates && settings.nodes() == 0 ? Math.max(3, voters) : voters;
        int observers = settings.nodes() > 0 ? 0 : Math.max(0, root.nextInt(6) - 3);
        int count = voters + observers;
        this.reads = List.of(ReadMode.LOCAL, ReadMode.LEASE, ReadMode.QUORUM).get(root.nextInt(migrates ? 1 : 3));
        this.plan = settings.faults() ? this.workloads.faults(FaultPlan.draw(faultsRandom, voters)) : FaultPlan.none();

        SplittableRandom sessionsRandom = new SplittableRandom(seed ^ LOCAL_SESSIONS);
        boolean localSessions = settings.faults() && sessionsRandom.nextInt(3) == 0;
        if (localSessions) {
            count("local sessions");
        }
        SessionRules sessions =
                new SessionRules(localSessions, sessionsRandom.nextInt(4) > 0, SessionRules.NEVER, KEPT_CHANGES);
        this.owner = new WorldOwner(this, usual -> usual.withReads(reads).withSessions(sessions));
        this.network = new SimNetwork(timeline, owner, networkRandom, count, () -> plan.network());
        this.nodes = network.servers();
        this.membership = withAddresses(configuration(voters, observers));
        for (int i = 1; i <= count; i++) {
            WorldMachine machine = new WorldMachine(this, nodesRandom.split(), i <= plan.badDisks());
            machines.add(machine);
            network.add(new SimServer(NodeId.of(i), timeline, machine, network, owner));
        }
        for (int i = 0; i < settings.clients(); i++) {
            clients.add(new SimClient(this, i, clientRandom.split()));
        }
        this.workloads.forEach(workload -> workload.onCreated(this));
    }

    /** Returns the members. The voters have the lowest numbers, and the observers follow. */
    private static Membership configuration(int voters, int observers) {
        int[] numbers = IntStream.rangeClosed(1, voters).toArray();
        List<NodeId> watching = IntStream.rangeClosed(voters + 1, voters + observers)
                .mapToObj(NodeId::of)
                .toList();
        Membership majority = Membership.ofVoters(numbers);
        return new Membership(majority.voters(), watching, majority.quorums());
    }

    /** Adds server lines to members if a workload needs them. ZAB sends its members as such lines. */
    public Membership withAddresses(Membership members) {
        if (!workloads.listsServers()) {
            return members;
        }
        StringBuilder lines = new StringBuilder();
        for (NodeId id : members.all()) {
            String role = members.indexOf(id) >= 0 ? "participant" : "observer";
            lines.append("server." + id.value() + "=n" + id.value() + ":1:2:" + role + "\n");
        }
        return ServerList.parse(lines.toString()).membership();
    }

    // ---- for the nodes, clients and checkers

    boolean isVoter(NodeId node) {
        return node.value() <= voters();
    }

    /** Returns the first members. */
    public Membership membership() {
        return membership;
    }

    int voters() {
        return membership.voters().size();
    }

    /** Returns true if all reads are linearizable, not only those after a sync. */
    public boolean areReadsLinearizable() {
        return reads != ReadMode.LOCAL;
    }

    public boolean readsRelyOnClocks() {
        return reads == ReadMode.LEASE;
    }

    WorldSettings settings() {
        return settings;
    }

    public FaultPlan plan() {
        return plan;
    }

    public Timeline timeline() {
        return timeline;
    }

    public long now() {
        return timeline.now();
    }

    public SimNetwork network() {
        return network;
    }

    /** Sets the speed of the disk of a node. The end of the faults does not change it. */
    public void setDisk(SimServer node, DiskCondition condition) {
        machines.get(node.id.value() - 1).setDisk(condition);
    }

    /** Spares a node the faults in which its kernel loses writes. Its process still crashes. */
    public void keepPower(SimServer node) {
        machines.get(node.id.value() - 1).keepsPower = true;
    }

    /** Returns the checker of the log that a node uses. */
    public WorldChecker checker(SimServer node) {
        return owner.checker(node);
    }

    /** Returns the record of this run. */
    public RunLog log() {
        return owner;
    }

    public List<SimClient> clients() {
        return clients;
    }

    public List<SimServer> nodes() {
        return nodes;
    }

    /** Returns the server of this world that has just answered a client. */
    public Optional<SimServer> serverOf(SimClient client) {
        return nodes.stream().filter(client::isServedBy).findFirst();
    }

    public long nextConnection() {
        return timeline.nextConnection();
    }

    /** Lets the clients of this world use the servers of another one. */
    public void addSite(World other) {
        sites.add(other);
    }

    /** A server of any site has sent bytes to the client of a session. */
    void onAnswered(SimServer server, long session, int timeoutMillis) {
        for (World site : sites) {
            if (site.nodes.contains(server)) {
                site.owner.expiries.onAnswered(server, session, timeoutMillis);
            }
        }
    }

    public void onOperation() {
        tally.operations++;
    }

    public void count(String effect) {
        tally.effects.merge(effect, 1, Integer::sum);
    }

    /** Counts one case in which a rule could have failed. */
    public void judge(Check check) {
        tally.judgements.merge(check, 1, Integer::sum);
    }

    public int countOf(String effect) {
        return tally.effects.getOrDefault(effect, 0);
    }

    /** Adds two numbers and the current time to the fingerprint. Texts stay out of it, so that they can be reworded. */
    public void mix(long one, long other) {
        tally.fingerprint = (tally.fingerprint ^ one ^ (now() << 1)) * 0x9E3779B97F4A7C15L + other;
    }

    /** Returns false if {@link #trace} drops its text, so that a frequent caller need not build it. */
    boolean isTraced() {
        return trace != null;
    }

    public void trace(@Nullable NodeId node, String what) {
        if (trace != null) {
            trace.accept(String.format(
                    java.util.Locale.ROOT, "%12.6f %-3s %s", now() / 1e9, node == null ? "" : node.toString(), what));
        }
    }

    // ---- random decisions

    long drawFsyncNanos() {
        long nanos = (long) (plan.fsyncNanos() * (0.5 + diskRandom.nextDouble()));
        if (plan.slowDiskPerMille() > 0 && diskRandom.nextInt(1_000) < plan.slowDiskPerMille()) {
            count("slow fsync");
            return nanos * 100;
        }
        return nanos;
    }

    boolean drawFailedFsync() {
        boolean fails = hasFaults
                && plan.failedFsyncPerMillion() > 0
                && diskRandom.nextInt(1_000_000) < plan.failedFsyncPerMillion();
        if (fails) {
            count("failed fsync");
        }
        return fails;
    }

    CrashStyle drawCrashStyle() {
        if (!hasFaults || faultsRandom.nextInt(1_000) >= plan.powerLossPerMille()) {
            return CrashStyle.KEPT;
        }
        CrashStyle[] styles = CrashStyle.values();
        return styles[faultsRandom.nextInt(styles.length)];
    }

    boolean pausesInsideTurn() {
        boolean pauses = hasFaults && plan.pauseMeanNanos() > 0 && faultsRandom.nextInt(20_000) == 0;
        if (pauses) {
            count("pause inside a batch");
        }
        return pauses;
    }

    long drawClientDelay() {
        return 50_000 + clientRandom.nextLong(MILLISECOND);
    }

    void planRestart(SimServer node) {
        timeline.after(faultsRandom.nextLong(50 * MILLISECOND, 4 * SECOND), () -> {
            if (!node.isUp() && !node.isDead()) {
                if (hasFaults && node.mayLoseDisk() && faultsRandom.nextInt(1_000) < plan.reformatPerMille()) {
                    count("disk lost");
                    owner.reformat(node);
                }
                node.start();
            }
        });
    }

    // ---- the run

    public WorldResult run() {
        return run(this::runPhases);
    }

    /** Runs a script instead of the usual phases. */
    public WorldResult run(Runnable script) {
        trace(null, voters() + " voters, " + (nodes.size() - voters()) + " observers, " + plan);
        String failure = null;
        try {
            runWhileQuorumIsPossible(script);
        } catch (ViolationException | InvariantViolationException broken) {
            failure = WorldResult.describe(String.valueOf(broken.getMessage()), broken, 2);
        } catch (RuntimeException unexpected) {
            failure = WorldResult.describe(unexpected.toString(), unexpected, 6);
        }
        if (failure != null) {
            trace(null, "FAILURE: " + failure);
        }
        return result(failure);
    }

    private void runWhileQuorumIsPossible(Runnable script) {
        try {
            script.run();
        } catch (TooManyFaultsException beyond) {
            trace(null, "the run ends: " + beyond.getMessage());
            count(String.valueOf(beyond.getMessage()));
            count(TooManyFaultsException.UNDECIDED);
            workloads.forEach(workload -> workload.onQuorumLost(this));
        }
    }

    private void runPhases() {
        if (nodes.size() > voters()) {
            count("observer");
        }
        count("reads " + reads);
        if (workloads.seededSlot() == 0) {
            nodes.stream().filter(node -> !workloads.startsLater(node)).forEach(SimServer::start);
        } else {
            // A voter that cannot read its seed must keep the ensemble from forming, until an operator seeds it again.
            withGoodDisks(() -> nodes.forEach(SimServer::start));
        }
        workloads.forEach(workload -> workload.onStarted(this));
        clients.forEach(SimClient::start);
        form();
        workloads.forEach(workload -> workload.beforeFaults(this));
        workloads.forEach(workload -> workload.onFormed(this));
        planFaults();
        runUntil(now() + settings.safetyNanos());
        int badDisks = plan.badDisks();
        endFaults();
        workloads.forEach(workload -> workload.onFaultsEnded(this));
        workloads.forEach(workload -> workload.onHealed(this));
        new HealthyPhase(this, badDisks, faultsRandom).run();
        workloads.forEach(workload -> workload.onFinished(this));
    }

    public WorldResult result(@Nullable String failure) {
        SortedMap<String, Integer> counted = new TreeMap<>(tally.effects);
        tally.judgements.forEach((check, times) -> counted.put(check.rule(), times));
        return new WorldResult(seed, failure, now(), timeline.events(), tally.operations, counted, tally.fingerprint);
    }

    /** Runs until a condition is true, and fails after the time limit. */
    public void await(String what, long limitNanos, BooleanSupplier condition) {
        long end = now() + limitNanos;
        while (!condition.getAsBoolean()) {
            if (now() >= end) {
                throw new ViolationException("not within " + limitNanos / SECOND + " s after the faults: " + what);
            }
            runUntil(now() + SECOND / 10);
        }
    }

    public void endFaults() {
        hasFaults = false;
        plan = FaultPlan.none();
        network.heal();
    }

    public void runUntil(long end) {
        timeline.runUntil(end);
    }

    /** Runs a step before the ensemble is formed. A voter that loses data then looks like the second of two lost disks, and none may vote. */
    public void withGoodDisks(Runnable step) {
        FaultPlan drawn = plan;
        plan = drawn.without(Set.of(FaultPlan.Group.BAD_DISKS));
        nodes.forEach(SimServer::applyDiskFaults);
        step.run();
        plan = drawn;
    }

    /** Runs a step before {@link #planFaults}, with a good network and good disks. */
    public void withoutFaults(Runnable step) {
        FaultPlan drawn = plan;
        plan = FaultPlan.none();
        step.run();
        plan = drawn;
    }

    /** Forms the ensemble without further faults, because a new ensemble needs all its voters once. */
    public void form() {
        long end = now() + 60 * SECOND;
        FaultPlan drawn = plan;
        plan = FaultPlan.none();
        while (!nodes.stream().allMatch(this::isReady)) {
            if (now() >= end) {
                throw new ViolationException("the ensemble was not formed within a minute");
            }
            runUntil(now() + 10 * MILLISECOND);
        }
        plan = drawn;
        nodes.forEach(SimServer::applyDiskFaults);
        trace(null, "the ensemble is formed");
    }

    private boolean isReady(SimServer node) {
        Status status = node.status();
        return status != null && ((isVoter(node.id) && !node.usesZab()) ? status.voting() : status.serving());
    }

    public void planFaults() {
        if (!settings.faults()) {
            return;
        }
        plan(plan.crashMeanNanos(), this::crash);
        plan(plan.pauseMeanNanos(), this::pause);
        plan(plan.partitionMeanNanos(), this::partition);
        if (plan.wallJumps()) {
            plan(10 * SECOND, this::jumpWall);
        }
        if (plan.badDisks() > 0) {
            plan(5 * SECOND, this::damageDisk);
        }
        if (plan.fullDisks()) {
            plan(15 * SECOND, () -> fillDisk(any()));
        }
    }

    private void plan(long meanNanos, Runnable fault) {
        if (meanNanos > 0) {
            long wait = (long) (-Math.log(1 - faultsRandom.nextDouble()) * meanNanos);
            timeline.after(Math.max(MILLISECOND, wait), () -> {
                if (hasFaults) {
                    fault.run();
                    plan(meanNanos, fault);
                }
            });
        }
    }

    private SimServer any() {
        return nodes.get(faultsRandom.nextInt(nodes.size()));
    }

    private void crash() {
        SimServer node = any();
        if (node.isUp()) {
            // Crash the node at one of its next effects, so that any two effects can be separated.
            node.crashAfter(1 + faultsRandom.nextInt(40));
            if (faultsRandom.nextInt(4) == 0) {
                node.crashHere();
            }
        }
    }

    private void pause() {
        SimServer node = any();
        long nanos = faultsRandom.nextLong(plan.longestPauseNanos());
        count("pause");
        trace(node.id, "pauses for " + nanos / MILLISECOND + " ms");
        if (faultsRandom.nextBoolean()) {
            node.pause(nanos);
        } else {
            node.pauseInsideTurn(nanos);
        }
    }

    private void partition() {
        if (nodes.size() == 1) {
            return;
        }
        long group = 0;
        while (group == 0 || Long.bitCount(group) == nodes.size()) {
            group = (faultsRandom.nextLong() & ((1L << nodes.size()) - 1)) << 1;
        }
        if (faultsRandom.nextInt(3) == 0) {
            group = 1L << any().id.value();
        }
        boolean isOneWay = plan.asymmetric() && faultsRandom.nextBoolean();
        count(isOneWay ? "one-way partition" : "partition");
        trace(null, (isOneWay ? "one-way partition from nodes " : "partition of nodes ") + members(group));
        network.partition(group, isOneWay, plan.silentCuts());
        timeline.after(faultsRandom.nextLong(50 * MILLISECOND, 8 * SECOND), () -> {
            if (hasFaults) {
                trace(null, "the partition ends");
                network.heal();
            }
        });
    }

    private String members(long group) {
        return nodes.stream()
                .filter(node -> (group & (1L << node.id.value())) != 0)
                .toList()
                .toString();
    }

    private void jumpWall() {
        count("wall clock jumped");
        any().jumpWall(faultsRandom.nextLong(-86_400_000L, 86_400_001L));
    }

    private void damageDisk() {
        SimServer node = nodes.get(faultsRandom.nextInt(plan.badDisks()));
        // If the disk also loses writes, the watermark may be the only proof that the last record existed, or that
        // record
        // the only proof that the watermark is old. No journal can notice the loss of both.
        boolean losesWrites =
                plan.diskFaults().misdirected() + plan.diskFaults().vanished() > 0;
        boolean isNewest = faultsRandom.nextInt(3) == 0 && !losesWrites;
        String spared = losesWrites ? WATERMARK_FILE : "";
        String file = isNewest ? node.disk().loseNewest() : node.disk().rotExcept(spared);
        if (file != null) {
            count(isNewest ? "synced sectors lost" : "bit rot");
            trace(node.id, isNewest ? "loses the last synced data of " + file : "has a flipped bit in " + file);
            if (isNewest && faultsRandom.nextBoolean() && node.disk().rot(WATERMARK_FILE)) {
                count("synced sectors lost with a copy of the watermark");
                trace(node.id, "has a flipped bit in " + WATERMARK_FILE);
            }
            // A node reads its journal when it starts, so a restart finds the damage.
            if (faultsRandom.nextBoolean()) {
                node.crashHere();
                leader().ifPresent(SimServer::crashHere);
            }
        }
    }

    /** Stops a server, and starts it with an empty disk. */
    public void replace(SimServer node) {
        node.crashHere();
        owner.reformat(node);
        node.start();
    }

    /** Gives another disk to a server that is down, and returns its present one. The checkers take that one for lost. */
    public SimDisk exchangeDisk(SimServer node, SimDisk other) {
        return owner.exchangeDisk(node, other);
    }

    /** Gives an earlier copy of its disk to a server that is down. The checkers of the single log end here, so the caller needs its own. */
    public void rollBack(SimServer node, SimDisk copy) {
        if (!isRolledBack) {
            isRolledBack = true;
            RolledBackOwner next = new RolledBackOwner(this, owner);
            nodes.forEach(each -> each.reportTo(next));
        }
        count("disk rolled back");
        trace(node.id, "is rolled back");
        node.rollBack(copy);
    }

    /** Sometimes forces an election, because a voter that forgot its promises does harm then. */
    void onDiskReplaced() {
        if (hasFaults && faultsRandom.nextBoolean()) {
            leader().ifPresent(SimServer::crashHere);
        }
    }

    private Optional<SimServer> leader() {
        return nodes.stream()
                .filter(node -> {
                    Status status = node.status();
                    return status != null && status.role() == Status.Role.LEADER;
                })
                .findFirst();
    }

    /** Leaves a node no free space for some seconds. */
    void fillDisk(SimServer node) {
        count("disk full");
        trace(node.id, "has a full disk");
        node.disk().capacity(0);
        timeline.after(
                faultsRandom.nextLong(SECOND, 6 * SECOND), () -> node.disk().capacity(Long.MAX_VALUE));
    }
}
