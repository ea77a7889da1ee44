package synod.service.flow;

import synod.kernel.LogLine;
import synod.kernel.Note;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;

/** Facts about the admission of requests, for the operator. */
public sealed interface AdmissionNote extends Note {
    /**
     * The server takes another overload step.
     *
     * @param signal the highest measure of the load
     * @param load its value; 1 is the limit of the server
     */
    record StepChanged(OverloadStep before, OverloadStep step, LoadSignal signal, double load)
            implements AdmissionNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "overload step {}, before {}: {} (load {} of 1). docs/operate/limits.md lists what waits in each step",
                    step.number(),
                    before.number(),
                    step.includes(before) ? signal.text() : "the load has fallen",
                    Math.round(load * 100) / 100.0);
        }
    }

    /** The host cannot measure a signal, so the signal counts as no load. Reported once. */
    record SignalMissing(LoadSignal signal) implements AdmissionNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn("cannot measure the load signal {} with this Java: it stays 0", signal);
        }
    }

    /** A request exceeds a limit, for the first time in at least ten seconds. */
    record LimitReached(String limit, LimitMeasure measure, int maximum) implements AdmissionNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "the limit of {} {} for {} is reached: see {}= below /synod/limits",
                    maximum,
                    measure.text(),
                    LimitNames.withoutHash(limit),
                    measure.field());
        }
    }

    /** A connection was closed because none of its requests ran during a whole session timeout. */
    record ClientClosed(long session, String principal, int requests) implements AdmissionNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "closed a connection of {}: none of its {} requests could run for a whole session timeout",
                            LimitNames.withoutHash(principal),
                            requests)
                    .limitedPer(principal);
        }
    }
}
