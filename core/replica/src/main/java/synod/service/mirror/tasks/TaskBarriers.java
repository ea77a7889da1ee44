package synod.service.mirror.tasks;

import java.util.Objects;
import java.util.TreeMap;
import synod.replica.log.CommandLog;

/** The actions of tasks that wait until this server has applied everything that was chosen before their start. */
final class TaskBarriers {
    private final CommandLog log;
    private final TreeMap<Long, Runnable> actions = new TreeMap<>();
    private long last;

    TaskBarriers(CommandLog log) {
        this.log = log;
    }

    void await(Runnable action) {
        actions.put(++last, action);
        log.awaitRead(last);
    }

    /** Removes and returns the action whose read barrier is passed. */
    Runnable take(long waiter) {
        return Objects.requireNonNull(actions.remove(waiter));
    }
}
