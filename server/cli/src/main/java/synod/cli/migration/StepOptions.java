package synod.cli.migration;

import picocli.CommandLine.Option;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;

/** Options for the watch on the clients after a server was replaced. */
final class StepOptions {
    @Option(
            names = "--watch",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            defaultValue = "40s",
            description = "How long to watch for authentication failures and session expiries, which abort the"
                    + " migration (${DEFAULT-VALUE}). Use your clients' longest session timeout."
                    + Durations.BARE_SECONDS)
    private int watchSeconds;

    @Option(
            names = "--tolerate",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Authentication failures, and session expiries, to tolerate in that period (${DEFAULT-VALUE}).")
    private int tolerated;

    ReplacementStep.Limits limits(int waitSeconds) {
        if (watchSeconds < 0 || tolerated < 0 || waitSeconds < 0) {
            throw new UsageException("--wait, --watch and --tolerate must not be negative");
        }
        return new ReplacementStep.Limits(waitSeconds, watchSeconds, tolerated);
    }
}
