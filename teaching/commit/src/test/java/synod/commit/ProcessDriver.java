package synod.commit;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/**
 * Steps one process of a commit protocol, and returns the exact effects of each step.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
final class ProcessDriver<M, R> {
    /** A record that was written to the journal. */
    record Persisted(Object entry) {}

    /** A message that waits until all earlier records are durable. */
    record Sent(int to, Object message) {}

    /** A message that does not wait for the disk. */
    record SentAhead(int to, Object message) {}

    private final CommitProcess<M, R> process;
    private long now;

    ProcessDriver(CommitProcess<M, R> process) {
        this.process = process;
    }

    CommitProcess<M, R> process() {
        return process;
    }

    /** Steps the process. Actions for the resource or the application appear in the result without a wrapper. */
    List<Object> step(Event<M> event) {
        Recorder recorder = new Recorder();
        process.step(now, event, recorder);
        return recorder.effects;
    }

    List<Object> receive(int from, M message) {
        return step(new Event.Received<>(NodeId.of(from), message));
    }

    /** Moves the clock to the deadline of the process, and steps it with a tick. */
    List<Object> tick() {
        now = Math.max(now, process.deadline());
        return step(new Event.Tick<>(0));
    }

    private final class Recorder implements Effects<M, R, CommitAction> {
        final List<Object> effects = new ArrayList<>();

        @Override
        public void persist(R entry) {
            effects.add(new Persisted(entry));
        }

        @Override
        public void send(NodeId to, M message) {
            effects.add(new Sent(to.value(), message));
        }

        @Override
        public void sendAhead(NodeId to, M message) {
            effects.add(new SentAhead(to.value(), message));
        }

        @Override
        public void deliver(long position, CommitAction action) {
            effects.add(action);
        }

        @Override
        public void note(Note note) {
            // Notes are for operators. The rules are about the other effects.
        }
    }
}
