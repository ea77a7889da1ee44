package synod.lab.play;

import static synod.lab.play.CommitMessageText.word;

import java.util.List;
import synod.commit.paxos.Message;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Tone;
import synod.paxos.Ballot;

/** Describes the messages of Paxos Commit for the picture. */
final class PaxosCommitText {
    private static final List<String> KINDS = List.of(
            "Request",
            "Prepare",
            "Declined",
            "Lead",
            "Promise",
            "Refused",
            "Accept",
            "Accepted",
            "Decided",
            "Acknowledged",
            "Ask",
            "Forget",
            "Join",
            "Counted");

    private PaxosCommitText() {}

    /** Messages of a ballot above 0 have the colour of the ballot. */
    static CommitMessageText<Message> create(Recorder recorder) {
        return new CommitMessageText<>(KINDS, PaxosCommitText::detail, message -> tone(message, recorder));
    }

    private static String detail(Message message) {
        return switch (message) {
            case Message.Decided decided -> word(decided.outcome());
            case Message.Accept accept -> values(accept.proposals());
            case Message.Accepted accepted -> values(accepted.accepted());
            case Message.Promise promise -> {
                List<Message.Held> accepted = promise.accepted();
                yield accepted.isEmpty() ? "nothing" : values(accepted);
            }
            case Message.Request _,
                    Message.Prepare _,
                    Message.Declined _,
                    Message.Lead _,
                    Message.Refused _,
                    Message.Acknowledged _,
                    Message.Ask _,
                    Message.Forget _,
                    Message.Join _,
                    Message.Counted _ -> "";
        };
    }

    /** For each instance the member and the value, a plus for prepared and a minus for aborted. */
    private static String values(List<Message.Held> held) {
        StringBuilder text = new StringBuilder();
        for (Message.Held each : held) {
            text.append(text.isEmpty() ? "" : " ").append(each.member()).append(each.isPrepared() ? "+" : "\u2212");
        }
        return text.toString();
    }

    private static Tone tone(Message message, Recorder recorder) {
        return switch (message) {
            case Message.Decided decided -> CommitMessageText.tone(decided.outcome());
            case Message.Lead lead -> recorder.ballot(word(lead.ballot()));
            case Message.Promise promise -> recorder.ballot(word(promise.ballot()));
            case Message.Accept accept -> tone(accept.proposals(), recorder);
            case Message.Accepted accepted -> tone(accepted.accepted(), recorder);
            case Message.Request _,
                    Message.Prepare _,
                    Message.Declined _,
                    Message.Refused _,
                    Message.Acknowledged _,
                    Message.Ask _,
                    Message.Forget _,
                    Message.Join _,
                    Message.Counted _ -> Tone.PLAIN;
        };
    }

    private static Tone tone(List<Message.Held> held, Recorder recorder) {
        Ballot ballot = held.get(0).ballot();
        return ballot.round() == 0 ? Tone.PREPARED : recorder.ballot(word(ballot));
    }
}
