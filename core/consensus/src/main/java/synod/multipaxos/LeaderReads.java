package synod.multipaxos;

import java.util.ArrayDeque;
import synod.kernel.Effects;

/** The questions for linearizable reads that a leader has not settled yet. */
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

    /** Answers a question at once, because this node is known to have led when the read arrived. */
    void answer(Event.ReadIndex question, Effects<Message, Record, Value> out) {
        answer(new Read(question, votes.position(), 0, 0), out);
    }

    /** Lets a question wait for a round of heartbeats. Returns false if it is refused. */
    boolean await(long now, Event.ReadIndex question, long round, Effects<Message, Record, Value> out) {
        Read read = new Read(question, votes.position(), round, now);
        if (unconfirmed.size() >= MAX_UNCONFIRMED) {
            refuse(read, out);
            return false;
        }
        unconfirmed.addLast(read);
        return true;
    }

    /**
     * Answers the reads that the answers to the heartbeats allow.
     *
     * @param round the newest round that an accept quorum has answered
     * @param sentAt the time at which it was sent
     */
    void onConfirmed(long round, long sentAt, Effects<Message, Record, Value> out) {
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().round <= round) {
            Read read = unconfirmed.removeFirst();
            if (sentAt < read.askedAt) {
                throw LogRule.READ_ROUND_AFTER.broken("read " + read.question.token() + " arrived at " + read.askedAt
                        + " and would use a heartbeat sent at " + sentAt);
            }
            answer(read, out);
        }
        while (!ahead.isEmpty() && ahead.getFirst().slot <= learner.chosenUpTo()) {
            ahead.removeFirst();
        }
    }

    private void answer(Read read, Effects<Message, Record, Value> out) {
        long slot = Math.min(read.slot, votes.position());
        out.note(new ConsensusNote.ReadReady(read.question.token(), slot, read.question.asker()));
        if (slot > learner.chosenUpTo()) {
            ahead.addLast(new Read(read.question, slot, read.round, read.askedAt));
            if (ahead.size() > MAX_AHEAD) {
                ahead.removeFirst();
            }
        }
    }

    /** Answers those reads again whose slot is above the position now. */
    void onWithdrawn(Effects<Message, Record, Value> out) {
        for (int i = ahead.size(); i > 0; i--) {
            Read read = ahead.removeFirst();
            if (read.slot > votes.position()) {
                answer(read, out);
            } else {
                ahead.addLast(read);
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
