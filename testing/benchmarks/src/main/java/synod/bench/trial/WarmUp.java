package synod.bench.trial;

import java.io.IOException;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadScenario;
import synod.bench.system.RunningEnsemble;

/** Generates load before a trial, so that Java compiles the code of the servers first. */
final class WarmUp {
    private static final long MILLIS = 5_000;
    private static final int KEYS = 1_000;

    private WarmUp() {}

    static void run(RunningEnsemble ensemble) throws IOException {
        LoadGenerator.run(plan(ensemble, LoadScenario.SET, MILLIS, 1));
    }

    /** Returns the plan for a scenario on the znodes of the warm-up. */
    static LoadPlan plan(RunningEnsemble ensemble, LoadScenario scenario, long warmUpMillis, long measureMillis) {
        return new LoadPlan(
                ensemble.servers(),
                scenario,
                "trial",
                KEYS,
                0,
                LargeTree.DATA_BYTES,
                warmUpMillis,
                measureMillis,
                ensemble.pids(),
                "");
    }
}
