package synod.lab.play;

import org.jspecify.annotations.Nullable;
import synod.lab.play.Moment.Countdown;

/** Remembers when the processes have set their timers. A core reports only the end of its next timer. */
final class Countdowns {
    private final ProtocolRun run;
    private final long[] starts;
    private final long[] ends;

    Countdowns(ProtocolRun run) {
        this.run = run;
        this.starts = new long[run.names.size()];
        this.ends = new long[run.names.size()];
        update();
    }

    /** Notices the timers that the last step has set. */
    void update() {
        for (int node = 0; node < ends.length; node++) {
            long end = run.isUp(node) ? run.deadline(node) : Long.MAX_VALUE;
            if (end != ends[node]) {
                starts[node] = run.now();
                ends[node] = end;
            }
        }
    }

    @Nullable
    Countdown of(int node) {
        return ends[node] == Long.MAX_VALUE
                ? null
                : new Countdown(millis(run.now(), ends[node]), millis(starts[node], ends[node]));
    }

    private static long millis(long from, long to) {
        return (Math.max(from, to) - from) / ScenarioRunner.MILLISECOND;
    }
}
