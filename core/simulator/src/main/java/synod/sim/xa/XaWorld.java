package synod.sim.xa;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.service.outcomes.state.OutcomeRegistry;

/** One seeded run: a period with faults, then a quiet one in which recovery must finish everything. */
public final class XaWorld {
    static final String REALM = "sim";
    static final RegistryLimits LIMITS = new RegistryLimits(1, 8, 4, 60);

    private static final int MANAGERS = 3;
    private static final int ACTIVITIES = 150;
    private static final int DEPTH = 4;
    private static final int QUIET_ROUNDS = 6;

    /**
     * The result of a run.
     *
     * @param failure the broken rule, or null
     * @param counts the number of each fault and event
     */
    public record Result(@Nullable String failure, long events, long fingerprint, Map<String, Long> counts) {}

    private record Delayed(RegistryCommand command, long session) {}

    final XaChecker checker = new XaChecker();
    final List<FaultyResource> resources = new ArrayList<>();

    /** The resources of a second deployment, which uses the same realm and the same names by mistake. */
    private final List<FaultyResource> staging = new ArrayList<>();

    private final SplittableRandom random;
    private final Consumer<String> trace;
    private final List<SimulatedJta> managers = new ArrayList<>();
    private final Set<Long> sessions = new TreeSet<>();
    private final List<Delayed> delayed = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private OutcomeRegistry registry = new OutcomeRegistry(LIMITS, sessions::contains);
    private final int faultPercent;
    private boolean isQuiet;
    private int depth;
    private long lastSession;
    private long lastFingerprint;
    private long events;
    private long fingerprint;

    private XaWorld(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
        this.faultPercent = 2 + random.nextInt(20);
        for (FaultyResource.Habit habit : FaultyResource.Habit.values()) {
            resources.add(new FaultyResource(this, habit));
            staging.add(new FaultyResource(this, habit));
        }
    }

    /** Runs a seed. */
    public static Result run(long seed, Consumer<String> trace) {
        return run(seed, trace, XaWorld::actWithFaults);
    }

    /** Runs a script in place of the period with faults. */
    static Result runScript(long seed, Consumer<XaWorld> script) {
        return run(seed, line -> {}, world -> {
            world.isQuiet = true;
            script.accept(world);
        });
    }

    private static Result run(long seed, Consumer<String> trace, Consumer<XaWorld> firstPeriod) {
        XaWorld world = new XaWorld(seed, trace);
        String failure = null;
        try {
            world.run(firstPeriod);
        } catch (InvariantViolationException | AssertionError e) {
            failure = e.toString();
        }
        return new Result(failure, world.events, world.fingerprint, world.counts);
    }

    private void run(Consumer<XaWorld> firstPeriod) {
        for (int i = 0; i < MANAGERS; i++) {
            managers.add(new SimulatedJta(this, "m" + i, resources));
        }
        managers.add(new SimulatedJta(this, "staging", staging));
        firstPeriod.accept(this);
        isQuiet = true;
        while (!delayed.isEmpty()) {
            deliver();
        }
        for (int round = 0; round < QUIET_ROUNDS; round++) {
            managers.forEach(SimulatedJta::recover);
            forgetAsOperator();
            relocateAsOperator();
        }
        managers.forEach(manager -> endSession(manager.session()));
        execute(new RegistryCommand.Sweep(), 0);
        checker.checkEnd(entries());
    }

    private void actWithFaults() {
        for (int i = 0; i < ACTIVITIES; i++) {
            act();
        }
    }

    /** Lets other activities run in the middle of a call. */
    void interleave() {
        if (!isQuiet && depth < DEPTH && random.nextInt(100) < 12 / (1 + depth * depth)) {
            depth++;
            for (int left = 1 + random.nextInt(5); left > 0; left--) {
                act();
            }
            depth--;
        }
    }

