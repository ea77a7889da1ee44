/**
 * Trials measure memory, restarts, snapshots, many sessions and the loss of the leader.
 *
 * <p>Each {@link synod.bench.trial.Trial} has a table in the report. Trials that need the same preparation share a {@link
 * synod.bench.trial.TrialRun}, which starts new servers of one system. The systems run in turns, as in the load scenarios. The
 * clients are threads of the benchmark process, and treat all systems equally.
 *
 * <p>If a trial fails, takes too long or is impossible on this machine, the report contains the reason, and the other trials
 * continue.
 */
@NullMarked
package synod.bench.trial;

import org.jspecify.annotations.NullMarked;
