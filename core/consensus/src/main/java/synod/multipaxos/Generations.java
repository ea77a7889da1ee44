package synod.multipaxos;

import synod.kernel.Member;
import synod.kernel.Membership;

/**
 * Numbers that order the disks of one voter. Each disk that votes under a server number has a higher generation than all
 * earlier ones.
 *
 * <pre>
 *  63                                         16 15                0
 *  +--------------------------------------------+------------------+
 *  | slot of the membership that made the voter | recoveries since |
 *  +--------------------------------------------+------------------+
 * </pre>
 *
 * <p>The slot is 0 for the first voters. A number that leaves and returns gets a higher slot, so no node has to remember the
 * generations of former voters.
 */
final class Generations {
    private static final int RECOVERY_BITS = 16;

    private Generations() {}

    /** Returns the generation of a voter that the membership in this slot adds. */
    static long first(long slot) {
        return slot << RECOVERY_BITS;
    }

    /** Returns the slot of the membership that has added the voter with this generation. */
    static long membershipSlot(long generation) {
        return generation >>> RECOVERY_BITS;
    }

    /** Returns true for the generation with which a voter was added. */
    static boolean isFirst(long generation) {
        return generation == first(membershipSlot(generation));
    }

    /** Returns only the generations of the voters. */
    static NodeNumbers ofVoters(NodeNumbers generations, Membership membership) {
        NodeNumbers kept = NodeNumbers.NONE;
        for (Member voter : membership.voters()) {
            kept = kept.with(voter.id(), generations.of(voter.id()));
        }
        return kept;
    }

    /** Returns the generations that come with a vote or with the identity of a voter; none for other messages. */
    static NodeNumbers in(Message message) {
        return switch (message) {
            case Message.Accept _, Message.Chosen _, Message.Heartbeat _, Message.Withdraw _ -> NodeNumbers.NONE;
            case Message.LeaderVote vote -> vote.vote().generations();
            case Message.Withdrawn answer -> answer.generations();
            case Message.Accepted accepted -> accepted.generations();
            case Message.Written written -> written.vote().generations();
            case Message.HeartbeatAck ack -> ack.generations();
            case Message.Promise promise -> promise.generations();
            case Message.IdentityReply reply -> reply.generations();
            case Message.GenerationReply reply -> reply.generations();
            case Message.PreVote _,
                    Message.PreVoteReply _,
                    Message.Prepare _,
                    Message.Refused _,
                    Message.TimeoutNow _,
                    Message.LearnRequest _,
                    Message.Learned _,
                    Message.MembershipStored _,
                    Message.EarlyVotesStored _,
                    Message.LineageReport _,
                    Message.AboutIdentity _ -> NodeNumbers.NONE;
        };
    }
}