    private void act() {
        int index = random.nextInt(8) == 0 ? MANAGERS : random.nextInt(MANAGERS);
        SimulatedJta manager = managers.get(index);
        int choice = random.nextInt(106);
        if (choice < 40) {
            manager.transact();
        } else if (choice < 68) {
            manager.recover();
        } else if (choice < 75) {
            note("manager crashes", manager);
            manager.crash();
            endSession(manager.session());
            // A running manager can have the same name.
            managers.set(index, manager.successor("m" + random.nextInt(5)));
        } else if (choice < 83) {
            note("session expires", manager);
            endSession(manager.session());
        } else if (choice < 90) {
            deliver();
        } else if (choice < 93) {
            checker.lastBegun().ifPresent(id -> execute(new RegistryCommand.Abort(id, "operator"), 0));
        } else if (choice < 96) {
            resources.get(random.nextInt(resources.size())).misbehave();
        } else if (choice < 98) {
            forgetAsOperator();
        } else if (choice < 100) {
            restartRegistry();
        } else if (choice < 101) {
            resources.get(random.nextInt(resources.size())).move();
        } else if (choice < 103) {
            for (int i = 0; i < staging.size(); i++) {
                staging.get(i).copy(resources.get(i));
            }
        } else {
            relocateAsOperator();
        }
    }

    /** The operator knows which resources a transaction has really used. */
    private void relocateAsOperator() {
        List<FaultyResource> all =
                Stream.concat(resources.stream(), staging.stream()).toList();
        for (OutcomeEntry entry : entries()) {
            for (BranchRecord branch : entry.branches()) {
                BranchDetail.of(branch)
                        .fingerprints()
                        .forEach((name, recorded) -> all.stream()
                                .filter(each -> each.name().equals(name)
                                        && !each.fingerprint().equals(recorded)
                                        && each.hasTakenPart(entry.id()))
                                .forEach(moved -> {
                                    note("operator relocates", name + " of " + entry.id());
                                    execute(
                                            new RegistryCommand.Relocate(
                                                    entry.id(), name, recorded, moved.fingerprint(), "operator"),
                                            0);
                                }));
            }
        }
    }

    private void forgetAsOperator() {
        for (OutcomeEntry entry : entries()) {
            if (entry.branches().stream().anyMatch(branch -> branch.state().isDamage())) {
                checker.onSeenByOperator(entry);
                execute(new RegistryCommand.Forget(entry.id(), "", "operator"), 0);
            }
        }
    }

    private List<OutcomeEntry> entries() {
        return execute(new RegistryCommand.Read(GlobalId.FIRST), 0).entries();
    }

    private void restartRegistry() {
        List<Bytes> blocks = new ArrayList<>();
        SnapshotSection section = registry.snapshot();
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = section.write(3, blocks::add);
        }
        SectionLoader<OutcomeRegistry> loader = new OutcomeRegistry(LIMITS, sessions::contains).loader();
        try {
            for (Bytes block : blocks) {
                loader.accept(block);
            }
            registry = loader.finish();
        } catch (MalformedBytesException e) {
            throw new AssertionError("the registry cannot read its snapshot", e);
        }
        note("registry loads a snapshot", "");
    }

    /** Sends a command over a network that loses and delays. */
    @Nullable
    RegistryReply send(RegistryCommand command, long session) {
        if (!isFault()) {
            return execute(command, session);
        }
        switch (random.nextInt(3)) {
            case 0 -> note("command lost", command);
            case 1 -> {
                note("command delayed", command);
                delayed.add(new Delayed(command, session));
            }
            default -> note("answer lost", execute(command, session));
        }
        return null;
    }

    private void deliver() {
        if (!delayed.isEmpty()) {
            Delayed late = delayed.remove(random.nextInt(delayed.size()));
            execute(late.command(), late.session());
        }
    }

    private RegistryReply execute(RegistryCommand command, long session) {
        try {
            RegistryRequest request = RegistryRequest.decode(new RegistryRequest(REALM, command).encode());
            RegistryReply reply = RegistryReply.decode(
                    registry.execute(request, session, 1, events).encode());
            note("registry command", command + " -> " + reply.rulings());
            checker.onReply(command, reply);
            return reply;
        } catch (MalformedBytesException e) {
            throw new AssertionError("the registry refuses " + command, e);
        }
    }

    Fingerprint newFingerprint() {
        return Fingerprint.of(++lastFingerprint);
    }

    long openSession() {
        sessions.add(++lastSession);
        return lastSession;
    }

    private void endSession(long session) {
        sessions.remove(session);
    }

    boolean isOpen(long session) {
        return sessions.contains(session);
    }

    boolean isFault() {
        return !isQuiet && random.nextInt(100) < faultPercent;
    }

    int choose(int bound) {
        return random.nextInt(bound);
    }

    void note(String kind, Object subject) {
        String line = kind + ": " + subject;
        events++;
        fingerprint = 31 * fingerprint + line.hashCode();
        counts.merge(kind, 1L, Long::sum);
        trace.accept("  ".repeat(depth) + line);
    }
}
