package synod.multipaxos;

import java.util.ArrayDeque;
import synod.kernel.Effects;

/** The questions for linearizable reads that wait at a leader, each for the first round of heartbeats that began after it. */
final class LeaderReads {
    /** Maximum number of reads that wait for their answer. The leader refuses more. */
    private static final int MAX_UNCONFIRMED = 1 << 16;

    /** Beyond this number, the oldest read gets no second answer. Its server can use that of a later question. */
    private static final int MAX_AHEAD = 1 << 12;

    private record Read(Event.ReadIndex question, long slot, long round, long askedAt) {}

    private final Learner learner;
    private final LeaderVotes votes;
    private final ArrayDeque<Read> unconfirmed = new ArrayDeque<>();

    /** The reads whose answer names a slot that is still open. Full disks could keep it open for ever. */
    private final ArrayDeque<Read> ahead = new ArrayDeque<>();

    LeaderReads(Learner learner, LeaderVotes votes) {
        this.learner = learner;
        this.votes = votes;
    }

    /**
     * Takes a question.
     *
     * @param isConfirmed true if this node is known to have led when the read arrived
     * @param round the next round
     * @return true if a client waits for that round
     */
    boolean add(
            long now, Event.ReadIndex question, boolean isConfirmed, long round, Effects<Message, Record, Value> out) {
        Read read = new Read(question, votes.position(), round, now);
        if (isConfirmed) {
            answer(read, out);
            // A prompt voter closes the slot sooner than a round could lower it.
            return read.slot > learner.chosenUpTo() && !votes.areVotersPrompt(now);
        }
        if (unconfirmed.size() >= MAX_UNCONFIRMED) {
            refuse(read, out);
            return false;
        }
        unconfirmed.addLast(read);
        return !question.mayWait();
    }

    /**
     * Answers the reads that the answers to the heartbeats allow.
     *
     * @param round the newest round that an accept quorum has answered
     * @param sentAt the time at which it was sent
     */
    void onAnswers(long round, long sentAt, Effects<Message, Record, Value> out) {
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().round <= round) {
            Read read = unconfirmed.removeFirst();
            if (sentAt < read.askedAt) {
                throw LogRule.READ_ROUND_AFTER.broken("read " + read.question.token() + " arrived at " + read.askedAt
                        + " and would use a heartbeat sent at " + sentAt);
            }
            answer(read, out);
        }
        lowerAnswers(out);
    }

    private void answer(Read read, Effects<Message, Record, Value> out) {
        out.note(new ConsensusNote.ReadReady(read.question.token(), read.slot, read.question.asker()));
        if (read.slot > learner.chosenUpTo()) {
            ahead.addLast(read);
            if (ahead.size() > MAX_AHEAD) {
                ahead.removeFirst();
            }
        }
    }

    private void lowerAnswers(Effects<Message, Record, Value> out) {
        while (!ahead.isEmpty()) {
            Read read = ahead.getFirst();
            long lower = read.slot <= learner.chosenUpTo() ? read.slot : votes.deliveredBefore(read.round);
            if (lower == Long.MAX_VALUE) {
                return;
            }
            ahead.removeFirst();
            if (lower < read.slot) {
                out.note(new ConsensusNote.ReadReady(read.question.token(), lower, read.question.asker()));
            }
        }
    }

    /** Refuses the reads that have no answer. */
    void refuseAll(Effects<Message, Record, Value> out) {
        unconfirmed.forEach(read -> refuse(read, out));
        unconfirmed.clear();
    }

    private static void refuse(Read read, Effects<Message, Record, Value> out) {
        out.note(new ConsensusNote.ReadRefused(read.question.token(), read.question.asker()));
    }
}
