package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import synod.lab.play.Scenario.Line;

/** Protocol that the lab can play. */
public enum PlayableProtocol {
    /** Two-phase commit with presumed abort. */
    TWO_PHASE("2pc", "two-phase commit, presumed abort"),
    /** Two-phase commit with presumed nothing. */
    TWO_PHASE_NOTHING("2pc-presumed-nothing", "two-phase commit, presumed nothing"),
    /** Two-phase commit with presumed commit. */
    TWO_PHASE_COMMIT("2pc-presumed-commit", "two-phase commit, presumed commit"),
    /** Textbook variant of three-phase commit, in which a timeout commits. */
    THREE_PHASE_TEXTBOOK("3pc-textbook", "three-phase commit, textbook form"),
    /** Three-phase commit with Skeen's termination protocol. */
    THREE_PHASE_SKEEN("3pc-skeen", "three-phase commit, Skeen's termination"),
    /** Three-phase commit with Skeen's quorums. */
    THREE_PHASE_QUORUM("3pc-quorum", "three-phase commit, quorums"),
    /** E3PC by Keidar and Dolev. */
    THREE_PHASE_E3PC("3pc-e3pc", "three-phase commit, quorums and counters (E3PC)"),
    /** Paxos Commit by Gray and Lamport. */
    PAXOS_COMMIT("paxos-commit", "Paxos Commit"),
    /** Single-decree Paxos. */
    PAXOS("paxos", "single-decree Paxos"),
    /** Multi-Paxos, which orders a log of commands. */
    MULTI_PAXOS("multipaxos", "Multi-Paxos"),
    /** ZAB, the protocol of Apache ZooKeeper. */
    ZAB("zab", "ZAB"),
    /** The lock service, on Multi-Paxos. */
    CHUBBY("chubby", "Chubby"),
    /** An ensemble on Multi-Paxos that ships its log to a mirror. */
    SHIPPING("shipping", "log shipping");

    private final String word;
    private final String title;

    PlayableProtocol(String word, String title) {
        this.word = word;
        this.title = title;
    }

    /** Returns the name in scenarios and on the command line. */
    public String word() {
        return word;
    }

    /** Returns the name in titles. */
    public String title() {
        return title;
    }

    /** Returns true for protocols that commit transactions. */
    public boolean isCommitment() {
        return this != PAXOS && !isLog();
    }

    /** Returns true for protocols in which a leader orders a log. */
    public boolean isLog() {
        return this == MULTI_PAXOS || this == ZAB || this == CHUBBY || this == SHIPPING;
    }

    /** Returns the names of all protocols, as used on the command line. */
    public static List<String> words() {
        List<String> words = new ArrayList<>();
        for (PlayableProtocol each : values()) {
            words.add(each.word);
        }
        return words;
    }

    /**
     * Returns the protocol with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static PlayableProtocol of(String word) {
        // These short names are those of "synod tx demo".
        String name = switch (word) {
            case "3pc" -> THREE_PHASE_TEXTBOOK.word;
            case "e3pc" -> THREE_PHASE_E3PC.word;
            default -> word;
        };
        for (PlayableProtocol each : values()) {
            if (each.word.equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "expected one of " + String.join(", ", words()) + ", found \"" + word + "\"");
    }

    static PlayableProtocol of(Line line) {
        if (line.rest().size() != 1) {
            throw line.wrong("expected one of " + String.join(", ", words()));
        }
        try {
            return of(line.rest().get(0));
        } catch (IllegalArgumentException e) {
            throw line.wrong(String.valueOf(e.getMessage()));
        }
    }
}
