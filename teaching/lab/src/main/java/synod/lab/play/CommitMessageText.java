package synod.lab.play;

import java.util.List;
import java.util.function.Function;
import synod.commit.Outcome;
import synod.commit.Vote;
import synod.lab.trace.Trace.Tone;
import synod.paxos.Ballot;

/**
 * Describes the messages of a commit protocol for the picture.
 *
 * @param <M> the type of the messages
 * @param kinds the names of all kinds of messages
 * @param details returns the content of a message, without its name
 * @param tones returns the meaning of a message's colour
 */
record CommitMessageText<M>(List<String> kinds, Function<M, String> details, Function<M, Tone> tones) {
    /** In ballots of commit protocols the lowest bits of the round are the incarnation of the process. */
    private static final int INCARNATION_BITS = 24;

    /** Returns the name of a message. Three-phase commit has the names of the textbooks. */
    String name(M message) {
        if (message instanceof synod.commit.threephase.Message.Decided decided) {
            return decided.outcome() == Outcome.COMMITTED ? "doCommit" : "Abort";
        }
        return message instanceof synod.commit.threephase.Message.Prepare
                ? "CanCommit"
                : message.getClass().getSimpleName();
    }

    /** Returns the kinds that a word means. Each commit protocol understands the others' words, so all can play one scenario. */
    List<String> kindsNamed(String word) {
        List<String> meant = switch (word) {
            case "Prepare", "CanCommit" -> List.of("Prepare", "CanCommit");
            case "Decided" -> List.of(word, "doCommit", "Abort");
            case "doCommit", "Abort" -> List.of(word, "Decided");
            default -> List.of(word);
        };
        return meant.stream().filter(kinds::contains).toList();
    }

    String detail(M message) {
        return details.apply(message);
    }

    Tone tone(M message) {
        return tones.apply(message);
    }

    /** The tone of a state by its name. */
    static Tone tone(String state) {
        return switch (state) {
            case "working" -> Tone.WORKING;
            case "prepared", "uncertain" -> Tone.PREPARED;
            case "pre-committed", "pre_committed" -> Tone.PRE_COMMITTED;
            case "pre-aborted", "pre_aborted" -> Tone.PRE_ABORTED;
            case "committed" -> Tone.COMMITTED;
            case "aborted" -> Tone.ABORTED;
            default -> Tone.PLAIN;
        };
    }

    static Tone tone(Outcome outcome) {
        return outcome == Outcome.COMMITTED ? Tone.COMMITTED : Tone.ABORTED;
    }

    static Tone tone(Vote vote) {
        return vote == Vote.NO ? Tone.ABORTED : Tone.PREPARED;
    }

    static String word(Vote vote) {
        return switch (vote) {
            case YES -> "yes";
            case NO -> "no";
            case READ_ONLY -> "read-only";
        };
    }

    static String word(Outcome outcome) {
        return outcome == Outcome.COMMITTED ? "commit" : "abort";
    }

    static String word(Ballot ballot) {
        if (ballot.equals(Ballot.ZERO)) {
            return "none";
        }
        long attempt = ballot.round() >> INCARNATION_BITS;
        return (attempt == 0 ? ballot.round() : attempt) + ".n" + ballot.node();
    }
}
