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
        return switch (message.kind()) {
            case NOTIFICATION -> {
                Message.Notification sent = (Message.Notification) message;
                yield "n" + sent.vote().leader() + ":" + Zxid.text(sent.vote().zxid());
            }
            case LEARNER_INFO -> "promised " + ((Message.LearnerInfo) message).acceptedEpoch();
            case LEADER_INFO -> String.valueOf(((Message.LeaderInfo) message).epoch());
            case EPOCH_ACK -> Zxid.text(((Message.EpochAck) message).zxid());
            case DIFF -> "up to " + Zxid.text(((Message.Diff) message).zxid());
            case TRUNC -> "to " + Zxid.text(((Message.Trunc) message).zxid());
            case SNAP -> "at " + Zxid.text(((Message.Snap) message).zxid());
            case PROPOSAL -> text(((Message.Proposal) message).transaction());
            case INFORM -> text(((Message.Inform) message).transaction());
            case COMMIT -> Zxid.text(((Message.Commit) message).zxid());
            case NEW_LEADER -> String.valueOf(((Message.NewLeader) message).epoch());
            case ACK -> Zxid.text(((Message.Ack) message).zxid());
            case UP_TO_DATE, PING, CLOSED -> "";
        };
    }

    static String text(Transaction transaction) {
        return Zxid.text(transaction.zxid()) + " " + command(transaction);
    }

    static String command(Transaction transaction) {
        return new String(transaction.data().toArray(), StandardCharsets.UTF_8);
    }
}
