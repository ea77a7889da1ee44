package synod.replica.wire.peer;

import org.jspecify.annotations.Nullable;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;

/** The rules for messages of a process that has the number of an absent member, and is not known to replace it. */
public final class UnverifiedMessages {
    private UnverifiedMessages() {}

    /** Returns true if only a server with a vote sends the message. Such a process runs on a copy of a member's data. */
    public static boolean showsVote(PeerMessage message) {
        return message instanceof PeerMessage.Progress progress && progress.isVoting();
    }

    /** Returns the part of a message that this server may use, or null. */
    public static @Nullable PeerMessage admitted(PeerMessage message) {
        if (message instanceof PeerMessage.Progress its) {
            // An edit of its file is no request of the member.
            return new PeerMessage.Progress(
                    its.appliedSlot(),
                    its.completeSlot(),
                    its.isVoting(),
                    false,
                    its.requestNanos(),
                    its.isCatchingUp(),
                    its.release(),
                    its.health());
        }
        if (message instanceof PeerMessage.QuorumBarrier its) {
            return new PeerMessage.QuorumBarrier(its.token(), its.touches(), its.mayWait(), null);
        }
        if (!(message instanceof PeerMessage.Paxos paxos)) {
            return message instanceof PeerMessage.SnapshotChunk
                            || message instanceof PeerMessage.CopyReport
                            || message instanceof PeerMessage.Overtaken
                            || message instanceof PeerMessage.ForeignVoter
                    ? null
                    : message;
        }
        Message content = paxos.message();
        if (content instanceof Message.HeartbeatAck ack) {
            return new PeerMessage.Paxos(
                    new Message.HeartbeatAck(ack.ballot(), 0, ack.chosenUpTo(), NodeNumbers.NONE, 0, 0),
                    paxos.lineageId());
        }
        return content instanceof Message.IdentityRequest || content instanceof Message.LearnRequest ? message : null;
    }
}
