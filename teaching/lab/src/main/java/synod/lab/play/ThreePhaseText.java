package synod.lab.play;

import static synod.lab.play.CommitMessageText.word;

import java.util.List;
import java.util.Locale;
import synod.commit.threephase.Message;
import synod.lab.trace.Trace.Tone;

/** Describes the messages of three-phase commit for the picture. */
final class ThreePhaseText {
    private static final List<String> KINDS = List.of(
            "CanCommit",
            "Voted",
            "PreCommit",
            "PreAbort",
            "Acknowledged",
            "doCommit",
            "Inquire",
            "Standing",
            "Refused",
            "Ask",
            "Abort");

    private ThreePhaseText() {}

    static CommitMessageText<Message> create() {
        return new CommitMessageText<>(KINDS, ThreePhaseText::detail, ThreePhaseText::tone);
    }

    private static String detail(Message message) {
        return switch (message) {
            case Message.Voted voted -> word(voted.vote());
            case Message.Standing standing ->
                standing.phase().name().toLowerCase(Locale.ROOT).replace('_', '-');
            case Message.Prepare _,
                    Message.PreCommit _,
                    Message.PreAbort _,
                    Message.Acknowledged _,
                    Message.Decided _,
                    Message.Inquire _,
                    Message.Refused _,
                    Message.Ask _ -> "";
        };
    }

    private static Tone tone(Message message) {
        return switch (message) {
            case Message.Voted voted -> CommitMessageText.tone(voted.vote());
            case Message.Decided decided -> CommitMessageText.tone(decided.outcome());
            case Message.PreCommit _ -> Tone.PRE_COMMITTED;
            case Message.PreAbort _ -> Tone.PRE_ABORTED;
            case Message.Prepare _,
                    Message.Acknowledged _,
                    Message.Inquire _,
                    Message.Standing _,
                    Message.Refused _,
                    Message.Ask _ -> Tone.PLAIN;
        };
    }
}
