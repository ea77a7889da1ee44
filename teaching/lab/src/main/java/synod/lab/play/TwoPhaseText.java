package synod.lab.play;

import static synod.lab.play.CommitMessageText.word;

import java.util.List;
import synod.commit.twophase.Message;
import synod.lab.trace.Trace.Tone;

/** Describes the messages of two-phase commit for the picture. */
final class TwoPhaseText {
    private static final List<String> KINDS = List.of(
            "Request", "Prepare", "CommitOnePhase", "Voted", "Decided", "Presumed", "Acknowledged", "Ask", "NoIdea");

    private TwoPhaseText() {}

    static CommitMessageText<Message> create() {
        return new CommitMessageText<>(KINDS, TwoPhaseText::detail, TwoPhaseText::tone);
    }

    private static String detail(Message message) {
        return switch (message) {
            case Message.Voted voted -> word(voted.vote());
            case Message.Decided decided -> word(decided.outcome());
            case Message.Presumed presumed -> word(presumed.outcome());
            case Message.NoIdea noIdea -> noIdea.isPrepared() ? "prepared too" : "";
            case Message.Request _,
                    Message.Prepare _,
                    Message.CommitOnePhase _,
                    Message.Acknowledged _,
                    Message.Ask _ -> "";
        };
    }

    private static Tone tone(Message message) {
        return switch (message) {
            case Message.Voted voted -> CommitMessageText.tone(voted.vote());
            case Message.Decided decided -> CommitMessageText.tone(decided.outcome());
            case Message.Presumed presumed -> CommitMessageText.tone(presumed.outcome());
            case Message.Request _,
                    Message.Prepare _,
                    Message.CommitOnePhase _,
                    Message.Acknowledged _,
                    Message.Ask _,
                    Message.NoIdea _ -> Tone.PLAIN;
        };
    }
}
