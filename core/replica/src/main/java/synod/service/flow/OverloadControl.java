package synod.service.flow;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import synod.replica.log.ClientPort;
import synod.replica.log.OrderedLog;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;
import synod.service.flow.load.OverloadSteps;
import synod.service.flow.load.ServerLoad;

/** Measures the load, and decides the overload step. */
final class OverloadControl {
    /** Snapshots wait for at most this time, because the journal and the time for a restart grow meanwhile. */
    private static final long SNAPSHOT_DELAY_NANOS = 300_000_000_000L;

    private final OrderedLog log;
    private final ClientPort port;
    private final ServerLoad load;
    private final OverloadSteps steps = new OverloadSteps();
    private final EnumSet<LoadSignal> missing = EnumSet.noneOf(LoadSignal.class);

    /** The last measurement at step 0. */
    private long normalNanos;

    OverloadControl(OrderedLog log, ClientPort port, ServerLoad load, long now) {
        this.log = log;
        this.port = port;
        this.load = load;
        this.normalNanos = now;
    }

    OverloadStep step() {
        return steps.step();
    }

    boolean includes(OverloadStep step) {
        return steps.step().includes(step);
    }

    /** Returns the step for one client. Only an operator's step applies to the clients within their fair share. */
    OverloadStep stepFor(boolean isHeavy) {
        return isHeavy ? steps.step() : steps.forced();
    }

    void force(OverloadStep lowest, OverloadStep highest, long untilNanos) {
        steps.force(lowest, highest, untilNanos);
    }

    void onHost(LoadSignal signal, double value) {
        boolean isKnown = !Double.isNaN(value);
        if (!isKnown && missing.add(signal)) {
            port.note(new AdmissionNote.SignalMissing(signal));
        }
        load.onHost(signal, isKnown ? value : 0);
    }

    boolean delaysSnapshots(long now) {
        return includes(OverloadStep.STRETCH) && now - normalNanos < SNAPSHOT_DELAY_NANOS;
    }

    /** Returns the load by signal. */
    List<Double> signals() {
        List<Double> signals = new ArrayList<>();
        for (LoadSignal signal : LoadSignal.values()) {
            signals.add(load.of(signal));
        }
        return signals;
    }

    /**
     * Measures the load. Returns true if the step has changed.
     *
     * @param isServing false if this server serves no clients, for example because it still catches up; it has no load then
     */
    boolean measure(long now, boolean isServing) {
        load.sample(now, log.isLeading());
        LoadSignal highest = load.highest(log.isLeading());
        OverloadStep before = steps.step();
        normalNanos = before == OverloadStep.NORMAL ? now : normalNanos;
        steps.onLoad(now, isServing ? load.counted(highest) : 0, isServing ? load.latest() : 0);
        if (steps.step() != before) {
            port.note(new AdmissionNote.StepChanged(before, steps.step(), highest, load.counted(highest)));
        }
        return steps.step() != before;
    }
}
