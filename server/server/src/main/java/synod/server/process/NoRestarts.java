package synod.server.process;

import synod.replica.identity.ReplacedLogs;
import synod.replica.identity.StartStep;
import synod.replica.identity.Supervisor;

/** The supervisor of a server inside another program, which cannot start it again. Data that must go only stops the server. */
public record NoRestarts(FatalExit exit, ReplacedLogs replacedLogs) implements Supervisor {
    public NoRestarts(FatalExit exit) {
        this(exit, new ReplacedLogs());
    }

    @Override
    public boolean stopFor(StartStep step) {
        if (step instanceof StartStep.Recover
                || (step instanceof StartStep.Quarantine move && move.cause().isYield())) {
            return false;
        }
        String advice = step instanceof StartStep.Quarantine || step instanceof StartStep.Stop
                ? ". Keep its data, and start this server with an empty directory"
                : "";
        exit.stop(ExitCode.DATA_FOLDER, step.reason() + advice, null);
        return true;
    }
}
