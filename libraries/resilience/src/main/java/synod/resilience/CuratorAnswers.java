package synod.resilience;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.curator.drivers.AdvancedTracerDriver;
import org.apache.curator.drivers.EventTrace;
import org.apache.curator.drivers.OperationTrace;
import org.apache.curator.drivers.TracerDriver;

/** Finds the answers of servers among the traces of a Curator client, and passes all traces on to the former driver. */
final class CuratorAnswers extends AdvancedTracerDriver {
    /** Curator traces these requests as successful even if their connection is lost. */
    private static final Set<String> WITHOUT_RESULT = Set.of(
            "CuratorMultiTransactionImpl-Background", "ReconfigBuilderImpl-Background", "RemoteWatches-Background");

    /** The codes between 0 and this one are failures of the system, such as ConnectionLoss. */
    private static final int FIRST_API_ERROR = -100;

    /** SessionExpired, SessionMoved, RequestTimeout and ThrottledOp. Older clients of ZooKeeper lack a constant for the last one. */
    private static final Set<Integer> NO_ANSWERS = Set.of(-112, -118, -122, -127);

    private final TracerDriver former;
    private final Runnable onAnswer;
    private final Runnable onUnknownResult;

    CuratorAnswers(TracerDriver former, Runnable onAnswer, Runnable onUnknownResult) {
        this.former = former;
        this.onAnswer = onAnswer;
        this.onUnknownResult = onUnknownResult;
    }

    @Override
    public void addTrace(OperationTrace trace) {
        String name = trace.getName();
        if (WITHOUT_RESULT.contains(name)) {
            onUnknownResult.run();
        } else if ((name.endsWith("-Foreground") || name.endsWith("-Background")) && isAnswer(trace.getReturnCode())) {
            // The other traces are about listeners and the connection.
            onAnswer.run();
        }
        if (former instanceof AdvancedTracerDriver advanced) {
            advanced.addTrace(trace);
        } else {
            former.addTrace(name, trace.getLatencyMs(), TimeUnit.MILLISECONDS);
        }
    }

    /** Errors of the data model, such as NoNode, are answers of a healthy server. */
    static boolean isAnswer(int code) {
        return code == 0 || (code <= FIRST_API_ERROR && !NO_ANSWERS.contains(code));
    }

    @Override
    public void addEvent(EventTrace trace) {
        if (former instanceof AdvancedTracerDriver advanced) {
            advanced.addEvent(trace);
        } else {
            former.addCount(trace.getName(), 1);
        }
    }
}
