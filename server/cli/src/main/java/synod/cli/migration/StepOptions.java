package synod.cli.migration;

import picocli.CommandLine.Option;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.feature.migration.ReplacementStep;

/** Options for the watch on the clients after a server was replaced. */
final class StepOptions {
    @Option(
            names = "--watch",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            defaultValue = "40s",
            description = "Time in which a failed login or an expired session stops the move (${DEFAULT-VALUE}). Choose"
                    + " the longest session timeout of your clients." + Durations.BARE_SECONDS)
    private int watchSeconds;

    @Option(
            names = "--tolerate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Failed logins, and expired sessions, that are usual in this time (${DEFAULT-VALUE}).")
    private int tolerated;

    ReplacementStep.Limits limits(int waitSeconds) {
        if (watchSeconds < 0 || tolerated < 0 || waitSeconds < 0) {
            throw new UsageException("--wait, --watch and --tolerate must not be negative");
        }
        return new ReplacementStep.Limits(waitSeconds, watchSeconds, tolerated);
    }
}
