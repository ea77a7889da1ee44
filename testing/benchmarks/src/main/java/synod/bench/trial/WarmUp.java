package synod.bench.trial;

import java.io.IOException;
import java.util.List;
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
        LoadGenerator.run(new LoadPlan(
                ensemble.servers(),
                LoadScenario.SET,
                "warm-up",
                KEYS,
                0,
                LargeTree.DATA_BYTES,
                MILLIS,
                1,
                List.of(),
                ""));
    }
}
