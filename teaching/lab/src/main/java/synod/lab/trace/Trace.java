package synod.lab.trace;

import java.util.List;

/**
 * Record of a finished run.
 *
 * @param title the title of the scenario
 * @param protocol the protocol
 * @param seed the seed, which determines everything that the scenario does not
 * @param about the description of the run, in paragraphs
 * @param nodes the names of the processes, in the order of the picture; events refer to them by their index
 * @param steps the steps, in order
 * @param verdicts the results of the rules
 * @param checks the results of the scenario's expectations, in order
 * @param remarks further remarks, for example about messages that are not drawn
 */
public record Trace(
        String title,
        String protocol,
        long seed,
        List<String> about,
        List<String> nodes,
        List<Step> steps,
        List<Verdict> verdicts,
        List<Check> checks,
        List<String> remarks) {
    /** Copies the lists. */
    public Trace {
        about = List.copyOf(about);
        nodes = List.copyOf(nodes);
        steps = List.copyOf(steps);
        verdicts = List.copyOf(verdicts);
        checks = List.copyOf(checks);
        remarks = List.copyOf(remarks);
    }

    /** Returns true if all results are as the scenario expects. */
    public boolean isAsExpected() {
        return checks.stream().allMatch(Check::holds);
    }

    /**
     * One step: an action and its immediate effects.
     *
     * @param nanos the virtual time since the start of the run
     * @param caption a description of the action
     * @param events the effects, in order; at least one
     * @param states the state of each process after the step, in lines of text
     */
    public record Step(long nanos, String caption, List<Event> events, List<List<String>> states) {
        /** Copies the lists. */
        public Step {
            events = List.copyOf(events);
            states = List.copyOf(states);
        }
    }

    /** Kind of an event. */
    public enum Kind {
        /** {@code node} sent a message to {@code other}. */
        SENT,
        /** {@code node} received a message from {@code other}. */
        DELIVERED,
        /** A message from {@code other} to {@code node} was lost. */
        DROPPED,
        /** {@code node} received a copy of a message from {@code other}. The message itself is still in transit. */
        DUPLICATED,
        /** {@code node} completed an fsync: all its records are durable. */
        FORCED,
        /** {@code node} changed its state. The tone shows the new one. */
        STATE,
        /** {@code node} made a decision or an observation; without a node, a remark of the scenario. */
        NOTE,
        /** The timer of {@code node} expired. */
        TIMER,
        /** {@code node} crashed and lost the data in its memory. */
        CRASHED,
        /** {@code node} restarted from its disk. */
        RESTARTED,
        /** The disk of {@code node} is empty. */
        DISK_LOST,
        /** {@code node} is paused. */
        PAUSED,
        /** {@code node} continues after a pause. */
        RESUMED,
        /** The network is divided. The text names the sides. */
        PARTITIONED,
        /** The partition ended. */
        HEALED,
        /** {@code node} applied or learned a chosen value. */
        DECIDED,
        /** {@code node} received a request of a client. */
        ASKED,
        /** {@code node} replied to a client. */
        ANSWERED,
        /** A rule was broken. */
        RULE_BROKEN
    }

    /** Meaning of the colour of an event or a process. */
    public enum Tone {
        /** No special meaning. */
        PLAIN,
        /** The process takes part in a transaction and has not voted. */
        WORKING,
        /** The process voted yes. */
        PREPARED,
        /** The process knows that all votes are yes, or supports an attempt to commit. */
        PRE_COMMITTED,
        /** The process supports an attempt to abort. */
        PRE_ABORTED,
        /** The process committed. */
        COMMITTED,
        /** The process aborted. */
        ABORTED,
        /** First ballot of the run. */
        BALLOT_1,
        /** Second ballot. */
        BALLOT_2,
        /** Third ballot. */
        BALLOT_3,
        /** Fourth ballot. */
        BALLOT_4,
        /** Fifth ballot. The sixth has the colour of the first again. */
        BALLOT_5
    }

    /**
     * One event.
     *
     * @param kind the kind of event
     * @param node the process, as an index into {@link Trace#nodes}; -1 for all
     * @param other the other process of a message, or -1
     * @param message the number of a message in this run, from 1; 0 if there is none
     * @param name the short name of the message, the state or the rule
     * @param text details; may be empty
     * @param tone the meaning of its colour
     */
    public record Event(Kind kind, int node, int other, long message, String name, String text, Tone tone) {}

    /** Result of a rule. */
    public enum Finding {
        /** The rule was not broken. */
        HELD,
        /** The rule was broken. */
        BROKEN,
        /** Not decided: a process was still waiting at the end of the run. */
        WAITING,
        /** The run did not test this rule. */
        OPEN
    }

    /**
     * Rule with its result.
     *
     * @param id the id of the rule
     * @param sentence the text of the rule
     * @param finding the result
     * @param how an explanation of the result; may be empty
     */
    public record Verdict(String id, String sentence, Finding finding, String how) {}

    /**
     * Expectation of a scenario with its result.
     *
     * @param line the line number in the scenario
     * @param expected the expectation, as written in the scenario
     * @param holds true if the result is as expected
     * @param found the actual result
     */
    public record Check(int line, String expected, boolean holds, String found) {}
}
