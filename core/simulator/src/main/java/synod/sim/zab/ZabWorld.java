package synod.sim.zab;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.sim.world.FaultPlan;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.migration.AcknowledgedWrites;
import synod.sim.world.migration.FirstElectionWorkload;
import synod.sim.world.migration.KeptSessions;
import synod.sim.world.migration.SwitchWorkload;
import synod.sim.world.migration.ZabEnsemble;
import synod.sim.world.migration.ZabFaultWorkload;

/** Presets of a {@link World} whose servers begin with ZAB. Their clients write all the time, and their faults aim at ZAB. */
public final class ZabWorld {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** Four of them write. */
    private static final int CLIENTS = 5;

    private static final int OPERATIONS_PER_SECOND = 120;

    private ZabWorld() {}

    /** The events of a run. */
    public enum Plan {
        /** Nothing fails. */
        NO_FAULTS(7),
        /** Servers and connections fail. */
        FAULTS(18),
        /** Servers crash during the first election and the first synchronization, and no client writes meanwhile. */
        FIRST_ELECTION(0),
        /** The ensemble switches its protocol again and again, and faults hit the switches. */
        SWITCHES(18);

        private final int seconds;

        Plan(int seconds) {
            this.seconds = seconds;
        }
    }

    /**
     * Runs one seed.
     *
     * @param trace receives one line for each event, in order; null for none
     */
    public static WorldResult run(long seed, Plan plan, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(
                0, CLIENTS, plan.seconds * SECOND, 60 * SECOND, OPERATIONS_PER_SECOND, plan != Plan.NO_FAULTS, true);
        return new World(settings, seed, trace, workloads(seed, plan)).run();
    }

    private static List<Workload> workloads(long seed, Plan plan) {
        AcknowledgedWrites writes = new AcknowledgedWrites();
        return switch (plan) {
            case NO_FAULTS -> List.of(new ZabEnsemble(seed), new KeptSessions(seed), writes);
            case FAULTS -> List.of(new ZabEnsemble(seed), new Rough(1), new ZabFaultWorkload(seed), writes);
            case FIRST_ELECTION ->
                List.of(new ZabEnsemble(seed), new Rough(1), new FirstElectionWorkload(seed), writes);
            case SWITCHES ->
                List.of(
                        SwitchWorkload.endless(seed, writes),
                        new Rough(new SplittableRandom(seed).nextInt(2)),
                        new KeptSessions(seed),
                        writes);
        };
    }

    /**
     * Messages are lost, disks are slow, and most crashes lose writes without an fsync. The workloads cause all other faults.
     *
     * @param badDisks the number of servers whose disks they may take away
     */
    private record Rough(int badDisks) implements Workload {
        @Override
        public FaultPlan faults(FaultPlan drawn) {
            return FaultPlan.ofMachines(3 * MILLISECOND, badDisks);
        }
    }
}
