package synod.sim.run;

import java.util.Set;
import synod.sim.world.WorldResult;
import synod.sim.world.all.WorkloadKind;

/**
 * The outcome of one seed, for any subject.
 *
 * @param work a few words about the work that was done
 * @param command the command that repeats the run
 */
record SeedRun(String subject, String work, WorldResult result, String command, Set<WorkloadKind> workloads) {}
