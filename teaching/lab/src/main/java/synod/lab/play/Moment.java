package synod.lab.play;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.lab.trace.Trace.Step;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;

/**
 * State of a {@link LiveRun} after one step, in the same form for all protocols.
 *
 * @param step the step that led here, with the complete state of each process
 * @param processes the processes, in the order of the scenario
 * @param messages the drawn messages in transit, oldest first
 * @param facts sentences about the whole system, which no single process may know
 * @param verdicts the rules with their results so far
 * @param conditions the result of each watched condition
 */
public record Moment(
        Step step,
        List<Party> processes,
        List<Transit> messages,
        List<String> facts,
        List<Verdict> verdicts,
        List<Boolean> conditions) {
    /**
     * Action that a person can take now.
     *
     * @param label the text of its button
     * @param line the action as a line of a scenario
     * @param isUsual true for the request that a client would usually make next
     */
    public record Move(String label, String line, boolean isUsual) {
        Move(String label, String line) {
            this(label, line, false);
        }
    }

    /**
     * One process.
     *
     * @param role its role in the protocol
     * @param summary its state in a few short lines
     * @param marks its faults: {@code down}, {@code paused}, {@code slow disk}, {@code in fsync} or {@code lying disk}
     * @param side its side of a partition; 0 without one
     * @param heard a sentence about the last message from each process that it has heard from since its start
     * @param timer its next timeout, or null
     * @param log its entries from the first slot on, or null if the run shows no logs
     */
    public record Party(
            String name,
            String role,
            List<String> summary,
            List<String> marks,
            int side,
            List<String> heard,
            List<Move> moves,
            @Nullable Countdown timer,
            @Nullable List<LogCell> log) {}

    /**
     * Running timer.
     *
     * @param wholeMillis the time that was left when it became the next timer of its process
     */
    public record Countdown(long leftMillis, long wholeMillis) {}

    /** One slot of a log. The text is empty for a gap. */
    public record LogCell(String text, boolean isApplied) {}

    /**
     * One message in transit.
     *
     * @param from the sender, as an index into the processes
     * @param obstacle the reason why it cannot arrive now; may be empty
     */
    public record Transit(
            long number,
            int from,
            int to,
            String name,
            String text,
            Tone tone,
            boolean isHeld,
            String obstacle,
            List<Move> moves) {}
}
