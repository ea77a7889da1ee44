package synod.lab.play;

import java.nio.charset.StandardCharsets;
import java.util.List;
import synod.zab.Message;
import synod.zab.Transaction;
import synod.zab.Zxid;

/** Descriptions of the messages of ZAB for the picture. */
final class ZabMessageText {
    static final List<String> KINDS = List.of(
            "Notification",
            "LearnerInfo",
            "LeaderInfo",
            "EpochAck",
            "Diff",
            "Trunc",
            "Snap",
            "NewLeader",
            "UpToDate",
            "Proposal",
            "Ack",
            "Commit",
            "Ping",
            "Closed",
            CoreRun.FORWARD);

    private ZabMessageText() {}

    /** Returns the content of a message, without its name. */
    static String detail(Message message) {
        return switch (message) {
            case Message.Notification sent ->
                "n" + sent.vote().leader() + ":" + Zxid.text(sent.vote().zxid());
            case Message.LearnerInfo info -> "promised " + info.acceptedEpoch();
            case Message.LeaderInfo info -> String.valueOf(info.epoch());
            case Message.EpochAck ack -> Zxid.text(ack.zxid());
            case Message.Diff diff -> "up to " + Zxid.text(diff.zxid());
            case Message.Trunc trunc -> "to " + Zxid.text(trunc.zxid());
            case Message.Snap snap -> "at " + Zxid.text(snap.zxid());
            case Message.Proposal proposal -> text(proposal.transaction());
            case Message.Inform inform -> text(inform.transaction());
            case Message.Commit commit -> Zxid.text(commit.zxid());
            case Message.NewLeader end -> String.valueOf(end.epoch());
            case Message.Ack ack -> Zxid.text(ack.zxid());
            case Message.UpToDate _, Message.Ping _, Message.Closed _ -> "";
        };
    }

    static String text(Transaction transaction) {
        return Zxid.text(transaction.zxid()) + " " + command(transaction);
    }

    static String command(Transaction transaction) {
        return new String(transaction.data().toArray(), StandardCharsets.UTF_8);
    }
}
